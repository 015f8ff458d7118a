package dev.stator.replication.ratis.history;

import static dev.stator.replication.ratis.history.DirectoryState.CURRENT;
import static dev.stator.replication.ratis.history.DirectoryState.OLD_COPY;
import static dev.stator.replication.ratis.history.DirectoryState.UNCHECKED;
import static dev.stator.replication.ratis.history.TermSpan.UNKNOWN_LEADER;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.LogComparison;
import dev.stator.replication.LogPosition;
import dev.stator.replication.ratis.disk.HistoryFiles;
import dev.stator.replication.ratis.history.HistoryMessages.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.protocol.ClientId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the guard, its recorder and the removal check on a log with entries 0 to 9 of term 1. */
class HistoryGuardTest {
  private static final long X = 7;
  private static final long Y = 8;

  /** Entries 0 to 5 are committed here, so this history replaces only the tail. */
  private static final History REPLACES_TAIL =
      committed(new TermSpan(1, X, 0, 5), new TermSpan(2, Y, 6, 20));

  private static final History REPLACES_COMMITS =
      committed(new TermSpan(1, X, 0, 4), new TermSpan(2, Y, 5, 20));

  @TempDir Path dir;
  private final FakeReplica replica = new FakeReplica();
  private DirectoryState directory = CURRENT;
  private HistoryRecorder recorder;
  private HistoryGuard guard;

  @BeforeEach
  void applySixEntries() throws IOException {
    replica.appendTerm(1, X, 9);
    open();
    replica.applyThrough(5, recorder);
  }

  @Test
  void aLeaderMayOmitItsHistoryOnlyUntilTheReplicaRestarts() throws IOException {
    var leader = recorder.current();
    assertThrows(IOException.class, () -> guard.requireAdmitted("n2", 1));
    guard.follow("n2", 1, leader);
    guard.requireAdmitted("n2", 1);
    assertThrows(IOException.class, () -> guard.requireAdmitted("n3", 1));
    assertThrows(IOException.class, () -> guard.requireAdmitted("n2", 2));

    open();
    assertThrows(IOException.class, () -> guard.requireAdmitted("n2", 1));
  }

  @Test
  void aDeposedLeaderIsNeitherComparedNorLearnedFrom() throws IOException {
    replica.term = 3;
    var before = recorder.committed();
    guard.admitLeader("n2", 2, REPLACES_COMMITS);
    guard.follow("n2", 2, REPLACES_COMMITS);
    guard.requireAdmitted("n2", 2); // Ratis tells it the later term
    assertFalse(guard.hasConflict());
    assertEquals(before, recorder.committed());
  }

  @Test
  void aLeaderFromBeforeTheTermOfASnapshotIsNotCompared() throws IOException {
    replica.applied = new LogPosition(3, 15);
    guard.admitLeader("n2", 2, REPLACES_TAIL);
    assertFalse(guard.hasConflict());
  }

  @Test
  void aRefusedVoteStopsTheReplicaOnlyIfCommitsDiffer() throws IOException {
    guard.compareWithVoter("n2", REPLACES_TAIL);
    assertFalse(guard.hasConflict());
    assertThrows(IOException.class, () -> guard.compareWithVoter("n2", REPLACES_COMMITS));
    assertTrue(guard.hasConflict());
  }

  @Test
  void aComparisonThatBeganBeforeARecoveryDoesNotStopTheReplicaAgain() throws IOException {
    var _ = guard.answer("n2", /* peerFoundConflict= */ true);
    replica.answers("n2", new Report(CURRENT, REPLACES_COMMITS));
    replica.answers("n3", new Report(CURRENT, recorder.committed()));
    replica.beforeAnswer = () -> guard.recovered(100);
    guard.check();
    assertFalse(guard.hasConflict());
  }

  @Test
  void aScrubWritesAMissingFileAgain() throws IOException {
    recorder.save(/* durable= */ false);
    Files.delete(dir.resolve("history"));
    recorder.scrub();
    assertArrayEquals(recorder.committed().encode(), new HistoryFiles(dir, false).readHistory());
  }

