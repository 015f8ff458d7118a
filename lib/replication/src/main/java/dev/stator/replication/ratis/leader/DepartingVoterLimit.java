package dev.stator.replication.ratis.leader;

import dev.stator.replication.ratis.election.VotingRules;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Limits replication to a follower that a voter change removes, as {@link
 * VotingRules#maySendToDepartingVoter} requires.
 */
public final class DepartingVoterLimit {
  private final RaftPeerId follower;
  private final BooleanSupplier isLearner;
  private final Supplier<Map<RaftPeerId, Long>> fsynced;

  /**
   * @param fsynced the last index that each member, including the leader, is known to have fsynced
   */
  public DepartingVoterLimit(
      RaftPeerId follower, BooleanSupplier isLearner, Supplier<Map<RaftPeerId, Long>> fsynced) {
    this.follower = follower;
    this.isLearner = isLearner;
    this.fsynced = fsynced;
  }

  /** Whether the entry at this index must wait. */
  public boolean blocks(RaftConfiguration configuration, long index) {
    if (!departs(configuration)) {
      return false;
    }
    var indexes = fsynced.get();
    return !VotingRules.of(configuration)
        .maySendToDepartingVoter(voter -> indexes.getOrDefault(voter, -1L) >= index);
  }

  /**
   * Ratis stops the departing voter's appender when it ends the joint configuration, but a request
   * may be in preparation.
   */
  private boolean departs(RaftConfiguration configuration) {
    return isChanging(configuration)
        ? !remains(configuration, follower)
        : configuration.getPeer(follower) == null && !isLearner.getAsBoolean();
  }

  /**
   * Whether entries that were read from the log must wait. Ratis appends the entry of a voter
   * change before it makes that configuration the current one, so the entries are checked too.
   */
  public boolean blocks(RaftConfiguration configuration, List<LogEntryProto> entries) {
    if (isChanging(configuration) || departs(configuration)) {
      return blocks(configuration, entries.getLast().getIndex());
    }
    for (var entry : entries) {
      if (entry.getIndex() > configuration.getLogEntryIndex() && removesFollower(entry)) {
        return true;
      }
    }
    return false;
  }

  private boolean removesFollower(LogEntryProto entry) {
    var change = entry.getConfigurationEntry();
    return change.getOldPeersCount() > 0
        && change.getPeersList().stream()
            .noneMatch(peer -> peer.getId().equals(follower.toByteString()));
  }

  private static boolean isChanging(RaftConfiguration configuration) {
    return !configuration.getPreviousPeers().isEmpty();
  }

  private static boolean remains(RaftConfiguration configuration, RaftPeerId member) {
    return configuration.getCurrentPeers().stream().anyMatch(peer -> peer.getId().equals(member));
  }
}
