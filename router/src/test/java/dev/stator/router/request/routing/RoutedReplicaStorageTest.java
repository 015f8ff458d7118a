package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.global.ReplicatedChange;
import dev.stator.model.global.Stamp;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.key.RelativeKeys;
import dev.stator.model.table.Derived;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.log.ReplicaCommand.StampedRow;
import dev.stator.router.delivery.global.storage.ReplicaStorage.Applied;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.runtime.concurrent.Scheduler;
import io.prometheus.client.CollectorRegistry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The routing of a table with four slices, whose partition has split while the router's map still
 * shows it whole.
 */
class RoutedReplicaStorageTest {
  private static final TableSchema TABLE =
      new TableSchema(
          0x02000000,
          1,
          "Songs",
          new KeyAttribute("pk", KeyType.S),
          null,
          4,
          Derived.NOTHING.withReplica(new ReplicaIdentity("local", 5, true)));
  private static final Stamp STAMP = new Stamp(10, "remote");
  private static final Bytes BORDER = RelativeKeys.rowKey(TABLE, change(0).key());
  private static final PartitionRecord CHILD =
      new PartitionRecord(8, BORDER, null, 2, List.of("n1"), "n1", true);

  private final ScriptedNodes nodes = new ScriptedNodes();
  private final StorageClient client =
      new StorageClient(
          ScriptedNodes::onePartition,
          nodes,
          new RoutingLimits(60_000, 30_000, 1, 2, 2, 100),
          false,
          new RoutingMetrics(new CollectorRegistry()),
          Scheduler.SYSTEM);
  private final RoutedReplicaStorage storage = new RoutedReplicaStorage(client);
  private final TreeMap<Bytes, StampedRow> rows = new TreeMap<>();
  private final Map<Long, Long> floors = new HashMap<>();
  private int lockedAttempts;
  private int overloadedAttempts;

  RoutedReplicaStorageTest() {
    nodes.when("n1", call -> CompletableFuture.completedFuture(answer(call)));
  }

  @AfterEach
  void close() {
    client.close();
  }

  /** Every third change is a tombstone. */
  private static ReplicatedChange change(int number) {
    var item = new ItemWriter().beginItem().name("pk").string("k" + number).endItem().take();
    var key = RelativeKeys.of(Keyspace.baseRow(TABLE, item));
    return new ReplicatedChange(key, STAMP, number % 3 == 0 ? null : item);
  }

  private static List<ReplicatedChange> changes(int count) {
    return IntStream.range(0, count).mapToObj(RoutedReplicaStorageTest::change).toList();
  }

  private synchronized StorageReply answer(StorageCall call) {
    var held = call.partitionId() == 8 ? CHILD.range() : new KeyRange(Bytes.EMPTY, BORDER);
    var moved = new StorageReply.Moved(List.of(CHILD));
    if (call instanceof StorageCall.ReplicaScan scan) {
      return held.contains(scan.range().start()) ? page(scan, held) : moved;
    }
    if (overloadedAttempts-- > 0) {
      return new StorageReply.Overloaded();
    }
    var done = new StorageReply.Written(new Outcome.Done());
    return switch ((ReplicaCommand)
        CommandCodec.decode(((StorageCall.Write) call).command()).body()) {
      case ReplicaCommand.Replicate replicate ->
          held.contains(replicate.rows().getFirst().rowKey())
              ? new StorageReply.Written(
                  new Outcome.Each(replicate.rows().stream().map(row -> apply(row, held)).toList()))
              : moved;
      case ReplicaCommand.RaiseBounds raise -> {
        if (!raise.covered().equals(held.intersection(raise.covered()))) {
          yield moved;
        }
        floors.put(call.partitionId(), raise.floor());
        yield done;
      }
      case ReplicaCommand.RemoveTombstones remove -> {
        remove.rowKeys().stream().filter(held::contains).forEach(rows::remove);
        yield done;
      }
    };
  }

  private Outcome apply(StampedRow row, KeyRange held) {
    if (!held.contains(row.rowKey())) {
      return new Outcome.Moved(2);
    }
    if (row.rowKey().equals(BORDER) && lockedAttempts-- > 0) {
      return new Outcome.Rejected(ErrorCode.TRANSACTION_CONFLICT, "locked");
    }
    var known = rows.putIfAbsent(row.rowKey(), row);
    if (known == null) {
      return new Outcome.Applied(null, null, 0, 1_500, 1);
    }
    return known.equals(row) ? new Outcome.Done() : new Outcome.Stale("");
  }

