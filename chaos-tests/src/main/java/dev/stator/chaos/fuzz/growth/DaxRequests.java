package dev.stator.chaos.fuzz.growth;

import dev.stator.model.Bytes;
import dev.stator.router.dax.method.DaxMethod;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Grows every argument of the DAX methods. CBOR is written in hexadecimal, because much of it is
 * invalid. Arrays and maps of any length start with 9f and bf, and end with ff.
 */
final class DaxRequests {
  private static final String NULL = "f6";
  private static final String TABLE = bytes(hex("Items"));
  private static final String KEY = key(0);

  /** The ID of the empty attribute list, and no values. */
  private static final String NO_ATTRIBUTES = bytes("01");

  private static final String PATH = "8212" + text("a");
  private static final String VALUE = "821100";
  private static final String EQUALITY = "8300" + PATH + VALUE;

  private DaxRequests() {}

  static List<GrowingRequest> all() {
    var all = new ArrayList<GrowingRequest>();
    for (var method : DaxMethod.values()) {
      var samples = arguments(method);
      for (int position = 0; position < samples.size(); position++) {
        var before = String.join("", samples.subList(0, position));
        var after = String.join("", samples.subList(position + 1, samples.size()));
        var growths = new ArrayList<>(anyValues());
        boolean isOptions = method.isData() && position == samples.size() - 1;
        growths.addAll(isOptions ? options(method) : specific(method, position));
        for (var growth : growths) {
          all.add(call(method, growth.prefixed(position + ":").map(cbor -> before + cbor + after)));
        }
      }
    }
    all.add(call(DaxMethod.TRANSACT_GET_ITEMS, growth("actions", DaxRequests::reads)));
    all.add(call(DaxMethod.TRANSACT_WRITE_ITEMS, growth("actions", DaxRequests::deletions)));
    return all;
  }

  private static GrowingRequest call(DaxMethod method, Growth arguments) {
    // AuthorizeConnection has no reply, so a call without arguments follows it.
    var next = method == DaxMethod.AUTHORIZE_CONNECTION ? start(DaxMethod.ENDPOINTS) : "";
    return arguments.in(
        "dax:" + method.operation(),
        cbor -> new Request.Dax(Bytes.wrap(HexFormat.of().parseHex(start(method) + cbor + next))));
  }

  private static String start(DaxMethod method) {
    int id = method.id();
    return "01" + (id >= 0 ? header(0, id) : header(1, -1 - id));
  }

  private static List<String> arguments(DaxMethod method) {
    return switch (method) {
      case AUTHORIZE_CONNECTION -> List.of(text("a"), text("a"), bytes("00"), NULL, text("a"));
      case ENDPOINTS -> List.of();
      case DEFINE_KEY_SCHEMA -> List.of(TABLE);
      case DEFINE_ATTRIBUTE_LIST_ID -> List.of("81" + text("a"));
      case DEFINE_ATTRIBUTE_LIST -> List.of("01");
      case GET_ITEM, DELETE_ITEM, UPDATE_ITEM -> List.of(TABLE, KEY, NULL);
      case PUT_ITEM -> List.of(TABLE, KEY, NO_ATTRIBUTES, NULL);
      case QUERY -> List.of(TABLE, expression("83008212" + text("p") + VALUE, text("a")), NULL);
      case SCAN -> List.of(TABLE, NULL);
      case BATCH_GET_ITEM -> List.of("a1" + text("Items") + "83f4f681" + KEY, NULL);
      case BATCH_WRITE_ITEM -> List.of("a1" + text("Items") + "82" + KEY + NULL, NULL);
      case TRANSACT_GET_ITEMS -> List.of("81" + TABLE, "81" + KEY, NULL, NULL);
      case TRANSACT_WRITE_ITEMS ->
          List.of("8107", "81" + TABLE, "81" + KEY, NULL, NULL, NULL, NULL, NULL, NULL);
    };
  }

  /** Values that every argument is tried with. */
  private static List<Growth> anyValues() {
    return List.of(
        growth("bytes", size -> bytes(hex(size.divide(2).letters()))),
        growth("text", size -> text(size.divide(2).letters())),
        growth("chunks", size -> "7f" + size.repeat("6161") + "ff"),
        growth("integers", size -> array(size, _ -> "01")),
        growth("nulls", size -> array(size, _ -> NULL)),
        growth("texts", size -> array(size, i -> text(size.name(i)))),
        growth("repeated-text", size -> array(size, _ -> text("a"))),
        growth("map", size -> "bf" + size.join("", i -> text(size.name(i)) + "01") + "ff"),
        growth("long-name", size -> "a1" + text(size.divide(2).letters()) + "01"),
        growth("nesting", size -> size.nest("81", "01", "")),
        growth("tags", size -> size.nest("c4", "01", "")),
        growth("big-integer", size -> "c2" + bytes(size.repeat("7f"))),
        growth("big-decimal", size -> "c48201c2" + bytes(size.repeat("7f"))));
  }

