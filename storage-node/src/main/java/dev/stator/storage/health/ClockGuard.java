package dev.stator.storage.health;

import dev.stator.model.write.Expiry;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.storage.partition.HybridClock;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the node's wall clock while it can be trusted. Thread-safe.
 *
 * <p>A leader's timestamps advance its partition's clock permanently. A node therefore writes no
 * timestamps, accepts no writes and deletes nothing by age until other nodes have confirmed its
 * clock ({@link ClockConfirmer}). It needs a new confirmation when the wall clock jumps against the
 * monotonic clock, or the control plane finds it more than half a second from the median of all
 * nodes.
 *
 * <p>Nodes that jump together confirm each other. Deletion by age is then held back ({@link
 * RetentionClock}). Timestamps follow such a jump at once, because the machine may have slept,
 * unless it is too large for that.
 */
public final class ClockGuard {
  private static final Logger LOG = LoggerFactory.getLogger(ClockGuard.class);
  private static final long OFFSET_MILLIS_MAX = Expiry.CLOCKS_APART_MILLIS;
  private static final long TRUSTED_AGAIN_MILLIS = 250;
  private static final long READING_MILLIS_MAX = 10;

  /** How long the control plane's objection counts, so that its outage does not prolong it. */
  private static final long OBJECTION_MILLIS = 3_000;

  /**
   * Timestamps follow a larger forward jump only after it has lasted for {@link #SETTLE_MILLIS}.
   */
  static final long SLEEP_MILLIS_MAX = Duration.ofDays(30).toMillis();

  static final long SETTLE_MILLIS = Duration.ofMinutes(10).toMillis();

  private final LongSupplier wallClock;
  private final LongSupplier nanoClock;
  private final RetentionClock retention;

  /** Null while the clock is not trusted. */
  private volatile @Nullable Trust trust;

  /** A reading from before any jump that has not settled yet. */
  private @Nullable Reading settled;

  private volatile boolean disputed;
  private long objectionEndMillis = Long.MIN_VALUE;
  private long approvals;

  /** The wall clock and the monotonic clock at one moment. */
  record Reading(long wallMillis, long monotonicMillis) {
    /**
     * Returns how much further the wall clock advanced than the monotonic clock until a later
     * reading.
     */
    long jumpMillis(Reading later) {
      return later.wallMillis - wallMillis - (later.monotonicMillis - monotonicMillis);
    }
  }

  /**
   * @param since the start of the period in which timestamps have had no jump
   * @param checked the last reading at which the clock was correct
   * @param ignoredMillis the forward jump that timestamps do not follow yet
   */
  private record Trust(Reading since, Reading checked, long ignoredMillis) {}

  public ClockGuard(LongSupplier wallClock, LongSupplier nanoClock, RetentionClock retention) {
    this.wallClock = wallClock;
    this.nanoClock = nanoClock;
    this.retention = retention;
  }

  /** Receives this node's clock offset from the control plane. */
  public synchronized void offset(long millis) {
    var now = read();
    var current = trustAt(now);
    if (Math.abs(millis) > OFFSET_MILLIS_MAX
        || (now.monotonicMillis < objectionEndMillis && Math.abs(millis) >= TRUSTED_AGAIN_MILLIS)) {
      objectionEndMillis = now.monotonicMillis + OBJECTION_MILLIS;
      distrust("is " + millis + " ms from the median of all nodes");
      return;
    }
    objectionEndMillis = Long.MIN_VALUE;
    approvals++;
    if (current != null) {
      trust = new Trust(current.since, now, current.ignoredMillis);
    }
  }

  /** Returns how often the control plane has found the clock correct. */
  synchronized long approvals() {
    return approvals;
  }

  /**
   * Trusts the clock, which other nodes agreed with after {@code asked}, unless it has jumped
   * since.
   */
  synchronized void confirm(Reading asked) {
    var now = read();
    if (now.monotonicMillis < objectionEndMillis
        || Math.abs(asked.jumpMillis(now)) > OFFSET_MILLIS_MAX) {
      return;
    }
    if (settled == null) {
      settled = now;
    } else {
      LOG.info("This node's clock is trusted again");
    }
    disputed = false;
    long jumpMillis = settled.jumpMillis(now);
    trust = new Trust(now, now, jumpMillis > SLEEP_MILLIS_MAX ? jumpMillis : 0);
  }

