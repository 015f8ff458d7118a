package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.model.Bytes;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.PutItems;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.serving.LagBackpressure;
import dev.stator.storage.serving.Partition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which writes a partition rejects while its vector index is far behind. */
@NullMarked
class VectorBackpressureTest {
  private static final int TABLE_ID = VectorNode.TABLE_ID;
  private static final StorageReply REJECTED =
      new StorageReply.Overloaded(VectorCalls.LAG_MESSAGE, OverloadCause.INDEX_LAG);

  @TempDir Path root;

  private static StorageReply write(Partition partition, LogCommand.Body body) {
    var command = CommandCodec.encode(LogCommand.of(body));
    return partition.call(new StorageCall.Write(partition.partitionId(), command)).join();
  }

  private static void assertAdmitted(Partition partition, LogCommand.Body body) {
    assertInstanceOf(StorageReply.Written.class, write(partition, body), body.toString());
  }

  @Test
  void theLeaderRejectsNewChangesOfTheTableUntilTheIndexHasCaughtUp() throws IOException {
    try (var node = new VectorNode(root, 2, DistanceFunction.EUCLIDEAN)) {
      var replica = node.replica();
      var plain = Commands.table(TABLE_ID / 2, 1);
      replica.apply(Commands.set(plain));
      node.awaitIndexed(replica);
      var log = new TestLog(replica);
      var calls = CallResources.on(Runnable::run, new MemoryAccount(64 << 20));
      var partition = Features.STANDARD.partition(1, log, replica.current(), calls, _ -> null);

      Bytes item = node.item("a", new float[] {1, 2}, Map.of());
      var put = Commands.write(node.table, "a", new ItemWrite.Operation.Put(item), null);
      var delete = Commands.write(node.table, "a", new ItemWrite.Operation.Delete(), null);
      var rows = List.of(new LoadRows.Row(VectorNode.key("a"), item));
      var id = new TransactionId(TransactionId.ledgerKey("a", "r", "token"), 1);
      var memory = node.resources.memory;
      var backlog = VectorNode.index(replica).backlog();
      synchronized (backlog) { // The update thread cannot take a key meanwhile.
        for (int i = 0; i < Backlog.BACKPRESSURE_KEYS_MIN; i++) {
          backlog.add(VectorNode.key("k" + i));
        }
        backlog.add(VectorNode.key("a"));
        memory.charge(memory.limitBytes()); // Without free memory, the lag counts as unbounded.
        try {
          for (var body :
              List.of(
                  new LogCommand.WriteItem(put),
                  new LogCommand.WriteItem(delete),
                  new PutItems(TABLE_ID, node.table.version(), rows),
                  new ReplicaCommand.Replicate(TABLE_ID, 1, 1, List.of()),
                  new TransactionCommand.Prepare(id, Long.MAX_VALUE, List.of(put)))) {
            assertEquals(REJECTED, write(partition, body), body.toString());
          }
          assertEquals(5, node.resources.slowedWrites.sum());

          assertAdmitted(partition, new TransactionCommand.Finish(id, List.of()));
          assertAdmitted(
              partition,
              new LogCommand.WriteItem(Commands.write(plain, "a", put.operation(), null)));

          node.paused = true; // as with a full disk, which deletions must be able to free
          assertAdmitted(partition, new LogCommand.WriteItem(delete));
          node.paused = false;

          log.term(0); // Only the leader decides, so a follower passes the write to its log.
          assertAdmitted(partition, new LogCommand.WriteItem(put));
          log.term(1);

          assertEquals(REJECTED, write(partition, new LogCommand.WriteItem(put)));
          assertAdmitted(partition, LoadRows.of(TABLE_ID, rows));
        } finally {
          memory.release(memory.limitBytes());
        }
      }
      node.awaitIndexed(replica);
      assertAdmitted(partition, new LogCommand.WriteItem(put));
    }
  }

  @Test
  void aBulkPutPausesBeforeOtherWritesAreDelayed() {
    var backpressure = new LagBackpressure(VectorCalls.LAG_MESSAGE);
    StorageReply passed = new StorageReply.Shipped();
    for (boolean bulk : List.of(true, false)) {
      var reply =
          backpressure.admit(
              LagBackpressure.LAG_THRESHOLD_MILLIS,
              bulk,
              Bytes.EMPTY,
              () -> CompletableFuture.completedFuture(passed));
      assertEquals(bulk ? REJECTED : passed, reply.getNow(null));
    }
  }
}
