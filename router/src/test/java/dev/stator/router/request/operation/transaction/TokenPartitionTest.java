package dev.stator.router.request.operation.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.request.operation.TestRouter;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two-phase commit whose token is in another partition than its items. */
class TokenPartitionTest {
  private static final String ITEM = "{'p':{'S':'a'},'s':{'N':'1'}}";
  private static final Outcome APPLIED = new Outcome.Applied(null, null, 0, 5, 7);

  private final TestRouter router = new TestRouter().withMusic();
  private final List<String> sent = new CopyOnWriteArrayList<>();

  /** Whether the Claim of two-phase commit, which follows an Execute, is throttled. */
  private boolean overloaded;

  @BeforeEach
  void splitAndScript() {
    router.cluster.beforeEachCall(partitions -> {
      partitions.cut(Bytes.ofHex("01100000"), 0);
      partitions.publish();
    });
    router.call("GetItem", "{'TableName':'Music','Key':" + ITEM + "}");
    router.cluster.script(call -> {
      var command =
          (TransactionCommand) CommandCodec.decode(((StorageCall.Write) call).command()).body();
      sent.add(command.getClass().getSimpleName());
      return overloaded && command instanceof TransactionCommand.Claim && sent.contains("Execute")
          ? new StorageReply.Overloaded()
          : new StorageReply.Written(answer(command));
    });
  }

  /** Every transaction falls back to two-phase commit. */
  private static Outcome answer(TransactionCommand command) {
    return switch (command) {
      case TransactionCommand.Execute _ -> new Outcome.Each(List.of(new Outcome.Moved(1)));
      case TransactionCommand.Claim claim -> new Outcome.Claimed(claim.claim());
      case TransactionCommand.Decide decide -> new Outcome.Decided(decide.commit());
      default -> new Outcome.Each(List.of(APPLIED));
    };
  }

  private String write() {
    sent.clear();
    return router.call(
        "TransactWriteItems",
        "{'ClientRequestToken':'t','TransactItems':[{'Put':{'TableName':'Music','Item':%s}}]}"
            .formatted(ITEM));
  }

  private String sentAfterFallback() {
    return String.join(" ", sent.subList(sent.indexOf("Release") + 1, sent.size()));
  }

  @Test
  void theClaimWaitsForClusterVersion5() {
    router.cluster.clusterVersion(4);
    assertEquals("{}", write());
    assertEquals("Prepare Decide Finish Complete", sentAfterFallback());
    router.cluster.clusterVersion(5);
    assertEquals("{}", write());
    assertEquals("Prepare Claim Decide Finish Complete", sentAfterFallback());
    assertEquals(0, router.memory.usedBytes());
  }

  @Test
  void aThrottledClaimDiscardsTheLocksAndThrottlesItsTransaction() {
    overloaded = true;
    String reply = write();
    assertTrue(reply.contains("#ThrottlingException"), reply);
    assertEquals(1, Collections.frequency(sent, "Prepare"));
    assertEquals(List.of("Finish", "Release"), sent.subList(sent.size() - 2, sent.size()));
  }
}
