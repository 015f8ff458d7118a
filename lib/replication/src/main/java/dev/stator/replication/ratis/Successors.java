package dev.stator.replication.ratis;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;
import org.jspecify.annotations.Nullable;

/**
 * The voters of a group that will still run after this member has shut down.
 *
 * @param haveMajority whether they can elect a leader without this member
 * @param best the one with the longest log, preferring those that are fit to lead and have disk
 *     space; null without a majority, or if this member does not lead
 */
record Successors(boolean haveMajority, @Nullable String best) {
  private static final Successors NONE = new Successors(false, null);

  /** Orders voters differently in each group, which spreads the leaders. */
  static Comparator<RaftPeerId> spreading(RaftServer.Division division) {
    int seed = division.getMemberId().getGroupId().hashCode();
    return Comparator.comparingInt(id -> Integer.reverse(Objects.hash(seed, id.toString())));
  }

  /** Excludes voters that have exited, are shutting down or have been silent for too long. */
  static Successors of(RatisLog log, Predicate<String> gone, long silenceMillisMax) {
    try {
      var division = log.division();
      var voters = division.getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER);
      var silent = DivisionBridge.silentFollowers(division, silenceMillisMax);
      List<RaftPeerId> staying =
          voters.stream()
              .map(RaftPeer::getId)
              .filter(id -> !id.equals(division.getId()) && !silent.contains(id))
              .filter(id -> !gone.test(id.toString()))
              .filter(id -> !log.notices().isStopping(id.toString()))
              .toList();
      if (staying.size() <= voters.size() / 2) {
        return NONE;
      }
      var matchIndexes = DivisionBridge.matchIndexes(division);

      return new Successors(
          true,
          staying.stream()
              .filter(matchIndexes::containsKey)
              .filter(id -> !log.notices().disks().isPaused(id.toString()))
              .max(
                  Comparator.comparing((RaftPeerId id) -> log.notices().isFit(id.toString()))
                      .thenComparing(id -> log.notices().disks().hasRoom(id.toString()))
                      .thenComparing(id -> matchIndexes.getOrDefault(id, -1L))
                      .thenComparing(spreading(division)))
              .map(RaftPeerId::toString)
              .orElse(null));
    } catch (IOException closed) {
      return NONE;
    }
  }
}