  private static List<Growth> specific(DaxMethod method, int position) {
    var table = "a1" + text("Items");
    if (method == DaxMethod.BATCH_GET_ITEM) {
      return List.of(growth("keys", size -> table + "83f4f6" + array(size, DaxRequests::key)));
    }
    if (method == DaxMethod.BATCH_WRITE_ITEM) {
      return List.of(growth("puts", size -> table + array(size, i -> key(i) + NO_ATTRIBUTES)));
    }
    if (method == DaxMethod.QUERY && position == 1) {
      return conditions();
    }
    if (arguments(method).get(position).equals(KEY)) {
      var keys = new ArrayList<Growth>();
      anyValues().forEach(each -> keys.add(each.prefixed("key-").map(DaxRequests::bytes)));
      keys.add(growth("sort-key", size -> bytes("6161c1" + size.repeat("1c"))));
      return List.copyOf(keys);
    }
    return List.of();
  }

  private static List<Growth> options(DaxMethod method) {
    return switch (method) {
      case GET_ITEM ->
          option(
              "00",
              List.of(
                  growth("paths", size -> bytes("8201" + array(size, i -> "8212" + text("a" + i)))),
                  growth("name", size -> bytes("8201818212" + text(size.divide(2).letters())))));
      case DELETE_ITEM -> option("04", conditions());
      case SCAN -> option("0a", conditions());
      case UPDATE_ITEM -> option("08", updates());
      default -> List.of();
    };
  }

  private static List<Growth> option(String key, List<Growth> values) {
    return values.stream().map(value -> value.map(cbor -> "a1" + key + cbor)).toList();
  }

  private static List<Growth> conditions() {
    return Stream.of(
            growth("and", size -> size.nest("8306" + EQUALITY, EQUALITY, "")),
            growth("not", size -> size.nest("8208", EQUALITY, "")),
            growth("in", size -> "830a" + PATH + array(size, _ -> VALUE)),
            growth("path", size -> "83009f12" + size.repeat(text("a")) + "ff" + VALUE))
        .map(tree -> tree.map(cbor -> expression(cbor, "01")))
        .toList();
  }

  private static List<Growth> updates() {
    var values = new ArrayList<>(anyValues());
    values.add(growth("string-set", size -> "d90cf9" + array(size, i -> text("a" + i))));
    values.add(growth("number-set", size -> "d90cfa" + array(size, i -> header(0, i))));
    values.add(growth("duplicates", size -> "d90cf9" + array(size, _ -> text("a"))));
    return values.stream()
        .map(each -> each.prefixed("value-").map(v -> expression("818313" + PATH + VALUE, v)))
        .toList();
  }

  private static String reads(Size size) {
    return column(size, _ -> TABLE) + column(size, DaxRequests::key) + NULL.repeat(2);
  }

  private static String deletions(Size size) {
    return column(size, _ -> "07") + reads(size) + NULL.repeat(4);
  }

  private static String column(Size size, IntFunction<String> element) {
    return "9f" + size.join(64, "", element) + "ff";
  }

  /** Each byte takes two characters. */
  private static Growth growth(String name, Function<Size, String> cbor) {
    return new Growth(
        name, size -> cbor.apply(new Size(2 * size.bytes(), size.seed(), size.serial())));
  }

  private static String key(int index) {
    return bytes(text("a" + index) + "c11c0000");
  }

  private static String expression(String tree, String value) {
    return bytes("8301" + tree + "81" + value);
  }

  private static String array(Size size, IntFunction<String> element) {
    return "9f" + size.join("", element) + "ff";
  }

  private static String bytes(String content) {
    return header(2, content.length() / 2) + content;
  }

  private static String text(String ascii) {
    return header(3, ascii.length()) + hex(ascii);
  }

  private static String header(int type, int value) {
    var format = HexFormat.of();
    return value < 24
        ? format.toHexDigits((byte) (type << 5 | value))
        : format.toHexDigits((byte) (type << 5 | 26)) + format.toHexDigits(value);
  }

  private static String hex(String text) {
    return HexFormat.of().formatHex(Bytes.utf8(text).toArray());
  }
}