  @Test
  void aConflictStopsTheReplicaDurablyAndTellsTheVoters() throws IOException {
    assertThrows(IOException.class, () -> guard.admitLeader("n2", 2, REPLACES_COMMITS));
    assertTrue(replica.resigned);
    assertEquals(List.of("n2", "n3"), replica.notified);

    replica.applied = LogPosition.NONE;
    open();
    assertThrows(IOException.class, () -> guard.beforeVote(/* preVote= */ true));
    assertEquals(5, recorder.committed().committedIndex());
  }

  @Test
  void theVotersAreAskedAgainForEachNewTail() throws IOException {
    replica.answers("n2", new Report(CURRENT, REPLACES_TAIL));
    assertThrows(IOException.class, () -> guard.admitLeader("n2", 2, REPLACES_TAIL));
    guard.admitLeader("n2", 2, REPLACES_TAIL);

    replica.appendTerm(3, X, 1);
    replica.answers("n3", new Report(OLD_COPY, REPLACES_TAIL));
    assertThrows(IOException.class, () -> guard.admitLeader("n2", 4, REPLACES_TAIL));
    assertTrue(guard.hasConflict());
  }

  @Test
  void anUncheckedVoterIsAwaitedAlthoughItMissesOneRequest() {
    replica.answers(
        "n3", new Report(UNCHECKED, REPLACES_TAIL), null, new Report(OLD_COPY, REPLACES_TAIL));
    assertThrows(IOException.class, () -> guard.admitLeader("n2", 2, REPLACES_TAIL));
    assertTrue(guard.hasConflict());
  }

  @Test
  void theTailIsKeptWhileNoVoterAnswers() {
    replica.answers("n2", null, new Report(OLD_COPY, REPLACES_TAIL));
    assertThrows(IOException.class, () -> guard.admitLeader("n2", 2, REPLACES_TAIL));
    assertTrue(guard.hasConflict());
  }

  @Test
  void oneAnswerIsEnoughToReplaceTheTail() throws IOException {
    replica.answers("n2", new Report(CURRENT, REPLACES_TAIL), new Report(OLD_COPY, REPLACES_TAIL));
    assertThrows(IOException.class, () -> guard.admitLeader("n2", 2, REPLACES_TAIL));
    guard.admitLeader("n2", 2, REPLACES_TAIL);
  }

  @Test
  void aNoticeKeepsTheReplicaStoppedAlthoughItsOwnVotersAgree() throws IOException {
    var own = new Report(CURRENT, recorder.current());
    List.of("n2", "n3").forEach(voter -> replica.answers(voter, own));
    var _ = guard.answer("n4", /* peerFoundConflict= */ true);
    guard.check();
    assertTrue(guard.hasConflict());
    assertEquals(List.of(), replica.notified);
  }

  @Test
  void aDetectedCopyThatHasVotedTakesAnyDifferenceForAConflict() throws IOException {
    voteAndBeDetected();
    replica.answers("n2", new Report(CURRENT, REPLACES_TAIL));
    guard.check();
    assertTrue(guard.hasConflict());
  }

  @Test
  void aDetectedCopyResumesOnceAllVotersAgreeAndRemembersItsVote() throws IOException {
    voteAndBeDetected();
    var own = new Report(CURRENT, recorder.current());
    replica.answers("n2", own);
    guard.check();
    assertTrue(guard.isSuspended());

    replica.answers("n3", own);
    guard.check();
    open();
    assertFalse(guard.isSuspended());
    assertEquals(1, History.EMPTY.withCommitted(recorder.committed()).oldCopyTerm());
  }

  @Test
  void aPreVoteDoesNotSuspendADetectedCopy() throws IOException {
    directory = UNCHECKED;
    guard.beforeVote(/* preVote= */ true);
    directory = OLD_COPY;
    assertFalse(guard.isSuspended());
  }

  @Test
  void theHistoryNamesTheLeadersOfCommittedAndUncommittedTerms() throws IOException {
    replica.appendTerm(3, Y, 2);
    assertEquals(List.of(new TermSpan(1, X, 0, 5)), recorder.current().committed());
    assertEquals(
        List.of(new TermSpan(1, X, 6, 9), new TermSpan(3, Y, 10, 12)), recorder.current().tail());

    replica.applyThrough(12, recorder);
    assertEquals(
        committed(new TermSpan(1, X, 0, 9), new TermSpan(3, Y, 10, 12)), recorder.current());
  }

