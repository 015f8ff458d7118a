package dev.stator.deploy.init.document;

import static dev.stator.archive.text.ItemBuilder.quote;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable value of a document: text, a list, a map, or absent. Numbers and booleans are text,
 * as in CloudFormation, and null is absent. A method that needs another kind of value throws an
 * {@link InitException} with the value's place.
 *
 * <p>A {@linkplain #deferred deferred} value is computed when its content is first read, so a
 * mistake in a value that nothing reads is not an error. Not thread-safe.
 */
public final class Node {
  private record Content(
      @Nullable String text, @Nullable List<Node> list, @Nullable Map<String, Node> map) {}

  private final Place place;
  private @Nullable Supplier<Node> source;
  private @Nullable Content content;

  private Node(Place place, @Nullable Content content, @Nullable Supplier<Node> source) {
    this.place = place;
    this.content = content;
    this.source = source;
  }

  public static Node absent(Place place) {
    return new Node(place, new Content(null, null, null), null);
  }

  public static Node of(Place place, String text) {
    return new Node(place, new Content(text, null, null), null);
  }

  public static Node of(Place place, List<Node> elements) {
    return new Node(place, new Content(null, List.copyOf(elements), null), null);
  }

  public static Node of(Place place, Map<String, Node> fields) {
    return new Node(place, new Content(null, null, new LinkedHashMap<>(fields)), null);
  }

  public static Node deferred(Place place, Supplier<Node> source) {
    return new Node(place, null, source);
  }

  private Content content() {
    if (content == null) {
      content = Objects.requireNonNull(source).get().content();
      source = null;
    }
    return content;
  }

  /** Returns an empty map at this value's place. */
  public Node newMap() {
    return of(place, Map.of());
  }

  /** Returns this value at another place. */
  public Node at(Place other) {
    return new Node(other, content, source);
  }

  public Place place() {
    return place;
  }

  public InitException error(String reason) {
    return place.error(reason);
  }

  public boolean isPresent() {
    return isText() || isList() || isMap();
  }

  public boolean isText() {
    return content().text() != null;
  }

  public boolean isList() {
    return content().list() != null;
  }

  public boolean isMap() {
    return content().map() != null;
  }

  public Node or(Node other) {
    return isPresent() ? this : other;
  }

  public boolean is(String expected) {
    return expected.equals(content().text());
  }

  public String text() {
    var text = content().text();
    if (text == null) {
      throw expected("a single value");
    }
    return text;
  }

  public long number() {
    if (!text().strip().matches("-?\\d{1,18}(\\.0+)?")) {
      throw expected("a whole number");
    }
    return Long.parseLong(text().strip().replaceFirst("\\..*", ""));
  }

  /** An absent value is false. */
  public boolean flag() {
    return isPresent()
        && switch (text().strip().toLowerCase(Locale.ROOT)) {
          case "true", "yes", "on" -> true;
          case "false", "no", "off" -> false;
          default -> throw expected("true or false");
        };
  }

  /** An absent value has no elements. */
  public List<Node> list() {
    var list = content().list();
    if (list == null && isPresent()) {
      throw expected("a list");
    }
    return list == null ? List.of() : list;
  }

  /** An absent value has no fields. The caller must not change the result. */
  public Map<String, Node> fields() {
    var map = content().map();
    if (map == null && isPresent()) {
      throw expected("a map");
    }
    return map == null ? Map.of() : map;
  }

  /** Whether this is a map with a value for the name. */
  public boolean has(String name) {
    return isMap() && get(name).isPresent();
  }

  public Node get(String name) {
    return fields().getOrDefault(name, absent(place));
  }

  public Node require(String name) {
    if (!get(name).isPresent()) {
      throw error(name + " is missing");
    }
    return get(name);
  }

  /** Returns a map that has the field, or lacks it if the value is absent. */
  public Node with(String name, Node value) {
    var copy = new LinkedHashMap<>(fields());
    copy.compute(name, (_, _) -> value.isPresent() ? value : null);
    return of(place, copy);
  }

  public Node with(String name, String value) {
    return with(name, of(place, value));
  }

  /** Returns a map with the fields of both maps. Those of the other one win. */
  public Node withAll(Node other) {
    var copy = new LinkedHashMap<>(fields());
    copy.putAll(other.fields());
    return of(place, copy);
  }

  public Node mapFields(UnaryOperator<Node> convert) {
    var copy = new LinkedHashMap<>(fields());
    copy.replaceAll((_, value) -> convert.apply(value));
    return of(place, copy);
  }

  public Node without(String... names) {
    var copy = new LinkedHashMap<>(fields());
    List.of(names).forEach(copy::remove);
    return of(place, copy);
  }

  public Node only(String... names) {
    var copy = new LinkedHashMap<>(fields());
    copy.keySet().retainAll(List.of(names));
    return of(place, copy);
  }

  /** Converts each element. The result for an empty list is absent. */
  public Node mapElements(UnaryOperator<Node> convert) {
    return list().isEmpty() ? absent(place) : of(place, list().stream().map(convert).toList());
  }

  private InitException expected(String kind) {
    String found = isText() ? quote(text()) : isList() ? "a list" : isMap() ? "a map" : "no value";
    return error("Expected " + kind + ", but found " + found);
  }
}