  /** A page scans at most ten rows. */
  private StorageReply page(StorageCall.ReplicaScan scan, KeyRange held) {
    var range = held.intersection(scan.range());
    var found =
        rows.values().stream()
            .filter(row -> range.contains(row.rowKey()))
            .filter(row -> !scan.tombstonesOnly() || row.item() == null)
            .toList();
    var scanned = found.subList(0, Math.min(10, found.size()));
    var end = found.size() > 10 ? found.get(10).rowKey() : range.end();
    boolean kept =
        scan.tombstonesOnly() && floors.getOrDefault(scan.partitionId(), 0L) < STAMP.version();
    return new StorageReply.ReplicaRows(
        kept ? List.of() : scanned, scanned.size(), 0, end.equals(scan.range().end()) ? null : end);
  }

  @Test
  void changesAreRetriedThroughSplitsLocksAndBackpressure() {
    lockedAttempts = 8;
    overloadedAttempts = 5;
    assertEquals(
        new Applied(900, 0, 0, ConsumedUnits.of(1_800)), storage.apply(TABLE, 0, changes(900)));
    assertEquals(900, rows.size());

    var older = new ReplicatedChange(change(1).key(), new Stamp(9, "remote"), null);
    assertEquals(
        new Applied(0, 1, 1, ConsumedUnits.NONE),
        storage.apply(TABLE, 0, List.of(change(2), older)));
  }

  @Test
  void aScanReturnsEveryKeyOnceAndInOrder() {
    storage.apply(TABLE, 0, changes(100));
    var scanned = new ArrayList<ReplicatedChange>();
    for (var from = Bytes.EMPTY; from != null; ) {
      var page = storage.scan(TABLE, new KeyRange(from, null), 0, 1_000);
      scanned.addAll(page.changes());
      from = page.resume();
    }
    assertEquals(
        changes(100).stream().sorted(Comparator.comparing(ReplicatedChange::key)).toList(),
        scanned);
  }

  @Test
  void theFloorReachesEveryPartitionAndRemovesItsTombstones() {
    changes(300).stream()
        .map(each -> new StampedRow(each.checkedRowKey(TABLE), STAMP, each.item()))
        .forEach(row -> rows.put(row.rowKey(), row));

    assertEquals(100, storage.setFloor(TABLE, STAMP.version() - 1));
    assertEquals(Set.of(7L, 8L), floors.keySet());
    assertEquals(100, storage.countTombstones(TABLE));
    assertEquals(0, storage.setFloor(TABLE, STAMP.version()));
    assertEquals(200, rows.size());
  }

  @Test
  void aBatchWithAnInvalidChangeIsNotSent() {
    var valid = change(1);
    for (var invalid :
        List.of(
            new ReplicatedChange(valid.key(), STAMP, change(2).item()),
            new ReplicatedChange(valid.key(), STAMP, Bytes.ofHex("05ff")),
            new ReplicatedChange(Bytes.ofHex("01"), STAMP, null),
            new ReplicatedChange(valid.key(), new Stamp(-1, "remote"), null),
            new ReplicatedChange(valid.key(), new Stamp(1, ""), null),
            new ReplicatedChange(valid.key(), new Stamp(Long.MAX_VALUE, "remote"), null))) {
      assertThrows(
          IllegalArgumentException.class, () -> storage.apply(TABLE, 0, List.of(valid, invalid)));
    }
    assertEquals(List.of(), nodes.calls);
  }

  @Test
  void aRejectionIsReported() {
    nodes.answers(
        "n1", new StorageReply.Written(new Outcome.Rejected(ErrorCode.RESOURCE_NOT_FOUND, "gone")));
    assertEquals(
        ErrorCode.RESOURCE_NOT_FOUND,
        assertThrows(RequestException.class, () -> storage.apply(TABLE, 0, changes(2))).code());
    assertThrows(RequestException.class, () -> storage.setMinimumStamp(TABLE, 1));
  }
}
