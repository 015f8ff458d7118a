package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.RequestException;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.testing.Await;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Overloaded partitions and capacity limits. */
class StorageClientThrottlingTest extends StorageClientFixture {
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
  void noThrottlingErrorLeavesTheLoopOnceAWriteMayHaveBeenApplied() {
    nodes.answers("n1", new StorageReply.Unknown("n2"));
    nodes.when(
        "n2",
        _ -> {
          throw RequestException.overloaded(OverloadCause.ROUTER_MEMORY, "No memory");
        });

    assertEquals(
        ErrorCode.INTERNAL_SERVER_ERROR, assertThrows(RequestException.class, this::write).code());
  }

  @Test
  void aWriteThatASilentNodeRefusesLateIsThrottled() {
    var late = new CompletableFuture<StorageReply>();
    client = client(new RoutingLimits(Await.TIMEOUT.toMillis(), 100, 1, 20, 4, 100));
    nodes.when("n1", call -> late);
    nodes.when(
        "n2",
        call -> {
          late.complete(new StorageReply.Overloaded());
          return CompletableFuture.completedFuture(new StorageReply.Overloaded());
        });
    assertEquals(ErrorCode.THROTTLING, assertThrows(RequestException.class, this::write).code());
  }

  @Test
  void anOverloadedNodeGetsNoWriteAgainLateInItsTime() {
    var error =
        assertThrows(RequestException.class, () -> runLate(true, new StorageReply.Overloaded()));
    assertEquals(ErrorCode.THROTTLING, error.code());
    assertEquals(List.of("n1"), nodes.asked);
  }

  @Test
  void aReadIsSentAgainLateInItsTime() {
    assertEquals(WRITTEN, runLate(false, new StorageReply.Overloaded()));
  }

  @Test
  void aWriteFollowsANewLeaderLateInItsTime() {
    assertEquals(WRITTEN, runLate(true, new StorageReply.NotLeader("n2")));
  }

  @Test
  void aWriteThatMayHaveBeenAppliedIsSentAgainLateInItsTime() {
    assertEquals(
        WRITTEN, runLate(true, new StorageReply.Unknown("n2"), new StorageReply.Overloaded()));
  }

  /** Sends a call that has a tenth of its time left. The nodes answer it after the rejections. */
  private StorageReply runLate(boolean write, StorageReply... rejections) {
    var replies = new ArrayDeque<>(List.of(rejections));
    replies.add(WRITTEN);
    for (var node : List.of("n1", "n2")) {
      nodes.when(node, _ -> CompletableFuture.completedFuture(replies.remove()));
    }
    long deadlineNanos =
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LIMITS.deadlineMillis()) / 10;
    return new RetryLoop(client, image -> image.partitionOf(KEY), write, deadlineNanos)
        .run(partitionId -> new StorageCall.Write(partitionId, COMMAND), true);
  }

  private Outcome limitedWrite() {
    return client
        .limited(
            _ -> new RequestException(ErrorCode.PROVISIONED_THROUGHPUT_EXCEEDED, "Over the limit"))
        .write(TABLE, KEY, _ -> COMMAND, RequestMemory.unlimited());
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
}
