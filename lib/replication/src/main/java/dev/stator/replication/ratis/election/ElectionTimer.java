package dev.stator.replication.ratis.election;

import dev.stator.replication.SharedProcess;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a lack of CPU from changing one group's leader. Thread-safe.
 *
 * <p>In a cluster, the {@link ElectionBackoff} lengthens three waits: a follower's for its leader,
 * a candidate's for votes, and a leader's for a majority. A follower still grants votes as usual,
 * so a peer with spare CPU replaces a failed leader in the usual time.
 *
 * <p>In a {@link SharedProcess}, a follower campaigns only while no replica leads or campaigns.
 */
public final class ElectionTimer {
  /** Bounds the waits of a leader or candidate in a shared process, in case a peer is stuck. */
  private static final Duration SHARED_PROCESS_WAIT = Duration.ofMinutes(10);

  private final Candidacy candidacy;
  private final UUID group;
  private final ElectionBackoff backoff;
  private final @Nullable SharedProcess shared;

  public ElectionTimer(
      Candidacy candidacy, UUID group, ElectionBackoff backoff, @Nullable SharedProcess shared) {
    this.candidacy = candidacy;
    this.group = group;
    this.backoff = backoff;
    this.shared = shared;
  }

  public ElectionBackoff backoff() {
    return backoff;
  }

  /** Whether a follower that has heard nothing for this long must not campaign yet. */
  public boolean mustWait(long term, Duration silence) {
    return shared != null
        ? hasLocalLeader(term) || shared.hasCandidate(group)
        : backoff.extra().isPositive() && silence.compareTo(backoff.timeout()) < 0;
  }

  /** Whether the group's leader runs in this process, so that no pre-vote may be sent. */
  public boolean hasLocalLeader(long term) {
    return shared != null && shared.hasLeader(group, term);
  }

  /** Whether candidates and leaders wait longer than configured. */
  public boolean isExtended() {
    return extraNanos() > 0;
  }

  /** Returns how long a candidate waits for votes, in addition to the configured timeout. */
  public long candidateExtraNanos() {
    return Math.max(extraNanos(), candidacy.extraWaitNanos());
  }

  /** Returns the same for a leader, which steps down after two timeouts without a majority. */
  public long leaderExtraNanos() {
    return 2 * extraNanos();
  }

  private long extraNanos() {
    return (shared != null ? SHARED_PROCESS_WAIT : backoff.extra()).toNanos();
  }
}
