package dev.stator.rpc.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Counts the bytes that map changes and lookups allocate. */
class MapChangeCostTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private ClusterImage map = ClusterImage.EMPTY;
  private final PartitionLocationCache locations = new PartitionLocationCache(() -> map, _ -> {});

  @Test
  void aChangeCostsAtMostTwiceAsMuchInTenTimesTheCluster() {
    bytesOfChanges(100); // loads the classes
    long small = bytesOfChanges(2_000);
    long large = bytesOfChanges(20_000);
    assertTrue(large < 2 * small, small + " and " + large + " bytes");
  }

  @Test
  void aLookupByKeyAllocatesNothing() {
    createCluster(1_000);
    var key = key(777);
    var expected = map.partitionOf(key);
    assertSame(expected, locations.image().partitionOf(key));
    int lookups = 10_000;
    long before = allocatedBytes();
    for (int i = 0; i < lookups; i++) {
      assertSame(expected, locations.image().partitionOf(key));
    }
    assertEquals(0, (allocatedBytes() - before) / lookups);
  }

  /** Each round has a redirect, a move, a split and a merge. */
  private long bytesOfChanges(int partitions) {
    createCluster(partitions);
    long before = allocatedBytes();
    for (int start = 0; start < 2 * partitions; start += partitions / 10) {
      var child = record(start + 1, start + 2, 2);
      locations.learn(List.of(child));
      apply(List.of(record(start, start + 2, 1).withReplicas(List.of("n2"))), List.of());
      assertEquals(child, locations.image().partitionOf(child.start()));
      apply(List.of(record(start, start + 1, 2), child), List.of());
      assertSame(map, locations.image());
      apply(List.of(record(start, start + 2, 3).withAdopted(child)), List.of(child.partitionId()));
      assertSame(map, locations.image());
    }
    return allocatedBytes() - before;
  }

  private void createCluster(int partitions) {
    var byStart = new TreeMap<Bytes, PartitionRecord>();
    var nodes = new HashMap<String, NodeRecord>();
    for (int i = 0; i < partitions; i++) {
      byStart.put(key(2 * i), record(2 * i, 2 * i + 2, 1));
      nodes.computeIfAbsent(
          "n" + i / 20, id -> new NodeRecord(id, "r", id, "h", "", id, "", null, false));
    }
    map = new ClusterImage("cluster " + partitions, 1, nodes, byStart, Map.of());
    assertSame(map, locations.image());
  }

  private void apply(List<PartitionRecord> changed, List<Long> removed) {
    long from = map.version();
    map =
        map.apply(
            new ClusterImage.Delta(
                from, from + 1, List.of(), changed, removed, List.of(), List.of(), 0, 0));
  }

  private static PartitionRecord record(int start, int end, long rangeEpoch) {
    return new PartitionRecord(start, key(start), key(end), rangeEpoch, List.of("n1"), "n1", true);
  }

  private static Bytes key(int value) {
    return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
  }

  private static long allocatedBytes() {
    return THREADS.getCurrentThreadAllocatedBytes();
  }
}
