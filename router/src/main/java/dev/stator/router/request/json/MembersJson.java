package dev.stator.router.request.json;

import dev.stator.router.request.validation.Members;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the members of a request as JSON again, in the order of the API model. */
public final class MembersJson {
  private MembersJson() {}

  /** The members must contain no items, attribute values or maps. */
  public static String of(Members members) {
    var out = new JsonOutput();
    write(members, out);
    return out.toString();
  }

  /** Like {@link #of(Members)}, with values by name for absent members of the structure. */
  public static String of(Members members, Map<String, String> defaults) {
    var completed = members.as(members.shape());
    for (var member : members.shape().members()) {
      if (completed.get(member) == null) {
        completed.set(member, defaults.get(member.name()));
      }
    }
    return of(completed);
  }

  private static void write(@Nullable Object value, JsonOutput out) {
    switch (value) {
      case Members members -> {
        out.beginObject();
        for (var member : members.shape().members()) {
          if (members.get(member) != null) {
            write(members.get(member), out.name(member.name()));
          }
        }
        out.endObject();
      }
      case List<?> list -> {
        out.beginArray();
        list.forEach(element -> write(element, out));
        out.endArray();
      }
      case String text -> out.text(text);
      case Long number -> out.number(number.longValue());
      case Double number -> out.number(number.doubleValue());
      case Boolean flag -> out.bool(flag);
      case null -> out.json("null");
      default -> throw new IllegalArgumentException("Cannot write a " + value.getClass());
    }
  }
}
