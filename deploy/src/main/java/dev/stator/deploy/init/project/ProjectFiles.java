package dev.stator.deploy.init.project;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.JsonDocument;
import dev.stator.deploy.init.document.Node;
import dev.stator.deploy.init.document.Place;
import dev.stator.deploy.init.document.TomlDocument;
import dev.stator.deploy.init.document.YamlDocument;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Reads the files that a project names. Every failure is an {@link InitException}. */
final class ProjectFiles {
  /** The size limit of a CloudFormation template. */
  private static final int PROBED_BYTES_MAX = 1 << 20;

  private ProjectFiles() {}

  static String name(Path path) {
    return String.valueOf(path.toAbsolutePath().normalize().getFileName());
  }

  static Path directoryOf(Path file) {
    return Objects.requireNonNullElse(file.getParent(), Path.of(""));
  }

  /** Also accepts the separators of Windows. */
  static Path resolve(Path directory, Node path) {
    try {
      return directory.resolve(path.text().replace('\\', '/').replaceFirst("^\\./", ""));
    } catch (InvalidPathException _) {
      throw path.error(quote(path.text()) + " is not a valid path");
    }
  }

  static Path existing(Path directory, Node path) {
    var file = resolve(directory, path);
    if (!Files.isRegularFile(file)) {
      throw path.error(
          "There is no file " + file + ". Correct the path, or build the project again");
    }
    return file;
  }

  static boolean isCode(Path file) {
    return name(file).matches(".*\\.[cm]?[jt]s");
  }

  /** Returns the entries whose names match, in order. A missing directory has none. */
  static List<Path> list(Path directory, String pattern) {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (var entries = Files.list(directory)) {
      return entries.filter(entry -> name(entry).matches(pattern)).sorted().toList();
    } catch (IOException e) {
      throw unreadable(directory, e);
    }
  }

  /**
   * Returns the document of a JSON, TOML or YAML file, or an absent value if it is missing or
   * empty.
   *
   * @param skipped the names of JSON fields to leave out
   */
  static Node read(Path file, String... skipped) {
    var documents = documents(file, skipped);
    if (documents.size() > 1) {
      throw documents.get(1).error("The file has a second document. Remove it");
    }
    return documents.isEmpty() ? Node.absent(new Place(file, 1)) : documents.getFirst();
  }

  /**
   * Reads a file that has the name of a project's file, but may have items or other definitions.
   * Returns an absent value unless it is a single map.
   */
  static Node probe(Path file) {
    boolean large = file.toFile().length() > PROBED_BYTES_MAX;
    var documents = large ? List.<Node>of() : documents(file);
    return documents.size() == 1 && documents.getFirst().isMap()
        ? documents.getFirst()
        : Node.absent(new Place(file, 1));
  }

  private static List<Node> documents(Path file, String... skipped) {
    if (!Files.isRegularFile(file)) {
      return List.of();
    }
    try {
      if (name(file).endsWith(".toml")) {
        return List.of(TomlDocument.read(file));
      }
      return name(file).endsWith(".json")
          ? JsonDocument.read(file, Set.of(skipped))
          : YamlDocument.read(file);
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  static Node template(Path file) {
    var template = read(file);
    if (!template.isMap()) {
      throw template.error("The file has no template. Build the project again");
    }
    return template;
  }

  /** Returns the file name at the end of a nested stack's TemplateURL, or "" if it is computed. */
  static String templateName(Node resource) {
    var url = resource.get("Properties").get("TemplateURL");
    while (url.has("Fn::Join") || url.has("Fn::Sub") || (url.isList() && !url.list().isEmpty())) {
      url = url.isList() ? url.list().getLast() : url.get("Fn::Join").or(url.get("Fn::Sub"));
    }
    return url.isText() ? url.text().substring(url.text().lastIndexOf('/') + 1) : "";
  }

  static InitException unreadable(Path path, IOException cause) {
    return new InitException(
        path
            + (cause instanceof AccessDeniedException
                ? ": Permission denied. The user of the server must be able to read it."
                : ": Cannot read it: " + cause.getMessage()));
  }
}
