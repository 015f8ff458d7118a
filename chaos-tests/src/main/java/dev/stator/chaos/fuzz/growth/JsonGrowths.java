package dev.stator.chaos.fuzz.growth;

import static dev.stator.chaos.fuzz.growth.Json.member;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/** The ways in which texts, JSON values, attribute values and items grow. */
final class JsonGrowths {
  private static final List<String> SYMBOLS =
      List.of(" ", ":", "/", "a.", "-", "*", "\u00e9", "\u0001", "\"", "%", "a:b/", "1,", "(");

  private JsonGrowths() {}

  /** Returns plain texts, which are not quoted. */
  static List<Growth> texts(String sample) {
    return List.of(
        new Growth("letters", Size::letters),
        new Growth("invalid-end", size -> size.repeat("a") + "!"),
        new Growth("digits", size -> "1" + size.repeat("0")),
        new Growth("symbols", size -> size.repeat(size.choose(SYMBOLS)) + "!"),
        new Growth("suffix", size -> sample + size.repeat(size.choose(SYMBOLS)) + size.name(0)));
  }

  static Growth number() {
    var prefixes = List.of("1", "0.", "1.", "1e", "-1e-");
    return new Growth("number", size -> size.choose(prefixes) + size.repeat("0") + "1");
  }

  /** Returns a value that suits no member. */
  static Growth wrongType() {
    List<Function<Size, String>> values =
        List.of(
            size -> Json.quote(size.letters()),
            size -> size.nest("[", "", "]"),
            size -> "[" + size.join(",", _ -> "0") + "]",
            size -> "1" + size.repeat("0"));
    return new Growth("wrong-type", size -> size.choose(values).apply(size));
  }

  static List<Growth> lists(IntFunction<String> element) {
    var empties = List.of("{}", "null", "\"\"", "[]");
    return List.of(
        list("elements", _ -> element),
        list("repeated-element", _ -> constant(element.apply(0))),
        list("empty-objects", _ -> constant("{}")),
        list("empty-elements", size -> constant(size.choose(empties))));
  }

  private static IntFunction<String> constant(String text) {
    return _ -> text;
  }

  private static Growth list(String name, Function<Size, IntFunction<String>> element) {
    return new Growth(name, size -> "[" + size.join(",", element.apply(size)) + "]");
  }

  /** Returns the entries of a map, without braces. Each name starts with {@code prefix}. */
  static List<Growth> entries(String prefix, String value) {
    return List.of(
        new Growth("names", size -> size.join(",", i -> member(prefix + size.name(i), value))),
        new Growth("repeated-name", size -> size.join(",", _ -> member(prefix + "a", value))),
        new Growth("long-name", size -> member(prefix + size.letters(), value)),
        new Growth(
            "long-names",
            size -> size.join(",", i -> member(prefix + size.name(i) + longName(size), value))),
        new Growth(
            "colliding-names", size -> size.join(",", i -> member(prefix + colliding(i), value))));
  }

  /** An attribute's name may have 65,535 bytes. */
  private static String longName(Size size) {
    return "a".repeat(Math.min(60_000, size.count(7)));
  }

  /** Returns one of 2^18 names that have the same {@link String#hashCode}. */
  private static String colliding(int index) {
    var name = new StringBuilder();
    for (int bit = 0; bit < 18; bit++) {
      name.append((index >> bit & 1) == 0 ? "Aa" : "BB");
    }
    return name.toString();
  }

  static List<Growth> attributeValues() {
    var values = new ArrayList<Growth>();
    values.add(new Growth("string", size -> Json.of("{'S':'%s'}", size.letters())));
    values.add(new Growth("escapes", size -> Json.of("{'S':'%s'}", size.repeat("\\u00e9"))));
    values.add(new Growth("binary", size -> Json.of("{'B':'%s'}", size.repeat("AAAA"))));
    values.add(new Growth("bad-binary", size -> Json.of("{'B':'%s!'}", size.repeat("A"))));
    values.add(new Growth("zeros", size -> Json.of("{'N':'1%s'}", size.repeat("0"))));
    values.add(new Growth("bad-number", size -> Json.of("{'N':'%sx'}", size.repeat("1"))));
    values.add(number().map(text -> Json.of("{'N':'%s'}", text)));
    values.add(set("string-set", "SS", i -> "a" + i));
    values.add(set("number-set", "NS", Integer::toString));
    values.add(set("binary-set", "BS", i -> Integer.toString(10_000_000 + i)));
    values.add(set("colliding-set", "SS", JsonGrowths::colliding));
    values.add(set("duplicate-strings", "SS", _ -> "a"));
    values.add(set("duplicate-numbers", "NS", _ -> "1e125"));
    values.add(list("list", _ -> constant(Json.of("{'NULL':true}"))).map(JsonGrowths::asList));
    values.add(list("list-of-empty", _ -> constant("{}")).map(JsonGrowths::asList));
    values.add(new Growth("nested-lists", size -> size.nest("{\"L\":[", "", "]}")));
    values.add(new Growth("nested-maps", size -> size.nest("{\"M\":{\"a\":", "{}", "}}")));
    values.add(new Growth("deep-string", size -> deep(Json.of("{'S':'%s'}", size.letters()))));
    values.add(new Growth("types", size -> "{" + size.join(",", _ -> "\"S\":\"a\"") + "}"));
    for (var entries : entries("", Json.of("{'N':'1'}"))) {
      values.add(entries.prefixed("map-").map(json -> Json.of("{'M':{%s}}", json)));
    }
    return values;
  }

  private static String asList(String json) {
    return Json.of("{'L':%s}", json);
  }

  private static String deep(String value) {
    return "{\"M\":{\"a\":".repeat(30) + value + "}}".repeat(30);
  }

  private static Growth set(String name, String type, IntFunction<String> element) {
    return list(name, _ -> i -> '"' + element.apply(i) + '"')
        .map(json -> "{" + member(type, json) + "}");
  }

  /** Returns items, or keys, of a table with the string {@code p} and the number {@code s}. */
  static List<Growth> items(boolean isKey) {
    var items = new ArrayList<Growth>();
    var holder = isKey ? "{'s':{'N':'1'},'p':%s}" : "{'p':{'S':'a'},'s':{'N':'1'},'a':%s}";
    attributeValues().forEach(value -> items.add(value.map(json -> Json.of(holder, json))));
    for (var entries : entries("", Json.of("{'N':'1'}"))) {
      items.add(entries.map(json -> Json.of("{'p':{'S':'a'},'s':{'N':'1'},%s}", json)));
    }
    items.add(number().prefixed("key-").map(n -> Json.of("{'p':{'S':'a'},'s':{'N':'%s'}}", n)));
    return items;
  }
}
