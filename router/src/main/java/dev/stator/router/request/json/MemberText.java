package dev.stator.router.request.json;

import dev.stator.model.Bytes;
import dev.stator.model.item.InvalidValue;
import dev.stator.router.request.validation.Members;
import java.util.List;
import java.util.Map;

/** Serializes a request's members back to JSON. */
public final class MemberText {
  private MemberText() {}

  /** As text. */
  public static String json(Object value) {
    var out = new JsonOutput(256);
    write(out, value);
    return out.toString();
  }

  /** Writes any request value in which attribute values occur only inside items. */
  public static void write(JsonOutput out, Object value) {
    switch (value) {
      case String text -> out.text(text);
      case Long number -> out.number(number);
      case Double number -> out.number(number);
      case Boolean flag -> out.bool(flag);
      case Bytes item -> out.item(item);
      case InvalidValue _ -> out.beginObject().endObject();
      case Members members -> structure(out, members);
      case List<?> list -> {
        out.beginArray();
        list.forEach(element -> write(out, element));
        out.endArray();
      }
      case Map<?, ?> map -> {
        out.beginObject();
        map.forEach((key, element) -> write(out.name((String) key), element));
        out.endObject();
      }
      case Object other ->
          throw new IllegalArgumentException(
              "Unexpected type of a request member: " + other.getClass());
    }
  }

  private static void structure(JsonOutput out, Members members) {
    out.beginObject();
    for (var member : members.shape().members()) {
      var value = members.get(member);
      if (value != null) {
        write(out.name(member.name()), value);
      }
    }
    out.endObject();
  }
}
