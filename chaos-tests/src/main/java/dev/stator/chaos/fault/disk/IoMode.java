package dev.stator.chaos.fault.disk;

/** How a process's disk calls behave. The order is that of the enum in {@code io_faults.c}. */
public enum IoMode {
  NORMAL,
  /** One fsync in {@code amount} fails with EIO. */
  FAIL_FSYNC,
  /** One write in {@code amount} fails with EIO. */
  FAIL_WRITE,
  /** One read in {@code amount} fails with EIO. */
  FAIL_READ,
  /** An fsync takes {@code amount} milliseconds, and a read or write a hundredth of that. */
  SLOW,
  /** An fsync succeeds without writing anything. This is a planted bug, not a tolerated fault. */
  SKIP_FSYNC,
  /** A read takes {@code amount} milliseconds. */
  SLOW_READ,
  /** Reads block until the mode changes. */
  STALL_READ,
  /** Writes and fsyncs block until the mode changes. */
  STALL_WRITE
}
