package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.testing.Slow;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.VoteBridge;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

/** Raft's rules also hold for a candidate that is not in the voter's configuration. */
@Slow
class UnknownCandidateTest extends FollowerFixture {
  private static final int LAST_INDEX = 2;

  @Test
  void aVoteNeedsANewerLogNoLeaderAndNoOtherVoteInTheTerm() throws Exception {
    var voter = follower();
    Futures.get(send(new PeerAnswers(voter), -1, LAST_INDEX + 1));
    assertFalse(grants(voter, "n4", TERM + 1, LAST_INDEX + 1), "with a live leader");

    voter = follower();
    assertFalse(grants(voter, "n4", TERM + 1, LAST_INDEX - 1), "for an older log");
    assertFalse(grants(voter, "n4", TERM + 1, LAST_INDEX), "for the same log");
    assertFalse(grants(voter, "n4", TERM - 1, LAST_INDEX + 1), "in an earlier term");
    assertEquals(TERM, voter.getDivision(group).getInfo().getCurrentTerm());
    assertTrue(grants(voter, "n4", TERM + 1, LAST_INDEX + 1));
    assertFalse(grants(voter, "n5", TERM + 1, LAST_INDEX + 2), "twice in a term");

    voter = follower();
    assertFalse(grants(voter, "n5", TERM + 1, LAST_INDEX + 2), "twice, after a restart");
    assertTrue(grants(voter, "n5", TERM + 2, LAST_INDEX + 2));
  }

  private boolean grants(RaftServer voter, String candidate, long term, long lastIndex)
      throws Exception {
    var request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(
                request(-1, 0)
                    .getServerRequestBuilder()
                    .setRequestorId(RaftPeerId.valueOf(candidate).toByteString()))
            .setCandidateTerm(term)
            .setCandidateLastEntry(TermIndex.valueOf(TERM, lastIndex).toProto());
    var vote = VoteBridge.voteForUnknownVoter(voter.getDivision(group), request.build());
    return vote != null && vote.getServerReply().getSuccess();
  }
}
