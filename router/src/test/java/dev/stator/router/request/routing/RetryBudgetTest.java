package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.transaction.Request;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.support.admission.RequestPermit;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.rpc.node.CallContext;
import dev.stator.runtime.admission.AdmissionController;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many calls the requests of a router repeat, and which they cancel. */
class RetryBudgetTest extends StorageClientFixture {
  private int attemptsOfAThrottledWrite() {
    nodes.answers("n1", new StorageReply.Overloaded());
    nodes.asked.clear();
    assertEquals(ErrorCode.THROTTLING, assertThrows(RequestException.class, this::write).code());
    return nodes.asked.size();
  }

  @Test
  void refusedCallsAreRepeatedOnlyWhileOthersSucceed() {
    client = client(limits(NEVER, 0, 0));
    for (int i = 0; i < RetryBudget.OVERLOAD_BURST; i++) {
      attemptsOfAThrottledWrite();
    }
    assertEquals(1, attemptsOfAThrottledWrite());
    nodes.answers("n1", WRITTEN);
    for (int i = 0; i < 100; i++) {
      write();
    }
    assertEquals(LIMITS.overloadedAttemptsMax(), attemptsOfAThrottledWrite());
  }

  @Test
  void theRoundsOfMergedPartitionsAreForgotten() {
    client = client(limits(1, NEVER, NEVER));
    var existing = ScriptedNodes.onePartition().partitionOf(KEY);
    LongFunction<RetryBudget.Rounds> merged =
        id ->
            client.budget.rounds(
                new PartitionRecord(id, Bytes.EMPTY, null, 1, existing.replicas(), "n1", true));
    var kept = client.budget.rounds(existing);
    var first = merged.apply(100);

    LongStream.range(101, 200).forEach(id -> assertNotSame(first, merged.apply(id)));

    assertSame(kept, client.budget.rounds(existing));
    assertNotSame(first, merged.apply(100));
  }

  @Test
  void fewRequestsLookForAnotherLeaderAndAllFollowIt() {
    client = client(limits(1, NEVER, NEVER));
    var leader = new CompletableFuture<StorageReply>();
    var followers = new CompletableFuture<StorageReply>();
    nodes.when("n1", _ -> leader);
    nodes.when("n2", _ -> followers);
    nodes.when("n3", _ -> followers);
    LongFunction<StorageCall> call = id -> new StorageCall.Write(id, COMMAND);
    var loops =
        Stream.generate(() -> new RetryLoop(client, KEY, true, RequestMemory.unlimited()))
            .limit(100)
            .toList();
    loops.forEach(loop -> loop.start(call));
    var partition = ScriptedNodes.onePartition().partitionOf(KEY);
    for (int i = 1; i < RetryBudget.ROUNDS_BURST; i++) {
      assertTrue(client.budget.rounds(partition).tryStart());
    }
    var replies =
        loops.stream()
            .map(loop ->
                CompletableFuture.supplyAsync(
                    () -> loop.run(call, true), Thread::startVirtualThread))
            .toList();
    Await.until("a follower is asked", () -> nodes.asked.contains("n2"));
    var ticks = new AtomicInteger();
    client.timeouts.awaitCondition(() -> ticks.incrementAndGet() > 6, _ -> {});
    assertEquals(101, nodes.asked.size());

    followers.complete(WRITTEN);
    replies.forEach(reply -> assertEquals(WRITTEN, reply.join()));
  }

  @Test
  void aRequestWaitsForAdmissionAgainBeforeItGoesToANewLeader() {
    var controller = new AdmissionController(1, () -> 0, () -> 1, _ -> {});
    var admission = new RouterAdmission(controller, () -> 0);
    var permit = new RequestPermit(admission, () -> false, false, RequestTimeline.NONE);
    var memory =
        new RequestMemory(new MemoryAccount(1 << 20), Duration.ZERO, RequestTimeline.NONE, permit);
    permit.acquire(1, 100 << 10);
    var others = Stream.generate(() -> controller.submit(2, 1 << 20)).limit(2).toList();
    nodes.when(
        "n1",
        _ -> {
          client.leaders.learn(7, "n2");
          return CompletableFuture.completedFuture(new StorageReply.NotLeader("n2"));
        });
    nodes.answers("n2", WRITTEN);
    var outcome =
        CompletableFuture.supplyAsync(
            () -> client.write(TABLE, KEY, _ -> COMMAND, memory), Thread::startVirtualThread);

    Await.until("the write waits or ends", () -> controller.waiting() == 1 || outcome.isDone());
    assertEquals(List.of("n1"), nodes.asked);
    others.forEach(AdmissionController.Ticket::close);
    assertEquals(APPLIED, outcome.join());
    permit.close();
    assertEquals(0, controller.inFlightCost());
  }

  @Test
  void aWriteThatMayHaveBeenAppliedGoesToANewLeaderWithoutWaitingForAdmission() {
    var controller = new AdmissionController(1, () -> 0, () -> 1, _ -> {});
    var admission = new RouterAdmission(controller, () -> 0);
    var permit = new RequestPermit(admission, () -> false, false, RequestTimeline.NONE);
    var memory =
        new RequestMemory(new MemoryAccount(1 << 20), Duration.ZERO, RequestTimeline.NONE, permit);
    permit.acquire(1, 100 << 10);
    var others = Stream.generate(() -> controller.submit(2, 1 << 20)).limit(2).toList();
    nodes.when(
        "n1",
        _ -> {
          client.leaders.learn(7, "n2");
          return CompletableFuture.completedFuture(new StorageReply.Unknown("n2"));
        });
    nodes.answers("n2", WRITTEN);

    var outcome =
        CompletableFuture.supplyAsync(
            () -> client.write(TABLE, KEY, _ -> COMMAND, memory), Thread::startVirtualThread);

    Await.until("the write waits or ends", () -> controller.waiting() == 1 || outcome.isDone());
    assertEquals(APPLIED, outcome.getNow(null));
    others.forEach(AdmissionController.Ticket::close);
    permit.close();
  }

