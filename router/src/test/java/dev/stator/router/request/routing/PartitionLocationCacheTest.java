package dev.stator.router.request.routing;

import static dev.stator.rpc.map.PartitionLocationCache.Source.ANSWER;
import static dev.stator.rpc.map.PartitionLocationCache.Source.MAP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.rpc.map.PartitionLocationCache;
import dev.stator.testing.Seeds;
import dev.stator.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the combination of a lagging map with the locations that partitions report. */
class PartitionLocationCacheTest {
  private static final int HISTORIES = Tier.choose(40, 1_000);
  private static final int SHIFTS = 40;
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes M = Bytes.utf8("m");
  private static final Bytes T = Bytes.utf8("t");

  private final List<PartitionLocationCache.Source> refreshed = new ArrayList<>();
  private ClusterImage map = map("one", 1, record(1, Bytes.EMPTY, null, 1, "n1"));
  private final PartitionLocationCache locations =
      new PartitionLocationCache(() -> map, refreshed::add);

  private static PartitionRecord record(
      long partitionId, Bytes start, @Nullable Bytes end, long rangeEpoch, String node) {
    return new PartitionRecord(partitionId, start, end, rangeEpoch, List.of(node), node, true);
  }

  private static ClusterImage map(String cluster, long version, PartitionRecord... partitions) {
    var byStart = new TreeMap<Bytes, PartitionRecord>();
    for (var partition : partitions) {
      byStart.put(partition.start(), partition);
    }
    return new ClusterImage(cluster, version, Map.of(), byStart, Map.of());
  }

  private PartitionRecord at(Bytes key) {
    return Objects.requireNonNull(locations.image().partitionOf(key));
  }

  @Test
  void aRedirectAppliesUntilTheMapIncludesIt() {
    var child = record(2, M, null, 2, "n1");
    locations.learn(List.of(child));
    assertEquals(record(1, Bytes.EMPTY, M, 1, "n1"), at(A));
    assertEquals(child, at(T));
    assertEquals(2, Objects.requireNonNull(locations.image().partitionBelow(T)).partitionId());
    assertEquals(1, Objects.requireNonNull(locations.image().partitionBelow(M)).partitionId());

    map = map("one", 2, record(1, Bytes.EMPTY, null, 1, "n2"));
    assertEquals(child, at(T), "the map knows of another change, not of the split");
    assertEquals(List.of("n2"), at(A).replicas());

    map = map("one", 3, record(1, Bytes.EMPTY, M, 2, "n2"), record(2, M, null, 2, "n3"));
    assertEquals(map, locations.image(), "of the same ranges the map knows more");
    locations.learn(List.of(child));
    assertEquals(map, locations.image());
    assertEquals(List.of(MAP, ANSWER, MAP, MAP), refreshed);
  }

  @Test
  void theMapIsFollowedKeyByKey() {
    locations.learn(List.of(record(2, M, null, 2, "n1")));
    // The map has a second split, at the child's end, but not the earlier change.
    map = map("one", 2, record(1, Bytes.EMPTY, T, 1, "n1"), record(3, T, null, 3, "n1"));
    assertEquals(record(2, M, T, 2, "n1"), at(M));
    assertEquals(record(3, T, null, 3, "n1"), at(T));
  }

  @Test
  void olderLocationsAreIgnored() {
    map = map("one", 2, record(1, Bytes.EMPTY, M, 2, "n1"), record(2, M, null, 2, "n1"));
    assertEquals(2, at(T).partitionId());
    locations.learn(List.of(record(9, Bytes.EMPTY, null, 1, "n1")));
    assertEquals(2, at(T).partitionId());
    map = map("one", 3, record(1, Bytes.EMPTY, null, 1, "n1"));
    assertEquals(2, at(T).partitionId(), "a control plane that was restored from a backup");
    map = map("another", 1, record(1, Bytes.EMPTY, null, 1, "n1"));
    assertEquals(map, locations.image());
  }

  /** For each key, the record with the highest epoch wins, regardless of the order of arrival. */
  @Test
  void everyKeyIsWhereItWasLastKnownToBe() {
    var random = new Random(Seeds.get());
    for (int i = 0; i < HISTORIES; i++) {
      followsAHistory(random, "history " + i);
    }
  }

  private static void followsAHistory(Random random, String where) {
    var truth = new ShiftingPartitions();
    var told = new ArrayList<>(truth.held().values());
    var maps = new ArrayList<>(List.of(truth.map()));
    var known = new PartitionLocationCache(maps::getLast, source -> {});
    var history = new ArrayList<>(truth.held().values());
    for (int i = 0; i < SHIFTS; i++) {
      truth.shift(random, key(random));
      history.addAll(truth.held().values());
      if (random.nextInt(4) == 0) {
        var next = random.nextInt(5) == 0 ? maps.get(random.nextInt(maps.size())) : truth.map();
        maps.add(nextVersion(maps.getLast(), next.partitions(), random.nextInt(5) > 0));
        told.addAll(next.partitions().values());
      } else {
        var said = history.get(random.nextInt(history.size()));
        known.learn(List.of(said));
        told.add(said);
      }
      check(known.image(), told, where + " shift " + i);
    }
  }

  private static ClusterImage nextVersion(
      ClusterImage last, NavigableMap<Bytes, PartitionRecord> partitions, boolean asDelta) {
    long version = last.version() + 1;
    if (!asDelta) {
      return new ClusterImage(last.clusterId(), version, Map.of(), partitions, Map.of());
    }
    var changed = new ArrayList<>(partitions.values());
    changed.removeAll(last.partitions().values());
    var removed =
        last.partitions().values().stream()
            .filter(record -> !partitions.containsValue(record))
            .map(PartitionRecord::partitionId)
            .toList();
    return last.apply(
        new ClusterImage.Delta(
            last.version(), version, List.of(), changed, removed, List.of(), List.of(), 0, 0));
  }

  private static void check(ClusterImage image, List<PartitionRecord> told, String where) {
    for (int value = 0; value < 256; value++) {
      var key = Bytes.wrap(new byte[] {(byte) value});
      long epoch =
          told.stream()
              .filter(record -> record.contains(key))
              .mapToLong(PartitionRecord::rangeEpoch)
              .max()
              .orElseThrow();
      var partition = image.partitionOf(key);
      assertNotNull(partition, where);
      assertEquals(epoch, partition.rangeEpoch(), where);
      assertTrue(
          told.stream()
              .anyMatch(record ->
                  record.partitionId() == partition.partitionId()
                      && record.rangeEpoch() == epoch
                      && record.contains(key)),
          where);
    }
    requireNoGaps(image.partitions(), where);
  }

  private static void requireNoGaps(NavigableMap<Bytes, PartitionRecord> parts, String where) {
    Bytes at = Bytes.EMPTY;
    for (var part : parts.entrySet()) {
      assertEquals(at, part.getKey(), where);
      assertEquals(at, part.getValue().start(), where);
      at = part.getValue().end();
    }
    assertEquals(null, at, where);
  }

  private static Bytes key(Random random) {
    return Bytes.wrap(new byte[] {(byte) random.nextInt(256)});
  }
}
