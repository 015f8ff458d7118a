package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.table.Derived;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.storage.fixture.Commands;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Two adjacent partitions on real nodes, each with half of the items, and methods to merge them.
 */
@NullMarked
abstract class MergeFixture extends StorageNodesFixture {
  static final int ITEMS = 200;
  static final long RIGHT = 2;
  static final long FIRST_JOB = 1_000;

  /** Where the right one begins. */
  Bytes at = Bytes.EMPTY;

  interface Write {
    ItemWrite of(int i);
  }

  void cutInTwo(Write write) {
    cutInTwo(Commands.TABLE, write);
  }

  void cutInTwo(TableSchema table, Write write) {
    createPartition();
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(table)));
    for (int i = 0; i < ITEMS; i++) {
      write(1, requestId(), write.of(i));
    }
    var rows = new TreeMap<Bytes, Integer>();
    for (int i = 0; i < ITEMS; i++) {
      rows.put(row(i), i);
    }
    at = split(1, 1, List.copyOf(rows.keySet()).get(ITEMS / 2), RIGHT);
    leader(RIGHT);
  }

  static Bytes row(int i) {
    return Commands.row(Commands.TABLE, "k" + i);
  }

  boolean isRight(int i) {
    return row(i).compareTo(at) >= 0;
  }

  int firstRight() {
    int i = 0;
    while (!isRight(i)) {
      i++;
    }
    return i;
  }

  Bytes requestId() {
    return Commands.requestId(steps.incrementAndGet());
  }

  Outcome write(long partitionId, Bytes requestId, ItemWrite write) {
    return await(() -> tryWrite(partitionId, requestId, write));
  }

  @Nullable Outcome tryWrite(long partitionId, Bytes requestId, ItemWrite write) {
    var command =
        CommandCodec.encode(new LogCommand(requestId, 0, 0, new LogCommand.WriteItem(write)));
    return call(new StorageCall.Write(partitionId, command))
            instanceof StorageReply.Written(var outcome)
        ? outcome
        : null;
  }

  @Nullable Bytes find(long partitionId, int i) {
    return assertInstanceOf(StorageReply.Found.class, ask(partitionId, row(i))).item();
  }

  PartitionRecord right(long rangeEpoch) {
    return new PartitionRecord(RIGHT, at, null, rangeEpoch, List.of("na", "nb", "nc"), "na", true);
  }

  OrderResult order(long jobId, long leftEpoch, long rightEpoch, boolean cancel) {
    var leader = leader(1);
    var left =
        new PartitionRecord(1, Bytes.EMPTY, at, leftEpoch, List.of("na", "nb", "nc"), leader, true);
    return client(leader).mergePartitions(token(leader), jobId, left, right(rightEpoch), cancel);
  }

  OrderResult merge(long jobId, long leftEpoch, long rightEpoch) {
    return await(() -> {
      var told = order(jobId, leftEpoch, rightEpoch, false);
      return told instanceof OrderResult.Done || told instanceof OrderResult.Impossible
          ? told
          : null;
    });
  }

  static TableSchema with(long version, Derived derived) {
    var table = Commands.TABLE;
    return new TableSchema(
        table.tableId(), version, table.name(), table.partitionKey(), null, 1, derived);
  }

  void define(long partitionId, TableSchema table) {
    var command = CommandCodec.encode(LogCommand.of(new LogCommand.SetTable(table)));
    await(() ->
        client(leader(partitionId)).proposeCommand(FencingToken.NONE, partitionId, command)
                instanceof OrderResult.Done
            ? true
            : null);
  }
}
