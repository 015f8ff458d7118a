package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.ExchangeFailedException;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.testing.Await;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Finding the leader, slow replicas and unknown outcomes. */
class StorageClientTest extends StorageClientFixture {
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
    client =
        new StorageClient(
            ScriptedNodes::onePartition, nodes, LIMITS, true, metrics, Scheduler.SYSTEM);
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
    client =
        new StorageClient(
            ScriptedNodes::onePartition, nodes, LIMITS, true, metrics, Scheduler.SYSTEM);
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

  /** A second copy could be rejected until the deadline, which would leave the outcome unknown. */
  @Test
  void aLateAnswerThatArrivesJustBeforeItsNodeIsAskedAgainCounts() {
    var partition = ScriptedNodes.onePartition().partitionOf(KEY);
    var late = new CompletableFuture<StorageReply>();
    nodes.when(
        "n1",
        _ -> {
          client.leaders.learn(partition.partitionId(), "n2"); // as another request may
          return late;
        });
    nodes.answers("n2", new StorageReply.NotLeader("n1"));
    var loop =
        new RetryLoop(client, _ -> partition, true, System.nanoTime() + Await.TIMEOUT.toNanos());
    var reply =
        loop.run(
            partitionId -> {
              if (nodes.asked.contains("n2")) {
                late.complete(WRITTEN);
              }
              return new StorageCall.Write(partitionId, COMMAND);
            },
            true);
    assertEquals(WRITTEN, reply);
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
    client = client(new RoutingLimits(Await.TIMEOUT.toMillis(), 100, 1, 20, 4, 100));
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

  /** The follower replies only after the router has begun to wait for the deadline. */
  @Test
  void aSlowLeadersFailedConditionWaitsForTheCopyAtASlowFollower() throws Exception {
    client = client(limits(100, 1, 20));
    var leader = new CompletableFuture<StorageReply>();
    var follower = new CompletableFuture<StorageReply>();
    nodes.when("n1", _ -> leader);
    nodes.when(
        "n2",
        _ -> {
          leader.complete(new StorageReply.Written(FAILED));
          return follower;
        });
    var outcome = new FutureTask<>(this::write);
    var thread = Thread.startVirtualThread(outcome);
    Await.until(
        "the router waits for the follower",
        () ->
            outcome.isDone()
                || (leader.isDone() && thread.getState() == Thread.State.TIMED_WAITING));

    follower.complete(new StorageReply.NotLeader("n1"));

    assertEquals(FAILED, outcome.get());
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

  /** The second leader applied its copy after the first one's had failed, and was then deposed. */
  @Test
  void aLateFailedConditionIsConfirmedIfALaterCopyHasNoResult() {
    repliesLate(new StorageReply.Written(FAILED), new StorageReply.Unknown("n1"));
    assertEquals(APPLIED, write());
  }

  @Test
  void aFailedConditionIsConfirmedIfADelayedCopyHasNoResult() {
    repliesLate(new StorageReply.Unknown(null), new StorageReply.Written(FAILED));
    assertEquals(APPLIED, write());
  }

  @Test
  void aLateFailedConditionCountsIfTheNextCopyHasExpired() {
    repliesLate(new StorageReply.Written(FAILED), new StorageReply.Written(new Outcome.Expired(1)));
    assertEquals(FAILED, write());
  }

  @Test
  void aDeadlineThatIsRejectedLateIsReplaced() {
    repliesLate(new StorageReply.Written(new Outcome.Expired(1)), new StorageReply.NotLeader("n1"));
    assertEquals(APPLIED, write());
  }

  @Test
  void aNodeThatWasSlowForTheParentIsAskedForTheChild() {
    client = client(new RoutingLimits(Await.TIMEOUT.toMillis(), 10, 1, 20, 4, 100));
    movesWhileSilent(new StorageReply.NotLeader(null), WRITTEN);
    assertEquals(APPLIED, write());
  }

  @Test
  void theParentsLateAnswerCountsIfTheChildGivesNone() {
    client = client(new RoutingLimits(500, 10, 1, 20, 4, 100));
    movesWhileSilent(WRITTEN, new StorageReply.NotLeader(null));
    assertEquals(APPLIED, write());
  }

  /** n1 replies to its first call when n2 gets one. After that, n1 leads and applies the write. */
  private void repliesLate(StorageReply ofFirst, StorageReply ofSecond) {
    client = client(new RoutingLimits(Await.TIMEOUT.toMillis(), 10, 1, 20, 4, 100));
    var late = new CompletableFuture<StorageReply>();
    nodes.when("n1", _ -> late.isDone() ? CompletableFuture.completedFuture(WRITTEN) : late);
    nodes.when(
        "n2",
        _ ->
            CompletableFuture.completedFuture(
                late.complete(ofFirst) ? ofSecond : new StorageReply.NotLeader("n1")));
    nodes.answers("n3", new StorageReply.NotLeader("n1"));
  }

  /** n1 replies for the parent only after the router has turned to the child, which n1 leads. */
  private void movesWhileSilent(StorageReply ofParent, StorageReply ofChild) {
    var child = new PartitionRecord(8, Bytes.EMPTY, null, 2, List.of("n1", "n3"), "n3", true);
    var late = new CompletableFuture<StorageReply>();
    nodes.when("n1", _ -> late.isDone() ? CompletableFuture.completedFuture(ofChild) : late);
    nodes.answers("n2", new StorageReply.Moved(List.of(child)));
    nodes.when(
        "n3",
        _ -> {
          late.complete(ofParent);
          return CompletableFuture.completedFuture(new StorageReply.NotLeader("n1"));
        });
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
  void aRefusedConnectionDoesNotSettleACopyIfTheLeaderAnswersThroughARelay() {
    var calls = new AtomicInteger();
    nodes.relayed.add("n1");
    nodes.when(
        "n1",
        _ ->
            calls.incrementAndGet() > 2
                ? CompletableFuture.completedFuture(new StorageReply.Written(FAILED))
                : CompletableFuture.failedFuture(
                    new ExchangeFailedException("n1", "down", calls.get() == 2)));
    nodes.answers("n2", new StorageReply.NotLeader("n1"));
    assertEquals(
        ErrorCode.INTERNAL_SERVER_ERROR, assertThrows(RequestException.class, this::write).code());
  }

  @Test
  void anEventuallyConsistentReadLeavesASilentLeaderAndAnOverloadedFollowerWithoutAPause() {
    client = client(limits(NEVER, NEVER, NEVER));
    var found = new StorageReply.Found(null, 0, 0);
    nodes.isSilent("n1");
    nodes.answers("n2", new StorageReply.Overloaded());
    nodes.answers("n3", found);
    nodes.relayed.add("n3");
    assertEquals(found, client.read(1, KEY, false, RequestMemory.unlimited()));
    assertEquals(Map.of(), client.knownLeaders());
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
}
