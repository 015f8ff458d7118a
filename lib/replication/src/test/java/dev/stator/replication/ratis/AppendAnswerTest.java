package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.testing.Slow;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A follower says that it holds an entry only when that is on its disk, also when the leader sends
 * entries again while they are being written. On this every acknowledged write rests.
 */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class AppendAnswerTest extends FollowerFixture {
  private static final int ROUNDS = 200;

  @Test
  void aFollowerAnswersForNoEntryThatItDoesNotHold() throws Exception {
    var follower = follower();
    var log = follower.getDivision(group).getRaftLog();
    var port = new PeerAnswers(follower);
    for (long last = -1, i = 0; i < ROUNDS; i++, last += 3) {
      var first = send(port, last, 2);
      var longer = Futures.get(send(port, last, 3));
      assertEquals(AppendResult.SUCCESS, Futures.get(first).getResult());
      assertEquals(AppendResult.SUCCESS, longer.getResult());
      assertEquals(last + 3, longer.getMatchIndex());
      assertNotNull(log.getTermIndex(last + 3), "entry " + (last + 3) + ", said to be held");
    }
  }

  @Test
  void aFollowerAnswersForEntriesSentAgainWhenTheyAreOnDisk() throws Exception {
    var follower = follower();
    var log = follower.getDivision(group).getRaftLog();
    var port = new PeerAnswers(follower);
    for (long last = -1, i = 0; i < ROUNDS; i++, last += 2) {
      var first = send(port, last, 2);
      var again = send(port, last, 2).thenApply(answer -> log.getFlushIndex());
      assertEquals(last + 2, Futures.get(again), "the last entry on disk");
      assertEquals(AppendResult.SUCCESS, Futures.get(first).getResult());
    }
  }

  @Test
  void entriesThatALaterLeaderMayHaveReplacedAreNotAcknowledged() throws Exception {
    var follower = follower();
    var port = new PeerAnswers(follower);
    stallFsync();
    var earlier = send(port, -1, 2);
    var later = port.append(request(-1, 3).setLeaderTerm(TERM + 1).build());
    resumeFsync();
    assertEquals(AppendResult.SUCCESS, Futures.get(later).getResult());
    assertNotNull(Futures.get(earlier.handle((_, failure) -> failure)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aRequestWithoutPreviousEntryCommitsOnlyItsOwnEntries(int shared) throws Exception {
    var follower = follower();
    var log = follower.getDivision(group).getRaftLog();
    var port = new PeerAnswers(follower);
    Futures.get(send(port, -1, shared + 1));

    Futures.get(
        port.append(request(-1, shared).setLeaderTerm(TERM + 1).setLeaderCommit(shared).build()));
    assertEquals(shared - 1, log.getLastCommittedIndex());

    var replacing = request(shared - 1, 1).setLeaderTerm(TERM + 1).setLeaderCommit(shared);
    replacing.getEntriesBuilder(0).setTerm(TERM + 1);
    assertEquals(AppendResult.SUCCESS, Futures.get(port.append(replacing.build())).getResult());
    assertEquals(TERM + 1, log.getTermIndex(shared).getTerm());
  }

  @Test
  void nobodyWaitsForTheDiskOfALogThatWasClosed() throws Exception {
    var port = new PeerAnswers(follower());
    stallFsync();
    var _ = send(port, -1, 2);
    var again = send(port, -1, 2);
    assertFalse(again.isDone());
    stopFollower();
    boolean failed = Futures.get(again.handle((answer, failure) -> failure != null));
    assertTrue(failed);
  }

  @Test
  void aRequestThatWasOvertakenIsRefusedUnlessANewLeaderSentIt() throws Exception {
    var follower = follower();
    var port = new PeerAnswers(follower);
    var late = request(-1, 2);
    Futures.get(send(port, -1, 3));
    assertThrows(IOException.class, () -> port.append(late.build()));
    var ofNewLeader = port.append(late.setLeaderTerm(TERM + 1).build());
    assertEquals(AppendResult.SUCCESS, Futures.get(ofNewLeader).getResult());
  }

  @Test
  void whatIsMeantForAnotherNodeAtThisAddressIsRefused() throws Exception {
    var follower = follower();
    var request = request(-1, 1);
    request.getServerRequestBuilder().setReplyId(RaftPeerId.valueOf("n0").toByteString());
    assertThrows(IOException.class, () -> new PeerAnswers(follower).append(request.build()));
    assertEquals(0, follower.getDivision(group).getRaftLog().getNextIndex());
  }

  @Test
  void aLateSnapshotNotificationDoesNotReplaceNewerVoters() throws Exception {
    var follower = follower();
    var port = new PeerAnswers(follower);
    var change = request(-1, 2).addEntries(voters(TERM, 2, "n1", "n2", "n4"));
    assertEquals(AppendResult.SUCCESS, Futures.get(port.append(change.build())).getResult());

    for (long term : new long[] {TERM - 1, TERM}) {
      var late =
          InstallSnapshotRequestProto.newBuilder()
              .setServerRequest(change.getServerRequest())
              .setLeaderTerm(term)
              .setLastRaftConfigurationLogEntryProto(voters(term, 0, "n1", "n2", "n3"));
      late.getNotificationBuilder()
          .setFirstAvailableTermIndex(TermIndex.valueOf(term, 1).toProto());
      Futures.get(port.answer(PeerCalls.INSTALL_SNAPSHOT, late.build().toByteArray()));
      assertEquals(2, follower.getDivision(group).getRaftConf().getLogEntryIndex());
    }
  }
}
