package dev.stator.runtime.clock;

import dev.stator.runtime.clock.RetentionClockFile.State;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the time that deletion by age may use. Thread-safe.
 *
 * <p>Comparing clocks finds one wrong clock, but not a jump of all of them. This class therefore
 * keeps an expected time: the last accepted time plus the monotonic time since then. While the wall
 * clock is ahead of the expected time, deletion uses the expected time. This is called a hold.
 *
 * <p>A machine that slept or was switched off shows the same jump, so a hold must end by itself. It
 * lasts one hour of running time for each week of the jump, at least 10 minutes and at most 24
 * hours. It ends immediately when the clock is corrected.
 *
 * <p>A backward jump only delays deletion. The expected time is kept for the same period, so that
 * the correction does not count as a forward jump.
 */
public final class RetentionClock {
  /** The name of the file in the data directory. */
  public static final String FILE = "retention-clock";

  private static final Logger LOG = LoggerFactory.getLogger(RetentionClock.class);
  private static final long JUMP_MILLIS_MAX = 10_000;
  private static final long REBOOT_MILLIS_MAX = Duration.ofMinutes(15).toMillis();
  private static final long HOLD_MILLIS_MIN = Duration.ofMinutes(10).toMillis();
  private static final long HOLD_MILLIS_MAX = Duration.ofHours(24).toMillis();
  private static final long HOURS_PER_WEEK = 168;
  private static final long SAVE_INTERVAL_MILLIS = 60_000;

  private final @Nullable RetentionClockFile file;
  private final LongSupplier nanoTime;

  /** The monotonic time to which the fields below refer. */
  private long monotonicMillis;

  /** 0 until the first time is accepted. */
  private long expectedMillis;

  /** How far the wall clock is ahead of the expected time, or 0 if it is accepted. */
  private long jumpMillis;

  private long sinceJumpMillis;
  private boolean downtimeUnknown;
  private long untilSaveMillis;

  /**
   * The state of a hold.
   *
   * @param jumpMillis how far the time for deletion is behind the wall clock
   * @param remainingMillis the running time after which the wall clock is accepted
   */
  public record Hold(long jumpMillis, long remainingMillis) {
    public static final Hold NONE = new Hold(0, 0);
  }

  RetentionClock(@Nullable RetentionClockFile file, LongSupplier nanoTime) {
    this.file = file;
    this.nanoTime = nanoTime;
    this.monotonicMillis = nanoTime.getAsLong() / 1_000_000;
    var saved = file == null ? null : file.read();
    if (saved != null) {
      expectedMillis = saved.expectedMillis();
      sinceJumpMillis = saved.heldMillis();
      downtimeUnknown = saved.downtimeUnknown();
    }
  }

  /**
   * Opens a data directory's clock. Without a valid file, it accepts the first time it is given.
   */
  public static RetentionClock open(Path directory, boolean fsync, LongSupplier nanoTime) {
    return new RetentionClock(
        new RetentionClockFile(directory.resolve(FILE), fsync, Uptime::read), nanoTime);
  }

  /** Returns a clock that detects jumps only while the process runs. */
  public static RetentionClock inMemory(LongSupplier nanoTime) {
    return new RetentionClock(null, nanoTime);
  }

  /**
   * Returns the time for deletion by age, which is never after {@code nowMillis}. Does no I/O.
   *
   * @param nowMillis the current time in milliseconds since 1970, or 0 if it is not known
   */
  public synchronized long deletionMillis(long nowMillis) {
    if (nowMillis <= 0) {
      return 0;
    }
    advance();
    long aheadMillis = expectedMillis == 0 ? 0 : nowMillis - expectedMillis;
    if (aheadMillis >= -JUMP_MILLIS_MAX
        && aheadMillis <= (downtimeUnknown ? REBOOT_MILLIS_MAX : JUMP_MILLIS_MAX)) {
      accept(nowMillis, "the clock was corrected");
    } else {
      recordJump(aheadMillis);
      if (remainingMillis() <= 0) {
        accept(nowMillis, "the clock has kept its new time");
      }
    }
    return Math.min(nowMillis, expectedMillis);
  }

  private void advance() {
    long elapsedMillis = nanoTime.getAsLong() / 1_000_000 - monotonicMillis;
    monotonicMillis += elapsedMillis;
    untilSaveMillis -= elapsedMillis;
    if (expectedMillis != 0) {
      expectedMillis += elapsedMillis;
    }
    if (jumpMillis != 0) {
      sinceJumpMillis += elapsedMillis;
    }
  }

  private void recordJump(long aheadMillis) {
    boolean startsHold = aheadMillis > 0 && jumpMillis <= 0;
    if (Long.signum(aheadMillis) == -Long.signum(jumpMillis)) {
      sinceJumpMillis = 0;
    }
    jumpMillis = aheadMillis;
    if (startsHold) {
      LOG.warn(
          "The clock jumped forward from {} to {}, so deletion by age is held back for {} minutes."
              + " If the new time is wrong, correct the clock before then. After sleep or downtime,"
              + " no action is needed",
          Instant.ofEpochMilli(expectedMillis),
          Instant.ofEpochMilli(expectedMillis + aheadMillis),
          Math.max(0, Math.ceilDiv(remainingMillis(), 60_000)));
    }
  }

  private void accept(long nowMillis, String reason) {
    if (jumpMillis > 0) {
      LOG.info("Deletion by age is no longer held back, because {}", reason);
      untilSaveMillis = 0;
    }
    expectedMillis = nowMillis;
    jumpMillis = 0;
    sinceJumpMillis = 0;
    downtimeUnknown = false;
  }

  private long remainingMillis() {
    return Math.clamp(Math.abs(jumpMillis) / HOURS_PER_WEEK, HOLD_MILLIS_MIN, HOLD_MILLIS_MAX)
        - sinceJumpMillis;
  }

  /**
   * Checks the time for a jump, and saves the file once a minute. Call it about once a second, from
   * a thread that may block.
   */
  public void update(long nowMillis) {
    var state = stateToSave(nowMillis);
    if (file != null && state != null) {
      file.write(state);
    }
  }

  private synchronized @Nullable State stateToSave(long nowMillis) {
    if (deletionMillis(nowMillis) == 0 || untilSaveMillis > 0) {
      return null;
    }
    untilSaveMillis = SAVE_INTERVAL_MILLIS;
    return new State(expectedMillis, jumpMillis > 0 ? sinceJumpMillis : 0, downtimeUnknown);
  }

  /** Returns the hold as of the last time that this clock was given. */
  public synchronized Hold hold() {
    return jumpMillis > 0 ? new Hold(jumpMillis, remainingMillis()) : Hold.NONE;
  }

  /** Returns the time that the wall clock would show without a recent jump, or 0 if not known. */
  public synchronized long expectedMillis() {
    advance();
    return expectedMillis;
  }

  /** Ends a hold at once, if there is one at this time. */
  public synchronized void endHold(long nowMillis) {
    if (deletionMillis(nowMillis) < nowMillis) {
      accept(nowMillis, "the hold is turned off");
    }
  }

  /** Accepts a time at once. Call it when the times given earlier are known to have been wrong. */
  public synchronized void reset(long nowMillis) {
    advance();
    accept(nowMillis, "the clock was corrected");
    untilSaveMillis = 0;
  }
}
