package dev.stator.chaos.sim.router;

import dev.stator.chaos.sim.check.ClusterHistory;
import dev.stator.chaos.sim.check.Violations;
import dev.stator.chaos.sim.model.Invocation;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks one write that a router sends, against the replies that the router received and against
 * the logs.
 *
 * <ul>
 *   <li>The write takes effect at most once, and never if it was throttled or refused or failed its
 *       condition.
 *   <li>Its outcome is unknown only if a copy's result is missing, and no reply has said that it
 *       was applied.
 *   <li>A node that has applied it gets no further copy.
 *   <li>In the second half of its time, it is not sent again if nodes have only rejected it, at
 *       least once as overloaded.
 * </ul>
 */
final class RoutedWrite {
  /** A router waits at least this long for a reply before it turns to another node. */
  private static final long PROMPT_NANOS = 20_000_000;

  /** A router gives up after partitions have rejected this many deadlines. */
  private static final int DEADLINES_MAX = 3;

  private final ClusterHistory cluster;
  private final Violations violations;
  private final Scheduler scheduler;
  private final long startNanos;
  private final long timeoutNanos;

  /** One for each deadline that the router has chosen. */
  private final List<Invocation> commands = new ArrayList<>();

  /** The copies of the last command. */
  private final List<Copy> copies = new ArrayList<>();

  private boolean replyLost;
  private boolean preempted;
  private boolean answeredAsUnchanged;

  /** The response, if it says that the write has no effect. */
  private @Nullable Object refusal;

  private static final class Copy {
    final String node;
    final long partitionId;
    final long sentNanos;
    long endedNanos = -1;
    @Nullable StorageReply reply;

    Copy(String node, long partitionId, long sentNanos) {
      this.node = node;
      this.partitionId = partitionId;
      this.sentNanos = sentNanos;
    }

    boolean isApplied() {
      return reply instanceof StorageReply.Written(Outcome.Applied _);
    }

    boolean isUncertain() {
      return endedNanos < 0 || reply instanceof StorageReply.Unknown;
    }

    boolean isRejected() {
      return reply != null && !isUncertain() && !(reply instanceof StorageReply.Written);
    }

    boolean isPromptlyOverloaded() {
      return reply instanceof StorageReply.Overloaded && endedNanos - sentNanos < PROMPT_NANOS;
    }

    @Override
    public String toString() {
      return "\n  at %d ms to %s for partition %d: %s"
          .formatted(
              sentNanos / 1_000_000,
              node,
              partitionId,
              endedNanos < 0
                  ? "no reply"
                  : (reply == null ? "stream failed" : reply)
                      + " at "
                      + endedNanos / 1_000_000
                      + " ms");
    }
  }

  RoutedWrite(
      ClusterHistory cluster, Violations violations, Scheduler scheduler, Duration timeout) {
    this.cluster = cluster;
    this.violations = violations;
    this.scheduler = scheduler;
    this.startNanos = scheduler.nanoTime();
    this.timeoutNanos = timeout.toNanos();
  }

  private long elapsedNanos() {
    return scheduler.nanoTime() - startNanos;
  }

  void encoded(Invocation command) {
    cluster.register(command);
    commands.add(command);
    copies.clear();
  }

  /** Records a copy that the router sends now. Returns the listener for its reply. */
  BiConsumer<@Nullable StorageReply, @Nullable Throwable> sending(String node, long partitionId) {
    check(
        copies.reversed().stream()
            .takeWhile(earlier -> earlier.partitionId == partitionId)
            .noneMatch(earlier -> earlier.node.equals(node) && earlier.isApplied()),
        "was sent again to the node that had answered it");
    check(
        preempted
            || elapsedNanos() <= timeoutNanos / 2
            || !copies.stream().allMatch(Copy::isRejected)
            || copies.stream().noneMatch(Copy::isPromptlyOverloaded),
        "was sent again late in its time instead of being throttled");
    var copy = new Copy(node, partitionId, elapsedNanos());
    copies.add(copy);
    preempted = false;
    return (reply, _) -> {
      copy.reply = reply;
      copy.endedNanos = elapsedNanos();
    };
  }

  /** Delays the request's thread if a reply can arrive meanwhile. */
  void preempt() throws InterruptedException {
    if (copies.stream().anyMatch(copy -> copy.endedNanos < 0)) {
      preempted = true;
      scheduler.sleep(Duration.ofNanos(scheduler.random().nextLong(timeoutNanos / 4)));
    }
  }

  void replyLost() {
    replyLost = true;
  }

  void answered(Outcome outcome) {
    if (outcome instanceof Outcome.Expired) { // The client is told that the outcome is unknown.
      if (commands.size() < DEADLINES_MAX && elapsedNanos() < timeoutNanos) {
        checkUnknown();
      }
      return;
    }
    cluster.acknowledged(commands.getLast(), outcome);
    if (outcome instanceof Outcome.Applied) {
      answeredAsUnchanged = !isChange(outcome);
    } else {
      refusal = outcome;
    }
  }

  void failed(ErrorCode error) {
    if (error == ErrorCode.INTERNAL_SERVER_ERROR) {
      checkUnknown();
    } else {
      refusal = error;
    }
  }

  private void checkUnknown() {
    check(
        copies.stream().noneMatch(Copy::isApplied),
        "has an unknown outcome, although a node replied that it was applied");
    check(
        replyLost || copies.stream().anyMatch(Copy::isUncertain),
        "has an unknown outcome, although every copy was rejected or never sent");
  }

  /** Call it at the end of the run, because a delayed copy can be applied after the response. */
  void checkEffects() {
    long effects = effects();
    check(effects <= 1, "took effect twice");
    if (effects > 0) {
      check(refusal == null, "took effect, although its client received " + refusal);
    }
  }

  /**
   * A known defect below version 4: partitions do not record a write that changes nothing, so
   * another copy can still change the item.
   */
  boolean isUnreportedChange() {
    return answeredAsUnchanged && effects() > 0;
  }

  private long effects() {
    return commands.stream()
        .flatMap(command -> cluster.outcomes(command).stream())
        .filter(RoutedWrite::isChange)
        .map(outcome -> ((Outcome.Applied) outcome).version())
        .distinct()
        .count();
  }

  private static boolean isChange(Outcome outcome) {
    return outcome instanceof Outcome.Applied applied
        && !Objects.equals(applied.before(), applied.after());
  }

  private void check(boolean holds, String failure) {
    if (!holds) {
      violations.report(
          "a routed write %s: %s with a timeout of %d ms and the copies %s"
              .formatted(
                  failure, commands.getLast().operation(), timeoutNanos / 1_000_000, copies));
    }
  }
}
