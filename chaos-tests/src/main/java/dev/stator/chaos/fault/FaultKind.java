package dev.stator.chaos.fault;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** The kinds of fault that a schedule chooses from. */
public enum FaultKind {
  KILL,
  KILL_ALL,
  PAUSE,
  ISOLATE,
  PARTITION,
  ONE_WAY,
  SLOW_LINK,
  SKEW,
  FULL_DISK,
  POWER_CUT,
  TORN_WRITE,
  FILE_DAMAGE,
  IO_ERROR,
  SLOW_DISK,
  CLOCK_JUMP,
  /** A router pauses for longer than retries are deduplicated. */
  LONG_PAUSE,
  /** A router and a storage node pause, and none of their clocks shows it. */
  HIDDEN_PAUSE;

  /** Returns the default faults. They can follow each other before the cluster has recovered. */
  public static Set<FaultKind> basic() {
    return EnumSet.range(KILL, FULL_DISK);
  }

  /** Returns the name on the command line. */
  public String flag() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
