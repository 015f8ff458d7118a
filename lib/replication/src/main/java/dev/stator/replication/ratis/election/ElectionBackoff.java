package dev.stator.replication.ratis.election;

import dev.stator.runtime.cpu.Starvation;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The election timeout of a process, which grows while the process waits for the CPU. Elections
 * cost CPU themselves, so with a fixed timeout each one would cause more. Thread-safe.
 *
 * <p>Leases and the heartbeat interval always follow the configured timeout. Safety does not depend
 * on this class, because Raft allows any timer to fire late.
 */
public final class ElectionBackoff {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionBackoff.class);

  private final String nodeId;
  private final Duration configured;
  private volatile Duration extra = Duration.ZERO;
  private volatile boolean starved;

  public ElectionBackoff(String nodeId, Duration configured) {
    this.nodeId = nodeId;
    this.configured = configured;
  }

  /** Records the pause that the process meets repeatedly. Called by one thread. */
  public void update(Duration pause) {
    var excess = Starvation.messageDelay(pause).minus(configured);
    extra = excess.isPositive() ? excess : Duration.ZERO;
    if (starved != Starvation.isStarved(pause)) {
      starved = !starved;
      LOG.info(
          starved
              ? "{} pauses repeatedly for {} ms, so elections and leadership transfers back off. Check its CPU"
              : "{} pauses for only {} ms now, and accepts leadership transfers again",
          nodeId,
          pause.toMillis());
    }
  }

  /** Returns the current timeout, which is at least the configured one. */
  public Duration timeout() {
    return configured.plus(extra);
  }

  /** Returns how much longer than the configured timeout the current one is. */
  public Duration extra() {
    return extra;
  }

  /** See {@link Starvation#isStarved}. */
  public boolean isStarved() {
    return starved;
  }
}
