package dev.stator.storage.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.Refill;
import dev.stator.model.table.Derived;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.proto.vector.VectorSearch;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.GlobalSongs;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MissingItemsTest {
  private static final TableSchema SCHEMA =
      Commands.TABLE.with(Derived.of(List.of(GlobalSongs.byGenre())));
  private static final int ID = SCHEMA.tableId();
  private static final TableRecord TABLE =
      new TableRecord("a", "r", SCHEMA, TableRecord.Status.ACTIVE, 0, "uuid", "{}");
  private static final ClusterImage IMAGE =
      new ClusterImage(
          "test", 1, Map.of(), new TreeMap<>(), Map.of(ClusterCodec.tableKey(TABLE), TABLE));
  private static final Bytes ROW = Commands.row(SCHEMA, "x");
  private static final KeyRange ITEMS = Keyspace.tableRanges(SCHEMA).getFirst();
  private static final KeyRange BEFORE_ROW = new KeyRange(ITEMS.start(), ROW);
  private static final KeyRange FROM_ROW = new KeyRange(ROW, ITEMS.end());

  private static MissingItems refilled(KeyRange lost) {
    return new MissingItems(
        IMAGE, List.of(CopyBack.of(TABLE, new Refill(1, 100, lost, 0, List.of(), ""))));
  }

  private static StorageCall range(int tableId, KeyRange keys, int index) {
    return new StorageCall.Range(
        1, new RangeRead(tableId, keys, false, 10, 1_000, false, null, null, false, index, false));
  }

  private static List<StorageCall> reads(int tableId, Bytes row, KeyRange keys) {
    var search =
        new VectorSearch(
            tableId, 1, List.of(keys), Bytes.EMPTY, 1, null, null, null, null, 0, false);
    return List.of(
        new StorageCall.Get(1, tableId, row, true),
        new StorageCall.Limited(new StorageCall.Get(1, tableId, row, false)),
        new StorageCall.Observe(1, row, true),
        range(tableId, keys, 0),
        range(tableId, keys, /* index= */ 1),
        new StorageCall.SearchVectors(1, search));
  }

  @Test
  void everyReadOfLostKeysIsRefused() {
    for (var read : reads(ID, ROW, ITEMS)) {
      assertInstanceOf(
          StorageReply.Overloaded.class, refilled(FROM_ROW).refusal(read), read::toString);
    }
  }

  @Test
  void aGlobalIndexIsRefusedOutsideTheLostRange() {
    var read = range(ID, GlobalSongs.ROWS.keys(), GlobalSongs.BY_GENRE);
    assertInstanceOf(StorageReply.Overloaded.class, refilled(FROM_ROW).refusal(read));
  }

  @Test
  void otherKeysAndTablesAreRead() {
    reads(ID, ROW, FROM_ROW).forEach(read -> assertNull(refilled(BEFORE_ROW).refusal(read)));
    var other = Commands.table(0x05000000, 1);
    reads(other.tableId(), Commands.row(other, "x"), Keyspace.tableRanges(other).getFirst())
        .forEach(read -> assertNull(refilled(KeyRange.ALL).refusal(read)));
  }

  @Test
  void theTableIsStillDescribedAndCopied() {
    assertNull(refilled(ITEMS).refusal(new StorageCall.Count(1, ID, ROW)));
    assertNull(refilled(ITEMS).refusal(new StorageCall.ReplicaScan(1, ID, 1, ITEMS, false, 0, 1)));
  }

  @Test
  void aSurvivorThatWaitsOnlyForFloorsIsRead() {
    var recovery = new PartitionRecovery(1, PartitionRecovery.Phase.DONE, 100, "n1", 3, List.of());
    var items = new MissingItems(IMAGE, List.of(CopyBack.ofFloors(TABLE, recovery, ITEMS)));
    reads(ID, ROW, ITEMS).forEach(read -> assertNull(items.refusal(read)));
  }

  @Test
  void aGroupWithALostKeyMustBeReadSeparately() {
    var get = new StorageCall.GetMany(1, ID, List.of(ITEMS.start(), ROW), true);
    assertEquals(StorageReply.FoundMany.NONE, refilled(FROM_ROW).refusal(get));
  }
}