  @Test
  void aLeaderNamesItselfBeforeItsFirstCommand() throws IOException {
    replica.appendTerm(2, Y, 0);
    assertEquals(UNKNOWN_LEADER, recorder.current().tail().getLast().leader());
    var tail = recorder.asLeader(2).tail();
    assertEquals(X, tail.getFirst().leader());
    assertTrue(tail.getLast().leader() != UNKNOWN_LEADER);
  }

  @Test
  void appliedEntriesThatTheFileLacksAreTakenFromTheLog() throws IOException {
    replica.appendTerm(3, Y, 4);
    replica.firstIndex = 2;
    replica.applied = new LogPosition(3, 12);
    open();
    assertEquals(
        committed(new TermSpan(1, UNKNOWN_LEADER, 2, 9), new TermSpan(3, UNKNOWN_LEADER, 10, 12)),
        recorder.committed());

    replica.applied = new LogPosition(4, 12); // a snapshot that the log does not lead up to
    open();
    assertEquals(committed(TermSpan.of(4, UNKNOWN_LEADER, 12)), recorder.committed());
  }

  @Test
  void recordedEntriesThatTheLogHasLostAreForgotten() throws IOException {
    recorder.save(/* durable= */ false);
    replica.log.subList(4, 10).clear();
    replica.applied = LogPosition.NONE;
    open();
    assertEquals(committed(new TermSpan(1, X, 0, 3)), recorder.current());
  }

  @Test
  void aRecoveryEndsTheConflictAndForgetsLearnedEntriesThatTheLogLacks() throws IOException {
    guard.follow("n2", 1, committed(new TermSpan(1, X, 0, 30)));
    var _ = guard.answer("n2", /* peerFoundConflict= */ true);
    guard.recovered(100);
    var expected = committed(new TermSpan(1, X, 0, 9)).withRecovery(100);
    assertEquals(expected, recorder.committed());

    open();
    assertFalse(guard.hasConflict());
    assertEquals(expected, recorder.committed());
  }

  @Test
  void aRemovedReplicaNeedsAVoterThatHasItsCommits() throws IOException {
    var lagging = new Report(CURRENT, committed(new TermSpan(1, X, 0, 4)));
    var equal = new Report(CURRENT, recorder.committed());
    assertEquals(LogComparison.UNKNOWN, compareForRemoval(lagging));
    assertEquals(LogComparison.CONTAINED, compareForRemoval(lagging, equal));
    assertEquals(
        LogComparison.CONFLICTING,
        compareForRemoval(equal, new Report(CURRENT, REPLACES_COMMITS.withRecovery(2))));

    var _ = guard.answer("n2", /* peerFoundConflict= */ true);
    var check = new RemovalCheck(new ReportCollector(_ -> equal, Runnable::run), "n1");
    assertEquals(
        LogComparison.CONFLICTING, check.compare(new HistoryFiles(dir, false), replica.voters()));
  }

  @Test
  void theTailOfARemovedReplicaMattersOnlyIfAnOldCopyMayHaveVoted() throws IOException {
    assertEquals(LogComparison.CONTAINED, compareForRemoval(new Report(CURRENT, REPLACES_TAIL)));
    for (var voter :
        List.of(
            new Report(UNCHECKED, REPLACES_TAIL),
            new Report(OLD_COPY, REPLACES_TAIL),
            new Report(CURRENT, REPLACES_TAIL.withOldCopy(2)))) {
      assertEquals(LogComparison.CONFLICTING, compareForRemoval(voter));
    }
  }

  private LogComparison compareForRemoval(Report... voters) throws IOException {
    return RemovalCheck.decide(recorder.current(), List.of(voters));
  }

  private void voteAndBeDetected() throws IOException {
    directory = UNCHECKED;
    guard.beforeVote(/* preVote= */ false);
    guard.check(); // must keep the record of the vote
    directory = OLD_COPY;
  }

  /** Opens the replica as a new process does. Background work runs on the caller's thread. */
  private void open() throws IOException {
    var files = new HistoryFiles(dir, /* fsync= */ false);
    recorder = new HistoryRecorder(replica, files, ClientId.randomId());
    guard = new HistoryGuard(replica, recorder, files, () -> directory, Runnable::run);
    recorder.open();
  }

  private static History committed(TermSpan... spans) {
    return new History(0, 0, List.of(spans), List.of());
  }
}
