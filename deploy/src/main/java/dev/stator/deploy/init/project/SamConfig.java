package dev.stator.deploy.init.project;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.document.Documents;
import dev.stator.deploy.init.document.Node;
import dev.stator.deploy.init.document.Place;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The options that {@code sam deploy} takes from one environment of a samconfig file. */
final class SamConfig {
  static final List<String> FILES = List.of("samconfig.toml", "samconfig.yaml", "samconfig.yml");

  private static final String FILE_PREFIX = "file://";
  private static final String QUOTED = "\"(?:\\\\.|[^\"])*+\"|'(?:\\\\.|[^'])*+'";
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(?<!\\S)(?:ParameterKey=([\\w\"']++),ParameterValue|(%s|[\\w:./@+-]++))=(%1$s|(?:\\\\.|\\S)*+)"
              .formatted(QUOTED));

  private final Path directory;
  private final Consumer<String> notes;
  private final Node options;

  /**
   * @param environment the user's choice, or null for the default one
   */
  SamConfig(Path directory, @Nullable String environment, Consumer<String> notes) {
    this.directory = directory;
    this.notes = notes;
    var file = find(directory);
    var root = file == null ? Node.absent(new Place(directory, 1)) : ProjectFiles.read(file);
    String name = Objects.requireNonNullElse(environment, "default");
    var others = root.without("version", name).fields().keySet();
    if (environment != null && !root.has(name)) {
      throw root.error(
          "There is no environment %s in the project's samconfig file%s"
              .formatted(
                  quote(name), others.isEmpty() ? "" : ". Use " + String.join(", ", others)));
    }
    if (environment == null && !others.isEmpty()) {
      notes.accept(
          root.place()
              .note(
                  "Only the environment default is read. To use %s, add --init-parameters opt:config-env=NAME."
                      .formatted(String.join(" or ", others))));
    }
    var commands = root.get(name);
    this.options =
        commands.get("global").get("parameters").withAll(commands.get("deploy").get("parameters"));
  }

  static @Nullable Path find(Path directory) {
    return SamProject.first(directory, FILES);
  }

  /** An empty option is absent. */
  Node get(String option) {
    var value = options.get(option);
    return value.is("") ? Node.absent(value.place()) : value;
  }

  /** Returns an option that assigns values to names as a map. The last value of a name wins. */
  Node assignments(String option) {
    var values = new LinkedHashMap<String, Node>();
    collect(get(option), values, /* followsFiles= */ true);
    return Node.of(get(option).place(), values);
  }

  private void collect(Node value, Map<String, Node> values, boolean followsFiles) {
    if (value.isList()) {
      value.list().forEach(each -> collect(each, values, followsFiles));
    } else if (value.has("ParameterKey")) {
      values.put(value.get("ParameterKey").text(), value.get("ParameterValue"));
    } else if (!value.isText()) {
      values.putAll(value.fields());
    } else if (followsFiles && value.text().startsWith(FILE_PREFIX)) {
      var path = Node.of(value.place(), value.text().substring(FILE_PREFIX.length()));
      var file = ProjectFiles.existing(directory, path);
      collect(ProjectFiles.read(file), values, /* followsFiles= */ false);
    } else {
      collectText(value, values);
    }
  }

  private void collectText(Node text, Map<String, Node> values) {
    var matcher = ASSIGNMENT.matcher(Documents.decodedText(text));
    while (matcher.find()) {
      String name = Objects.requireNonNullElse(matcher.group(1), matcher.group(2));
      values.put(unquoted(name), Node.of(text.place(), unquoted(matcher.group(3))));
    }
    if (!matcher.replaceAll("").isBlank()) {
      // The text is not quoted, because it can be a secret.
      notes.accept(
          text.place()
              .note("Text that is not NAME=VALUE is ignored. Put a value with spaces in quotes."));
    }
  }

  private static String unquoted(String text) {
    return (text.matches(QUOTED) ? text.substring(1, text.length() - 1) : text)
        .replaceAll("\\\\([ \"'])", "$1");
  }
}
