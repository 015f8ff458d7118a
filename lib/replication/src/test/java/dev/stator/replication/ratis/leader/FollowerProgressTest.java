package dev.stator.replication.ratis.leader;

import static dev.stator.replication.ratis.leader.FollowerProgress.State.PROBE;
import static dev.stator.replication.ratis.leader.FollowerProgress.State.PROBE_DURING_SNAPSHOT;
import static dev.stator.replication.ratis.leader.FollowerProgress.State.REPLICATE;
import static dev.stator.replication.ratis.leader.FollowerProgress.State.SNAPSHOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.Test;

class FollowerProgressTest {
  private final FollowerProgress initial = FollowerProgress.startingAt(10);
  private final FollowerProgress steady = initial.replied(request(9, 2, 7), accepted(11, 7));

  static AppendEntriesRequestProto request(long previous, int entries, long commit) {
    var request = AppendEntriesRequestProto.newBuilder().setLeaderCommit(commit);
    if (previous >= 0) {
      request.getPreviousLogBuilder().setIndex(previous);
    }
    for (int i = 1; i <= entries; i++) {
      request.addEntriesBuilder().setIndex(previous + i);
    }
    return request.build();
  }

  static AppendEntriesReplyProto accepted(long match, long commit) {
    return AppendEntriesReplyProto.newBuilder()
        .setResult(AppendResult.SUCCESS)
        .setMatchIndex(match)
        .setFollowerCommit(commit)
        .build();
  }

  static AppendEntriesReplyProto rejected(long wanted) {
    return AppendEntriesReplyProto.newBuilder()
        .setResult(AppendResult.INCONSISTENCY)
        .setNextIndex(wanted)
        .build();
  }

  @Test
  void acceptedEntriesRaiseBothIndexes() {
    assertEquals(new FollowerProgress(REPLICATE, false, -1, 10, -1), initial);
    assertEquals(new FollowerProgress(REPLICATE, true, 11, 12, 7), steady);
    assertTrue(steady.isSteady());
  }

  @Test
  void aLateReplyLowersNeitherIndex() {
    assertEquals(steady, steady.replied(request(9, 1, 7), accepted(10, 7)));
  }

  @Test
  void aHeartbeatMatchesOnlyWhatTheFollowerHasCommittedBeforeTheNextIndex() {
    assertEquals(6, initial.replied(request(9, 0, 9), accepted(20, 6)).matchIndex());
    assertEquals(9, initial.replied(request(9, 0, 9), accepted(20, 15)).matchIndex());
    assertEquals(-1, initial.replied(request(-1, 0, 9), accepted(20, 15)).matchIndex());
    assertEquals(10, initial.replied(request(9, 0, 9), accepted(20, 15)).nextIndex());
  }

  @Test
  void aFailedFollowerIsProbedAndGetsTheHistoryAgain() {
    var failed = steady.failed();
    assertEquals(new FollowerProgress(PROBE, false, 11, 12, 7), failed);
    assertTrue(failed.isProbing());
    assertFalse(failed.isSteady());
    assertEquals(steady, failed.replied(request(11, 0, 7), accepted(-1, 7)));
  }

  @Test
  void aFollowerThatLostItsLogIsSentEntriesBelowTheMatchIndex() {
    var emptied = steady.replied(request(11, 0, 9), rejected(0));
    assertEquals(new FollowerProgress(REPLICATE, true, 11, 0, 7), emptied);
    assertFalse(emptied.isSteady());
    assertEquals(steady, steady.replied(request(11, 0, 9), rejected(-1)));
  }

  @Test
  void aReplyFromALaterTermChangesNoIndex() {
    var reply = accepted(13, 13).toBuilder().setResult(AppendResult.NOT_LEADER).build();
    assertEquals(steady, steady.replied(request(11, 2, 9), reply));
  }

  @Test
  void onlyTheReplyToANotificationEndsASnapshot() {
    var installing = steady.replied(request(11, 1, 7), rejected(12));
    assertEquals(SNAPSHOT, installing.state());
    assertFalse(installing.isSteady());
    assertEquals(installing, steady.notified(true));

    var failed = installing.failed().failed();
    assertEquals(PROBE_DURING_SNAPSHOT, failed.state());
    assertTrue(failed.isProbing());
    assertEquals(installing, failed.replied(request(11, 0, 7), accepted(-1, 7)));

    assertEquals(steady, installing.notified(false));
    assertEquals(new FollowerProgress(REPLICATE, true, 5, 6, 7), installing.snapshotInstalled(5));
  }

  @Test
  void aSnapshotAloneDoesNotAdmitTheLeader() {
    assertFalse(initial.notified(true).snapshotInstalled(20).isSteady());
  }
}
