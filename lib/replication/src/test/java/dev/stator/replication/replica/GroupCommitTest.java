package dev.stator.replication.replica;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.replication.LogPosition;
import dev.stator.replication.Proposal;
import dev.stator.replication.ProposalOptions;
import dev.stator.runtime.admission.AdmissionQueue;
import dev.stator.runtime.admission.Priority;
import dev.stator.runtime.concurrent.FlushScope;
import dev.stator.runtime.observe.EntryTimes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which commands share an entry, in which order entries leave, and what becomes of the rest. */
class GroupCommitTest {
  private static final EntryTimes TIMES = new EntryTimes(1, 2, 3);

  private final List<List<String>> entries = new ArrayList<>();
  private EntryLog.Role role = EntryLog.Role.LEADING;
  private long currentTerm = 1;
  private boolean hasMemory = true;
  private boolean shortOfCpu;
  private final EntryLog log =
      new EntryLog() {
        @Override
        public Role role() {
          return role;
        }

        @Override
        public @Nullable String leader() {
          return "n2";
        }

        @Override
        public boolean hasMemory() {
          return hasMemory;
        }

        @Override
        public boolean isShortOfCpu() {
          return shortOfCpu;
        }

        @Override
        public long term() {
          return currentTerm;
        }

        @Override
        public void append(long term, byte[] entry, Receipt receipt) {
          throw new IllegalStateException("entries are noted before");
        }
      };
  private long nowNanos;
  private final List<Runnable> timers = new ArrayList<>();
  private final GroupCommit<String> commit =
      new GroupCommit<>(
          log, (delay, task) -> timers.add(task), SharedLinger.none(), () -> nowNanos, this::send);

  private void send(Batch<String> batch) {
    commit.sent(entries.size(), batch);
    var texts =
        batch.commands().stream()
            .map(command -> new String(command, StandardCharsets.UTF_8))
            .toList();
    entries.add(batch.releaseTerm == 0 ? texts : List.of("release"));
  }

  private CompletableFuture<Proposal<String>> propose(String text) {
    return commit.propose(ANY_TERM, text.getBytes(StandardCharsets.UTF_8));
  }

  private static ProposalOptions options(String table, long bytes) {
    return new ProposalOptions(table, Priority.REQUEST, bytes, () -> false);
  }

  private void proposeBackground(String text) {
    commit.proposeBackground(ANY_TERM, text.getBytes(StandardCharsets.UTF_8));
  }

  private CompletableFuture<Proposal<String>> proposeAlone(String text) {
    return commit.proposeAlone(ANY_TERM, text.getBytes(StandardCharsets.UTF_8));
  }

  private Batch<String> settle(long sequence) {
    return Objects.requireNonNull(commit.settle(sequence));
  }

  private void applied(long sequence) {
    var batch = settle(sequence);
    batch.committed(
        new LogPosition(1, sequence), batch.commands().stream().map(c -> "").toList(), TIMES);
    commit.pump();
  }

  private CompletableFuture<Proposal<String>> write(String text, ProposalOptions options) {
    return commit.proposeInGroup(text.getBytes(StandardCharsets.UTF_8), 0, options);
  }

  /** Holds back all entries, and queues 1,000 writes of one table. */
  private List<CompletableFuture<Proposal<String>>> backlog(long bytes) {
    commit.hold(true);
    return Stream.generate(() -> write("bulk", options("bulk", bytes))).limit(1_000).toList();
  }

  @Test
  void aBacklogDelaysNeitherAnotherTableNorCompletionNorInternalCommands() {
    backlog(100);
    write("other", options("other", 100));
    write("finish", new ProposalOptions("bulk", Priority.CONTROL, 100, () -> true));
    propose("internal");
    commit.hold(false);
    assertEquals(List.of("finish", "internal", "bulk", "other"), entries.getFirst().subList(0, 4));
  }

