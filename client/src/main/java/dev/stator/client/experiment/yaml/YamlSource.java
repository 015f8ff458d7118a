package dev.stator.client.experiment.yaml;

import dev.stator.client.CommandFailure;
import dev.stator.client.TerminalText;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * The text of an experiment or workload file. Its methods throw a usage error that names the file
 * and line.
 */
public record YamlSource(Kind kind, String fileName, String text) {
  private static final int BYTES_MAX = 256 << 10;
  private static final Pattern MISPLACED_SPACE = Pattern.compile("(?m)(^[ -]*|:)\\xA0");

  /** The purpose of a file, for its error messages. */
  public enum Kind {
    EXPERIMENT("an", "An experiment needs at least 'load'."),
    WORKLOAD("a", "A workload needs at least 'patterns' and 'stages'.");

    private final String article;
    private final String minimum;

    Kind(String article, String minimum) {
      this.article = article;
      this.minimum = minimum;
    }

    String noun() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Reads UTF-8, or UTF-16 with a byte order mark. */
  public static YamlSource read(Kind kind, Path file) {
    String advice = "Name " + kind.article + " " + kind.noun() + " file.";
    byte[] bytes;
    try (var in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (NoSuchFileException e) {
      throw CommandFailure.usage(file + " does not exist.", advice);
    } catch (IOException e) {
      throw CommandFailure.usage(
          "Cannot read " + file + ": " + e.getMessage() + ".",
          "Name a readable " + kind.noun() + " file.");
    }
    if (bytes.length > BYTES_MAX) {
      throw CommandFailure.usage(file + " is larger than 256 KiB.", advice);
    }
    int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    var charset =
        mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    var chars = CharBuffer.allocate(bytes.length);
    boolean invalid = charset.newDecoder().decode(ByteBuffer.wrap(bytes), chars, true).isError();
    var source =
        new YamlSource(kind, file.toString(), chars.flip().toString().replaceFirst("^\uFEFF", ""));
    if (invalid) {
      throw source.error(
          lineAtEnd(source.text), "The text is not valid " + charset + ". Save the file as UTF-8.");
    }
    return source;
  }

  /** Returns the directory of a file, to which the paths in it are relative. */
  public static Path directoryOf(Path file) {
    return Objects.requireNonNullElse(file.toAbsolutePath().getParent(), Path.of("/"));
  }

  /** Returns the file's name without its directory and extension. */
  public static String baseName(Path file) {
    return String.valueOf(file.getFileName()).replaceFirst("(?<=[^.])\\.[^.]*$", "");
  }

  private static int lineAtEnd(String text) {
    return (int) (text + ".").lines().count();
  }

  public YamlValue root() {
    var documents = new ArrayList<Node>();
    try {
      new Yaml(new LoaderOptions()).composeAll(new StringReader(text)).forEach(documents::add);
    } catch (MarkedYAMLException e) {
      var space = MISPLACED_SPACE.matcher(text);
      if (space.find()) {
        throw error(
            lineAtEnd(text.substring(0, space.end())),
            "YAML needs a plain space instead of the no-break space here.");
      }
      var context = e.getContextMark();
      throw error(
          e.getProblemMark().getLine() + 1,
          "Invalid YAML: "
              + e.getProblem()
              + (context == null
                  ? ""
                  : " (" + e.getContext() + " from line " + (context.getLine() + 1) + ")")
              + ".");
    } catch (ReaderException e) {
      throw error(
          lineAtEnd(text.substring(0, Math.max(0, text.indexOf(e.getCodePoint())))),
          Figures.format(
              "YAML does not allow the character U+%04X. Save the file as UTF-8 text.",
              e.getCodePoint()));
    } catch (YAMLException e) {
      throw error(1, "Invalid YAML: " + e.getMessage() + ".");
    }
    documents.removeIf(document -> document.getTag().equals(Tag.NULL));
    if (documents.isEmpty()) {
      throw error(1, "The file is empty. " + kind.minimum);
    }
    if (documents.size() > 1) {
      throw error(
          documents.get(1).getStartMark().getLine() + 1,
          "A file can hold only one " + kind.noun() + ".");
    }
    return new YamlValue(this, "The file", documents.getFirst());
  }

  /** Returns whether the node is written with a leading exclamation mark, which YAML removes. */
  public boolean isTagged(Node node) {
    return text.startsWith("!", text.offsetByCodePoints(0, node.getStartMark().getIndex()));
  }

  public CommandFailure error(int line, String sentence) {
    return CommandFailure.usage(
        TerminalText.escape(fileName + ":" + line + ": " + sentence), "Nothing was started.");
  }
}
