package dev.stator.model.expression;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.expression.Condition.Comparator;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.ValueType;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The steps of a condition grow with the item plus the terms, not with their product. */
final class EvaluationStepsTest {
  private static final int TERMS = 2_000;
  private static final Operand A = attribute("a");
  private static final Operand B = attribute("b");
  private static final String ZEROS = "0".repeat(100_000);

  @Test
  void aSubstringThatAlmostOccursEverywhere() {
    var item = item(out -> out.name("a").string(ZEROS + ZEROS).name("b").string(ZEROS + "1"));
    assertLinear(item, 1, _ -> new Condition.Contains(A, B));
    assertLinear(item, TERMS, _ -> new Condition.Contains(A, B));
  }

  @Test
  void manySubstringsOfOneString() {
    var item = item(out -> out.name("a").string(ZEROS));
    assertLinear(item, TERMS, i -> new Condition.Contains(A, text("001" + i)));
    assertLinear(item, TERMS, i -> new Condition.Contains(A, text("x" + i)));
  }

  @Test
  void manyElementsOfOneListOrSet() {
    var item =
        item(out -> {
          out.name("a").beginList();
          IntStream.range(0, 20_000).forEach(i -> out.string("e" + i));
          out.endList().name("b").beginSet(ValueType.SS);
          IntStream.range(0, 20_000).forEach(i -> out.string("e" + i));
          out.endSet();
        });
    assertLinear(item, TERMS, i -> new Condition.Contains(A, text("x" + i)));
    assertLinear(item, TERMS, i -> new Condition.Contains(B, text("x" + i)));
    assertLinear(
        item,
        TERMS,
        i -> {
          var steps =
              List.<AttributePath.Step>of(
                  new AttributePath.Name("a"), new AttributePath.Index(19_999 - i));
          return new Condition.AttributeNotExists(new AttributePath(steps));
        });
  }

  @Test
  void manyAttributesOfOneItem() {
    var item = item(out -> IntStream.range(0, 30_000).forEach(i -> out.name("n" + i).nothing()));
    assertLinear(item, 30_000, i -> new Condition.AttributeNotExists(AttributePath.of("n" + i)));
    assertLinear(item, 30_000, i -> new Condition.AttributeExists(AttributePath.of("x" + i)));
  }

  @Test
  void repeatedComparisonsOfLongStrings() {
    var item = item(out -> out.name("a").string(ZEROS + "1").name("b").string(ZEROS + "2"));
    assertLinear(item, TERMS, _ -> new Condition.In(A, List.of(B, B)));
    assertLinear(item, TERMS, _ -> new Condition.Compare(A, Comparator.GREATER, B));
    assertLinear(item, TERMS, _ -> new Condition.BeginsWith(A, B));
    assertLinear(
        item, TERMS, _ -> new Condition.Compare(new Operand.Size(A), Comparator.EQUAL, text("")));
  }

  @Test
  void repeatedComparisonsOfMapsInDifferentOrders() {
    var item =
        item(out -> {
          out.name("a").beginMap();
          IntStream.range(0, 10_000).forEach(i -> out.name("n" + i).nothing());
          out.endMap().name("b").beginMap();
          IntStream.range(0, 10_000).forEach(i -> out.name("n" + (9_999 - i)).nothing());
          out.endMap();
        });
    assertLinear(item, TERMS, _ -> new Condition.Compare(A, Comparator.NOT_EQUAL, B));
  }

  /** Evaluates terms that are all false. */
  private static void assertLinear(Bytes item, int count, IntFunction<Condition> term) {
    var terms = IntStream.range(0, count).mapToObj(term).toList();
    var evaluator = new ConditionEvaluator(terms, item);
    long stepsMax = 128L * item.length() + 512L * count;
    for (var each : terms) {
      assertFalse(evaluator.holds(each));
      assertTrue(evaluator.steps() <= stepsMax, () -> evaluator.steps() + " steps");
    }
  }

  private static Bytes item(Consumer<ItemWriter> attributes) {
    var out = new ItemWriter().beginItem();
    attributes.accept(out);
    return out.endItem().take();
  }

  private static Operand attribute(String name) {
    return new Operand.Attribute(AttributePath.of(name));
  }

  private static Operand text(String value) {
    return new Operand.Literal(new ItemWriter().string(value).take());
  }
}
