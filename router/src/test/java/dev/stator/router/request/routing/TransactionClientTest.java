package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.transaction.Request;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.support.memory.RequestMemory;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * When an expired decision is known to have had no effect, and which partitions are asked first.
 */
class TransactionClientTest extends StorageClientFixture {
  private static final Outcome EXPIRED = new Outcome.Expired(1_700_000_000_000L);
  private static final StorageReply OVERLOADED = new StorageReply.Overloaded();
  private static final StorageReply UNKNOWN = new StorageReply.Unknown("n1");
  private static final StorageReply STALE = new StorageReply.Written(new Outcome.Stale("old"));

  @Test
  void aDecisionThatWasOnlyThrottledIsExpired() {
    assertEquals(EXPIRED, decideAfter(OVERLOADED));
  }

  @Test
  void anUnknownOutcomeAfterTheThrottlingLeavesTheDecisionUnknown() {
    assertNull(decideAfter(OVERLOADED, UNKNOWN));
  }

  @Test
  void anUnknownOutcomeOfAnyEarlierRoundLeavesTheDecisionUnknown() {
    assertNull(decideAfter(OVERLOADED, UNKNOWN, STALE));
  }

  @Test
  void aPartitionIsUnresponsiveFromAFailedCallUntilItsLeaderAnswers() {
    var transactions = new TransactionClient(client);
    assertFalse(transactions.isUnresponsive(KEY));
    var partition = client.locations.image().partitionOf(KEY);
    client.leaders.doubt(partition, "n1", "n2");
    assertTrue(transactions.isUnresponsive(KEY));
    nodes.answers("n2", WRITTEN);
    write();
    assertFalse(transactions.isUnresponsive(KEY));
  }

  /** Sends a decision at its request's deadline. It expires after the given replies. */
  private Outcome decideAfter(StorageReply... earlier) {
    var replies = new ArrayDeque<>(List.of(earlier));
    replies.add(new StorageReply.Written(EXPIRED));
    nodes.when("n1", _ -> CompletableFuture.completedFuture(replies.remove()));
    var id = new TransactionId(TransactionId.ledgerKey("account", "region", "token"), 1);
    var request = new Request(id.ledgerKey(), new TransactionCommand.Decide(id, 1, null));
    var outcomes =
        new TransactionClient(client)
            .resolve(List.of(request), System.nanoTime(), RequestMemory.unlimited());
    assertEquals(earlier.length + 1, nodes.asked.size());
    return outcomes.getFirst();
  }
}
