package dev.stator.storage.gsi.propagation;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.OrderResult;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.storage.gsi.propagation.GsiBatch.Row;
import dev.stator.storage.gsi.propagation.GsiCommandBuilder.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to send index rows: in order to each partition, and to all partitions in parallel.
 */
final class GsiBatchSender {

  private static final Duration TIMEOUT_CHECK_INTERVAL = Duration.ofMillis(50);

  private final GsiTransport targets;
  private final GsiCommandBuilder builder;
  private final Scheduler scheduler;
  private volatile String trouble = "";

  GsiBatchSender(GsiTransport targets, GsiCommandBuilder builder, Scheduler scheduler) {
    this.targets = targets;
    this.builder = builder;
    this.scheduler = scheduler;
  }

  /** Returns the rows that were not acknowledged, in log order. */
  List<Row> send(List<Row> rows) throws InterruptedException {
    return send(rows, null);
  }

  /**
   * Like {@link #send(List)}, but stops waiting when {@code timedOut} returns true. Commands that
   * are still in flight then are harmless, like any late command.
   */
  List<Row> send(List<Row> rows, @Nullable BooleanSupplier timedOut) throws InterruptedException {
    var commands = builder.build(targets.image(), rows);
    var left = new ArrayList<>(commands.unrouted());
    if (!left.isEmpty()) {
      trouble = "the map has no partition for " + left.getLast().change().key();
    }
    left.addAll(deliver(commands.byTarget(), timedOut));
    left.sort(Row.LOG_ORDER);
    return left;
  }

  /** Returns why rows were not acknowledged, or an empty string. */
  String trouble() {
    return trouble;
  }

  private List<Row> deliver(
      Map<PartitionRecord, List<Command>> byTarget, @Nullable BooleanSupplier timedOut)
      throws InterruptedException {
    if (byTarget.size() == 1 && timedOut == null) {
      var only = byTarget.entrySet().iterator().next();
      return deliver(only.getKey(), only.getValue());
    }
    var left = new ConcurrentHashMap<PartitionRecord, List<Row>>();
    var ended = new Semaphore(0);
    byTarget.forEach((target, commands) -> {
      left.put(target, rowsOf(commands));
      scheduler.start(
          "ship-to-" + target.partitionId(),
          () -> {
            try {
              left.put(target, deliver(target, commands));
            } finally {
              ended.release();
            }
          });
    });
    for (int i = 0; i < byTarget.size(); i++) {
      while (!scheduler.tryAcquire(ended, TIMEOUT_CHECK_INTERVAL)) {
        if (timedOut != null && timedOut.getAsBoolean()) {
          return unacknowledged(left);
        }
      }
    }
    return unacknowledged(left);
  }

  private static List<Row> unacknowledged(Map<PartitionRecord, List<Row>> byTarget) {
    return byTarget.values().stream().flatMap(List::stream).toList();
  }

  private List<Row> deliver(PartitionRecord target, List<Command> commands) {
    for (int i = 0; i < commands.size(); i++) {
      var result = targets.propose(target, commands.get(i).bytes());
      if (!(result instanceof OrderResult.Done)) {
        trouble = "partition " + target.partitionId() + ": " + result;
        return rowsOf(commands.subList(i, commands.size()));
      }
    }
    return List.of();
  }

  private static List<Row> rowsOf(List<Command> commands) {
    return commands.stream().flatMap(command -> command.rows().stream()).toList();
  }
}
