package dev.stator.deploy.init;

import dev.stator.deploy.init.document.Documents;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Place;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** FILE.options, which has the options of {@code stator import} for FILE. */
final class OptionsFile {
  private static final String SUFFIX = ".options";
  private static final int BYTES_MAX = 1 << 20;
  private static final Pattern WORD =
      Pattern.compile("\\G\\h*+(?:#.*|((?:[^\\h'\"]++|'[^']*+'|\"[^\"]*+\")++)|$)");
  private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"([^\"]*)\"");

  private OptionsFile() {}

  static Path of(Path subject) {
    return Path.of(subject + SUFFIX);
  }

  static boolean isOne(Path file) {
    return file.toString().endsWith(SUFFIX);
  }

  /** Options with a misspelt name would otherwise be ignored, and values get the wrong type. */
  static void requireSubject(Path file) {
    String name = file.toString();
    var subject = Path.of(name.substring(0, name.length() - SUFFIX.length()));
    if (!Files.isRegularFile(subject)) {
      throw new InitException(
          "%s: There is no file %s. Name the options after their file, as in Orders.csv%s."
              .formatted(file, subject.getFileName(), SUFFIX));
    }
  }

  /** Returns the words of a file's options, with quotes and comments as in a shell. */
  static List<String> read(Path subject) throws IOException {
    var file = of(subject);
    if (!Files.isRegularFile(file)) {
      return List.of();
    }
    if (Files.size(file) > BYTES_MAX) {
      throw new Place(file, 1).error("The file is too large for options");
    }
    var words = new ArrayList<String>();
    try (var in = new BufferedReader(Documents.open(file))) {
      int number = 1;
      for (String line = in.readLine(); line != null; line = in.readLine(), number++) {
        int end = 0;
        for (var word = WORD.matcher(line); word.find(); end = word.end()) {
          if (word.group(1) != null) {
            words.add(QUOTED.matcher(word.group(1)).replaceAll("$1$2"));
          }
        }
        if (end < line.length()) {
          throw new Place(file, number).error("A quote is not closed");
        }
      }
    }
    return List.copyOf(words);
  }
}