  @Test
  void aBacklogOfInternalCommandsLeavesHalfOfAnEntryToClients() {
    backlog(100);
    Collections.nCopies(1_000, "rows").forEach(this::proposeBackground);
    commit.hold(false);
    assertEquals(
        ReplicaLimits.ENTRY_COMMANDS_MAX / 2, Collections.frequency(entries.getFirst(), "bulk"));
  }

  @Test
  void entriesAreShortOnlyWhileAnotherTableSendsSmallCommands() {
    shortOfCpu = true;
    round(1);
    backlog(20_000);
    write("small", options("other", 100));
    commit.hold(false);
    assertEquals(List.of("small", "bulk", "bulk", "bulk"), entries.get(1));
    nowNanos += AdmissionQueue.WAIT_NANOS_MAX / 2;
    applied(1);
    assertEquals(ReplicaLimits.ENTRY_COMMANDS_MAX, entries.getLast().size());
  }

  @Test
  void aCommandThatWaitsTooLongIsRefusedAndNeverSent() {
    propose("first");
    var writes = backlog(100);
    nowNanos += AdmissionQueue.SHORT_QUEUE_WAIT_NANOS_MAX;
    applied(0);
    commit.hold(false);
    writes.forEach(each -> assertEquals(new Proposal.Overloaded<String>(), each.getNow(null)));
    assertEquals(List.of(List.of("first")), entries);
  }

  @Test
  void aStalledLogRedirectsInsteadOfThrottling() {
    var writes = backlog(100);
    nowNanos += AdmissionQueue.WAIT_NANOS_MAX;
    commit.pump();
    assertEquals(new Proposal.NotLeader<String>(null), writes.getFirst().getNow(null));
  }

  @Test
  void aLogWithoutMemoryIsOverloadedAndNotStalled() {
    hasMemory = false;
    var large = write("x".repeat(20_000), options("t", 20_000));
    nowNanos += AdmissionQueue.SHORT_QUEUE_WAIT_NANOS_MAX;
    timers.removeFirst().run();
    assertEquals(new Proposal.Overloaded<String>(), large.getNow(null));
  }

  @Test
  void anAbandonedCommandIsNotSent() {
    commit.hold(true);
    var abandoned = write("abandoned", new ProposalOptions("t", Priority.REQUEST, 1, () -> true));
    write("wanted", options("t", 1));
    commit.hold(false);
    assertEquals(new Proposal.Overloaded<String>(), abandoned.getNow(null));
    assertEquals(List.of(List.of("wanted")), entries);
  }

  @Test
  void anEntryStartsWithTheCommandsOfOneGroup() {
    propose("first");
    commit.proposeInGroup("x1".getBytes(StandardCharsets.UTF_8), 7, options("x", 2));
    var y1 = commit.proposeInGroup("y1".getBytes(StandardCharsets.UTF_8), 8, options("y", 2));
    propose("a");
    commit.proposeInGroup("x2".getBytes(StandardCharsets.UTF_8), 7, options("x", 2));
    commit.proposeInGroup("y2".getBytes(StandardCharsets.UTF_8), 8, options("y", 2));
    propose("b");
    for (int sequence = 0; sequence < entries.size(); sequence++) {
      var batch = settle(sequence);
      batch.committed(new LogPosition(1, sequence), entries.get(sequence), TIMES);
      commit.pump();
      List.copyOf(timers).forEach(Runnable::run);
    }
    assertEquals(
        List.of(List.of("first"), List.of("x1"), List.of("y1", "y2", "a", "b"), List.of("x2")),
        entries);
    assertEquals(new Proposal.Committed<>(new LogPosition(1, 2), "y1"), y1.join());
  }

  @Test
  void commandsThatArriveTogetherShareAnEntryAndAFlushOfTheirReplies() {
    var events = new ArrayList<String>();
    Runnable flush = () -> events.add("flush");
    FlushScope.run(() -> {
      for (var text : List.of("a", "b", "c")) {
        var _ =
            propose(text).thenRun(() -> events.add(FlushScope.defer(flush) ? text : "sent alone"));
      }
    });
    assertEquals(List.of(List.of("a", "b", "c")), entries);
    applied(0);
    assertEquals(List.of("a", "b", "c", "flush"), events);
  }

