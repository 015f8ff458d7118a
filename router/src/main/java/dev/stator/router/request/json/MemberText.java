package dev.stator.router.request.json;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorMessage;
import dev.stator.model.item.InvalidValue;
import dev.stator.router.request.validation.Members;
import java.util.List;
import java.util.Map;

/** Serializes a request's members back to JSON. */
public final class MemberText {
  /** More than a message shows of any UTF-8. */
  private static final int QUOTED_BYTES_MAX = 4 * ErrorMessage.VALUE_CHARS_MAX;

  private MemberText() {}

  /** Returns the JSON of a value that an error message quotes. */
  public static String json(Object value) {
    var out = JsonOutput.forItems(Long.MAX_VALUE);
    write(out, value, QUOTED_BYTES_MAX);
    return new ErrorMessage().append(out.prefix(QUOTED_BYTES_MAX)).toString();
  }

  /** Writes any request value in which attribute values occur only inside items. */
  public static void write(JsonOutput out, Object value) {
    write(out, value, Integer.MAX_VALUE);
  }

  /** Only the first {@code bytesMax} bytes of the output are correct. */
  private static void write(JsonOutput out, Object value, int bytesMax) {
    switch (value) {
      case String text -> out.text(prefix(text, bytesMax));
      case Long number -> out.number(number);
      case Double number -> out.number(number);
      case Boolean flag -> out.bool(flag);
      case Bytes item -> out.item(item);
      case InvalidValue _ -> out.beginObject().endObject();
      case Members members -> structure(out, members, bytesMax);
      case List<?> list -> {
        out.beginArray();
        for (int i = 0; i < list.size() && out.length() < bytesMax; i++) {
          write(out, list.get(i), bytesMax);
        }
        out.endArray();
      }
      case Map<?, ?> map -> {
        out.beginObject();
        for (var each = map.entrySet().iterator(); each.hasNext() && out.length() < bytesMax; ) {
          var entry = each.next();
          write(out.name(prefix((String) entry.getKey(), bytesMax)), entry.getValue(), bytesMax);
        }
        out.endObject();
      }
      case Object other ->
          throw new IllegalArgumentException(
              "Unexpected type of a request member: " + other.getClass());
    }
  }

  private static String prefix(String text, int charsMax) {
    return text.substring(0, Math.min(text.length(), charsMax));
  }

  private static void structure(JsonOutput out, Members members, int bytesMax) {
    out.beginObject();
    for (var member : members.shape().members()) {
      var value = members.get(member);
      if (value != null) {
        write(out.name(member.name()), value, bytesMax);
      }
    }
    out.endObject();
  }
}
