package dev.stator.replication.ratis;

import dev.stator.replication.ratis.monitor.PeerWatch;
import dev.stator.runtime.security.Security;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Starts elections as soon as a peer's process is known to have exited, without waiting for the
 * election timeout. This class decides when to try; {@link FailoverElection} ensures that the
 * attempts of different replicas do not disrupt each other.
 */
final class Failover {
  private static final long RETRY_MILLIS_MIN = 50;
  private static final long RETRY_MILLIS_MAX = 150;

  /** After this many election timeouts without a leader, Raft's own timers take over. */
  private static final int ELECTION_TIMEOUTS_MAX = 3;

  private final Duration timeout;
  private final PeerWatch watch;
  private final Supplier<? extends Collection<? extends RatisGroup<?>>> groups;

  Failover(
      Duration electionTimeout,
      Security security,
      Supplier<? extends Collection<? extends RatisGroup<?>>> groups) {
    this.timeout = electionTimeout.multipliedBy(ELECTION_TIMEOUTS_MAX);
    this.groups = groups;
    this.watch = new PeerWatch(security, this::peerExited);
  }

  PeerWatch watch() {
    return watch;
  }

  /**
   * Whether the group has a leader other than {@code leader}, or that leader is still reachable.
   */
  boolean sees(RatisGroup<?> group, String leader) {
    var known = group.leader();
    return known != null && (!known.equals(leader) || !watch.gone(leader));
  }

  /** Includes groups with no known leader, because the peer may just have won their election. */
  private void peerExited(String peerId) {
    for (var group : groups.get()) {
      if (!sees(group, peerId) && group.term() > 0 && group.votes() && group.hasVoter(peerId)) {
        Thread.ofVirtual().name("failover").start(() -> elect(group, peerId));
      }
    }
  }

  private void elect(RatisGroup<?> group, String exited) {
    long startNanos = System.nanoTime();
    var election = group.failoverElection();
    election.begin(exited);
    try {
      if (!hasLowestId(group, exited)) {
        pause(); // Only saves work: with equal logs this replica would lose the pre-vote.
      }
      while (group.alive()
          && !sees(group, exited)
          && System.nanoTime() - startNanos < timeout.toNanos()) {
        election.attempt(exited);
        pause();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } finally {
      election.end();
    }
  }

  private static boolean hasLowestId(RatisGroup<?> group, String exited) {
    return group.voterPeers().stream()
        .map(peer -> peer.getId().toString())
        .allMatch(id -> id.equals(exited) || id.compareTo(group.self().toString()) >= 0);
  }

  /** The pause is random because more than one of four or more survivors can pass the pre-vote. */
  private static void pause() throws InterruptedException {
    Thread.sleep(ThreadLocalRandom.current().nextLong(RETRY_MILLIS_MIN, RETRY_MILLIS_MAX));
  }
}
