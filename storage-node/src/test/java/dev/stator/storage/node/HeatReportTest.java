package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.heat.KeyPattern;
import dev.stator.model.heat.KeyText;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.storage.fixture.Commands;
import dev.stator.testing.Await;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Heat reports and index backpressure on real nodes. */
class HeatReportTest extends StorageNodesFixture {
  private static final int INDEX_ID = 0x05000000;
  private static final TableSchema TABLE =
      Commands.TABLE.changed(
          Derived.of(
              List.of(
                  IndexSchema.global(
                      "byN",
                      INDEX_ID,
                      List.of(new KeyAttribute("n", KeyType.N)),
                      1,
                      IndexProjection.ALL))));

  @Test
  void aHotIndexOnAnotherNodeThrottlesItsTableAndIsReported() {
    createPartition();
    propose(new LogCommand.SetTable(TABLE));
    var at = split(1, 1, Keyspace.tableStart(INDEX_ID), 2);
    var voters = partition().replicas();
    // One large write exceeds this limit, however slow the machine is.
    var limit = CapacitySettings.PARTITION_WRITE_UNITS.set("100");
    publish(
        ClusterProperties.EMPTY.with(limit.key(), limit.value()),
        new PartitionRecord(1, Bytes.EMPTY, at, 2, voters, "na", true),
        new PartitionRecord(2, at, null, 2, voters, "na", true));
    Await.until(
        "the index has another leader",
        () -> {
          client(leader(2))
              .transferLeadership(FencingToken.NONE, 2, leader(1).equals("nb") ? "nc" : "nb");
          return !leader(1).equals(leader(2));
        });

    // Only the small writes are limited, so the table itself stays below its limit.
    var throttled = new StorageReply.Throttled(true, TABLE.tableId(), INDEX_ID);
    Await.until(
        "the index throttles a write, and the report names its partition",
        () -> {
          call(write("large", 300_000));
          return ask(1, new StorageCall.Limited(write("small", 1))).equals(throttled)
              && partitions()
                  .anyMatch(heat -> heat.partitionId() == 2 && heat.rates().throttledWrites() > 0);
        });
    Await.until(
        "the index's leader reports the hot row",
        () -> {
          call(write("large", 1));
          return partitions()
              .flatMap(heat -> heat.tables().stream())
              .anyMatch(table ->
                  table.indexId() == INDEX_ID
                      && table.split().pattern() == KeyPattern.SINGLE_KEY
                      && KeyText.describe(TABLE, table.split().hotKey()).equals("n=7"));
        });
    var node = heatReports.get(leader(1)).node();
    assertEquals(Set.of(1L, 2L), node.replicaBytes().keySet());
    assertTrue(0 < node.diskUsedBytes() && node.diskUsedBytes() < node.diskTotalBytes());
  }

  private Stream<PartitionHeat> partitions() {
    return heatReports.values().stream().flatMap(report -> report.partitions().stream());
  }

  private StorageCall write(String id, int bytes) {
    var item =
        new ItemWriter()
            .beginItem()
            .name("id")
            .string(id)
            .name("n")
            .number("7")
            .name("v")
            .string(steps.incrementAndGet() + "x".repeat(bytes))
            .endItem()
            .take();
    var write = Commands.write(TABLE, id, new ItemWrite.Operation.Put(item), null);
    return new StorageCall.Write(
        1, CommandCodec.encode(LogCommand.of(new LogCommand.WriteItem(write))));
  }
}
