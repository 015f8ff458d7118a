package dev.stator.replication.ratis.election;

import dev.stator.replication.SharedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionTimeouts;
import org.apache.ratis.server.impl.FollowerTimerHold;
import org.apache.ratis.util.function.CheckedSupplier;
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

  private final CheckedSupplier<RaftServer.Division, IOException> division;
  private final Candidacy candidacy;
  private final UUID group;
  private final ElectionBackoff backoff;
  private final @Nullable SharedProcess shared;
  private final FollowerTimerHold hold = new FollowerTimerHold();

  public ElectionTimer(
      CheckedSupplier<RaftServer.Division, IOException> division,
      Candidacy candidacy,
      UUID group,
      ElectionBackoff backoff,
      @Nullable SharedProcess shared) {
    this.division = division;
    this.candidacy = candidacy;
    this.group = group;
    this.backoff = backoff;
    this.shared = shared;
  }

  public ElectionBackoff backoff() {
    return backoff;
  }

  /** Holds or releases a follower's timer. Call several times a second. Does not block. */
  public void tick() {
    try {
      var own = division.get();
      hold.update(own, silence -> mustWait(own.getInfo().getCurrentTerm(), silence));
    } catch (IOException closed) {
      // A closed replica has no timer.
    }
  }

  private boolean mustWait(long term, Duration silence) {
    return shared != null
        ? shared.hasLeader(group, term) || shared.hasCandidate(group)
        : backoff.extra().isPositive() && silence.compareTo(backoff.timeout()) < 0;
  }

  /** Fails if this process has the group's leader, because a timer can fire before a tick. */
  public void beforePreVote() throws IOException {
    if (shared != null && shared.hasLeader(group, division.get().getInfo().getCurrentTerm())) {
      throw new IOException("the leader of group " + group + " runs in this process");
    }
    if (extraNanos() > 0) {
      DivisionTimeouts.endFirstElection(division.get());
    }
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
