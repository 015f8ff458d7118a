package dev.stator.jmh;

import dev.stator.expression.Expressions;
import dev.stator.expression.Placeholders;
import dev.stator.model.Bytes;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ConditionEvaluator;
import dev.stator.model.expression.UpdateEvaluator;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.item.ItemWriter;
import dev.stator.runtime.memory.MemoryAccount;
import java.util.Map;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures parsing and evaluating expressions. The parse benchmarks use a new text each time, so
 * they include a miss and an eviction in the router's cache of syntax trees.
 */
public class ExpressionBenchmark extends Microbenchmark {
  private static final String CONDITION =
      "#status = :open AND #total > :amount AND begins_with(address.city, :city)"
          + " AND attribute_not_exists(unused)";
  private static final String UPDATE =
      "SET #status = :open, address.city = :city ADD #total :amount REMOVE unused";
  private static final Map<String, String> NAMES = Map.of("#status", "status", "#total", "total");
  private static final Map<String, Bytes> VALUES =
      Map.of(
          ":open", new ItemWriter().string("open").take(),
          ":amount", new ItemWriter().number("10.5").take(),
          ":city", new ItemWriter().string("Lis").take());

  private final Expressions expressions = new Expressions(new MemoryAccount(4 << 20));
  private final Bytes item = Orders.item(Orders.putRequest(17, 1_000));
  private final Condition condition = condition(CONDITION);
  private final UpdateExpression update = update(UPDATE);
  private long texts;

  @Setup
  public void checkThatEveryTermIsEvaluated() {
    if (!evaluateCondition()) {
      throw new IllegalStateException("The condition must hold for the item.");
    }
  }

  @Benchmark
  public Condition parseCondition() {
    return condition(CONDITION.replace("unused", "unused" + texts++));
  }

  @Benchmark
  public UpdateExpression parseUpdate() {
    return update(UPDATE.replace("unused", "unused" + texts++));
  }

  @Benchmark
  public Condition compileCachedCondition() {
    return condition(CONDITION);
  }

  @Benchmark
  public UpdateExpression compileCachedUpdate() {
    return update(UPDATE);
  }

  @Benchmark
  public boolean evaluateCondition() {
    return ConditionEvaluator.holds(condition, item);
  }

  @Benchmark
  public Bytes evaluateUpdate() {
    return UpdateEvaluator.apply(update, item);
  }

  private Condition condition(String text) {
    return expressions.condition("ConditionExpression", text, placeholders());
  }

  private UpdateExpression update(String text) {
    return expressions.update(text, placeholders());
  }

  private static Placeholders placeholders() {
    return Placeholders.of(NAMES, VALUES, /* olderRules= */ false);
  }
}
