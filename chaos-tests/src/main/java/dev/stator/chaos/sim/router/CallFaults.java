package dev.stator.chaos.sim.router;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.replication.simulation.Simulation;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Decides which of a router's calls are slow, rejected or cut off. Faults come in periods, so that
 * one request meets several.
 */
final class CallFaults {
  private static final long LATENCY_NANOS_MAX = 500_000;
  private static final List<Integer> PERCENTS = List.of(0, 10, 50, 90);
  private static final int THROTTLED_ONE_IN = 10;
  private static final int REPLIES_HELD_ONE_IN = 5;

  private final Simulation simulation;
  private final Random random;
  private final long deadlineNanos;
  private long periodEndNanos;
  private long delayNanosMax = 1;
  private int slowPercent;
  private int overloadedPercent;
  private int unknownPercent;
  private int resetPercent;

  /** No node replies before the period ends, so a request returns to a node that it has asked. */
  private boolean repliesHeld;

  /**
   * @param deadline of a request, which scales the periods and delays
   */
  CallFaults(Simulation simulation, Duration deadline) {
    this.simulation = simulation;
    this.random = simulation.random();
    this.deadlineNanos = deadline.toNanos();
  }

  private void advance() {
    if (simulation.nowNanos() >= periodEndNanos) {
      periodEndNanos = simulation.nowNanos() + random.nextLong(2 * deadlineNanos);
      delayNanosMax = deadlineNanos >> random.nextInt(3);
      slowPercent = anyPercent();
      overloadedPercent = anyPercent();
      unknownPercent = anyPercent() / 3;
      resetPercent = anyPercent() / 30;
      repliesHeld = random.nextInt(REPLIES_HELD_ONE_IN) == 0;
    }
  }

  private int anyPercent() {
    return PERCENTS.get(random.nextInt(PERCENTS.size()));
  }

  private boolean happens(int percent) {
    return simulation.rough() && random.nextInt(100) < percent;
  }

  long latencyNanos() {
    return 1 + random.nextLong(LATENCY_NANOS_MAX);
  }

  /** Whether a connection breaks at its next message. */
  boolean resets() {
    return happens(resetPercent);
  }

  /** Passes a call to a node's replicas, or rejects it. Either step can be slow. */
  CompletableFuture<StorageReply> call(
      ItemExchange replicas, Scheduler node, StorageCall call, CallContext context) {
    advance();
    return delayed(node, call, delayNanos())
        .thenCompose(_ -> admit(replicas, call, context))
        .thenCompose(reply -> delayed(node, reply, replyDelayNanos()));
  }

  private CompletableFuture<StorageReply> admit(
      ItemExchange replicas, StorageCall call, CallContext context) {
    if (happens(overloadedPercent)) {
      boolean throttled =
          call instanceof StorageCall.Limited && random.nextInt(THROTTLED_ONE_IN) == 0;
      return CompletableFuture.completedFuture(
          throttled ? new StorageReply.Throttled(true, 0, 0) : new StorageReply.Overloaded());
    }
    // A leader that is deposed cannot tell whether its entries have committed.
    return replicas
        .call(withoutLimit(call), context)
        .thenApply(reply ->
            reply instanceof StorageReply.Written && happens(unknownPercent)
                ? new StorageReply.Unknown(null)
                : reply);
  }

  static StorageCall withoutLimit(StorageCall call) {
    return call instanceof StorageCall.Limited(var inner) ? inner : call;
  }

  private long delayNanos() {
    return happens(slowPercent / 2) ? random.nextLong(delayNanosMax) : 0;
  }

  private long replyDelayNanos() {
    return repliesHeld && simulation.rough()
        ? periodEndNanos - simulation.nowNanos()
        : delayNanos();
  }

  private static <T> CompletableFuture<T> delayed(Scheduler node, T value, long nanos) {
    if (nanos <= 0) {
      return CompletableFuture.completedFuture(value);
    }
    var result = new CompletableFuture<T>();
    node.schedule(Duration.ofNanos(nanos), () -> result.complete(value));
    return result;
  }
}
