package dev.stator.model.expression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.expression.AttributePath.Index;
import dev.stator.model.expression.AttributePath.Name;
import dev.stator.model.expression.AttributePath.Step;
import dev.stator.model.expression.Condition.Comparator;
import dev.stator.model.item.ItemEdits;
import dev.stator.model.item.Items;
import dev.stator.model.item.RandomTrees.SetOf;
import dev.stator.model.item.Trees;
import dev.stator.model.item.ValueType;
import dev.stator.testing.Seeds;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Long conditions on large values, which the evaluator indexes, agree with naive evaluation. */
final class LargeEvaluationTest {
  private static final int WIDTH = 40;

  private final Random random = new Random(Seeds.get());

  /** Values are drawn from a small pool, so that many are equal or contain each other. */
  private final List<Object> pool = new ArrayList<>();

  @Test
  void conditionsAgreeBeforeAndAfterIndexing() {
    int held = 0;
    for (int round = 0; round < 30; round++) {
      var item = item();
      item.put("zeros", "0".repeat(40_000));
      item.put("almost", "0".repeat(20_000) + "1");
      var terms = new ArrayList<>(Stream.generate(this::term).limit(600).toList());
      // This term exceeds the limit of direct comparisons.
      terms.add(random.nextInt(200), new Condition.Contains(named("zeros"), named("almost")));
      var evaluator = new ConditionEvaluator(terms, Trees.encode(item, random));
      for (var term : terms) {
        boolean expected = !isOnZeros(term) && new NaiveConditions(item).holds(term);
        assertEquals(expected, evaluator.holds(term), term::toString);
        held += expected ? 1 : 0;
      }
    }
    assertTrue(held > 2_000, "held " + held);
  }

  private static boolean isOnZeros(Condition term) {
    return term instanceof Condition.Contains(var whole, _) && whole.equals(named("zeros"));
  }

  @Test
  void valuesKeepTheirBytesAfterIndexing() {
    for (int round = 0; round < 5; round++) {
      var plain = item();
      plain.put("zeros", "0".repeat(40_000));
      plain.put("almost", "0".repeat(20_000) + "1");
      var item = Trees.encode(plain, random);
      var costly = new Condition.Contains(named("zeros"), named("almost"));
      var evaluator = new ConditionEvaluator(List.of(costly), item);
      evaluator.holds(costly);
      for (int i = 0; i < 40_000; i++) {
        var path = path();
        assertEquals(scan(path, item), evaluator.value(new Operand.Attribute(path)));
      }
    }
  }

  private static @Nullable Bytes scan(AttributePath path, Bytes item) {
    var value = Items.attribute(item, path.root());
    for (int i = 1; i < path.steps().size() && value != null; i++) {
      value =
          switch (path.steps().get(i)) {
            case Name(var name) -> Items.entry(value, Bytes.utf8(name));
            case Index(int position) -> Items.element(value, position);
          };
    }
    return value;
  }

  @Test
  void substringSearchAgreesWithTheLibrary() {
    for (int round = 0; round < 3_000; round++) {
      var text = text(random.nextInt(60));
      var patterns = Stream.generate(() -> text(random.nextInt(9))).limit(20).distinct().toList();
      var found =
          SubstringSearch.occurring(patterns.stream().map(Bytes::utf8).toList(), Bytes.utf8(text));
      assertEquals(
          patterns.stream().filter(text::contains).sorted().toList(),
          found.stream().map(Bytes::utf8).sorted().toList(),
          text);
    }
  }

  @Test
  void concatenatedListsHaveTheBytesOfOneList() {
    item();
    for (int round = 0; round < 200; round++) {
      var lists = Stream.generate(() -> list(random.nextInt(100))).limit(3).toList();
      assertEquals(
          Trees.encodeValue(lists.stream().flatMap(List::stream).toList(), random),
          ItemEdits.concatenate(
              lists.stream().map(list -> Trees.encodeValue(list, random)).toList()));
    }
  }

  private Map<String, Object> item() {
    pool.clear();
    var prefix = text(300);
    for (int i = 0; i < 3; i++) {
      pool.add(text(random.nextInt(12)));
      pool.add(prefix + text(random.nextInt(3)));
    }
    pool.add(Bytes.utf8(prefix));
    pool.add(Bytes.utf8(text(4)));
    pool.add(BigDecimal.valueOf(random.nextInt(3)));
    var strings = pool.stream().filter(String.class::isInstance).distinct().limit(4).toList();
    pool.add(new SetOf(ValueType.SS, strings));
    pool.add(map(3));
    pool.add(map(3));
    pool.add(list(4));
    pool.add(list(WIDTH));
    pool.add(map(WIDTH));
    return map(WIDTH);
  }

  private Map<String, Object> map(int size) {
    var map = new LinkedHashMap<String, Object>();
    IntStream.range(0, size).forEach(i -> map.put("n" + i, value()));
    return map;
  }

  private List<Object> list(int size) {
    return Stream.generate(this::value).limit(size).toList();
  }

  private Object value() {
    return shuffled(pool.get(random.nextInt(pool.size())));
  }

  private Object shuffled(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(this::shuffled).toList();
    }
    if (!(value instanceof Map<?, ?> map)) {
      return value;
    }
    var entries = new ArrayList<>(map.entrySet());
    Collections.shuffle(entries, random);
    var copy = new LinkedHashMap<Object, Object>();
    entries.forEach(entry -> copy.put(entry.getKey(), shuffled(entry.getValue())));
    return copy;
  }

  private String text(int length) {
    var text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.append("aaab\u00e9".charAt(random.nextInt(5)));
    }
    return text.toString();
  }

  private Condition term() {
    var comparators = List.of(Comparator.values());
    var comparator = comparators.get(random.nextInt(comparators.size()));
    var contains = new Condition.Contains(operand(), operand());
    return switch (random.nextInt(9)) {
      case 0 -> new Condition.Compare(operand(), comparator, operand());
      case 1 -> new Condition.In(operand(), Stream.generate(this::operand).limit(4).toList());
      case 2 -> new Condition.BeginsWith(operand(), operand());
      case 3 -> new Condition.Compare(size(), comparator, size());
      case 4 -> new Condition.Not(contains);
      case 5 -> new Condition.Or(new Condition.Contains(operand(), operand()), contains);
      case 6 -> new Condition.And(new Condition.AttributeExists(path()), contains);
      default -> contains;
    };
  }

  private Operand size() {
    return new Operand.Size(new Operand.Attribute(path()));
  }

  private Operand operand() {
    return random.nextInt(4) == 0
        ? new Operand.Literal(Trees.encodeValue(value(), random))
        : new Operand.Attribute(path());
  }

  private AttributePath path() {
    var steps = new ArrayList<Step>(List.of(new Name("n" + random.nextInt(WIDTH + 1))));
    while (random.nextInt(5) == 0) {
      int position = random.nextInt(WIDTH + 1);
      steps.add(random.nextBoolean() ? new Name("n" + position) : new Index(position));
    }
    return new AttributePath(steps);
  }

  private static Operand named(String name) {
    return new Operand.Attribute(AttributePath.of(name));
  }
}
