package dev.stator.storage.feature;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * What this node knows from the replies to its heartbeats. Thread-safe.
 *
 * <p>It grants leases to tasks that must not write after the control plane has given them to
 * another node. A lease lasts while the control plane keeps accepting this node's heartbeats, and
 * is never renewed after a gap.
 */
public final class ControlPlaneContact {
  /** Shorter than the silence after which the control plane abandons a task. */
  static final Duration GAP_MAX = Duration.ofSeconds(6);

  private final LongSupplier nanoTime;
  private long lastSentNanos;
  private long gaps;
  private volatile long slowUntilNanos;

  /** The right of one task to write. */
  public interface Lease {
    /**
     * Returns how long a write that is sent now may still take effect.
     *
     * @throws IOException if the lease has ended
     */
    Duration remaining() throws IOException;
  }

  public ControlPlaneContact(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.slowUntilNanos = nanoTime.getAsLong();
    this.lastSentNanos = nanoTime.getAsLong() - GAP_MAX.toNanos();
  }

  /** The control plane's leader has accepted a heartbeat that was sent at this time. */
  public synchronized void accepted(long sentNanos) {
    if (sentNanos - lastSentNanos >= GAP_MAX.toNanos()) {
      gaps++;
    }
    lastSentNanos = sentNanos;
  }

  /** The verdict expires, so that an outage of the control plane does not prolong it. */
  public void learnSlow(boolean slow) {
    slowUntilNanos = nanoTime.getAsLong() + (slow ? GAP_MAX.toNanos() : 0);
  }

  /** Whether the control plane finds this node much slower than its peers. */
  public boolean isSlow() {
    return nanoTime.getAsLong() - slowUntilNanos < 0;
  }

  public synchronized Lease lease() {
    long gapsAtStart = gaps;
    return () -> remaining(gapsAtStart);
  }

  private synchronized Duration remaining(long gapsAtStart) throws IOException {
    var remaining = GAP_MAX.minusNanos(nanoTime.getAsLong() - lastSentNanos);
    if (gaps != gapsAtStart || !remaining.isPositive()) {
      throw new IOException("the node has lost contact with the control plane");
    }
    return remaining;
  }
}
