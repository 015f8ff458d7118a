package dev.stator.storage.stream.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.EndedStream;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.table.StreamView;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.replication.DiskNotice;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.stream.StoredShard;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TriggerHoldsTest {
  private static final int TABLE_ID = Commands.TABLE.tableId();
  private static final KeyRange LOWER = new KeyRange(Bytes.EMPTY, Bytes.ofHex("80"));
  private static final KeyRange UPPER = new KeyRange(Bytes.ofHex("80"), null);
  private static final StoredShard ROOT = shard(1, null);
  private static final StoredShard CHILD = shard(2, ROOT.id());
  private static final StoredShard GRANDCHILD = shard(3, CHILD.id());

  @Test
  void theSlowestTriggerOfTheStreamDecides() {
    assertEquals(SequenceNumber.LAST, needed(ROOT, LOWER));
    assertEquals(
        SequenceNumber.of(5),
        needed(
            ROOT, LOWER, at(ROOT, 9), at(ROOT, 5).withPaused(true), at(ROOT, 7), finished(ROOT)));
    assertEquals(SequenceNumber.LAST, needed(ROOT, LOWER, finished(ROOT)));
    assertEquals(SequenceNumber.LAST, needed(ROOT, LOWER, trigger("an earlier stream")));
  }

  @Test
  void aShardThatTheTriggerHasNotReachedIsKeptWhole() {
    assertEquals(SequenceNumber.FIRST, needed(ROOT, UPPER, trigger("label")));
    assertEquals(SequenceNumber.FIRST, needed(ROOT, LOWER, finished(GRANDCHILD)));
    assertEquals(SequenceNumber.FIRST, needed(GRANDCHILD, UPPER, at(ROOT, 5)));
  }

  @Test
  void aFinishedShardThatNoPartitionListsIsReleased() {
    assertEquals(SequenceNumber.LAST, needed(CHILD, UPPER, at(GRANDCHILD, 5)));
  }

  @Test
  void onlyADiskThatRefusesTheTablesWritesEndsItsHolds() {
    var holding = new DiskNotice(DiskNotice.Level.ENOUGH, Set.of(TABLE_ID));
    assertTrue(TriggerHolds.needsSpace(List.of(DiskNotice.NONE, holding), TABLE_ID));
    assertFalse(TriggerHolds.needsSpace(List.of(DiskNotice.NONE, holding), TABLE_ID + 1));
    assertTrue(
        TriggerHolds.needsSpace(List.of(new DiskNotice(DiskNotice.Level.LOW, Set.of())), TABLE_ID));
  }

  @Test
  void anEndedStreamIsHeldUntilItLeavesTheMap() {
    var schema = Commands.streamed(StreamView.KEYS_ONLY, 1, "label");
    var table =
        new TableRecord(
            "account",
            "region",
            schema,
            TableRecord.Status.DELETING,
            0,
            "uuid",
            "",
            1,
            "",
            1,
            List.of());
    var ended = new EndedStream(table, 0);
    var map =
        new ClusterImage(
            "cluster", 1, Map.of(), new TreeMap<>(), Map.of(), Map.of(ended.key(), ended), 1);
    var triggers = List.of(at(ROOT, 5));
    assertEquals(
        SequenceNumber.of(5), TriggerHolds.of(triggers, map).firstNeeded(ROOT, LOWER, Map.of()));
    assertEquals(
        SequenceNumber.LAST,
        TriggerHolds.of(triggers, ClusterImage.EMPTY).firstNeeded(ROOT, LOWER, Map.of()));
  }

  private static SequenceNumber needed(
      StoredShard shard, KeyRange range, TriggerRecord... triggers) {
    return new TriggerHolds(Map.of(TABLE_ID, List.of(triggers)))
        .firstNeeded(
            shard, range, Map.of(ROOT.id(), ROOT, CHILD.id(), CHILD, GRANDCHILD.id(), GRANDCHILD));
  }

  private static StoredShard shard(long number, ShardId parent) {
    return new StoredShard(
        new ShardId(number, 1),
        TABLE_ID,
        "label",
        LOWER,
        parent,
        SequenceNumber.FIRST,
        SequenceNumber.of(100),
        1,
        true,
        0,
        SequenceNumber.FIRST);
  }

  private static TriggerRecord trigger(String label) {
    var target = new TriggerTarget.Http("http://127.0.0.1/");
    return TriggerRecord.of(
        1,
        new TriggerSpec(
            "account", "region", Commands.TABLE.name(), label, target, TriggerOptions.DEFAULT),
        0);
  }

  private static TriggerRecord at(StoredShard shard, long index) {
    return trigger("label")
        .at(true, Map.of(shard.id(), new ShardCheckpoint(SequenceNumber.of(index), false)));
  }

  private static TriggerRecord finished(StoredShard shard) {
    return trigger("label").at(true, Map.of(shard.id(), ShardCheckpoint.DONE));
  }
}
