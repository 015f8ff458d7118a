package dev.stator.router.security.iam.query;

import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.IamException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a request, or of one member of a list. Immutable. A test subclass records which
 * parameters handlers read, so every value is read through {@link #find} or {@link #members}.
 */
public class Form {
  public static final Form EMPTY = new Form(new TreeMap<>());

  private static final int PARAMETERS_MAX = 1000;
  private static final int NAME_CHARS_MAX = 128;
  private static final Pattern MEMBER = Pattern.compile("\\.member\\.[1-9][0-9]{0,3}(?=\\.|$)");

  private final NavigableMap<String, String> values;

  Form(NavigableMap<String, String> values) {
    this.values = values;
  }

  /** Decodes form-encoded text. The parameters of a query-string signature are left out. */
  public static Form parse(String encoded) {
    var pairs = encoded.split("&", PARAMETERS_MAX + 1);
    if (pairs.length > PARAMETERS_MAX) {
      throw malformed("A request can have at most " + PARAMETERS_MAX + " parameters.");
    }
    var values = new TreeMap<String, String>();
    for (String pair : pairs) {
      var parts = pair.split("=", 2);
      var name = decode(parts[0]);
      if (pair.isEmpty() || name.startsWith("X-Amz-")) {
        continue;
      }
      if (name.length() > NAME_CHARS_MAX) {
        throw malformed("A parameter name is longer than " + NAME_CHARS_MAX + " characters.");
      }
      if (values.put(name, parts.length == 1 ? "" : decode(parts[1])) != null) {
        throw malformed("The parameter " + name + " occurs more than once.");
      }
    }
    return new Form(values);
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw malformed("The request contains an invalid percent escape.");
    }
  }

  private static IamException malformed(String message) {
    return IamError.MALFORMED_QUERY_STRING.because(message);
  }

  /** Rejects missing and invalid parameters, and all that the operation does not declare. */
  public void check(String operation, List<Parameter> declared) {
    for (var parameter : declared) {
      if (parameter.required() && !values.containsKey(parameter.name())) {
        throw missing(parameter.name());
      }
    }
    values.forEach((name, value) -> {
      var general = MEMBER.matcher(name).replaceAll("[]");
      var parameter = declared.stream().filter(each -> each.name().equals(general)).findAny();
      if (parameter.isPresent() && !name.contains("[")) {
        parameter.get().check(value);
      } else if (!isEnvelope(name) && !(value.isEmpty() && isList(general, declared))) {
        throw IamError.VALIDATION.because(
            "Stator does not support the parameter %s of %s. See docs/reference/iam-operations.md."
                .formatted(name, operation));
      }
    });
  }

  private static boolean isEnvelope(String name) {
    return name.equals("Action") || name.equals("Version");
  }

  /** SDKs send an empty list as its name with an empty value. */
  private static boolean isList(String name, List<Parameter> declared) {
    return declared.stream().anyMatch(each -> each.name().startsWith(name + "[]"));
  }

  private static IamException missing(String name) {
    return Parameter.violation(name, "not be null");
  }

  public @Nullable String find(String name) {
    return values.get(name);
  }

  public String text(String name) {
    var value = find(name);
    if (value == null) {
      throw missing(name);
    }
    return value;
  }

  public String text(String name, String ifAbsent) {
    return Objects.requireNonNullElse(find(name), ifAbsent);
  }

  public int number(String name, int ifAbsent) {
    var value = find(name);
    return value == null ? ifAbsent : Integer.parseInt(value);
  }

  public boolean isTrue(String name) {
    return "true".equals(find(name));
  }

  /** Returns the members of a list of structures, in the order of their indexes. */
  public List<Form> members(String list) {
    var prefix = list + ".member.";
    var members = new TreeMap<Integer, NavigableMap<String, String>>();
    values
        .subMap(prefix, prefix + Character.MAX_VALUE)
        .forEach((name, value) -> {
          var parts = name.substring(prefix.length()).split("\\.", 2);
          members
              .computeIfAbsent(Integer.parseInt(parts[0]), _ -> new TreeMap<>())
              .put(parts.length == 1 ? "" : parts[1], value);
        });
    return members.values().stream().map(Form::new).toList();
  }

  /** Returns a list of strings. */
  public List<String> strings(String list) {
    return members(list).stream().map(member -> member.text("")).toList();
  }
}
