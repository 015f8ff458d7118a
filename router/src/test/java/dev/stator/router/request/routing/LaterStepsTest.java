package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.transaction.Request;
import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.transaction.TransactionId;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.support.memory.RequestMemory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Requests with several steps, each of which waits in the queue of a busy node. */
class LaterStepsTest extends StorageClientFixture implements ScatterRead.Reader {
  private static final TransactionId ID =
      new TransactionId(TransactionId.ledgerKey("account", "region", "token"), 1);

  private final TransactionClient transactions = new TransactionClient(client);
  private final RequestMemory memory = RequestMemory.unlimited();

  @Override
  public StorageCall call(long partitionId, List<KeyRange> ranges, int concurrentCalls) {
    return new StorageCall.Count(partitionId, 1, Bytes.EMPTY);
  }

  @Override
  public KeyRange accept(StorageReply reply) {
    return ((StorageReply.Shards) reply).range();
  }

  private void refuseTheSecondStepOnceWithoutABudget() {
    for (int i = 0; i < RetryBudget.OVERLOAD_BURST; i++) {
      assertTrue(client.budget.afterOverload.tryTake());
    }
    var middle = Keyspace.segmentRanges(TABLE.rows(), 1, 2).getFirst().start();
    var replies =
        new ConcurrentLinkedQueue<StorageReply>(
            List.of(
                new StorageReply.Shards(List.of(), new KeyRange(Bytes.EMPTY, middle)),
                new StorageReply.Overloaded(),
                new StorageReply.Shards(List.of(), new KeyRange(middle, null))));
    for (var node : List.of("n1", "n2", "n3")) {
      nodes.when(node, _ -> CompletableFuture.completedFuture(replies.remove()));
    }
  }

  @Test
  void aListingOfShardsContinues() {
    refuseTheSecondStepOnceWithoutABudget();
    assertEquals(List.of(), client.shards(TABLE, "label"));
    assertEquals(3, nodes.asked.size());
  }

  @Test
  void aSearchContinues() {
    refuseTheSecondStepOnceWithoutABudget();
    client.scatter(List.of(KeyRange.ALL), memory, this);
    assertEquals(3, nodes.asked.size());
  }

  @Test
  void aReadTransactionWhoseFirstRoundTookAllItsTimeIsThrottled() {
    nodes.isSilent("n1");
    assertEquals(ErrorCode.SERVICE_UNAVAILABLE, errorAtTheDeadline(true));
    assertEquals(ErrorCode.THROTTLING, errorAtTheDeadline(false));
  }

  private ErrorCode errorAtTheDeadline(boolean first) {
    return assertThrows(
            RequestException.class,
            () -> transactions.observe(List.of(KEY), 0, first, System.nanoTime(), memory))
        .code();
  }

  @Test
  void anExecuteAfterASlowClaimWaitsForItsOutcome() {
    var ticks = new AtomicInteger();
    nodes.when(
        "n1",
        _ ->
            CompletableFuture.supplyAsync(
                () -> {
                  client.timeouts.awaitCondition(() -> ticks.incrementAndGet() > 10, _ -> {});
                  return WRITTEN;
                },
                Thread::startVirtualThread));
    var execute = new Request(KEY, new TransactionCommand.Execute(ID, 1, COMMAND, List.of()));
    assertEquals(APPLIED, transactions.execute(execute, System.nanoTime(), memory, _ -> {}));
  }

  @Test
  void theLastCommandOfATransactionPrecedesQueuedRequests() {
    nodes.answers("n1", WRITTEN);
    transactions.sendOnce(new Request(ID.ledgerKey(), new TransactionCommand.Complete(ID)));
    assertTrue(nodes.contexts.getFirst().isUrgent());
  }
}
