package dev.stator.router.request.validation;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorMessage;
import dev.stator.model.item.InvalidValue;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.ValueType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats a request value as DynamoDB does in its error messages. */
record ErrorValueFormatter(Shape shape, @Nullable Object value) {
  private static final String NO_VALUE =
      "AttributeValue(s=null, n=null, b=null, iNT=null, dECIMAL=null, dOUBLE=null, sS=null, nS=null, bS=null, "
          + "iNTSET=null, dECIMALSET=null, dOUBLESET=null, m=null, l=null, nULL=null, bOOL=null)";

  @Override
  public String toString() {
    var out = new ErrorMessage();
    write(shape, value, out);
    return out.toString();
  }

  private static void write(Shape shape, @Nullable Object value, ErrorMessage out) {
    switch (value) {
      case null -> out.append("null");
      case List<?> list when shape instanceof Shape.Sequence of -> {
        var elements = list.iterator();
        repeat("[", list.size(), "]", out, () -> write(of.element(), elements.next(), out));
      }
      case Map<?, ?> map when shape instanceof Shape.Dictionary of -> dictionary(of, map, out);
      case Members members -> structure(members, out);
      case Bytes item when shape instanceof Shape.Item -> {
        var reader = new ItemReader(item);
        attributes(reader, reader.enterItem(), out);
      }
      case Bytes content -> attributeValue(new ItemReader(content), out);
      case InvalidValue _ -> out.append(NO_VALUE);
      case Object other -> out.append(other.toString());
    }
  }

  /** Writes {@code count} elements with commas between them, or as many as are shown. */
  private static void repeat(
      String opening, int count, String closing, ErrorMessage out, Runnable element) {
    out.append(opening);
    for (int i = 0; i < count && !out.isFull(); i++) {
      out.append(i == 0 ? "" : ", ");
      element.run();
    }
    out.append(closing);
  }

  private static void dictionary(Shape.Dictionary shape, Map<?, ?> map, ErrorMessage out) {
    var entries = map.entrySet().iterator();
    repeat(
        "{",
        map.size(),
        "}",
        out,
        () -> {
          var entry = entries.next();
          write(shape.value(), entry.getValue(), out.append((String) entry.getKey()).append("="));
        });
  }

  private static void structure(Members members, ErrorMessage out) {
    var all = members.shape().members();
    var each = all.iterator();
    repeat(
        members.shape().name() + "(",
        all.size(),
        ")",
        out,
        () -> {
          var member = each.next();
          write(member.shape(), members.get(member), out.append(member.label()).append("="));
        });
  }

  private static void attributes(ItemReader reader, int count, ErrorMessage out) {
    repeat(
        "{",
        count,
        "}",
        out,
        () -> {
          reader.readName();
          attributeValue(reader, out.append(reader.content()).append("="));
        });
  }

  /** DynamoDB's format includes some types that its API does not offer. */
  private static void attributeValue(ItemReader reader, ErrorMessage out) {
    var type = reader.type();
    var label = member(type) + "=";
    int start = NO_VALUE.indexOf(label) + label.length();
    content(reader, type, out.append(NO_VALUE.substring(0, start)));
    out.append(NO_VALUE.substring(start + "null".length()));
  }

  private static String member(ValueType type) {
    return type.name().substring(0, 1).toLowerCase(Locale.ROOT) + type.name().substring(1);
  }

  private static void content(ItemReader reader, ValueType type, ErrorMessage out) {
    switch (type) {
      case M -> attributes(reader, reader.enter(), out);
      case L -> repeat("[", reader.enter(), "]", out, () -> attributeValue(reader, out));
      case SS, NS, BS ->
          repeat(
              "[",
              reader.enter(),
              "]",
              out,
              () -> {
                reader.readElement();
                scalar(reader, type, out);
              });
      case BOOL -> out.append(Boolean.toString(reader.readBool()));
      case NULL -> {
        reader.skip();
        out.append("true");
      }
      case S, N, B -> {
        reader.readScalar();
        scalar(reader, type, out);
      }
    }
  }

  private static void scalar(ItemReader reader, ValueType type, ErrorMessage out) {
    switch (type) {
      case N, NS -> out.append(reader.number().toString());
      case B, BS -> {
        int length = reader.contentLength();
        out.append("java.nio.HeapByteBuffer[pos=0 lim=" + length + " cap=" + length + "]");
      }
      default -> out.append(reader.content());
    }
  }
}
