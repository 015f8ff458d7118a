package dev.stator.runtime.cpu;

import java.time.Duration;

/**
 * How failure detectors allow for a process that waits for the CPU. The input is the pause that the
 * process meets repeatedly, measured by how late a timer fires. A busy CPU alone changes nothing,
 * because a process at full load can still answer in time.
 */
public final class Starvation {
  /**
   * Shorter pauses occur on healthy machines under load. A CPU quota stops a process for less than
   * its period of 100 ms, however small the quota is.
   */
  private static final Duration PAUSE_MIN = Duration.ofMillis(75);

  /** Allows for rare and longer stops, such as a garbage collection with a fraction of a core. */
  private static final Duration DELAY_MIN = Duration.ofSeconds(4);

  /** With such pauses, an election takes seconds, so a leadership transfer is an outage. */
  private static final Duration STARVED_PAUSE_MIN = Duration.ofMillis(250);

  /** A request and its reply pass through about this many threads, and each waits for a core. */
  private static final int PAUSES_PER_ROUND_TRIP = 5;

  private static final Duration DELAY_MAX = Duration.ofSeconds(30);

  private Starvation() {}

  /** Returns how long such pauses can delay a message of a healthy peer. Zero if they are short. */
  public static Duration messageDelay(Duration pause) {
    if (pause.compareTo(PAUSE_MIN) < 0) {
      return Duration.ZERO;
    }
    var delay = DELAY_MIN.plus(pause.multipliedBy(PAUSES_PER_ROUND_TRIP));
    return delay.compareTo(DELAY_MAX) < 0 ? delay : DELAY_MAX;
  }

  /** Whether a process with such pauses should be given no leadership. */
  public static boolean isStarved(Duration pause) {
    return pause.compareTo(STARVED_PAUSE_MIN) >= 0;
  }
}
