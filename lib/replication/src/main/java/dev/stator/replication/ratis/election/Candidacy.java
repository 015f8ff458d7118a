package dev.stator.replication.ratis.election;

import dev.stator.runtime.text.Shareable;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records why a replica campaigns, and how long it waits for votes. Thread-safe.
 *
 * <p>A vote takes several fsyncs. If they outlast the election timeout, a candidate with a fixed
 * timeout starts a new term before any vote arrives. So it also waits three times as long as its
 * own vote took, and longer after repeated failures, in case only the voter is slow.
 */
public final class Candidacy {
  private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);
  private static final long EXTRA_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
  private static final int OWN_VOTE_FACTOR = 3;
  private static final int ATTEMPTS_WITHOUT_BACKOFF = 2;

  /** Why an election was started. */
  public enum Cause {
    STARTUP,
    LEADER_SILENT,
    LEADER_EXITED,
    LEADER_STALLED,
    TRANSFER
  }

  private final long timeoutNanos;

  private volatile long extraWaitNanos;
  private int attempts;
  private long backoffNanos;
  private Cause cause = Cause.STARTUP;
  private long causeTerm = -1;
  private @Nullable String leader;

  public Candidacy(Duration electionTimeout) {
    this.timeoutNanos = electionTimeout.toNanos();
  }

  /** Records why this replica is about to campaign, while it is still in {@code term}. */
  public synchronized void starting(Cause cause, long term) {
    this.cause = cause;
    this.causeTerm = term + 1;
  }

  /** Records that this replica has stored its vote for itself. */
  public synchronized void votedForSelf(long elapsedNanos) {
    if (++attempts > ATTEMPTS_WITHOUT_BACKOFF) {
      backoffNanos = Math.min(EXTRA_NANOS_MAX, 2 * backoffNanos + timeoutNanos);
    }
    extraWaitNanos = Math.clamp(OWN_VOTE_FACTOR * elapsedNanos, backoffNanos, EXTRA_NANOS_MAX);
  }

  /** Returns how long to wait for votes, in addition to the usual timeout. */
  public long extraWaitNanos() {
    return extraWaitNanos;
  }

  /** Logs an election that this replica has won. Call before {@link #leaderKnown}. */
  public synchronized void won(UUID group, String groupName, String self, long term) {
    LOG.info(
        "group {}: {} was elected leader of {} in term {}; cause {}, previous leader {}",
        group,
        self,
        new Shareable(groupName),
        term,
        causeOf(term),
        Objects.requireNonNullElse(leader, "unknown"));
  }

  synchronized Cause causeOf(long term) {
    if (term == causeTerm || (causeTerm >= 0 && cause != Cause.TRANSFER)) {
      return cause;
    }
    return leader == null ? Cause.STARTUP : Cause.LEADER_SILENT;
  }

  public synchronized void leaderKnown(String leader) {
    this.leader = leader;
    causeTerm = -1;
    attempts = 0;
    backoffNanos = 0;
    extraWaitNanos = 0;
  }
}
