package dev.stator.coordination.filter;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.management.ThreadMXBean;
import dev.stator.model.Bytes;
import dev.stator.proto.json.JsonMappers;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The alternatives of a pattern are evaluated together, in one pass over the event. */
class EventPatternAlternativesTest {
  private final Random random = new Random(Seeds.get());

  @Test
  void alternativesDoNotParseTheEventAgain() {
    var event = Bytes.utf8("{\"a\":{\"b\":\"" + "x".repeat(100_000) + "\"}}");
    allocatedBytes(2, event);

    assertTrue(allocatedBytes(100, event) < 3 * allocatedBytes(2, event));
  }

  private static long allocatedBytes(int alternatives, Bytes event) {
    var each = Collections.nCopies(alternatives, "{\"a.b\":[{\"exists\":false}]}");
    var pattern = EventPattern.parse("{\"$or\":" + each + "}");
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    assertFalse(pattern.matches(event));
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void patternsAgreeWithARecursiveSearch() throws IOException {
    int matched = 0;
    for (int round = 0; round < 200; round++) {
      var text = pattern(3);
      var pattern = EventPattern.parse(text);
      for (int i = 0; i < 20; i++) {
        var event = object(3);
        boolean expected =
            matches(JsonMappers.filters().readTree(text), JsonMappers.filters().readTree(event));
        assertEquals(expected, pattern.matches(Bytes.utf8(event)), text + " on " + event);
        matched += expected ? 1 : 0;
      }
    }
    assertTrue(matched > 200, "matched " + matched);
  }

  private static boolean matches(JsonNode pattern, JsonNode object) {
    return pattern.properties().stream()
        .allMatch(member -> {
          var wanted = member.getValue();
          if (member.getKey().equals("$or")) {
            return anyElement(wanted, alternative -> matches(alternative, object));
          }
          return anyElement(
              object.path(member.getKey()),
              value -> wanted.isObject() ? matches(wanted, value) : value.equals(wanted.get(0)));
        });
  }

  private static boolean anyElement(JsonNode value, Predicate<JsonNode> test) {
    return value.isArray() ? value.valueStream().anyMatch(test) : test.test(value);
  }

  private String pattern(int depth) {
    var members = new ArrayList<String>();
    if (depth > 0 && random.nextBoolean()) {
      members.add("\"$or\":" + Stream.generate(() -> pattern(depth - 1)).limit(3).toList());
    }
    for (var name : List.of("a", "b")) {
      if (depth > 0 && random.nextInt(3) == 0) {
        members.add("\"" + name + "\":" + pattern(depth - 1));
      }
    }
    if (members.isEmpty() || random.nextInt(4) == 0) {
      members.add("\"n\":[" + random.nextInt(2) + "]");
    }
    return "{" + String.join(",", members) + "}";
  }

  private String object(int depth) {
    var members = new ArrayList<>(List.of("\"n\":" + random.nextInt(2)));
    for (var name : depth == 0 ? List.<String>of() : List.of("a", "b")) {
      var list = Stream.generate(() -> object(depth - 1)).limit(random.nextInt(4));
      var value = random.nextBoolean() ? object(depth - 1) : list.collect(joining(",", "[", "]"));
      members.add("\"" + name + "\":" + value);
    }
    return "{" + String.join(",", members) + "}";
  }
}
