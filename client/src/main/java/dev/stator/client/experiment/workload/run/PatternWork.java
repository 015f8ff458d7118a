package dev.stator.client.experiment.workload.run;

import dev.stator.client.experiment.bench.LoggedWork;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.result.PatternRecorder;
import dev.stator.client.experiment.result.ResultRecorder;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.TrafficLog;
import dev.stator.client.experiment.workload.Requests;
import dev.stator.client.experiment.workload.value.DrawContext;
import dev.stator.client.experiment.workload.value.Weights;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Chooses the pattern and the values of each operation. */
final class PatternWork implements Work {
  /** Multiples of this, modulo 2^64, give each pattern its share even in a short period. */
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private static final Pattern EMPTY_PAGE = Pattern.compile("\"ScannedCount\"\\s*:\\s*0\\b");

  private record Entry(
      Requests.AccessPattern pattern,
      PatternRecorder recorder,
      ApiCall call,
      LongAdder reads,
      LongAdder emptyReads) {}

  private final List<Entry> entries = new ArrayList<>();
  private final Weights weights;
  private final DrawContext context;
  private final long offset;
  private final long startNanos;
  private final @Nullable TrafficLog traffic;
  private final int[] chosen;
  private final AtomicLong operations = new AtomicLong();

  PatternWork(
      Requests requests,
      DrawContext context,
      ResultRecorder recorder,
      @Nullable TrafficLog traffic,
      int workers,
      long startNanos) {
    for (var pattern : requests.patterns()) {
      var op = pattern.request().op();
      var access = op.isWrite() ? ApiCall.Access.WRITE : ApiCall.Access.READ;
      entries.add(
          new Entry(
              pattern,
              recorder.pattern(pattern.name(), pattern.weight()),
              new ApiCall(op.operation(), pattern.request().tables(), access),
              new LongAdder(),
              new LongAdder()));
    }
    this.weights =
        new Weights(requests.patterns().stream().map(Requests.AccessPattern::weight).toList());
    this.context = context;
    this.offset = context.random(0).nextLong();
    this.startNanos = startNanos;
    this.traffic = traffic;
    this.chosen = new int[workers];
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    long number = operations.incrementAndGet();
    chosen[worker] = weights.pick(((offset + number * GOLDEN_RATIO) >>> 11) * 0x1p-53);
    var entry = entries.get(chosen[worker]);
    var request = entry.pattern().request();
    long[] positions = operation.setGenerated(request.op(), request);
    request.draw(
        positions, context, context.random(number), Math.max(0, System.nanoTime() - startNanos));
    operation.pattern = entry.recorder();
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    var entry = entries.get(chosen[worker]);
    entry.pattern().request().release(operation.positions, context);
    if (result == Result.OK && (operation.op == Op.GET || operation.op == Op.QUERY)) {
      entry.reads().increment();
      entry.emptyReads().add(isEmpty(operation.op, answer.text()) ? 1 : 0);
    }
    if (traffic != null) {
      LoggedWork.log(traffic, entry.call(), operation, result, answer);
    }
  }

  private static boolean isEmpty(Op op, String response) {
    if (op == Op.GET) {
      return !response.contains("\"Item\"");
    }
    int at = response.lastIndexOf("\"ScannedCount\"");
    return at >= 0 && EMPTY_PAGE.matcher(response).region(at, response.length()).lookingAt();
  }

  /** Returns a line for each pattern whose reads mostly found nothing. */
  List<String> warnings() {
    return entries.stream()
        .filter(entry -> entry.emptyReads().sum() * 2 > entry.reads().sum())
        .map(entry ->
            "warning: %s of the reads of %s found no item, so its units and latency may be too low. Add its items to 'data'."
                .formatted(
                    Figures.percent(entry.emptyReads().doubleValue() / entry.reads().doubleValue()),
                    entry.pattern().name()))
        .toList();
  }
}
