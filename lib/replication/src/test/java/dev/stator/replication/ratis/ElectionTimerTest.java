package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.impl.DivisionState;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.Test;

/** The bridges that restart, stop or lengthen a replica's election timer. */
class ElectionTimerTest extends FollowerFixture {
  @Test
  void aBatchedHeartbeatRestartsTheTimer() throws Exception {
    Futures.get(send(new PeerAnswers(follower()), -1, 0));
    var started = DivisionState.electionTimerStart(division());

    assertTrue(DivisionBridge.restartElectionTimer(division(), RaftPeerId.valueOf("n2"), TERM));

    assertNotSame(started, DivisionState.electionTimerStart(division()));
  }

  @Test
  void aDepartingVoterHasNoTimerUntilItsRemovalIsReplaced() throws Exception {
    var answers = new PeerAnswers(follower());
    Futures.get(answers.append(request(-1, 1).addEntries(voters(TERM, 1, "n2", "n3")).build()));
    assertFalse(DivisionState.hasElectionTimer(division()));

    var replacing = request(0, 0).addEntries(voters(TERM + 1, 1, "n1", "n2", "n3"));
    Futures.get(answers.append(replacing.setLeaderTerm(TERM + 1).build()));

    assertTrue(DivisionState.hasElectionTimer(division()));
  }

  @Test
  void theShortTimeoutOfAFirstElectionEndsWithTheOwnVote() throws Exception {
    var self = follower().getId();

    RatisStateMachine.of(division()).storage().persist(RaftStorageMetadata.valueOf(1, self));

    for (int i = 0; i < 100; i++) {
      assertTrue(
          DivisionState.randomElectionTimeoutMillis(division())
              >= LoopbackCluster.LONG_ELECTION_TIMEOUT.toMillis());
    }
  }
}