  @ParameterizedTest
  @CsvSource({"true, THROTTLING", "false, SERVICE_UNAVAILABLE"})
  void aWriteThatNeverGetsItsTurnIsThrottledIfTheLeaderServesOthers(
      boolean servesOthers, ErrorCode expected) {
    client = client(limits(NEVER, NEVER, NEVER));
    nodes.when(
        "n1",
        _ -> {
          if (servesOthers) {
            client.leaders.learn(7, "n1");
          }
          return CompletableFuture.completedFuture(new StorageReply.NotLeader(null));
        });
    nodes.answers("n2", new StorageReply.Unavailable("the node does not reply"));
    nodes.answers("n3", new StorageReply.NotLeader("n1"));
    var loop = new RetryLoop(client, image -> image.partitionOf(KEY), true, System.nanoTime());

    var error =
        assertThrows(
            RequestException.class, () -> loop.run(id -> new StorageCall.Write(id, COMMAND), true));
    assertEquals(expected, error.code());
  }

  private static RequestMemory departedClient() {
    var clock = new AtomicLong();
    var admission =
        new RouterAdmission(new AdmissionController(1, () -> 0, () -> 1, _ -> {}), clock::get);
    var permit = new RequestPermit(admission, () -> true, false, RequestTimeline.NONE);
    clock.set(1_000_000_000);
    admission.markOverloaded();
    return new RequestMemory(
        new MemoryAccount(1 << 20), Duration.ZERO, RequestTimeline.NONE, permit);
  }

  @Test
  void theReadOfADepartedClientIsCancelled() {
    nodes.isSilent("n1");
    var error =
        assertThrows(RequestException.class, () -> client.read(1, KEY, true, departedClient()));
    assertEquals(ErrorCode.THROTTLING, error.code());
    assertEquals(List.of(true), nodes.contexts.stream().map(CallContext::isAbandoned).toList());
  }

  @Test
  void aCancelledWriteIsThrottledOnlyIfItsNodeHasDroppedIt() {
    assertEquals(APPLIED, cancelledWrite(WRITTEN).join());
    assertEquals(APPLIED, cancelledWrite(new StorageReply.Unknown("n1")).join());
    var error =
        assertThrows(
            CompletionException.class, cancelledWrite(new StorageReply.Overloaded())::join);
    assertEquals(ErrorCode.THROTTLING, ((RequestException) error.getCause()).code());
  }

  private CompletableFuture<Outcome> cancelledWrite(StorageReply afterCancellation) {
    var first = new CompletableFuture<StorageReply>();
    nodes.contexts.clear();
    nodes.when("n1", _ -> first.isDone() ? CompletableFuture.completedFuture(WRITTEN) : first);
    var outcome =
        CompletableFuture.supplyAsync(
            () -> client.write(TABLE, KEY, _ -> COMMAND, departedClient()),
            Thread::startVirtualThread);
    Await.until(
        "the cancellation", () -> nodes.contexts.stream().anyMatch(CallContext::isAbandoned));
    first.complete(afterCancellation);
    return outcome;
  }

  @Test
  void aTransactionIsCompletedAfterItsClientHasLeft() {
    nodes.answers("n1", new StorageReply.NotLeader("n2"));
    nodes.answers("n2", WRITTEN);
    var id = new TransactionId(TransactionId.ledgerKey("account", "region", "token"), 1);
    var abort = new Request(id.ledgerKey(), new TransactionCommand.Decide(id, 1, null));
    assertEquals(
        List.of(APPLIED),
        new TransactionClient(client)
            .resolve(List.of(abort), client.deadlineNanos(), departedClient()));
    assertEquals(List.of(true, true), nodes.contexts.stream().map(CallContext::isUrgent).toList());
  }

  @Test
  void aLeaderThatAnswersOtherRequestsIsNotSilent() {
    client = client(limits(1_000, 1, 20));
    var reply = new CompletableFuture<StorageReply>();
    nodes.when("n1", _ -> reply);
    nodes.answers("n2", new StorageReply.NotLeader("n1"));
    var checks = new AtomicInteger();
    var loop =
        new RetryLoop(
            client,
            image -> {
              client.leaders.learn(7, "n1");
              if (checks.incrementAndGet() == 45) {
                reply.complete(WRITTEN);
              }
              return image.partitionOf(KEY);
            },
            true,
            client.deadlineNanos());
    assertEquals(WRITTEN, loop.run(id -> new StorageCall.Write(id, COMMAND), true));
    assertEquals(List.of("n1"), nodes.asked);
  }

  @Test
  void aCopyOfAWriteWithAnUnknownOutcomeIsUrgentAndTheFirstIsCancelled() {
    client = client(limits(1, 1, 20));
    nodes.isSilent("n1");
    nodes.answers("n2", WRITTEN);
    assertEquals(APPLIED, write());
    assertEquals(List.of(false, true), nodes.contexts.stream().map(CallContext::isUrgent).toList());
    assertEquals(
        List.of(true, false), nodes.contexts.stream().map(CallContext::isAbandoned).toList());
  }
}
