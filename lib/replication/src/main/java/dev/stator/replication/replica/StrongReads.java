package dev.stator.replication.replica;

import dev.stator.replication.DeferredRead;
import dev.stator.replication.Reading;
import dev.stator.replication.lease.LeaseRule;
import dev.stator.replication.replica.EntryLog.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves strongly consistent reads under {@link LeaseRule}. With a valid lease, a read runs
 * immediately on the caller's thread, without a lock or a Raft round. Otherwise it waits for a
 * {@link LeaseRenewal}, shared by all waiting reads, and retries.
 *
 * <p>An entry that was sent after the read arrived confirms it even if the lease has expired by
 * then, as it has when commits are slow. A quorum read always needs such an entry.
 */
final class StrongReads {
  /** Longer than any caller waits. The wait for an earlier lease is added. */
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final LeaseRule rule;
  private final EntryLog log;
  private final ReplicaContext context;
  private final GroupCommit<?> commit;
  private final LeaseRenewal renewal;
  private final Object lock = new Object();
  private final List<Waiter> waiters = new ArrayList<>();
  private volatile boolean closed;

  /**
   * @param sequence the earliest entry that satisfies the read
   * @param deadline in monotonic time
   * @param woken completes with true when that is applied, or false if leadership may be lost
   */
  private record Waiter(
      DeferredRead<?> read, long sequence, long deadline, CompletableFuture<Boolean> woken) {}

  private record Found<T>(T value) {}

  StrongReads(
      LeaseRule rule,
      EntryLog log,
      ReplicaContext context,
      GroupCommit<?> commit,
      BooleanSupplier mayExtend) {
    this.rule = rule;
    this.log = log;
    this.context = context;
    this.commit = commit;
    this.renewal =
        new LeaseRenewal(rule, log, context, commit, mayExtend, () -> wake(_ -> true, true));
  }

  <T> CompletableFuture<Reading<T>> read(Supplier<T> read, DeferredRead<T> deferred) {
    long arrived = rule.nextSequence();
    if (!context.times().quorumReads()) {
      try {
        var found = attempt(read, arrived);
        if (found != null) {
          return CompletableFuture.completedFuture(new Reading.Value<>(found.value()));
        }
      } catch (RuntimeException failure) {
        return CompletableFuture.failedFuture(failure);
      }
    }
    long deadline = now() + context.times().startWaitNanos() + WAIT_NANOS_MAX;
    var answer = new CompletableFuture<Reading<T>>();
    waitAndRead(deferred, arrived, deadline, answer);
    return answer;
  }

  private <T> @Nullable Found<T> attempt(Supplier<T> read, long arrived) {
    var now = context.clock().get();
    var began = rule.begin(now);
    if (began == null) {
      return null;
    }
    boolean quorum = context.times().quorumReads();
    if (!quorum && rule.shouldRenew(began, now)) {
      renewal.start();
    }
    var value = read.get();
    return rule.holds(began, arrived, context.clock().get()) ? new Found<>(value) : null;
  }

  private <T> void waitAndRead(
      DeferredRead<T> read, long arrived, long deadline, CompletableFuture<Reading<T>> answer) {
    if (closed || now() >= deadline || read.isAbandoned()) {
      answer.complete(new Reading.NotLeader<>(null));
      return;
    }
    if (log.role() == Role.FOLLOWING) {
      answer.complete(new Reading.NotLeader<>(log.leader()));
      return;
    }
    long waitNanos = waitNanos();
    if (waitNanos > 0) {
      context
          .timers()
          .after(
              waitNanos,
              () -> context.executor().execute(() -> tryAgain(read, arrived, deadline, answer)));
      return;
    }
    awaitRenewal(read, arrived, deadline)
        .thenAcceptAsync(
            applied -> {
              if (applied) {
                tryAgain(read, arrived, deadline, answer);
              } else {
                answer.complete(new Reading.NotLeader<>(log.leader()));
              }
            },
            context.executor());
  }

  private <T> void tryAgain(
      DeferredRead<T> read, long arrived, long deadline, CompletableFuture<Reading<T>> answer) {
    try {
      var found = attempt(() -> read.start().join(), arrived);
      if (found != null) {
        answer.complete(new Reading.Value<>(found.value()));
      } else {
        waitAndRead(read, arrived, deadline, answer);
      }
    } catch (CompletionException wrapped) {
      if (wrapped.getCause() instanceof Error error) {
        throw error;
      }
      answer.completeExceptionally(Objects.requireNonNullElse(wrapped.getCause(), wrapped));
    } catch (RuntimeException failure) {
      answer.completeExceptionally(failure);
    }
  }

  /**
   * Returns the time until the previous leader's lease has expired, or 0 if reads are not waiting
   * for that.
   */
  private long waitNanos() {
    var lease = rule.lease();
    return lease.term() == 0 ? 0 : Math.max(0, lease.from() - now());
  }

  private long now() {
    return context.clock().get().monotonic();
  }

  private CompletableFuture<Boolean> awaitRenewal(
      DeferredRead<?> read, long arrived, long deadline) {
    boolean quorum = context.times().quorumReads();
    var woken = new CompletableFuture<Boolean>();
    synchronized (lock) {
      waiters.add(new Waiter(read, quorum ? arrived : 0, deadline, woken));
    }
    if (quorum) {
      commit.sendEntry();
    } else {
      renewal.start();
    }
    if (closed || log.role() == Role.FOLLOWING) {
      failed();
    }
    return woken;
  }

  /** Called after the lease rule has recorded one of this replica's entries as applied. */
  void applied(long sequence) {
    wake(waiter -> waiter.sequence() <= sequence, true);
  }

  /** Ends the reads that are abandoned or past their deadline. */
  void expire() {
    long now = now();
    wake(waiter -> now >= waiter.deadline() || waiter.read().isAbandoned(), false);
  }

  private void wake(Predicate<Waiter> due, boolean applied) {
    List<Waiter> ready;
    synchronized (lock) {
      if (waiters.isEmpty()) {
        return;
      }
      ready = waiters.stream().filter(due).toList();
      waiters.removeIf(due);
    }
    ready.forEach(waiter -> waiter.woken().complete(applied));
  }

  /** Called when one of this replica's entries was rejected or lost, or leadership was lost. */
  void failed() {
    wake(_ -> true, false);
  }

  /** Fails all waiting and future reads. */
  void close() {
    closed = true;
    failed();
  }
}
