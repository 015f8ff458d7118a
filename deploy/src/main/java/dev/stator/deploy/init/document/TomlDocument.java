package dev.stator.deploy.init.document;

import static dev.stator.archive.text.ItemBuilder.quote;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads TOML, except for arrays of tables, which SAM's configuration does not use. Numbers,
 * booleans and dates keep their spelling. Errors quote no value, because it can be a secret.
 */
public final class TomlDocument {
  private static final int DEPTH_MAX = 50;
  private static final String NO_BREAK_SPACE = Character.toString(0xA0);
  private static final Pattern SPACE = Pattern.compile("[ \t]*+(?:#[^\n]*+)?");
  private static final Pattern BARE_KEY = Pattern.compile("[\\w-]++");
  private static final Pattern BARE_VALUE =
      Pattern.compile("true|false|[-+]?(?:inf|nan|\\d[\\w:.+-]*+(?: \\d[\\w:.+-]*+)?)");
  private static final Pattern CODE_POINT = Pattern.compile("u\\p{XDigit}{4}|U00\\p{XDigit}{6}");
  private static final Pattern LINE_CONTINUATION = Pattern.compile("[ \t]*+\n\\s*+");

  /** A table to which later lines can add. */
  private final class Table {
    private final Place place = place();
    private final Map<String, Table> tables = new LinkedHashMap<>();
    private final Map<String, Node> values = new LinkedHashMap<>();

    Table descend(List<String> path) {
      var table = this;
      for (String name : path) {
        requireUnset(table.values.containsKey(name), name);
        table = table.tables.computeIfAbsent(name, _ -> new Table());
      }
      return table;
    }

    Node toNode() {
      var fields = new LinkedHashMap<>(values);
      tables.forEach((name, table) -> fields.put(name, table.toNode()));
      return Node.of(place, fields);
    }
  }

  private final Documents size = new Documents();
  private final Path file;
  private final String text;
  private int position;
  private int line = 1;

  private TomlDocument(Path file, String text) {
    this.file = file;
    this.text = text;
  }

  public static Node read(Path file) throws IOException {
    return new TomlDocument(file, Documents.text(file).replaceAll("\r\n?", "\n")).document();
  }

  private Node document() {
    if (text.startsWith("```")) {
      throw place().error(Documents.CODE_FENCE);
    }
    var root = new Table();
    var current = root;
    for (skipBlankLines(); position < text.length(); skipBlankLines()) {
      if (accept("[")) {
        current = root.descend(key());
        expect("]");
      } else {
        assign(current, 0);
      }
      match(SPACE);
      if (position < text.length() && !accept("\n")) {
        throw expected("the end of the line");
      }
    }
    return root.toNode();
  }

  private void assign(Table table, int depth) {
    var path = key();
    var owner = table.descend(path.subList(0, path.size() - 1));
    String name = path.getLast();
    requireUnset(owner.values.containsKey(name) || owner.tables.containsKey(name), name);
    expect("=");
    match(SPACE);
    owner.values.put(name, value(depth + path.size()));
  }

  private void requireUnset(boolean isSet, String name) {
    if (isSet) {
      throw place().error(quote(name) + " is already set");
    }
  }

  private List<String> key() {
    var path = new ArrayList<String>();
    do {
      match(SPACE);
      String name = atQuote() ? string() : match(BARE_KEY);
      if (name == null) {
        throw expected("a name");
      }
      path.add(size.count(place(), name));
      requireShallow(path.size());
      match(SPACE);
    } while (accept("."));
    return path;
  }

  private Node value(int depth) {
    var place = place();
    size.count(place, "");
    requireShallow(depth);
    if (accept("[")) {
      var elements = new ArrayList<Node>();
      readElements("]", () -> elements.add(value(depth + 1)));
      return Node.of(place, elements);
    }
    if (accept("{")) {
      var table = new Table();
      readElements("}", () -> assign(table, depth));
      return table.toNode();
    }
    String scalar = atQuote() ? string() : match(BARE_VALUE);
    if (scalar == null) {
      throw expected("a value. Put text in straight quotes");
    }
    return Node.of(place, scalar);
  }

  private void requireShallow(int depth) {
    if (depth > DEPTH_MAX) {
      throw place().error("The value is nested too deeply");
    }
  }

  private void readElements(String end, Runnable element) {
    for (skipBlankLines(); !accept(end); skipBlankLines()) {
      element.run();
      skipBlankLines();
      if (!accept(",") && !text.startsWith(end, position)) {
        throw expected("a comma or " + end);
      }
    }
  }

  private boolean atQuote() {
    return text.startsWith("\"", position) || text.startsWith("'", position);
  }

  private String string() {
    String mark = text.substring(position, position + 1);
    boolean multiline = accept(mark.repeat(3));
    String end = multiline ? mark.repeat(3) : mark;
    accept(multiline ? "\n" : mark);
    var result = new StringBuilder();
    // A multiline string can end with quotes of its own.
    while ((multiline && text.startsWith(end + mark, position)) || !accept(end)) {
      if (position == text.length() || (!multiline && text.charAt(position) == '\n')) {
        throw expected("a closing quote");
      }
      if (mark.equals("\"") && accept("\\")) {
        result.append(multiline && match(LINE_CONTINUATION) != null ? "" : escape());
      } else {
        result.append(advance(1));
      }
    }
    return result.toString();
  }

  private String escape() {
    String digits = match(CODE_POINT);
    int code = digits == null ? -1 : Integer.parseInt(digits.substring(1), 16);
    if (Character.isValidCodePoint(code)) {
      return Character.toString(code);
    }
    int index = digits == null && position < text.length() ? "btnfr\"\\".indexOf(advance(1)) : -1;
    if (index < 0) {
      throw expected("an escape sequence. Write a backslash twice");
    }
    return "\b\t\n\f\r\"\\".substring(index, index + 1);
  }

  private void skipBlankLines() {
    do {
      match(SPACE);
    } while (accept("\n"));
  }

  private @Nullable String match(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(position, text.length());
    return matcher.lookingAt() ? advance(matcher.end() - position) : null;
  }

  private boolean accept(String token) {
    boolean found = text.startsWith(token, position);
    if (found) {
      advance(token.length());
    }
    return found;
  }

  private void expect(String token) {
    if (!accept(token)) {
      throw expected(token);
    }
  }

  private String advance(int length) {
    String passed = text.substring(position, position + length);
    position += length;
    line += (int) passed.chars().filter(each -> each == '\n').count();
    return passed;
  }

  private InitException expected(String what) {
    return place()
        .error(
            text.startsWith(NO_BREAK_SPACE, position)
                ? "Invalid TOML: the line has a no-break space. Replace it with a space"
                : "Invalid TOML: expected " + what);
  }

  private Place place() {
    return new Place(file, line);
  }
}