  /**
   * Accepts a jump that has lasted, and saves the time for deletion. Call it often; it may block.
   */
  void update() {
    settle();
    retention.update(trustedMillis());
  }

  private synchronized void settle() {
    var now = read();
    var current = trustAt(now);
    if (current != null && now.monotonicMillis - current.since.monotonicMillis >= SETTLE_MILLIS) {
      settled = now;
      if (current.ignoredMillis != 0) {
        trust = new Trust(now, now, 0);
      }
    }
  }

  private @Nullable Trust trustAt(Reading now) {
    var current = trust;
    if (current == null) {
      return null;
    }
    long jumpMillis = current.checked.jumpMillis(now);
    if (Math.abs(jumpMillis) > OFFSET_MILLIS_MAX) {
      distrust("jumped by " + jumpMillis + " ms");
      return null;
    }
    return current;
  }

  synchronized void distrust(String reason) {
    disputed = true;
    if (trust != null) {
      trust = null;
      LOG.warn(
          "This node's clock {}. It rejects writes until other nodes confirm its time", reason);
    }
  }

  /** Whether there is evidence against the clock. A slow confirmation after the start is none. */
  boolean disputed() {
    return disputed;
  }

  public boolean trusted() {
    return trustedMillis() != 0;
  }

  /** Returns the wall clock in milliseconds since 1970, or 0 if it is not trusted. */
  long trustedMillis() {
    var now = read();
    return trustAt(now) == null ? 0 : now.wallMillis;
  }

  /** Returns the time for a partition's entries, or 0 if the clock is not trusted. */
  long timestampMillis(long partitionMillis) {
    var now = read();
    var current = trustAt(now);
    if (current == null) {
      return 0;
    }
    long withoutJump = now.wallMillis - current.ignoredMillis;
    // A partition that is far ahead of the old time shows that the jump was a correction.
    return partitionMillis - withoutJump > SLEEP_MILLIS_MAX ? now.wallMillis : withoutJump;
  }

  /** Whether timestamps do not follow a forward jump yet. */
  boolean ignoresJump() {
    var current = trust;
    return current != null && current.ignoredMillis != 0;
  }

  /** Whether the node started or its clock jumped recently, and after this time. */
  boolean mayHaveJumpedSince(long partitionMillis) {
    var current = trust;
    if (current == null) {
      return true;
    }
    if (partitionMillis >= current.since.wallMillis - HybridClock.STEP_MILLIS_MAX) {
      return false;
    }
    long elapsedMillis = monotonicMillis() - current.since.monotonicMillis;
    long firstTimestamp = timestampMillis(partitionMillis) - elapsedMillis;
    return elapsedMillis < SETTLE_MILLIS
        && firstTimestamp - partitionMillis > HybridClock.STEP_MILLIS_MAX;
  }

  /** Returns the time for deleting data by age, or 0 if the clock is not trusted. */
  public long deletionMillis() {
    return retention.deletionMillis(trustedMillis());
  }

  /** Lets deletion by age use the current time, provided that the clock is trusted. */
  void endHold() {
    retention.endHold(trustedMillis());
  }

  /** Returns how much longer deletion by age is held back after a jump, or 0. */
  public long holdRemainingMillis() {
    return Math.max(0, retention.hold().remainingMillis());
  }

  /** Returns the wall clock, whether or not it is trusted. */
  public long wallMillis() {
    return wallClock.getAsLong();
  }

  long monotonicMillis() {
    return nanoClock.getAsLong() / 1_000_000;
  }

  /** Reads again if the thread was paused between the two clocks, which would look like a jump. */
  Reading read() {
    long startMillis = monotonicMillis();
    var reading = new Reading(wallMillis(), monotonicMillis());
    return reading.monotonicMillis - startMillis <= READING_MILLIS_MAX
        ? reading
        : new Reading(wallMillis(), monotonicMillis());
  }
}
