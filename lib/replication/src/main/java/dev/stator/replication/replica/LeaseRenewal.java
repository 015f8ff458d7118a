package dev.stator.replication.replica;

import dev.stator.replication.lease.LeaseExtension;
import dev.stator.replication.lease.LeaseRule;
import dev.stator.runtime.clock.Moment;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews a leader's lease for its reads. It prefers an extension, which needs no disk but every
 * voter. If a voter refuses or is slow, it sends a log entry, which needs only a majority.
 * Thread-safe.
 */
final class LeaseRenewal {
  /** A renewal starts with a third of the lease left, so an entry can still follow in time. */
  private static final int TIMEOUTS_PER_LEASE = 8;

  /** For this many leases after a failed extension, reads do not wait for another. */
  private static final int BACKOFF_LEASES = 5;

  private final LeaseRule rule;
  private final EntryLog log;
  private final ReplicaContext context;
  private final GroupCommit<?> commit;
  private final BooleanSupplier allowed;
  private final Runnable onExtended;
  private final AtomicReference<@Nullable LeaseExtension> pending = new AtomicReference<>();
  private volatile long backoffEndNanos = Long.MIN_VALUE;

  /**
   * @param allowed see {@link dev.stator.replication.ReplicatedState#mayExtendLease}
   */
  LeaseRenewal(
      LeaseRule rule,
      EntryLog log,
      ReplicaContext context,
      GroupCommit<?> commit,
      BooleanSupplier allowed,
      Runnable onExtended) {
    this.rule = rule;
    this.log = log;
    this.context = context;
    this.commit = commit;
    this.allowed = allowed;
    this.onExtended = onExtended;
  }

  /** Ensures that the lease is extended after this call, or that an entry is applied or fails. */
  void start() {
    if (pending.get() != null) {
      return;
    }
    var now = context.clock().get();
    var extension =
        now.monotonic() < backoffEndNanos || !allowed.getAsBoolean() || commit.hasEntriesInFlight()
            ? null
            : rule.extension(now);
    if (extension == null) {
      commit.sendEntryUnlessInFlight();
    } else if (pending.compareAndSet(null, extension)) {
      long timeoutNanos = context.times().leaseNanos() / TIMEOUTS_PER_LEASE;
      context.timers().after(timeoutNanos, () -> finish(extension, now, false));
      log.extendLease(extension, granted -> finish(extension, now, granted));
    }
  }

  private void finish(LeaseExtension extension, Moment sent, boolean granted) {
    if (!pending.compareAndSet(extension, null)) {
      return;
    }
    boolean extended;
    synchronized (rule) {
      extended = granted && rule.extended(extension, sent);
    }
    if (extended) {
      onExtended.run();
    } else {
      backoffEndNanos = sent.monotonic() + BACKOFF_LEASES * context.times().leaseNanos();
      commit.sendEntryUnlessInFlight();
    }
  }
}
