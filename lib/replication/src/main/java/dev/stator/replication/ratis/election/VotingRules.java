package dev.stator.replication.ratis.election;

import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The rules that Stator adds to Ratis, so that a majority can elect a leader when its members have
 * received different parts of a membership change. The server and the simulator both use them.
 *
 * <p>A log is compared by its last entry, which is null if the log is empty.
 *
 * @param <M> the ID of a member
 * @param current the voters of one member's latest configuration
 * @param previous the old voters if that configuration is joint, and otherwise empty
 */
public record VotingRules<M>(List<M> current, List<M> previous) {
  public static VotingRules<RaftPeerId> of(RaftConfiguration configuration) {
    return new VotingRules<>(
        ids(configuration.getCurrentPeers()), ids(configuration.getPreviousPeers()));
  }

  private static List<RaftPeerId> ids(Collection<RaftPeer> peers) {
    return peers.stream().map(RaftPeer::getId).toList();
  }

  public <N> VotingRules<N> map(Function<M, N> id) {
    return new VotingRules<>(current.stream().map(id).toList(), previous.stream().map(id).toList());
  }

  /** Returns the old and the new voters. */
  public List<M> all() {
    return previous.isEmpty()
        ? current
        : Stream.concat(current.stream(), previous.stream()).distinct().toList();
  }

  /** Whether a majority of the voters agrees, and during a change also one of the old voters. */
  public boolean isMajority(Predicate<M> agrees) {
    return isMajority(current, agrees) && (previous.isEmpty() || isMajority(previous, agrees));
  }

  private boolean isMajority(List<M> voters, Predicate<M> agrees) {
    int agreeing = 0;
    for (var voter : voters) {
      agreeing += agrees.test(voter) ? 1 : 0;
    }
    return 2 * agreeing > voters.size();
  }

  /** Returns the voters that remain whether or not a change succeeds. */
  public List<M> kept() {
    return previous.isEmpty() ? current : current.stream().filter(previous::contains).toList();
  }

  public List<M> joining() {
    return previous.isEmpty() ? List.of() : current.stream().filter(this::joins).toList();
  }

  public List<M> leaving() {
    return previous.stream().filter(this::departs).toList();
  }

  /**
   * Whether a member still votes, but must not campaign. A replica with an empty log knows no
   * members yet, and is not departing.
   */
  public boolean departs(M member) {
    return !current.isEmpty() && !current.contains(member);
  }

  /**
   * Whether to vote for a candidate outside the configuration, because its more recent log may
   * contain its addition. Ratis refuses such a vote. A member that was down during a move could
   * then not elect the new voter, and only a leader can tell it of that voter.
   *
   * <p>A removed voter gains nothing, because its log is older than that of any member that knows
   * of its removal. A new replica starts with a snapshot from the leader, and does not vote before.
   *
   * <p>A departing voter may also have an equal log. It does not know of the change, and this
   * member has learned of it only from a request to install a snapshot.
   */
  public <E extends Comparable<E>> boolean acceptsUnknownCandidate(
      M candidate, E candidateLast, @Nullable E ownLast) {
    if (current.contains(candidate) || ownLast == null) {
      return false;
    }
    int order = ownLast.compareTo(candidateLast);
    return order < 0 || (order == 0 && previous.contains(candidate));
  }

  /**
   * Whether a learner must start to campaign. Ratis keeps a member a learner, also after a restart,
   * while its latest configuration is the joint one that adds it. It may be the only member that
   * has the most recent log and may campaign, and the others may not know of it.
   */
  public boolean joins(M learner) {
    return current.contains(learner) && !previous.isEmpty() && !previous.contains(learner);
  }

  /**
   * Whether a departing voter may be sent an entry: only after a majority of the remaining voters
   * has fsynced it. Every majority of them then has a member whose log is as long. Otherwise the
   * departing voter could vote for nobody, and could not be elected itself.
   */
  public boolean maySendToDepartingVoter(Predicate<M> hasFsyncedEntry) {
    return isMajority(current, hasFsyncedEntry);
  }
}