  @Test
  void aReadLeavesTheRenewalOfItsLeaseToTheExecutorOfItsBatch() {
    var flushes = new ArrayList<Runnable>();
    FlushScope.run(
        () -> {
          commit.sendEntryUnlessInFlight();
          commit.sendEntry();
        },
        flushes::add);
    assertEquals(List.of(), entries);
    flushes.forEach(Runnable::run);
    assertEquals(List.of(List.of()), entries);
  }

  @Test
  void onlyLargeCommandsWaitForMemory() {
    hasMemory = false;
    propose("small");
    applied(0);
    var large = "x".repeat(ReplicaLimits.SMALL_ENTRY_BYTES_MAX + 1);
    propose(large);
    commit.sendEntry();
    applied(1);
    assertEquals(List.of(List.of("small"), List.of()), entries);
    hasMemory = true;
    List.copyOf(timers).forEach(Runnable::run);
    assertEquals(List.of(large), entries.getLast());
  }

  @Test
  void whatTravelsAloneGoesBehindWhatIsInFlightAndBeforeWhatWaits() {
    propose("a");
    propose("b");
    propose("c");
    propose("d");
    var alone = proposeAlone("alone");
    var next = proposeAlone("next");
    assertEquals(List.of(List.of("a"), List.of("b")), entries);
    applied(0);
    assertEquals(List.of("alone"), entries.getLast());
    applied(1);
    assertEquals(List.of("next"), entries.getLast());
    applied(2);
    assertEquals(new Proposal.Committed<>(new LogPosition(1, 2), ""), alone.join());
    applied(3);
    assertEquals(new Proposal.Committed<>(new LogPosition(1, 3), ""), next.join());
    assertEquals(List.of("c", "d"), entries.getLast());
  }

  /** A round of one command, during which others come. */
  private void round(long millis, String... meanwhile) {
    propose("put");
    commit.hold(true);
    List.of(meanwhile).forEach(this::propose);
    nowNanos += millis * 1_000_000;
    applied(entries.size() - 1);
    commit.hold(false);
  }

  @Test
  void aBusyMachineSendsASecondEntryOnlyWhenItIsFull() {
    shortOfCpu = true;
    round(1);
    round(10);
    for (int i = 0; i < ReplicaLimits.ENTRY_COMMANDS_MAX; i++) {
      propose("put");
    }
    assertEquals(3, entries.size());
    propose("put");
    assertEquals(ReplicaLimits.ENTRY_COMMANDS_MAX, entries.getLast().size());
  }

  @Test
  void aBusyMachineLingersForAllClientsOfTheLastEntry() {
    shortOfCpu = true;
    round(1, "a", "b", "c", "d");
    propose("early");
    nowNanos += 1_000_000;
    applied(1);
    List.of("e", "f", "g").forEach(this::propose);
    assertEquals(2, entries.size());
    propose("h");
    assertEquals(List.of("early", "e", "f", "g", "h"), entries.getLast());
  }

  @Test
  void aFullEntryDoesNotLinger() {
    shortOfCpu = true;
    round(1, "a", "b", "c", "d");
    applied(1);
    propose("x".repeat(ReplicaLimits.ENTRY_BYTES_MAX));
    assertEquals(3, entries.size());
  }

  @Test
  void aSlowRoundDelaysNothingWhileCpuIsFree() {
    round(1);
    round(10, "next");
    assertEquals(List.of("next"), entries.getLast());
  }

  @Test
  void aFewCommandsWaitForOthersAfterARoundThatStoodInQueues() {
    shortOfCpu = true;
    round(1);
    round(10, "early");
    propose("late");
    assertEquals(2, entries.size());
    timers.removeFirst().run();
    assertEquals(List.of("early", "late"), entries.getLast());
  }

  @Test
  void aLongWayIsNoCongestion() {
    shortOfCpu = true;
    round(30);
    round(40, "next");
    assertEquals(List.of("next"), entries.getLast());
  }

