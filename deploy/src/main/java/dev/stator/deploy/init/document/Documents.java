package dev.stator.deploy.init.document;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.archive.text.FileInput;
import dev.stator.archive.text.ItemBuilder;
import dev.stator.archive.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Common code of the readers. An instance bounds the memory of one file's tree. */
public final class Documents {
  /** CloudFormation accepts templates of 1 MB. */
  static final int CHARS_MAX = 4 << 20;

  public static final String CODE_FENCE =
      "The file starts with a Markdown code fence. Remove the lines with ```";

  private static final int VALUES_MAX = 200_000;

  private long chars;
  private int values;

  Documents() {}

  /** Opens a file, and detects its compression and encoding as an import does. */
  public static TextInput open(Path file) throws IOException {
    return new TextInput(FileInput.detect(Files.newInputStream(file)), /* declared= */ null);
  }

  /** Counts a value or name, and returns its text. */
  String count(Place place, String text) {
    chars += text.length();
    if (++values > VALUES_MAX || chars > CHARS_MAX) {
      throw place.error("The definitions in this file are too large. Divide the file");
    }
    return text;
  }

  /** Reads a whole file of limited size. */
  public static String text(Path file) throws IOException {
    var text = new StringBuilder();
    try (var in = open(file)) {
      char[] chunk = new char[8192];
      for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
        if (text.append(chunk, 0, count).length() > CHARS_MAX) {
          throw new Place(file, 1).error("The file is too large for a definition. Divide it");
        }
      }
    }
    return text.toString();
  }

  /**
   * Adds a field. If its name is repeated, reading a part in which the values differ is an error.
   */
  public static void put(Map<String, Node> fields, String name, Node value) {
    fields.merge(
        name,
        value,
        (earlier, _) -> {
          var conflict =
              Node.deferred(
                  value.place(),
                  () -> {
                    throw value.error(
                        quote(name) + " is already set on line " + earlier.place().line());
                  });
          return common(earlier, value, conflict);
        });
  }

  private static Node common(Node first, Node second, Node conflict) {
    try {
      if (first.isMap() && second.isMap()) {
        var fields = new LinkedHashMap<>(first.withAll(second).fields());
        fields.replaceAll((name, _) -> common(first.get(name), second.get(name), conflict));
        return Node.of(second.place(), fields);
      }
      if (first.isList() && second.isList() && first.list().size() == second.list().size()) {
        var others = second.list().iterator();
        return Node.of(
            second.place(),
            first.list().stream().map(each -> common(each, others.next(), conflict)).toList());
      }
      boolean equal =
          first.isText() ? second.is(first.text()) : !first.isPresent() && !second.isPresent();
      return equal ? second : conflict;
    } catch (InitException _) {
      return conflict; // An earlier repetition already differs.
    }
  }

  /** Returns a value's text, unless the file's bytes for it could not be decoded. */
  public static String decodedText(Node value) {
    if (!ItemBuilder.isUnicode(value.text())) {
      throw value.error("The text is not valid UTF-8. Save the file as UTF-8");
    }
    return value.text();
  }
}
