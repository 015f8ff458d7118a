package dev.stator.storage.health;

import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has other nodes confirm this node's clock whenever it is not trusted. The control plane breaks
 * ties.
 */
public final class ClockConfirmer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClockConfirmer.class);
  private static final Duration PERIOD = Duration.ofMillis(250);
  private static final Duration RETRY_PERIOD = Duration.ofMillis(25);

  /** The control plane's first answers may predate a jump, or the other nodes' reports. */
  private static final int APPROVALS_FOR_TIE = 4;

  private final ClockGuard guard;
  private final Supplier<PeerClocks.Verdict> peers;
  private final BackgroundLoop loop = new BackgroundLoop("clock-confirmer", this::check);
  private long approvalsBeforeTie;
  private boolean warned;

  public ClockConfirmer(ClockGuard guard, Supplier<PeerClocks.Verdict> peers) {
    this.guard = guard;
    this.peers = peers;
  }

  public void start() {
    loop.start();
  }

  /** Returns the delay until the next check. */
  public Duration check() {
    guard.update();
    if (guard.trusted()) {
      approvalsBeforeTie = guard.approvals();
      warned = false;
      return PERIOD;
    }
    var asked = guard.read();
    var verdict = peers.get();
    if (verdict != PeerClocks.Verdict.UNDECIDED) {
      approvalsBeforeTie = guard.approvals();
    }
    if (verdict == PeerClocks.Verdict.AGREE
        || guard.approvals() - approvalsBeforeTie >= APPROVALS_FOR_TIE) {
      guard.confirm(asked);
    } else if (verdict == PeerClocks.Verdict.DISAGREE && !warned) {
      warned = true;
      guard.distrust("differs from those of most other nodes");
      LOG.warn(
          "This node's clock differs from those of most other nodes, so it leads no partitions. Run 'stator doctor'");
    }
    return verdict == PeerClocks.Verdict.NO_ANSWER ? RETRY_PERIOD : PERIOD;
  }

  @Override
  public void close() {
    loop.close();
  }
}
