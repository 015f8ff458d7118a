package dev.stator.coordination.filter;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.model.Bytes;
import dev.stator.proto.json.JsonMappers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A filter in the pattern language of Lambda event source mappings. All members of an object must
 * match, and one of the conditions in a list. A dotted key is the same as nested objects.
 *
 * <pre>
 * {"eventName": ["INSERT"], "dynamodb.NewImage": {"state": {"S": [{"prefix": "open"}]}}}
 * </pre>
 *
 * <p>Event Ruler compares the values ({@link ConditionCompiler}), and this class finds them in the
 * event. Ruler's matching of whole patterns would change stored filters: it drops one of two
 * conditions on the same field, rejects attribute names such as {@code prefix} inside {@code $or},
 * and expands {@code $or} exponentially. It also needs heap for every list element of an event.
 *
 * <p>Recursion uses loops, because streams need too much stack at the maximum depth. Thread-safe.
 */
public final class EventPattern {

  /** One member of a pattern's object. */
  private sealed interface Clause {}

  private record Or(List<List<Clause>> alternatives) implements Clause {}

  /** Either conditions for the field's value, or clauses for its members. */
  private record Field(String path, @Nullable FieldMatcher conditions, List<Clause> nested)
      implements Clause {
    boolean startsWithMember(String name) {
      return path.startsWith(name)
          && (path.length() == name.length() || path.charAt(name.length()) == '.');
    }
  }

  /** Clauses that must all match one value, and the result for the last value that was tried. */
  private static final class Query {
    final List<Clause> clauses;
    boolean matched;

    Query(List<Clause> clauses) {
      this.clauses = clauses;
    }
  }

  /** The requirements on an object's members: all queries, and one of each choice. */
  private record Remainder(Collection<Query> queries, List<List<Remainder>> choices) {
    boolean isMatched() {
      boolean all = true;
      for (var query : queries) {
        all &= query.matched;
      }
      for (var choice : choices) {
        boolean any = false;
        for (var alternative : choice) {
          any |= alternative.isMatched();
        }
        all &= any;
      }
      return all;
    }
  }

  private final List<Clause> clauses;

  private EventPattern(List<Clause> clauses) {
    this.clauses = clauses;
  }

  /**
   * @throws IllegalArgumentException with a message for the user if the pattern is invalid
   */
  public static EventPattern parse(String json) {
    try {
      return new EventPattern(
          clauses(JsonMappers.filters().readTree(json), new ConditionCompiler()));
    } catch (StreamConstraintsException e) {
      throw invalid(json, "it is nested too deep, or has a number that is too long", e);
    } catch (JsonProcessingException e) {
      throw invalid(json, "it is not JSON: " + e.getOriginalMessage(), e);
    } catch (IllegalArgumentException e) {
      throw invalid(json, String.valueOf(e.getMessage()), e);
    }
  }

  private static IllegalArgumentException invalid(String json, String why, Exception cause) {
    return new IllegalArgumentException("The filter " + json + " is invalid: " + why + ".", cause);
  }

  private static List<Clause> clauses(JsonNode object, ConditionCompiler compiler) {
    if (!object.isObject() || object.isEmpty()) {
      throw new IllegalArgumentException("a pattern must be an object with at least one member");
    }
    var clauses = new ArrayList<Clause>();
    for (var member : object.properties()) {
      clauses.add(clause(member.getKey(), member.getValue(), compiler));
    }
    return clauses;
  }

  private static Clause clause(String key, JsonNode value, ConditionCompiler compiler) {
    if (value.isObject()) {
      return new Field(key, null, clauses(value, compiler));
    }
    if (!value.isArray() || value.isEmpty()) {
      throw new IllegalArgumentException("'" + key + "' needs an object or a list of conditions");
    }
    if (!key.equals("$or")) {
      return new Field(key, compiler.compile(value), List.of());
    }
    if (value.size() < 2) {
      throw new IllegalArgumentException("$or needs a list of at least two objects");
    }
    var alternatives = new ArrayList<List<Clause>>();
    for (var alternative : value) {
      alternatives.add(clauses(alternative, compiler));
    }
    return new Or(alternatives);
  }

