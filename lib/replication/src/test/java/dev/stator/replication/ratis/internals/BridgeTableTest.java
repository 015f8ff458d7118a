package dev.stator.replication.ratis.internals;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import dev.stator.testing.Checkout;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;

/** Keeps the table of bridges in decision 0007 complete. */
class BridgeTableTest {
  private static final String PAGE = "docs/internals/decisions/0007-ratis-internals.md";
  private static final String HEADER =
      "| Bridge | Behaviour of Ratis | Test that fails without it |";
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  private record Row(List<String> bridges, List<String> tests) {}

  private final List<Row> rows = rows();
  private final Map<String, String> bridges = classes("main", "org/apache/ratis");
  private final Map<String, String> tests = classes("test", "");
  private final Set<String> replacedFields =
      Stream.of(RatisField.values())
          .filter(RatisField::isReplaced)
          .map(Enum::name)
          .collect(toSet());

  BridgeTableTest() throws IOException {}

  @Test
  void everyBridgeAndReplacedFieldHasARow() {
    var expected = new TreeSet<>(bridges.keySet());
    expected.addAll(replacedFields);
    var listed = new TreeSet<String>();
    rows.forEach(row -> row.bridges.forEach(name -> listed.add(owner(name))));
    assertEquals(expected, listed, "Update the table of bridges in " + PAGE);
  }

  @Test
  void everyListedMethodExists() throws ClassNotFoundException {
    for (var row : rows) {
      for (String name : row.bridges) {
        if (name.contains(".")) {
          var _ = method(bridges, name);
        }
      }
    }
  }

  @Test
  void everyRowNamesATestThatRunsInCi() throws ClassNotFoundException {
    for (var row : rows) {
      assertFalse(row.bridges.isEmpty() || row.tests.isEmpty(), "incomplete: " + row);
      for (String name : row.tests) {
        var test = method(tests, name);
        assertTrue(isAnnotated(test, Testable.class), name + " is not a test");
        for (var skip : List.of(Soak.class, Disabled.class)) {
          assertFalse(
              isAnnotated(test, skip) || isAnnotated(test.getDeclaringClass(), skip),
              name + " does not run in CI");
        }
      }
    }
  }

  private static String owner(String name) {
    return name.split("\\.", -1)[0];
  }

  private static Method method(Map<String, String> classes, String name)
      throws ClassNotFoundException {
    String owner = owner(name);
    assertTrue(classes.containsKey(owner), PAGE + " names the unknown class " + owner);
    var type = Class.forName(classes.get(owner), false, BridgeTableTest.class.getClassLoader());
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> name.equals(owner + "." + method.getName()))
        .findAny()
        .orElseThrow(() -> new AssertionError(PAGE + " names the unknown method " + name));
  }

  private static List<Row> rows() throws IOException {
    return Files.readAllLines(Checkout.ROOT.resolve(PAGE)).stream()
        .dropWhile(line -> !line.equals(HEADER))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .map(line -> line.split("\\|", -1))
        .map(cells -> new Row(names(cells[1]), names(cells[3])))
        .toList();
  }

  private static List<String> names(String cell) {
    return CODE.matcher(cell).results().map(match -> match.group(1)).toList();
  }

  /** Maps the simple names of the classes below a package's directory to their full names. */
  private static Map<String, String> classes(String sourceSet, String directory)
      throws IOException {
    var root = Checkout.ROOT.resolve("lib/replication/src/" + sourceSet + "/java");
    var classes = new HashMap<String, String>();
    try (var files = Files.walk(root.resolve(directory))) {
      files
          .map(root::relativize)
          .map(Path::toString)
          .filter(file -> file.endsWith(".java") && !file.endsWith("package-info.java"))
          .map(file -> file.replace(".java", "").replace('/', '.'))
          .forEach(name -> classes.put(name.substring(name.lastIndexOf('.') + 1), name));
    }
    return classes;
  }
}
