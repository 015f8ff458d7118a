package dev.stator.rpc.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.VersionedResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Registration and removal while partitions split or are unreachable. */
class FeedConsumersTest {
  private static final int TABLE_ID = 0x02000000;
  private static final TableRecord TABLE =
      new TableRecord(
          "000000000000",
          "us-east-1",
          new TableSchema(TABLE_ID, 1, "Counters", new KeyAttribute("id", KeyType.S), null),
          TableRecord.Status.ACTIVE,
          1,
          "uuid",
          "{}");
  private static final Bytes START = Keyspace.tableStart(TABLE_ID);
  private static final Bytes MIDDLE = Bytes.ofHex("020000001080");
  private static final PartitionRecord FORMER_OWNER = partition(1, Bytes.EMPTY, START, 2);

  private final Map<Long, List<LogCommand.Body>> applied = new ConcurrentHashMap<>();
  private volatile ClusterImage image = image(FORMER_OWNER, partition(2, START, null, 2));

  private static PartitionRecord partition(long id, Bytes start, Bytes end, long epoch) {
    return new PartitionRecord(id, start, end, epoch, List.of("n1"), "n1", true);
  }

  private static ClusterImage image(PartitionRecord... partitions) {
    var byStart = new TreeMap<Bytes, PartitionRecord>();
    Arrays.stream(partitions).forEach(partition -> byStart.put(partition.start(), partition));
    var tables =
        Map.of(ClusterImage.tableKey(TABLE.account(), TABLE.region(), TABLE.name()), TABLE);
    return new ClusterImage("cluster", 1, Map.of(), byStart, tables).withClusterVersion(2);
  }

  /** Partition 1 is unreachable, and partition 2 has split into 2 and 3 at epoch 3. */
  private VersionedResult propose(ClusterImage used, PartitionRecord partition, Bytes encoded) {
    var command = CommandCodec.decode(encoded);
    long id = partition.partitionId();
    if (id == 1) {
      applied.put(id, List.of());
      return new VersionedResult(new OrderResult.Unreachable("down"), 0);
    }
    if (command.rangeEpoch() != 3) {
      image = image(FORMER_OWNER, partition(2, START, MIDDLE, 3), partition(3, MIDDLE, null, 3));
      return new VersionedResult(new OrderResult.Refused("The range moved"), 0);
    }
    applied.computeIfAbsent(id, _ -> new ArrayList<>()).add(command.body());
    return new VersionedResult(new OrderResult.Done(), 1_000 - id);
  }

  @Test
  void registrationReachesTheChildOfASplitAndRaisesAllClocks() throws Exception {
    var subscription =
        new FeedConsumers(() -> image, this::propose).register(TABLE, "backup", true);
    assertEquals(998, subscription.version());
    var commands =
        List.of(
            new FeedCommand.AddConsumer(TABLE_ID, "backup", true),
            new FeedCommand.CloseTime(TABLE_ID, "backup", 998));
    assertEquals(Map.of(2L, commands, 3L, commands), applied);
  }

  @Test
  void theEndOfABackupReachesOnlyThePartitionsOfItsTable() throws Exception {
    new FeedConsumers(() -> image, this::propose).stopRecording(TABLE_ID, "backup");
    var commands = List.of(new FeedCommand.RemoveConsumer(TABLE_ID, "backup"));
    assertEquals(Map.of(2L, commands, 3L, commands), applied);
  }

  @Test
  void atMost256CommandsRunAtOnce() throws Exception {
    var partitions = new PartitionRecord[1_000];
    Arrays.setAll(
        partitions,
        i ->
            partition(
                i + 1,
                i == 0 ? Bytes.EMPTY : Keyspace.tableStart(TABLE_ID + i),
                i == 999 ? null : Keyspace.tableStart(TABLE_ID + i + 1),
                1));
    image = image(partitions);
    var callers = new ConcurrentHashMap<Long, Thread>();
    FeedConsumers.Proposer proposer =
        (_, partition, _) -> {
          callers.put(partition.partitionId(), Thread.currentThread());
          return new VersionedResult(new OrderResult.Done(), 1);
        };
    new FeedConsumers(() -> image, proposer).remove(TABLE_ID, "pitr");
    assertEquals(partitions.length, callers.size());
    assertTrue(Set.copyOf(callers.values()).size() <= 256);
  }

  @Test
  void removalTriesFormerOwnersButDoesNotWaitForThem() throws Exception {
    new FeedConsumers(() -> image, this::propose).remove(TABLE_ID, "backup");
    var commands = List.of(new FeedCommand.RemoveConsumer(TABLE_ID, "backup"));
    assertEquals(Map.of(1L, List.of(), 2L, commands, 3L, commands), applied);
  }
}
