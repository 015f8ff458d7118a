package dev.stator.storage.gsi.propagation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand.IndexRowChange;
import dev.stator.proto.log.LogCommand.IndexRows;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeClient.Shipment;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.storage.gsi.propagation.GsiBatch.Row;
import dev.stator.storage.row.StoredRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Tests how index changes are batched. */
@NullMarked
class GsiBatchSenderTest {
  /** The log's limit for a command. */
  private static final int COMMAND_BYTES_MAX = 1 << 20;

  private static final int ITEM_BYTES_MAX = 400 << 10;
  private static final StoredRange ALL = new StoredRange(Bytes.EMPTY, null, 1);

  private final List<IndexRows> arrived = new ArrayList<>();

  private Shipment arrive(long partitionId, Bytes command) {
    assertTrue(command.length() <= COMMAND_BYTES_MAX, command.length() + " bytes");
    arrived.add((IndexRows) CommandCodec.decode(command.buffer()).body());
    return new Shipment(new OrderResult.Done());
  }

  private static ClusterImage map() {
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    var everything =
        new PartitionRecord(1, ALL.start(), ALL.end(), ALL.rangeEpoch(), List.of("n1"), "n1", true);
    partitions.put(ALL.start(), everything);
    return new ClusterImage("c", 1, Map.of(), partitions, Map.of());
  }

  private static Row row(int n, int bytes) {
    var key = Bytes.wrap(new byte[] {1, 2, 3, 4, (byte) n});
    return new Row(
        key, new IndexRowChange(key, 10 + n, 10 + n, Bytes.wrap(new byte[bytes]), bytes));
  }

  @Test
  void largeRowsTravelInCommandsThatTheLogTakes() throws Exception {
    var rows = new ArrayList<Row>();
    for (int n = 0; n < 8; n++) {
      rows.add(row(n, n % 3 == 0 ? ITEM_BYTES_MAX / 2 : ITEM_BYTES_MAX));
    }
    var targets =
        new GsiLeaderTransport(
            "n1", GsiBatchSenderTest::map, this::arrive, (_, _) -> null, (_, _) -> {});
    var sending = new GsiBatchSender(targets, builder(), Scheduler.SYSTEM);
    assertEquals(List.of(), sending.send(rows));
    assertEquals(
        rows.stream().map(Row::change).toList(),
        arrived.stream().flatMap(each -> each.rows().stream()).toList());
    var through = arrived.stream().map(each -> each.source().through()).toList();
    assertEquals(through.stream().sorted().toList(), through);
    assertEquals(99, through.getLast());
  }

  /**
   * The map can lag behind a split for long, so the sender uses the locations that partitions
   * report.
   */
  @Test
  void rowsFollowTheirKeysWhereThePartitionSaysTheyAre() throws Exception {
    var kept = row(1, 10);
    var moved = row(2, 10);
    var child = new PartitionRecord(2, moved.change().key(), null, 2, List.of("n1"), "n1", true);
    var targets =
        new GsiLeaderTransport(
            "n1",
            GsiBatchSenderTest::map,
            (id, command) ->
                id == 1 && holds(command, moved) ? movedTo(child) : arrive(id, command),
            (_, _) -> null,
            (_, _) -> {});
    var sending = new GsiBatchSender(targets, builder(), Scheduler.SYSTEM);
    assertEquals(List.of(kept, moved), sending.send(List.of(kept, moved)));
    assertEquals(List.of(), sending.send(List.of(kept, moved)));
    assertEquals(2, arrived.size());
  }

  private static GsiCommandBuilder builder() {
    return new GsiCommandBuilder(
        SourceRanges.shared(ALL, Set.of()),
        1,
        new AtomicLong()::incrementAndGet,
        99,
        GsiLimits.STANDARD.commandBytesMax());
  }

  private static boolean holds(Bytes command, Row row) {
    var rows = (IndexRows) CommandCodec.decode(command.buffer()).body();
    return rows.rows().contains(row.change());
  }

  private static Shipment movedTo(PartitionRecord child) {
    return new Shipment(new OrderResult.Refused("The range moved"), List.of(child));
  }
}