  @Test
  void aLoneClientNeverWaits() {
    shortOfCpu = true;
    round(1);
    round(10);
    propose("next");
    assertEquals(List.of("next"), entries.getLast());
  }

  @Test
  void backgroundCommandsJoinTheNextEntry() {
    proposeBackground("first");
    applied(0);
    proposeBackground("second");
    proposeBackground("third");
    assertEquals(List.of(List.of("first")), entries);
    propose("put");
    assertEquals(List.of("second", "third", "put"), entries.getLast());
  }

  @Test
  void backgroundCommandsAreSentAfterTheInterval() {
    proposeBackground("first");
    applied(0);
    proposeBackground("second");
    timers.removeFirst().run();
    assertEquals(List.of("second"), entries.getLast());
    applied(1);
    proposeBackground("third");
    assertEquals(2, entries.size());
    timers.removeFirst().run();
    assertEquals(List.of("third"), entries.getLast());
  }

  @Test
  void aLargeBackgroundBatchIsSentImmediately() {
    proposeBackground("first");
    applied(0);
    proposeBackground("x".repeat(ReplicaLimits.EFFICIENT_BATCH_BYTES - 1));
    assertEquals(1, entries.size());
    proposeBackground("y");
    assertEquals(2, entries.size());
  }

  @Test
  void aReleaseGoesFirstAndHoldsBackWhatTravelsAlone() {
    propose("a");
    propose("b");
    proposeAlone("alone");
    commit.hold(true);
    commit.sendRelease(7);
    applied(0);
    assertEquals(List.of("release"), entries.getLast());
    applied(1);
    applied(2);
    assertEquals(3, entries.size());
    commit.hold(false);
    assertEquals(List.of("alone"), entries.getLast());
  }

  @Test
  void whatTravelsAloneIsSurelyNotInTheLogAsLongAsItWaits() {
    propose("a");
    propose("b");
    var alone = proposeAlone("alone");
    role = EntryLog.Role.FOLLOWING;
    commit.pump();
    assertEquals(new Proposal.NotLeader<String>("n2"), alone.join());
    assertEquals(new Proposal.NotLeader<String>("n2"), proposeAlone("later").join());
    assertEquals(2, entries.size());
  }

  @Test
  void whatTravelsAloneSharesTheFateOfItsEntry() {
    var refused = proposeAlone("refused");
    var lost = proposeAlone("lost");
    var waiting = proposeAlone("waiting");
    settle(0).notLeader("n3");
    assertEquals(new Proposal.NotLeader<String>("n3"), refused.join());
    assertFalse(lost.isDone());
    settle(1).unknown("n3");
    assertEquals(new Proposal.Unknown<String>("n3"), lost.join());
    commit.pump();
    assertEquals(List.of("waiting"), entries.getLast());
    commit.close();
    assertEquals(new Proposal.Unknown<String>(null), waiting.join());
  }

  @Test
  void whatTravelsAloneFillsTheQueueToo() {
    propose("a");
    propose("b");
    for (int i = 0; i < ReplicaLimits.QUEUED_COMMANDS_MAX; i++) {
      proposeAlone("waiting");
    }
    assertEquals(new Proposal.Overloaded<String>(), propose("one too many").join());
    assertEquals(new Proposal.Overloaded<String>(), proposeAlone("one too many").join());
  }

  @Test
  void aCommandWhoseTermEndsInTheQueueFailsNoOtherCommand() {
    commit.hold(true);
    var late = List.of(commit.propose(1, new byte[1]), commit.proposeAlone(1, new byte[1]));
    propose("any");
    currentTerm = 3;
    commit.propose(3, "current".getBytes(StandardCharsets.UTF_8));
    commit.hold(false);

    late.forEach(each -> assertEquals(new Proposal.NotLeader<>(null), each.getNow(null)));
    assertEquals(List.of(List.of("any", "current")), entries);
    assertEquals(3, settle(0).term);
  }
}
