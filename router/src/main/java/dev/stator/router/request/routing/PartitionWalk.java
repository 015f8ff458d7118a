package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a step until it has covered a set of key ranges, for several partitions at once. The map
 * only divides the work. Each step says how far it got, so splits and merges leave no gap.
 */
final class PartitionWalk {
  private static final int CONCURRENCY = 16;

  /** One call to a partition. It runs on any thread. */
  interface Step {
    /**
     * Covers the start of a range. Returns the first key that it has not covered, which may be
     * after the range, or null for the end of the keyspace.
     */
    @Nullable Bytes cover(KeyRange rest);
  }

  private PartitionWalk() {}

  /** Blocks. If a step fails, the other partitions are still visited, and then this throws. */
  static void run(StorageClient client, List<KeyRange> ranges, Step step) {
    var groups = new ConcurrentLinkedQueue<>(byPartition(client, ranges));
    var failure = new AtomicReference<@Nullable RuntimeException>();
    ConcurrentCalls.runAll(
        Math.min(groups.size(), CONCURRENCY),
        _ -> {
          for (var group = groups.poll(); group != null; group = groups.poll()) {
            try {
              walk(group, step);
            } catch (RuntimeException e) {
              failure.compareAndSet(null, e);
            }
          }
        });
    var first = failure.get();
    if (first != null) {
      throw first;
    }
  }

  /** Divides ranges by the partitions in the map. Each group is sorted. */
  static List<List<KeyRange>> byPartition(StorageClient client, List<KeyRange> ranges) {
    var image = client.locations.image();
    var groups = new LinkedHashMap<Long, List<KeyRange>>();
    for (var range : ranges.stream().sorted(Comparator.comparing(KeyRange::start)).toList()) {
      for (var from = range.start(); from != null && range.contains(from); ) {
        var partition = image.partitionOf(from);
        var held = new KeyRange(from, partition == null ? null : partition.end());
        groups
            .computeIfAbsent(
                partition == null ? -1 : partition.partitionId(), _ -> new ArrayList<>())
            .add(Objects.requireNonNull(range.intersection(held)));
        from = held.end();
      }
    }
    return List.copyOf(groups.values());
  }

  private static void walk(List<KeyRange> sorted, Step step) {
    var next = Bytes.EMPTY;
    for (var range : sorted) {
      if (next.compareTo(range.start()) < 0) {
        next = range.start();
      }
      while (range.contains(next)) {
        next = step.cover(new KeyRange(next, range.end()));
        if (next == null) {
          return;
        }
      }
    }
  }
}
