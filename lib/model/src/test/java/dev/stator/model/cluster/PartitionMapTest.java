package dev.stator.model.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.testing.Seeds;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PartitionMapTest {
  private static final int IDS = 60;

  private final Random random = new Random(Seeds.get());

  @Test
  void everyViewAgreesWithAPlainMapAfterRandomChanges() {
    var expected = new TreeMap<Bytes, PartitionRecord>();
    var map = PartitionMap.EMPTY;
    for (int step = 0; step < 1_000; step++) {
      var changed = Stream.generate(this::record).limit(random.nextInt(4)).toList();
      var removed = ids();
      var next = map.apply(changed, removed);
      assertEquals(expected, map.byStart(), "an earlier version does not change");

      expected.values().removeIf(old -> removed.contains(old.partitionId()));
      for (var record : changed) {
        expected.values().removeIf(old -> old.partitionId() == record.partitionId());
      }
      changed.forEach(record -> expected.put(record.start(), record));
      check(expected, next);
      check(expected, PartitionMap.copyOf(expected));
      assertEquals(
          map.byStart().values().stream().noneMatch(next::isOlderThan), next.supersedes(map));
      map = next;
    }
  }

  @Test
  void anEmptyMapFindsNothing() {
    check(new TreeMap<>(), PartitionMap.EMPTY);
    assertNull(ClusterImage.EMPTY.partitionOf(key(1)));
    assertNull(ClusterImage.EMPTY.partitionBelow(key(1)));
    assertNull(ClusterImage.EMPTY.partitionBelow(null));
  }

  private void check(NavigableMap<Bytes, PartitionRecord> expected, PartitionMap map) {
    var actual = map.byStart();
    assertEquals(expected.entrySet(), actual.entrySet());
    assertEquals(expected.toString(), actual.toString());
    var key = key(random.nextInt(100));
    assertEquals(expected.floorEntry(key), actual.floorEntry(key));
    assertEquals(expected.lowerEntry(key), actual.lowerEntry(key));
    assertEquals(List.copyOf(expected.values()), map.overlapping(KeyRange.ALL));
    boolean inclusive = random.nextBoolean();
    assertEquals(expected.headMap(key, inclusive), actual.headMap(key, inclusive));
    assertEquals(expected.tailMap(key, inclusive), actual.tailMap(key, inclusive));
    for (long id : random.longs(10, 0, IDS).toArray()) {
      var own = expected.values().stream().filter(record -> record.partitionId() == id);
      var survivors = expected.values().stream().filter(record -> record.adopted().contains(id));
      assertEquals(
          Stream.concat(own, survivors).findFirst().orElse(null), map.partitionOrSurvivor(id));
    }
  }

  private PartitionRecord record() {
    int start = random.nextInt(100);
    return new PartitionRecord(
        random.nextInt(IDS),
        key(start),
        key(start + 1),
        random.nextInt(3),
        List.of("n1"),
        "n1",
        true,
        ids());
  }

  private List<Long> ids() {
    return random.longs(random.nextInt(3), 0, IDS).boxed().toList();
  }

  private static Bytes key(int value) {
    return Bytes.wrap(new byte[] {(byte) value});
  }
}