  /**
   * @param event well-formed JSON in UTF-8
   */
  public boolean matches(Bytes event) {
    var query = new Query(clauses);
    evaluate(List.of(query), EventValue.of(event));
    return query.matched;
  }

  /** Evaluates all queries together, so that alternatives do not parse an object again. */
  private static void evaluate(List<Query> queries, EventValue object) {
    var members = object.members(name -> anyMentions(queries, name));
    var queriesByMember = new HashMap<@Nullable String, List<Query>>();
    var remainders = new ArrayList<@Nullable Remainder>(queries.size());
    for (var query : queries) {
      remainders.add(testMembers(query.clauses, members, queriesByMember));
    }
    for (var inner : queriesByMember.entrySet()) {
      var unmatched = inner.getValue();
      members
          .getOrDefault(inner.getKey(), EventValue.ABSENT)
          .anyElement(element -> {
            evaluate(unmatched, element);
            unmatched.removeIf(query -> query.matched);
            return unmatched.isEmpty();
          });
    }
    for (int i = 0; i < queries.size(); i++) {
      var remainder = remainders.get(i);
      queries.get(i).matched = remainder != null && remainder.isMatched();
    }
  }

  /**
   * Tests the conditions on an object's own members, and returns null if one fails. Otherwise it
   * adds a query for each member that the clauses lead into. Clauses that lead into the same list
   * must match the same element of it.
   */
  private static @Nullable Remainder testMembers(
      List<Clause> clauses,
      Map<String, EventValue> members,
      Map<@Nullable String, List<Query>> queriesByMember) {
    var inner = new HashMap<@Nullable String, Query>();
    for (var clause : clauses) {
      if (clause instanceof Field field) {
        var name = memberOf(field, members.keySet());
        var nested = innerClauses(field, name);
        if (!nested.isEmpty()) {
          inner.computeIfAbsent(name, _ -> new Query(new ArrayList<>())).clauses.addAll(nested);
        } else if (field.conditions() != null
            && !field.conditions().matches(members.getOrDefault(name, EventValue.ABSENT))) {
          return null;
        }
      }
    }
    var choices = new ArrayList<List<Remainder>>();
    for (var clause : clauses) {
      if (clause instanceof Or(var alternatives)) {
        var possible = new ArrayList<Remainder>();
        for (var alternative : alternatives) {
          var remainder = testMembers(alternative, members, queriesByMember);
          if (remainder != null) {
            possible.add(remainder);
          }
        }
        if (possible.isEmpty()) {
          return null;
        }
        choices.add(possible);
      }
    }
    inner.forEach(
        (name, query) -> queriesByMember.computeIfAbsent(name, _ -> new ArrayList<>()).add(query));
    return new Remainder(inner.values(), choices);
  }

  private static boolean anyMentions(List<Query> queries, String name) {
    for (var query : queries) {
      if (mentions(query.clauses, name)) {
        return true;
      }
    }
    return false;
  }

  private static boolean mentions(List<Clause> clauses, String name) {
    for (var clause : clauses) {
      switch (clause) {
        case Field field -> {
          if (field.startsWithMember(name)) {
            return true;
          }
        }
        case Or(var alternatives) -> {
          for (var alternative : alternatives) {
            if (mentions(alternative, name)) {
              return true;
            }
          }
        }
      }
    }
    return false;
  }

  /** Attribute names can contain dots, so the longest name that starts the path is chosen. */
  private static @Nullable String memberOf(Field field, Set<String> names) {
    String longest = null;
    for (var name : names) {
      if (field.startsWithMember(name) && (longest == null || name.length() > longest.length())) {
        longest = name;
      }
    }
    return longest;
  }

  /** Returns what must match inside the member; nothing if the conditions apply to the member. */
  private static List<Clause> innerClauses(Field field, @Nullable String member) {
    if (member == null || member.length() == field.path().length()) {
      return field.nested();
    }
    var rest = field.path().substring(member.length() + 1);
    return List.of(new Field(rest, field.conditions(), field.nested()));
  }
}
