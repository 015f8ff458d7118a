package dev.stator.client.experiment.yaml;

import dev.stator.client.CommandFailure;
import dev.stator.client.PathArgument;
import dev.stator.model.settings.Quantity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * A value in an experiment or workload file. Scalars are read from their text, so YAML's implicit
 * types have no effect. Its methods throw a usage error that names the file and line.
 *
 * @param subject how errors name the value
 */
public record YamlValue(YamlSource source, String subject, Node node) {
  private static final Duration DURATION_MAX = Duration.ofHours(24);

  public int line() {
    return node.getStartMark().getLine() + 1;
  }

  public CommandFailure error(String sentence) {
    return source.error(line(), sentence);
  }

  /** Runs a parser or check of another package, and adds this value's position to its error. */
  public <T> T locate(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (CommandFailure | IllegalArgumentException e) {
      throw error(String.valueOf(e.getMessage()));
    }
  }

  public boolean isMapping() {
    return node instanceof MappingNode;
  }

  public boolean isList() {
    return node instanceof SequenceNode;
  }

  /** Returns whether this is a single value without quotes. */
  public boolean isUnquoted() {
    return node instanceof ScalarNode scalar && scalar.isPlain();
  }

  public boolean isNull() {
    return node.getTag().equals(Tag.NULL);
  }

  public String text() {
    String text = exactText();
    if (isNull() || text.isBlank()) {
      throw error(subject + " has no value.");
    }
    return text.strip();
  }

  /** Returns the text with its spaces. It can be empty. */
  public String exactText() {
    if (source.isTagged(node)) {
      throw error(subject + " starts with '!', which is a tag in YAML. Put the value in quotes.");
    }
    if (!(node instanceof ScalarNode scalar)) {
      throw error(subject + " must be a single value, not a list or a mapping.");
    }
    return scalar.getValue();
  }

  /** Returns an existing path, which is relative to {@code directory}. */
  public Path existingPath(Path directory) {
    String text = text();
    Path path = locate(() -> directory.resolve(PathArgument.parse(text)).normalize());
    if (!Files.exists(path)) {
      throw error(
          "%s does not exist. %s is relative to the %s file."
              .formatted(path, subject, source.kind().noun()));
    }
    return path;
  }

  /** Returns a member of this mapping, given its {@code members}, or throws if it is missing. */
  public YamlValue require(Map<String, YamlValue> members, String key) {
    var member = members.get(key);
    if (member == null) {
      throw error(subject + " needs '" + key + "'.");
    }
    return member;
  }

  /** Returns a mapping of single values, sorted by key. */
  public Map<String, String> texts() {
    var texts = new TreeMap<String, String>();
    members(_ -> {}).forEach((name, value) -> texts.put(name, value.text()));
    return texts;
  }

  /** Returns a number above 0, such as 5 or 0.5. A percent sign is ignored. */
  public double weight() {
    String text = text().replaceFirst("\\h*%$", "");
    if (!text.matches("\\d{1,12}(\\.\\d+)?") || Double.parseDouble(text) == 0) {
      throw error(subject + " must be a number above 0, such as 5 or 0.5, not '" + text() + "'.");
    }
    return Double.parseDouble(text);
  }

  /** The two ends of a range. They are equal for a single value. */
  public record Range(long from, long to) {}

  /**
   * Reads one quantity, or two in the form {@code 10..20}. None is negative.
   *
   * @param example ends the sentence "It must be"
   */
  public Range range(Function<String, Optional<Long>> parser, String example) {
    var ends = Stream.of(text().split("\\.\\.", 2)).map(end -> parser.apply(end.strip())).toList();
    if (ends.stream().anyMatch(end -> end.isEmpty() || end.get() < 0)) {
      throw error(subject + " must be " + example + ", not '" + text() + "'.");
    }
    return new Range(ends.getFirst().orElseThrow(), ends.getLast().orElseThrow());
  }

  public List<String> words() {
    return List.of(text().split("(?U)\\s+"));
  }

  public long number(long min, long max) {
    String text = text();
    return Quantity.parse(text, Map.of())
        .filter(number -> number >= min && number <= max)
        .orElseThrow(() ->
            error(
                "%s must be a whole number %s, not '%s'."
                    .formatted(
                        subject,
                        max == Long.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max,
                        text)));
  }

  public long count() {
    return number(0, Long.MAX_VALUE);
  }

  public boolean flag() {
    String text = text();
    return Quantity.flag(text)
        .orElseThrow(() -> error(subject + " must be true or false, not '" + text + "'."));
  }

  /** Requires a unit except for 0, because a bare 30 could mean seconds or milliseconds. */
  public Duration duration() {
    String text = text();
    return Quantity.millis(text)
        .filter(millis -> millis == 0 || text.chars().anyMatch(Character::isLetter))
        .filter(millis -> millis >= 0 && millis <= DURATION_MAX.toMillis())
        .map(Duration::ofMillis)
        .orElseThrow(() ->
            error(
                subject
                    + " must be a time with a unit, such as 500ms, 5s or 2m, of at most 24h, not '"
                    + text
                    + "'."));
  }

  public Duration positiveDuration() {
    var duration = duration();
    if (duration.isZero()) {
      throw error(subject + " must be more than 0.");
    }
    return duration;
  }

  /** Returns the entries of a list. An empty value is an empty list. */
  public List<YamlValue> list() {
    if (isNull()) {
      return List.of();
    }
    if (!(node instanceof SequenceNode sequence)) {
      throw error(subject + " must be a list. Start each entry with '- '.");
    }
    return sequence.getValue().stream()
        .map(entry -> new YamlValue(source, "An entry of " + subject, entry))
        .toList();
  }

  /** Returns the entries of a list, or else this value. */
  public List<YamlValue> oneOrMore() {
    return node instanceof SequenceNode ? list() : List.of(this);
  }

  /** Returns the members of a mapping that has only these keys. */
  public Map<String, YamlValue> members(List<String> keys) {
    return members(key -> {
      if (!keys.contains(key.text())) {
        throw key.error(
            "%s has no key '%s'. Its keys are %s."
                .formatted(subject, key.text(), String.join(", ", keys)));
      }
    });
  }

  /** Returns the members of a mapping in their order. An empty value has none. */
  public Map<String, YamlValue> members(Consumer<YamlValue> checkKey) {
    var members = new LinkedHashMap<String, YamlValue>();
    if (isNull()) {
      return members;
    }
    if (!(node instanceof MappingNode mapping)) {
      throw error(subject + " must consist of 'key: value' pairs, with a space after each colon.");
    }
    for (var member : mapping.getValue()) {
      var key = new YamlValue(source, "A key", member.getKeyNode());
      checkKey.accept(key);
      var value = new YamlValue(source, "'" + key.text() + "'", member.getValueNode());
      if (members.put(key.text(), value) != null) {
        throw key.error("'" + key.text() + "' appears twice.");
      }
    }
    return members;
  }

  /** Returns a name that this value contains, if DynamoDB allows it for a table. */
  public String tableName(String name) {
    if (!name.matches("[a-zA-Z0-9_.-]{3,255}")) {
      throw error(
          "'"
              + name
              + "' is not a table name, which has 3 to 255 letters, digits, underscores, dots and hyphens.");
    }
    return name;
  }
}
