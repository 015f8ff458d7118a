package dev.stator.runtime.clock;

/**
 * One reading of a process's three clocks, in nanoseconds since the process started counting.
 *
 * <p>No single clock measures elapsed time reliably: the monotonic clock stops while a virtual
 * machine is suspended, boot time may do so under a hypervisor, and the wall clock jumps. A lease
 * holder must trust the clock that advanced most ({@link #elapsedAtMost}). A successor that waits
 * for a lease to expire must trust the one that cannot jump ahead ({@link #monotonic}).
 */
public record Moment(long monotonic, long bootTime, long wall) {
  /** An upper bound of the time between {@code earlier} and this moment. */
  public long elapsedAtMost(Moment earlier) {
    return Math.max(
        monotonic - earlier.monotonic, Math.max(bootTime - earlier.bootTime, wall - earlier.wall));
  }
}
