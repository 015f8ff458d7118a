package dev.stator.replication.ratis;

import dev.stator.replication.ratis.election.VotingRules;
import dev.stator.replication.ratis.message.TermQuery;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * The terms and voters that confirm a group's strong reads, on the leader and on a voter. It takes
 * neither the division's monitor nor the log's lock, which a slow disk holds. Thread-safe.
 */
final class VoterTerms {
  private record Voters(RaftConfiguration configuration, VotingRules<String> rules) {}

  private final RaftServer server;
  private final UUID group;
  private final Supplier<RaftServer.Division> division;
  private final String ownId;
  private volatile @Nullable Voters cached;

  /**
   * @param division called only once the replica has led
   */
  VoterTerms(RaftServer server, UUID group, Supplier<RaftServer.Division> division) {
    this.server = server;
    this.group = group;
    this.division = division;
    this.ownId = server.getId().toString();
  }

  /**
   * See {@link dev.stator.replication.replica.EntryLog#hasMajority}. The caller checks the role.
   */
  boolean hasMajority(long term, Predicate<String> agrees) {
    return voters().isMajority(voter -> voter.equals(ownId) || agrees.test(voter))
        && term != 0
        && reliableTerm(division.get()) == term;
  }

  List<String> otherVoters() {
    var sender = calls().terms();
    return voters().all().stream()
        .filter(voter -> !voter.equals(ownId))
        .map(voter -> Map.entry(voter, sender.expectedNanos(voter)))
        .sorted(Comparator.comparingLong(Map.Entry::getValue))
        .map(Map.Entry::getKey)
        .toList();
  }

  void ask(String voter, LongConsumer answer) {
    calls().terms().ask(voter, group, answer);
  }

  private PeerCalls calls() {
    return (PeerCalls) server.getServerRpc();
  }

  @SuppressWarnings("ReferenceEquality") // a configuration is immutable
  private VotingRules<String> voters() {
    var configuration = division.get().getRaftConf();
    var known = cached;
    if (known == null || known.configuration != configuration) {
      known = new Voters(configuration, VotingRules.of(configuration).map(RaftPeerId::toString));
      cached = known;
    }
    return known.rules;
  }

  /** On a voter: returns the reply to a query. */
  static byte[] answer(RaftServer server, TermQuery query) throws IOException {
    if (!query.voter().equals(server.getId().toString())) {
      throw new IOException("this is not " + query.voter());
    }
    return TermQuery.encodeReply(
        query.groups().stream()
            .mapToLong(group -> termIn(server, group, query.leader()))
            .toArray());
  }

  private static long termIn(RaftServer server, UUID group, String leader) {
    try {
      return termFor(server.getDivision(RaftGroupId.valueOf(group)), leader);
    } catch (IOException notOpen) {
      return 0;
    }
  }

  /** See {@link dev.stator.replication.ReplicatedLog#voterTerm}. */
  static long termFor(RaftServer.Division division, String leader) {
    long term = reliableTerm(division);
    return term != 0 && RatisStateMachine.of(division).log().peers().admits(leader) ? term : 0;
  }

  /** Returns 0 if the replica has stopped, or may have voted in a term that it does not know. */
  private static long reliableTerm(RaftServer.Division division) {
    var own = RatisStateMachine.of(division);
    long term = division.getInfo().getCurrentTerm();
    return own.runs()
            && own.applied().term() == term
            && !own.storage().history().isSuspended()
            && !own.storage().votes().isRestricted()
        ? term
        : 0;
  }
}
