package dev.stator.router.request.validation;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.InvalidValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The values of a structure's members: String, Long, Double, Boolean, List, Map, Members, or Bytes
 * (an encoded item or attribute value); null where the request gave none. Filled by one thread
 * while the request is read, then only read. A test subclass records which values handlers read.
 */
public class Members {
  private final Shape.Structure shape;
  private final @Nullable Object[] values;
  private boolean underOlderRules;

  public Members(Shape.Structure shape) {
    this.shape = shape;
    this.values = new @Nullable Object[shape.members().size()];
  }

  /** Returns the same values in a structure that has all these members and more. */
  public Members as(Shape.Structure wider) {
    var copy = new Members(wider);
    for (var member : shape.members()) {
      copy.set(Objects.requireNonNull(wider.member(member.name()), member.name()), get(member));
    }
    return copy;
  }

  public Shape.Structure shape() {
    return shape;
  }

  /**
   * Whether DynamoDB validates this request with its rules and messages from before June 2026. It
   * does so when a required member is missing, and when the newer rules cannot read the input: an
   * attribute value that is null, empty or of two types, or an invalid integer.
   */
  public boolean isUnderOlderRules() {
    return underOlderRules;
  }

  public void judgeByOlderRules() {
    underOlderRules = true;
  }

  public void set(Shape.Member member, @Nullable Object value) {
    values[member.slot()] = value;
  }

  public @Nullable Object get(Shape.Member member) {
    return values[member.slot()];
  }

  /** Every method that returns a value by name calls this one. */
  @Nullable Object read(String name) {
    return get(member(name));
  }

  private Shape.Member member(String name) {
    var member = shape.member(name);
    if (member == null) {
      throw new IllegalArgumentException(shape.name() + " has no member " + name);
    }
    return member;
  }

  public boolean has(String name) {
    return get(member(name)) != null;
  }

  public @Nullable String text(String name) {
    return (String) read(name);
  }

  /** The text of a member that the model requires. */
  public String requiredText(String name) {
    return (String) present(name);
  }

  public @Nullable Long number(String name) {
    return read(name) instanceof Long number ? number : null;
  }

  /** A time that the request gives, in milliseconds since 1970. */
  public long millis(String name) {
    return Math.round(1_000 * (Double) present(name));
  }

  /** A boolean; false when not given. */
  public boolean flag(String name) {
    return read(name) instanceof Boolean flag && flag;
  }

  public @Nullable Members members(String name) {
    return (Members) read(name);
  }

  @SuppressWarnings("unchecked")
  public List<Members> list(String name) {
    return read(name) instanceof List<?> list ? (List<Members>) list : List.of();
  }

  public List<?> elements(String name) {
    return read(name) instanceof List<?> list ? list : List.of();
  }

  @SuppressWarnings("unchecked")
  public @Nullable Map<String, Object> dictionary(String name) {
    return (Map<String, Object>) read(name);
  }

  /** An attribute value, encoded, or {@link InvalidValue}; null when not given. */
  public @Nullable Object value(String name) {
    return read(name);
  }

  /** An encoded item; rejects the request when its values are invalid. */
  public Bytes item(String name) {
    return switch (present(name)) {
      case Bytes bytes -> bytes;
      case InvalidValue(var message) -> throw RequestException.validation(message);
      case Object other -> throw new IllegalStateException(name + " is a " + other.getClass());
    };
  }

  private Object present(String name) {
    var value = read(name);
    if (value == null) {
      throw new IllegalStateException(name + " is required, but validation accepted its absence");
    }
    return value;
  }
}
