package dev.stator.router.request.validation;

import dev.stator.model.Bytes;
import dev.stator.model.item.InvalidValue;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.ValueType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Formats a request value as DynamoDB does in its error messages. */
record ErrorValueFormatter(Shape shape, @Nullable Object value) {
  private static final String NO_VALUE =
      "AttributeValue(s=null, n=null, b=null, iNT=null, dECIMAL=null, dOUBLE=null, sS=null, nS=null, bS=null, "
          + "iNTSET=null, dECIMALSET=null, dOUBLESET=null, m=null, l=null, nULL=null, bOOL=null)";

  @Override
  public String toString() {
    return switch (value) {
      case null -> "null";
      case List<?> list when shape instanceof Shape.Sequence of -> list(of, list);
      case Map<?, ?> map when shape instanceof Shape.Dictionary of -> dictionary(of, map);
      case Members members -> structure(members);
      case Bytes item when shape instanceof Shape.Item -> item(item);
      case Bytes content -> attributeValue(new ItemReader(content));
      case InvalidValue _ -> NO_VALUE;
      case Object other -> other.toString();
    };
  }

  private static String list(Shape.Sequence shape, List<?> list) {
    var text = new StringJoiner(", ", "[", "]");
    list.forEach(element -> text.add(new ErrorValueFormatter(shape.element(), element).toString()));
    return text.toString();
  }

  private static String dictionary(Shape.Dictionary shape, Map<?, ?> map) {
    var text = new StringJoiner(", ", "{", "}");
    map.forEach(
        (key, value) -> text.add(key + "=" + new ErrorValueFormatter(shape.value(), value)));
    return text.toString();
  }

  private static String structure(Members members) {
    var text = new StringJoiner(", ", members.shape().name() + "(", ")");
    for (var member : members.shape().members()) {
      text.add(member.label() + "=" + new ErrorValueFormatter(member.shape(), members.get(member)));
    }
    return text.toString();
  }

  private static String item(Bytes item) {
    var reader = new ItemReader(item);
    return attributes(reader, reader.enterItem());
  }

  private static String attributes(ItemReader reader, int count) {
    var text = new StringJoiner(", ", "{", "}");
    for (int left = count; left > 0; left--) {
      reader.readName();
      text.add(reader.text() + "=" + attributeValue(reader));
    }
    return text.toString();
  }

  /** DynamoDB's format includes some types that its API does not offer. */
  private static String attributeValue(ItemReader reader) {
    var type = reader.type();
    var content = content(reader, type);
    return NO_VALUE.replace(member(type) + "=null", member(type) + "=" + content);
  }

  private static String member(ValueType type) {
    return type.name().substring(0, 1).toLowerCase(Locale.ROOT) + type.name().substring(1);
  }

  private static String content(ItemReader reader, ValueType type) {
    return switch (type) {
      case M -> attributes(reader, reader.enter());
      case L -> elements(reader, ErrorValueFormatter::attributeValue);
      case SS, NS, BS ->
          elements(
              reader,
              set -> {
                set.readElement();
                return scalar(set, type);
              });
      case BOOL -> Boolean.toString(reader.readBool());
      case NULL -> {
        reader.skip();
        yield "true";
      }
      case S, N, B -> {
        reader.readScalar();
        yield scalar(reader, type);
      }
    };
  }

  private static String scalar(ItemReader reader, ValueType type) {
    return switch (type) {
      case N, NS -> reader.number().toString();
      case B, BS -> {
        int length = reader.contentLength();
        yield "java.nio.HeapByteBuffer[pos=0 lim=" + length + " cap=" + length + "]";
      }
      default -> reader.text();
    };
  }

  private static String elements(ItemReader reader, Function<ItemReader, String> element) {
    var text = new StringJoiner(", ", "[", "]");
    for (int left = reader.enter(); left > 0; left--) {
      text.add(element.apply(reader));
    }
    return text.toString();
  }
}
