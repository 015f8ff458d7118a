package dev.stator.proto.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.global.Stamp;
import dev.stator.model.global.link.DataHistory;
import dev.stator.model.global.link.Link;
import dev.stator.model.global.link.Member;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.model.global.link.Watermarks;
import dev.stator.model.key.KeyRange;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.log.ReplicaCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CopyBackTest {
  private static final Member OLD = new Member("a", 1, 5);
  private static final Member NEW = OLD.withGeneration(9);
  private static final Member B = new Member("b", 1, 0);
  private static final Member C = new Member("c", 1, 0);
  private static final CopyBack LOST =
      new CopyBack(
          new LoadTarget("1", "a", "Orders", "uuid"),
          7,
          3,
          100,
          new KeyRange(Bytes.ofHex("ab"), null),
          null,
          0,
          Map.of(),
          false);

  private static ReplicationState state(Member self, Link... links) {
    return new ReplicationState(
        self, 1, new DataHistory(0, 0), List.of(links), List.of(), 1, true, Watermarks.NONE);
  }

  private static Link following(Member peer) {
    return new Link(peer, 10, Link.ALL_SEGMENTS);
  }

  @Test
  void onlyCompleteCopiesOfAllPeersToALaterGenerationEndIt() {
    var before = state(OLD, following(B), following(C));
    var after = state(NEW, following(B), following(C));
    var earlier = Map.of("b", state(B, following(OLD)), "c", state(C, following(OLD)));
    var copy = LOST.advance(before, earlier);
    assertEquals(copy, copy.advance(before, earlier));
    assertEquals(Map.of("b", 0, "c", 0), copy.advance(after, earlier).percentByRegion());

    var done = state(B, following(NEW));
    var half = state(C, new Link(NEW, 10, 0xffffffffL));
    assertEquals(Map.of("c", 0), copy.advance(after, Map.of("b", done)).percentByRegion());
    assertEquals(
        Map.of("c", 50), copy.advance(after, Map.of("b", done, "c", half)).percentByRegion());
    assertNull(copy.advance(after, Map.of("b", done, "c", state(C, following(NEW)))));
  }

  @Test
  void aWaitForFloorsEndsWhenAllPeersHaveAdoptedALaterGeneration() {
    var hold = new CopyBack(LOST.table(), 7, 3, 100, LOST.range(), 5L, 1, Map.of(), true);
    var after = state(NEW, following(B), following(C));
    var adopted = state(B, Link.starting(NEW));

    var waiting = hold.advance(after, Map.of("b", adopted, "c", state(C, following(OLD))));
    assertTrue(waiting.describe().endsWith("have answered: c."), waiting.describe());
    assertFalse(waiting.isOutdated(batch(7, 1, "ab01")));
    assertNull(waiting.advance(after, Map.of("b", adopted, "c", state(C, Link.starting(NEW)))));
  }

  @Test
  void aGenerationStartsOnceThePartitionServesEvenIfNoFeedReportsAGap() {
    var copy = LOST.advance(state(OLD), Map.of());
    var recovery =
        new PartitionRecovery(3, PartitionRecovery.Phase.INDEXING, 100, "n1", 3, List.of());
    var refilling =
        ClusterImage.EMPTY.withProperties(
            ClusterProperties.EMPTY.with(PartitionRecovery.key(3), recovery.encode()));

    assertFalse(copy.needsGeneration(refilling, state(OLD)));
    assertTrue(copy.needsGeneration(ClusterImage.EMPTY, state(OLD)));
    assertFalse(copy.needsGeneration(ClusterImage.EMPTY, state(NEW)));
  }

  @Test
  void batchesForItsKeysNeedAFenceFromAfterTheLoss() {
    assertTrue(LOST.isOutdated(batch(7, 2, "ab01")));
    var copy = LOST.advance(state(OLD), Map.of()).advance(state(NEW, following(B)), Map.of());
    assertTrue(copy.isOutdated(batch(7, 1, "ab01")));
    assertFalse(copy.isOutdated(batch(7, 2, "ab01")));
    assertFalse(copy.isOutdated(batch(7, 1, "aa")));
    assertFalse(copy.isOutdated(batch(8, 1, "ab01")));
  }

  private static ReplicaCommand.Replicate batch(int tableId, long fence, String rowKey) {
    var row = new ReplicaCommand.StampedRow(Bytes.ofHex(rowKey), new Stamp(1, "b"), null);
    return new ReplicaCommand.Replicate(tableId, 1, fence, List.of(row));
  }

  @Test
  void aRecordOfAnEarlierReleaseIsRead() {
    String older =
        LOST.put().value().replace("\"fence\":0,", "").replace(",\"floorsOnly\":false", "");
    assertFalse(older.contains("fence") || older.contains("floorsOnly"));
    assertEquals(List.of(LOST), CopyBack.all(ClusterProperties.EMPTY.with(LOST.property(), older)));
  }

  @Test
  void itIsStoredAsAProperty() {
    var copy = LOST.advance(state(OLD), Map.of()).advance(state(NEW, following(B)), Map.of());
    for (var each : List.of(LOST, copy)) {
      var properties = ClusterProperties.EMPTY.with(each.property(), each.put().value());
      assertEquals(List.of(each), CopyBack.all(properties));
    }
  }
}
