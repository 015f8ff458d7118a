package dev.stator.storage.health;

import dev.stator.replication.DamagedLogException;
import dev.stator.replication.Faults;
import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.runtime.retry.Backoff;
import dev.stator.storage.store.file.StoreFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Decides when to reopen the replicas that an I/O error or a damaged Raft log has stopped. Unlike a
 * rebuild, reopening needs no majority, so it also works if several nodes had the error at once.
 *
 * <p>The delay grows while a replica keeps failing, which gives the control plane time to rebuild
 * it. A replica that has diverged or has a damaged store is never reopened, because it would serve
 * again. Not thread-safe.
 */
final class ReopenSchedule {
  static final Duration DELAY_MIN = Duration.ofMillis(500);
  static final Duration DELAY_MAX = Duration.ofSeconds(15);

  /** A replica that has run this long starts again with the shortest delay. */
  static final Duration STABLE_AFTER = Duration.ofMinutes(1);

  /** RocksDB names the file that it cannot read only in its message. */
  private static final Pattern STORE_FILE = Pattern.compile("\\b\\d+\\.sst\\b");

  private static final class Attempts {
    final Backoff backoff = new Backoff(DELAY_MIN, DELAY_MAX);
    boolean scheduled;
    long dueNanos;
  }

  private final LongSupplier nanoClock;
  private final Map<Long, Attempts> attempts = new HashMap<>();

  ReopenSchedule(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** An unknown failure waits for a rebuild, and a full disk for free space. */
  static boolean mayReopen(Throwable fault) {
    if (fault instanceof DamagedLogException || fault instanceof Faults.ClosedByRatisException) {
      return true;
    }
    return (Faults.isIoError(fault) || StoreFiles.isIoError(fault))
        && !SystemError.NO_SPACE.isCauseOf(fault);
  }

  /** Reopening would hide an unreadable block of a store until it is read again. */
  private static boolean prefersRebuild(Throwable fault) {
    return STORE_FILE.matcher(Faults.describe(fault)).find()
        || fault instanceof Faults.ClosedByRatisException;
  }

  /** Returns the partitions to reopen now, given the faults of the stopped replicas. */
  List<Long> due(Map<Long, Throwable> faults, LongPredicate isOpen) {
    long now = nanoClock.getAsLong();
    attempts
        .entrySet()
        .removeIf(each ->
            !faults.containsKey(each.getKey())
                && now - each.getValue().dueNanos > STABLE_AFTER.toNanos());
    var due = new ArrayList<Long>();
    faults.forEach((partitionId, fault) -> {
      // A failed attempt may report the same disk error in other words.
      boolean attemptFailed = attempts.containsKey(partitionId) && !isOpen.test(partitionId);
      if ((attemptFailed || mayReopen(fault))
          && isDue(attempts.computeIfAbsent(partitionId, _ -> new Attempts()), fault, now)) {
        due.add(partitionId);
      }
    });
    return due;
  }

  private static boolean isDue(Attempts replica, Throwable fault, long now) {
    if (!replica.scheduled) {
      replica.dueNanos =
          now + (prefersRebuild(fault) ? DELAY_MAX : replica.backoff.next()).toNanos();
    }
    replica.scheduled = now - replica.dueNanos < 0;
    return !replica.scheduled;
  }
}
