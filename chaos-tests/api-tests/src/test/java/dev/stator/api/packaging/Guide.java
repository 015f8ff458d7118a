package dev.stator.api.packaging;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The runnable code of a Markdown page: shell blocks whose first line says on which machine they
 * run, and examples that are followed by their output.
 */
public final class Guide {
  private static final Pattern HEADING_OR_BLOCK =
      Pattern.compile("(?ms)^##+ ([^\n]+)|^```bash\n(# On .*?)^```");
  private static final Pattern ASSIGNMENT = Pattern.compile("(?m)^([A-Z_]+)=.*");
  private static final Pattern EXAMPLE =
      Pattern.compile("(?ms)^```(bash|python)\n(?>(.*?)^```)\n\n```text\n(.*?)^```");

  private final List<Block> blocks = new ArrayList<>();
  private final List<Block> unused = new ArrayList<>();

  public record Block(String section, String script) {
    boolean isForAdminOnly() {
      return script.startsWith("# On the admin machine\n");
    }

    /** Returns the script as a reader would edit it, with other values for some variables. */
    public String with(Map<String, String> values) {
      return ASSIGNMENT
          .matcher(script)
          .replaceAll(line -> {
            String value = values.get(line.group(1));
            return Matcher.quoteReplacement(
                value == null ? line.group() : line.group(1) + "='" + value + "'");
          });
    }
  }

  /** A {@code bash} or {@code python} block, and the {@code text} block directly after it. */
  public record Example(String language, String code, String output) {
    /** Compares without regard to the amount of white space. An ellipsis matches any text. */
    public boolean matches(String printed) {
      var parts = Stream.of(singleSpaced(output).split(" ?… ?", -1)).map(Pattern::quote);
      return singleSpaced(printed).matches(String.join(".*", parts.toList()));
    }

    private static String singleSpaced(String text) {
      return text.strip().replaceAll("\\s+", " ");
    }
  }

  public static List<Example> examples(Path page) throws IOException {
    var found =
        EXAMPLE
            .matcher(Files.readString(page))
            .results()
            .map(match -> new Example(match.group(1), match.group(2), match.group(3)))
            .toList();
    assertFalse(found.isEmpty(), page + " has no example with output");
    return found;
  }

  public Guide(Path page) throws IOException {
    String section = "";
    for (var match = HEADING_OR_BLOCK.matcher(Files.readString(page)); match.find(); ) {
      if (match.group(1) != null) {
        section = match.group(1);
      } else {
        blocks.add(new Block(section, match.group(2)));
      }
    }
    unused.addAll(blocks);
  }

  public List<Block> section(String heading) {
    var found = blocks.stream().filter(block -> block.section().equals(heading)).toList();
    assertFalse(found.isEmpty(), "The guide has no commands under " + heading);
    unused.removeAll(found);
    return found;
  }

  /** Returns the blocks that {@link #section} has never returned. */
  public List<Block> unused() {
    return List.copyOf(unused);
  }
}
