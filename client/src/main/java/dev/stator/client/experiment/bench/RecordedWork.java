package dev.stator.client.experiment.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.stator.client.experiment.bench.driver.ItemKeys;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.RequestTemplate;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.result.LoadResult;
import dev.stator.client.experiment.result.PatternRecorder;
import dev.stator.client.experiment.result.ResultRecorder;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Records a built-in workload, with an access pattern for each kind of operation. */
final class RecordedWork implements Work {
  private final Work work;
  private final ItemKeys keys;
  private final String table;
  private final ResultRecorder recorder = new ResultRecorder();
  private final Map<Op, PatternRecorder> patterns = new EnumMap<>(Op.class);
  private final PatternRecorder firstPattern;
  private final long measureFrom;
  private final AtomicLong endedNanos = new AtomicLong(Long.MAX_VALUE);

  RecordedWork(
      Work work, BenchPlan plan, RequestTemplate.TemplateSettings template, long measureFrom) {
    this.work = work;
    this.keys = plan.items();
    this.table = template.table();
    this.measureFrom = measureFrom;
    var weights = new EnumMap<>(plan.workload().weights());
    weights.forEach((op, weight) -> {
      String name =
          weights.size() == 1
              ? plan.workloadName()
              : op.name().toLowerCase(Locale.ROOT).replace('_', '-');
      patterns.put(op, recorder.pattern(name, weight));
    });
    this.firstPattern = patterns.values().iterator().next();
    var definition = JsonNodeFactory.instance.objectNode().put("TableName", table);
    definition.putArray("KeySchema").addObject().put("AttributeName", "pk").put("KeyType", "HASH");
    recorder.addTable(definition);
    recorder.start(measureFrom);
    if (!template.returnsUnits()) {
      recorder.ignoreUnits();
    }
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    if (!work.next(worker, operation)) {
      endedNanos.accumulateAndGet(System.nanoTime(), Math::min);
      return false;
    }
    operation.pattern = patterns.getOrDefault(operation.op, firstPattern);
    if (operation.requestJson == null) {
      operation.requestJson = () -> keyRequest(operation);
    }
    return true;
  }

  /** Returns a request with the operation's table and, if it has only one, its partition key. */
  private String keyRequest(WorkerOperation operation) {
    var request = JsonNodeFactory.instance.objectNode().put("TableName", table);
    if (operation.op != Op.TRANSACT
        && operation.op != Op.SCAN
        && !operation.op.namesConsecutiveItems()) {
      request
          .putObject("Key")
          .putObject("pk")
          .put("S", RequestTemplate.partitionKey(keys.partition(operation.key)));
    }
    return request.toString();
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    work.done(worker, operation, result, answer);
  }

  /**
   * Nothing is offered after the workload has ended by itself or was stopped.
   *
   * @param schedule as for {@link ResultRecorder#finish}
   */
  LoadResult finish(double seconds, @Nullable DoubleUnaryOperator schedule) {
    double ended = ((double) endedNanos.get() - (double) measureFrom) / 1e9;
    return recorder.finish(
        seconds,
        schedule == null ? null : time -> schedule.applyAsDouble(Math.clamp(ended, 0, time)));
  }
}
