package dev.stator.router.request.json;

import dev.stator.model.Bytes;
import dev.stator.model.item.ValueType;
import dev.stator.model.item.Varint;
import dev.stator.router.request.json.JsonBuffer.Literal;

/**
 * Writes encoded items and attribute values as DynamoDB JSON.
 *
 * <p>This is the inner loop of large reads, so it decodes the layout of {@link
 * dev.stator.model.item.ItemReader} directly: each private method takes a position, and returns the
 * position after what it has read. Every value is written with a comma, and the last comma is
 * removed.
 */
final class ItemJsonWriter {
  private static final Literal QUOTE = Literal.of("\"");
  private static final Literal NAME_END = Literal.of("\":");
  private static final Literal STRING = Literal.of("{\"S\":\"");
  private static final Literal NUMBER = Literal.of("{\"N\":\"");
  private static final Literal SCALAR_END = Literal.of("\"},");
  private static final Literal BINARY = Literal.of("{\"B\":");
  private static final Literal VALUE_END = Literal.of("},");
  private static final Literal BOOL = Literal.of("{\"BOOL\":");
  private static final Literal NULL = Literal.of("{\"NULL\":");
  private static final Literal TRUE = Literal.of("true},");
  private static final Literal FALSE = Literal.of("false},");
  private static final Literal MAP = Literal.of("{\"M\":{");
  private static final Literal MAP_END = Literal.of("}},");
  private static final Literal LIST = Literal.of("{\"L\":[");
  private static final Literal STRING_SET = Literal.of("{\"SS\":[");
  private static final Literal NUMBER_SET = Literal.of("{\"NS\":[");
  private static final Literal BINARY_SET = Literal.of("{\"BS\":[");
  private static final Literal ARRAY_END = Literal.of("]},");

  private ItemJsonWriter() {}

  static void item(Bytes item, JsonBuffer out) {
    out.raw('{');
    requireWithin(item, container(item.array(), item.arrayOffset(), true, out));
    out.raw('}');
  }

  static void value(Bytes value, JsonBuffer out) {
    requireWithin(value, values(value.array(), value.arrayOffset(), 1, false, out));
  }

  private static void requireWithin(Bytes encoded, int end) {
    if (end > encoded.arrayOffset() + encoded.length()) {
      throw new IllegalStateException("The encoded item is truncated");
    }
  }

  private static int container(byte[] in, int at, boolean named, JsonBuffer out) {
    int count = Varint.readLength(in, at);
    return count == 0 ? at + 1 : values(in, at + Varint.size(count), count, named, out);
  }

  private static int values(byte[] in, int start, int count, boolean named, JsonBuffer out) {
    int at = start;
    for (int i = 0; i < count; i++) {
      if (named) {
        at = string(QUOTE, in, at, NAME_END, out);
      }
      byte type = in[at++];
      switch (type) {
        case ValueType.STRING -> at = string(STRING, in, at, SCALAR_END, out);
        case ValueType.NUMBER -> at = number(NUMBER, in, at, SCALAR_END, out);
        case ValueType.BINARY -> {
          out.literal(BINARY);
          at = binary(in, at, out);
          out.literal(VALUE_END);
        }
        case ValueType.FALSE, ValueType.TRUE, ValueType.NOTHING -> {
          out.literal(type == ValueType.NOTHING ? NULL : BOOL);
          out.literal(type == ValueType.FALSE ? FALSE : TRUE);
        }
        case ValueType.MAP, ValueType.LIST -> {
          boolean map = type == ValueType.MAP;
          out.literal(map ? MAP : LIST);
          at = container(in, at + Integer.BYTES, map, out);
          out.literal(map ? MAP_END : ARRAY_END);
        }
        default -> at = set(ValueType.ofCode(type), in, at + Integer.BYTES, out);
      }
    }
    out.removeLast();
    return at;
  }

  private static int set(ValueType type, byte[] in, int start, JsonBuffer out) {
    out.literal(
        switch (type) {
          case SS -> STRING_SET;
          case NS -> NUMBER_SET;
          default -> BINARY_SET;
        });
    int count = Varint.readLength(in, start);
    int at = start + Varint.size(count);
    for (int i = 0; i < count; i++) {
      if (i > 0) {
        out.raw(',');
      }
      at =
          switch (type) {
            case SS -> string(QUOTE, in, at, QUOTE, out);
            case NS -> number(QUOTE, in, at, QUOTE, out);
            default -> binary(in, at, out);
          };
    }
    out.literal(ARRAY_END);
    return at;
  }

  private static int string(Literal before, byte[] in, int at, Literal after, JsonBuffer out) {
    int length = Varint.readLength(in, at);
    int content = at + Varint.size(length);
    out.string(before, in, content, length, after);
    return content + length;
  }

  private static int number(Literal before, byte[] in, int at, Literal after, JsonBuffer out) {
    int length = Varint.readLength(in, at);
    int content = at + Varint.size(length);
    out.number(before, in, content, length, after);
    return content + length;
  }

  private static int binary(byte[] in, int at, JsonBuffer out) {
    int length = Varint.readLength(in, at);
    int content = at + Varint.size(length);
    out.binary(in, content, length);
    return content + length;
  }
}
