package dev.stator.rpc.map;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionMap;
import dev.stator.model.cluster.PartitionRecord;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tracks which partition holds each key: the cluster map, overlaid with newer redirects from
 * partitions. Thread-safe.
 *
 * <p><b>The map is a hint.</b> Splits and merges commit in the partitions' own logs. The control
 * plane learns of them later, its watchers later still, and not at all while it is down. A
 * partition that is asked for a key it has given away knows immediately, and replies with the new
 * owner's record.
 *
 * <p><b>The highest range epoch wins, per key.</b> Every split and merge increases the range epoch
 * of all affected keys, so the record with the higher epoch is newer, whatever its source. A record
 * applies to those keys of its range for which no equal or higher epoch is known. On a tie the
 * latest map wins, because it knows about moved replicas. The cache never goes back to an older
 * record; only another cluster's map resets it.
 *
 * <p>After a delta, only the records that were newer than the previous map are compared with the
 * new one. All records are compared if the map arrived as a whole or returned to an older range
 * epoch.
 */
public final class PartitionLocationCache {
  private final Supplier<ClusterImage> map;
  private final Consumer<Source> refreshed;
  private volatile View view = new View(ClusterImage.EMPTY);

  /**
   * One state of the cache.
   *
   * @param map the control plane's map
   * @param newer the records that are newer than that map
   * @param merged that map, overlaid with those records
   */
  private record View(ClusterImage map, PartitionMap newer, ClusterImage merged) {
    View(ClusterImage map) {
      this(map, PartitionMap.EMPTY, map);
    }

    View with(Collection<PartitionRecord> records) {
      var next = this;
      for (var record : records) {
        var known = next.merged.partitionMap();
        if (known.isOlderThan(record)) {
          next =
              new View(map, next.newer.overlay(record), map.withPartitions(known.overlay(record)));
        }
      }
      return next;
    }

    /** Returns the records that may be newer than another map. */
    Collection<PartitionRecord> possiblyNewerThan(ClusterImage latest) {
      if (!map.clusterId().equals(latest.clusterId())) {
        return List.of();
      }
      boolean superseded =
          latest.version() > map.version() && latest.partitionMap().supersedes(map.partitionMap());
      return (superseded ? newer : merged.partitionMap()).byStart().values();
    }

    boolean follows(ClusterImage latest) {
      return map.version() == latest.version() && map.clusterId().equals(latest.clusterId());
    }
  }

  /** The source of a location update. */
  public enum Source {
    MAP,
    ANSWER
  }

  /**
   * @param refreshed called whenever the cache changes
   */
  public PartitionLocationCache(Supplier<ClusterImage> map, Consumer<Source> refreshed) {
    this.map = map;
    this.refreshed = refreshed;
  }

  /** The cluster map, updated with the latest known location of each key. */
  public ClusterImage image() {
    var now = view;
    return now.follows(map.get()) ? now.merged : follow();
  }

  private synchronized ClusterImage follow() {
    var latest = map.get();
    var before = view;
    if (!before.follows(latest)) {
      view = new View(latest).with(before.possiblyNewerThan(latest));
      refreshed.accept(Source.MAP);
    }
    return view.merged;
  }

  /** Adds the records from a partition's redirect. */
  public synchronized void learn(List<PartitionRecord> redirects) {
    if (redirects.stream().anyMatch(follow().partitionMap()::isOlderThan)) {
      view = view.with(redirects);
      refreshed.accept(Source.ANSWER);
    }
  }
}
