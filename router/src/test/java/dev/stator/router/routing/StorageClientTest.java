package dev.stator.router.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.memory.RequestMemory;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class StorageClientTest {
  /** Longer than the test timeout: a test fails if the client waits this long. */
  private static final long NEVER = Duration.ofHours(1).toMillis();

  private static final RoutingLimits LIMITS = limits(NEVER, 1, 20);
  private static final RoutingLimits SHORT_DEADLINE =
      new RoutingLimits(200, 100, 1, 20, 4, 100, 1 << 20);
  private static final TableSchema TABLE =
      new TableSchema(0x02000000, 1, "Songs", new KeyAttribute("pk", KeyType.S), null);
  private static final Bytes KEY = Bytes.utf8("row key");
  private static final Bytes COMMAND = Bytes.utf8("command");
  private static final Outcome.Applied APPLIED = new Outcome.Applied(null, null, 0, 10, 1);
  private static final Outcome FAILED = new Outcome.ConditionFailed(null, 0);
  private static final StorageReply WRITTEN = new StorageReply.Written(APPLIED);

  private final ScriptedNodes nodes = new ScriptedNodes();
  private final CollectorRegistry registry = new CollectorRegistry();
  private final RoutingMetrics metrics = new RoutingMetrics(registry);
  private StorageClient client = client(LIMITS);

  private static RoutingLimits limits(
      long attemptMillis, long firstPauseMillis, long pauseMaxMillis) {
    return new RoutingLimits(
        10 * NEVER, attemptMillis, firstPauseMillis, pauseMaxMillis, 4, 100, 1 << 20);
  }

  private StorageClient client(RoutingLimits limits) {
    return new StorageClient(ScriptedNodes::onePartition, nodes, limits, false, metrics);
  }

  private Outcome write() {
    return client.write(TABLE, KEY, COMMAND, RequestMemory.unlimited());
  }

  @Test
  void theFirstLeaderIsAskedFirstAndTheHintFollowed() {
    nodes.answers("n1", new StorageReply.NotLeader("n3"));
    nodes.answers("n3", WRITTEN);
    assertEquals(APPLIED, write());
    assertEquals(List.of("n1", "n3"), nodes.asked);
    write();
    assertEquals(List.of("n1", "n3", "n3"), nodes.asked, "who answered as leader is remembered");
  }

  /** A follower answers an eventually consistent read, and so would pass for the leader. */
  @Test
  void aReadThatMustReachTheLeaderIsNotAnsweredByAFormerLeader() {
    client = new StorageClient(ScriptedNodes::onePartition, nodes, LIMITS, true, metrics);
    var stale = new StorageReply.Found(null, 0, 0);
    var current = new StorageReply.Found(Bytes.utf8("item"), 4, 1);
    nodes.when(
        "n1",
        call ->
            CompletableFuture.completedFuture(
                ((StorageCall.Get) call).consistent() ? new StorageReply.NotLeader("n3") : stale));
    nodes.answers("n3", current);

    assertEquals(current, client.read(TABLE.tableId(), KEY, false, RequestMemory.unlimited()));
  }

  @Test
  void aRangeReadThatMustReachTheLeaderIsNotAnsweredByAFormerLeader() {
    client = new StorageClient(ScriptedNodes::onePartition, nodes, LIMITS, true, metrics);
    var page = new StorageReply.Ranged(RangePage.EMPTY);
    nodes.when(
        "n1",
        call ->
            CompletableFuture.completedFuture(
                ((StorageCall.Range) call).read().consistent()
                    ? new StorageReply.NotLeader("n3")
                    : page));
    nodes.answers("n3", page);
    var range = new KeyRange(KEY, null);

    client.range(
        TABLE,
        new RangeRead(TABLE.tableId(), range, false, 1, 1, false, null, null, false),
        RequestMemory.unlimited());

    assertEquals(List.of("n1", "n3"), nodes.asked);
  }

  @Test
  void aDeadNodeCostsNoTimeAndEveryAttemptIsTheSameCommand() {
    client = client(limits(NEVER, NEVER, NEVER));
    nodes.isDown("n1");
    nodes.answers("n2", new StorageReply.NotLeader(null));
    nodes.answers("n3", WRITTEN);
    assertEquals(APPLIED, write());
    assertEquals(1, nodes.calls.stream().distinct().count());
  }

  @Test
  void anElectionIsWaitedOut() {
    var times = new AtomicInteger();
    for (var node : List.of("n1", "n2", "n3")) {
      nodes.when(
          node,
          call ->
              CompletableFuture.completedFuture(
                  times.incrementAndGet() < 20 ? new StorageReply.NotLeader(null) : WRITTEN));
    }
    assertEquals(APPLIED, write());
  }

  /**
   * Following each of the stale hints would cost an attempt timeout, and the test would time out.
   */
  @Test
  void aSilentLeaderIsLeftAndStaleHintsBackToItAreNotFollowed() {
    client = client(limits(300, 0, 0));
    nodes.isSilent("n1");
    var times = new AtomicInteger();
    nodes.when(
        "n2",
        call ->
            CompletableFuture.completedFuture(
                times.incrementAndGet() < 2_000 ? new StorageReply.NotLeader("n1") : WRITTEN));
    nodes.answers("n3", new StorageReply.NotLeader("n1"));
    assertEquals(APPLIED, write());
    assertEquals(1, nodes.asked.stream().filter("n1"::equals).count());
  }

  @Test
  void whoWaitsForASilentLeaderLeavesWhenAnotherIsKnown() throws Exception {
    nodes.isSilent("n1");
    nodes.answers("n2", new StorageReply.NotLeader(null));
    nodes.answers("n3", WRITTEN);
    var first = CompletableFuture.supplyAsync(this::write, Thread::startVirtualThread);
    Await.until("the first attempt", () -> !nodes.asked.isEmpty());
    client.leaders.learn(7, "n3");
    assertEquals(APPLIED, first.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  void theLateAnswerOfASilentReplicaCounts() {
    client = client(limits(300, 1, 20));
    var late = new CompletableFuture<StorageReply>();
    nodes.when("n1", call -> late);
    nodes.when(
        "n2",
        call -> {
          late.complete(WRITTEN);
          return CompletableFuture.completedFuture(new StorageReply.NotLeader("n1"));
        });
    nodes.answers("n3", new StorageReply.NotLeader("n1"));
    assertEquals(APPLIED, write());
    assertEquals(List.of("n1", "n2"), nodes.asked);
  }

  @Test
  void aSlowLeaderIsAskedAgainAfterItsLateRejection() {
    rejectsLate(new StorageReply.Unknown(null), WRITTEN);
    assertEquals(APPLIED, write());
  }

  @Test
  void aLateOverloadCountsTowardsThrottling() {
    rejectsLate(new StorageReply.Overloaded(), new StorageReply.Overloaded());
    assertEquals(ErrorCode.THROTTLING, assertThrows(RequestException.class, this::write).code());
    assertEquals(LIMITS.overloadedAttemptsMax(), Collections.frequency(nodes.asked, "n1"));
  }

  /** The leader answers its first call only after the router has turned to a follower. */
  private void rejectsLate(StorageReply first, StorageReply later) {
    client = client(new RoutingLimits(Await.TIMEOUT.toMillis(), 100, 1, 20, 4, 100, 1 << 20));
    var late = new CompletableFuture<StorageReply>();
    nodes.when("n1", _ -> late.isDone() ? CompletableFuture.completedFuture(later) : late);
    for (var follower : List.of("n2", "n3")) {
      nodes.when(
          follower,
          _ -> {
            late.complete(first);
            return CompletableFuture.completedFuture(new StorageReply.NotLeader("n1"));
          });
    }
  }

  @Test
  void anUnknownOutcomeIsRepeatedUntilItIsKnownOrTooLate() {
    client = client(SHORT_DEADLINE);
    nodes.answers("n1", new StorageReply.Unknown("n2"));
    nodes.answers("n2", WRITTEN);
    assertEquals(APPLIED, write());
    for (var node : List.of("n1", "n2", "n3")) {
      nodes.answers(node, new StorageReply.Unknown(null));
    }
    assertEquals(
        ErrorCode.INTERNAL_SERVER_ERROR, assertThrows(RequestException.class, this::write).code());
  }

  @Test
  void aSureNoUntilTheDeadlineIsServiceUnavailable() {
    client = client(SHORT_DEADLINE);
    for (var node : List.of("n1", "n2", "n3")) {
      nodes.answers(node, new StorageReply.NotLeader(null));
    }
    assertEquals(
        ErrorCode.SERVICE_UNAVAILABLE, assertThrows(RequestException.class, this::write).code());
  }

  @Test
  void aFullQueueIsTriedAFewTimes() {
    nodes.answers("n1", new StorageReply.Overloaded());
    assertEquals(ErrorCode.THROTTLING, assertThrows(RequestException.class, this::write).code());
    assertEquals(4, nodes.asked.size());
  }

  @Test
  void aThrottlingErrorKeepsTheCauseOfTheOverload() {
    nodes.answers("n1", new StorageReply.Overloaded("", OverloadCause.INDEX_LAG));
    assertEquals(
        OverloadCause.INDEX_LAG, assertThrows(RequestException.class, this::write).overloadCause());
  }

  @Test
  void aWriteThatPerhapsHappenedIsNotThrottled() {
    client = client(SHORT_DEADLINE);
    nodes.isDown("n1");
    nodes.answers("n2", new StorageReply.Overloaded());
    nodes.answers("n3", new StorageReply.Overloaded());
    assertEquals(
        ErrorCode.INTERNAL_SERVER_ERROR, assertThrows(RequestException.class, this::write).code());
  }

  @Test
  void aWriteThatASilentNodeRefusesLateIsThrottled() {
    var late = new CompletableFuture<StorageReply>();
    client = client(new RoutingLimits(Await.TIMEOUT.toMillis(), 100, 1, 20, 4, 100, 1 << 20));
    nodes.when("n1", call -> late);
    nodes.when(
        "n2",
        call -> {
          late.complete(new StorageReply.Overloaded());
          return CompletableFuture.completedFuture(new StorageReply.Overloaded());
        });
    assertEquals(ErrorCode.THROTTLING, assertThrows(RequestException.class, this::write).code());
  }

  private Outcome limitedWrite() {
    return client
        .limited(
            _ -> new RequestException(ErrorCode.PROVISIONED_THROUGHPUT_EXCEEDED, "Over the limit"))
        .write(TABLE, KEY, COMMAND, RequestMemory.unlimited());
  }

  private void throttlesLimitedCalls(String node) {
    nodes.when(
        node,
        call ->
            CompletableFuture.completedFuture(
                call instanceof StorageCall.Limited
                    ? new StorageReply.Throttled(true, TABLE.tableId(), 0)
                    : WRITTEN));
  }

  @Test
  void aPartitionLimitThrottlesWithoutARetry() {
    throttlesLimitedCalls("n1");
    assertEquals("Over the limit", assertThrows(RequestException.class, this::limitedWrite).text());
    assertEquals(List.of("n1"), nodes.asked);
  }

  @Test
  void aWriteThatMayHaveBeenAppliedIsSentAgainWithoutThePartitionLimit() {
    nodes.answers("n1", new StorageReply.Unknown("n2"));
    throttlesLimitedCalls("n2");
    assertEquals(APPLIED, limitedWrite());
    assertEquals(List.of("n1", "n2", "n2"), nodes.asked);
  }

  @Test
  void aFailedConditionIsNotReportedWhileAnotherCopyCanStillBeApplied() {
    client = client(limits(100, 1, 20));
    nodes.answers("n2", new StorageReply.Written(FAILED));
    nodes.isSilent("n1");
    assertEquals(
        ErrorCode.INTERNAL_SERVER_ERROR, assertThrows(RequestException.class, this::write).code());

    client = client(LIMITS);
    nodes.isDown("n1");
    assertEquals(
        ErrorCode.INTERNAL_SERVER_ERROR, assertThrows(RequestException.class, this::write).code());
  }

  @Test
  void aCopyThatIsAppliedAfterAFailedConditionDecidesTheOutcome() {
    client = client(limits(100, 1, 20));
    var late = new CompletableFuture<StorageReply>();
    nodes.when("n1", _ -> late);
    nodes.when(
        "n2",
        _ -> {
          late.complete(WRITTEN);
          return CompletableFuture.completedFuture(new StorageReply.Written(FAILED));
        });
    assertEquals(APPLIED, write());
  }

  @Test
  void aFailedConditionIsReportedAfterTheFirstLeaderHasExited() {
    var calls = new AtomicInteger();
    nodes.when(
        "n1",
        _ ->
            CompletableFuture.failedFuture(
                new ExchangeFailedException("n1", "down", calls.incrementAndGet() > 1)));
    nodes.when(
        "n2",
        _ ->
            CompletableFuture.completedFuture(
                calls.get() < 2
                    ? new StorageReply.NotLeader("n1")
                    : new StorageReply.Written(FAILED)));
    assertEquals(FAILED, write());
  }

  @Test
  void aWriteThatMovedIsSentAgain() {
    var times = new AtomicInteger();
    nodes.when(
        "n1",
        call ->
            CompletableFuture.completedFuture(
                times.incrementAndGet() < 3
                    ? new StorageReply.Written(new Outcome.Moved(2))
                    : WRITTEN));
    nodes.answers("n2", new StorageReply.NotLeader("n1"));
    nodes.answers("n3", new StorageReply.NotLeader("n1"));
    assertEquals(APPLIED, write());
  }

  @Test
  void anEventuallyConsistentReadGoesToAnyReplicaAndElseToTheLeader() {
    var found = new StorageReply.Found(null, 0, 0);
    nodes.answers("n1", found);
    nodes.answers("n2", new StorageReply.Unavailable("too far behind"));
    nodes.answers("n3", new StorageReply.Unavailable("too far behind"));
    Await.until(
        "reads have reached both followers",
        () -> {
          assertEquals(found, client.read(1, KEY, false, RequestMemory.unlimited()));
          return nodes.asked.containsAll(List.of("n2", "n3"));
        });
  }

  // ------------------------------------------------------------------------------------------------- splits

  /** The child of a split at "m" of {@link ScriptedNodes#onePartition}. */
  private static final PartitionRecord CHILD =
      new PartitionRecord(8, Bytes.utf8("m"), null, 2, List.of("n1", "n2", "n3"), "n2", true);

  private static final StorageReply MOVED = new StorageReply.Moved(List.of(CHILD));

  /** A node that led the parent alone, and answers for the child as is said. */
  private void afterTheSplit(String node, Supplier<StorageReply> child) {
    nodes.when(
        node,
        call -> CompletableFuture.completedFuture(call.partitionId() == 8 ? child.get() : MOVED));
  }

  private double moved() {
    return registry.getSampleValue("stator_router_moved_answers_total");
  }

  @Test
  void aKeyThatMovedIsAskedForAtOnceWhereItIs() {
    var slow = client(limits(NEVER, NEVER, NEVER));
    afterTheSplit("n1", () -> new StorageReply.NotLeader("n2"));
    nodes.answers("n2", WRITTEN);
    assertEquals(APPLIED, slow.write(TABLE, KEY, COMMAND, RequestMemory.unlimited()));
    assertEquals(List.of("n1", "n2"), nodes.asked, "the child's first leader comes first");
    assertEquals(
        List.of(new StorageCall.Write(7, COMMAND), new StorageCall.Write(8, COMMAND)), nodes.calls);
    slow.write(TABLE, KEY, COMMAND, RequestMemory.unlimited());
    assertEquals(List.of("n1", "n2", "n2"), nodes.asked, "where it went is remembered");
    assertEquals(1.0, moved());
    nodes.answers("n1", WRITTEN);
    slow.write(TABLE, Bytes.utf8("a key that stayed"), COMMAND, RequestMemory.unlimited());
    assertEquals("n1", nodes.asked.getLast());
  }

  /** Twenty pauses that double from one millisecond would exceed the test timeout. */
  @Test
  void aChildThatIsNotServedYetIsAskedAgainAndAgainWithShortPauses() {
    var limits = limits(NEVER, 1, NEVER);
    var times = new AtomicInteger();
    afterTheSplit("n1", () -> new StorageReply.NoPartition());
    afterTheSplit("n3", () -> new StorageReply.NoPartition());
    afterTheSplit(
        "n2",
        () -> {
          int time = times.incrementAndGet();
          if (time < 5) {
            return new StorageReply.NoPartition();
          }
          return time < 21 ? new StorageReply.NotLeader(null) : WRITTEN;
        });
    assertEquals(APPLIED, client(limits).write(TABLE, KEY, COMMAND, RequestMemory.unlimited()));
    assertEquals(21, times.get());
    assertEquals(1, nodes.calls.stream().filter(call -> call.partitionId() == 7).count());
  }

  @Test
  void aChildWhoseFirstLeaderDiedIsFound() {
    afterTheSplit("n1", () -> new StorageReply.NotLeader("n3"));
    nodes.isDown("n2");
    afterTheSplit("n3", () -> WRITTEN);
    assertEquals(APPLIED, write());
  }

  @Test
  void aChildThatNamesNoLeaderForLongIsSoughtElsewhere() {
    afterTheSplit("n2", () -> new StorageReply.NotLeader(null));
    afterTheSplit("n1", () -> new StorageReply.NotLeader("n3"));
    afterTheSplit("n3", () -> WRITTEN);
    assertEquals(APPLIED, write());
  }

  @Test
  void aKeyThatIsOnItsWayIsAskedForAgainWhereItWas() {
    var times = new AtomicInteger();
    nodes.when(
        "n1",
        call ->
            CompletableFuture.completedFuture(
                times.incrementAndGet() < 5 ? new StorageReply.Moved(List.of()) : MOVED));
    nodes.answers("n2", WRITTEN);
    assertEquals(APPLIED, write());
    assertEquals(List.of("n1", "n1", "n1", "n1", "n1", "n2"), nodes.asked);
    assertEquals(5.0, moved());
  }

  @Test
  void whoWaitsForASilentParentLeavesWhenTheChildIsKnown() throws Exception {
    nodes.isSilent("n1");
    nodes.answers("n2", WRITTEN);
    var first = CompletableFuture.supplyAsync(this::write, Thread::startVirtualThread);
    Await.until("the first attempt", () -> !nodes.asked.isEmpty());
    client.locations.learn(List.of(CHILD));
    assertEquals(APPLIED, first.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    assertEquals(List.of("n1", "n2"), nodes.asked);
  }

  @Test
  void aReplicaThatLagsBehindAJoinIsPassedOver() {
    var found = new StorageReply.Found(null, 0, 0);
    nodes.answers("n1", found);
    nodes.answers("n2", new StorageReply.Moved(List.of()));
    nodes.answers("n3", new StorageReply.Moved(List.of()));
    for (int i = 0; i < 20; i++) {
      assertEquals(found, client.read(1, KEY, false, RequestMemory.unlimited()));
    }
  }
}
