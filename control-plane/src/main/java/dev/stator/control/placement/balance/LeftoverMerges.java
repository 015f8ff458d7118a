package dev.stator.control.placement.balance;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.placement.balance.policy.model.Action;
import dev.stator.control.placement.balance.policy.model.PartitionState;
import dev.stator.control.placement.balance.policy.model.PolicySettings;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.version.ClusterVersion;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Plans the merges that remove the boundaries of deleted tables, one at a time. It also runs while
 * the balancer is disabled, because pre-splitting does. Belongs to one term and one thread.
 *
 * <p>A boundary is left over if a merge may remove it and no table starts at it or is divided by
 * it. The partition that starts there is merged if it holds no table. If it holds other tables, the
 * policy's merge rule decides; with the balancer disabled, it is merged here if it is small and
 * cold.
 */
final class LeftoverMerges {
  private static final long RETRY_MILLIS = Duration.ofMinutes(10).toMillis();

  /** The leftover partitions, by ID. */
  private Map<Long, Wait> waits = Map.of();

  /** The start keys of the slices of all tables and indexes in that version of the map. */
  private NavigableSet<Bytes> sliceStarts = new TreeSet<>();

  private long slicesVersion = -1;

  private record Wait(long sinceMillis, long retryAtMillis) {}

  /**
   * Returns the next merge, or null.
   *
   * @param partitions in key order
   * @param urgent whether partitions without tables are merged without the usual wait
   */
  @Nullable Action plan(
      Metadata metadata, List<PartitionState> partitions, boolean urgent, long nowMillis) {
    var image = metadata.image();
    if (image.clusterVersion() < ClusterVersion.MERGEABLE_PRESPLITS) {
      return null;
    }
    var settings = PolicySettings.of(image);
    boolean disabled = !BalancerSettings.ENABLED.get(image);
    boolean mayPlan =
        metadata.runningJobs().stream().noneMatch(job -> job.spec() instanceof JobSpec.Merge);
    var next = new HashMap<Long, Wait>();
    Action action = null;
    for (int i = 1; i < partitions.size(); i++) {
      var right = partitions.get(i);
      if (!right.startMadeByBalancer() || startsOrDividesTable(image, right.record().start())) {
        continue;
      }
      boolean empty = !hasSliceStart(image, right.record().range());
      if (!empty && !(disabled && isSmallAndCold(right, settings))) {
        continue;
      }
      var wait = waits.getOrDefault(right.partitionId(), new Wait(nowMillis, nowMillis));
      var left = partitions.get(i - 1);
      if (mayPlan
          && action == null
          && ((empty && urgent) || nowMillis - wait.sinceMillis() >= settings.mergeAfterMillis())
          && nowMillis >= wait.retryAtMillis()
          && isAvailable(metadata, left)
          && isAvailable(metadata, right)) {
        action =
            new Action(
                new JobSpec.Merge(left.partitionId(), right.partitionId()),
                Action.Rule.MERGE,
                "No table needs the boundary between partitions %d and %d any more."
                    .formatted(left.partitionId(), right.partitionId()));
        wait = new Wait(wait.sinceMillis(), nowMillis + RETRY_MILLIS);
      }
      next.put(right.partitionId(), wait);
    }
    waits = next;
    return action;
  }

  private boolean startsOrDividesTable(ClusterImage image, Bytes boundary) {
    var start = sliceStarts(image).floor(boundary);
    return start != null && Keyspace.sliceRange(Keyspace.sliceId(start)).contains(boundary);
  }

  private boolean hasSliceStart(ClusterImage image, KeyRange range) {
    var start = sliceStarts(image).ceiling(range.start());
    return start != null && range.contains(start);
  }

  private NavigableSet<Bytes> sliceStarts(ClusterImage image) {
    if (slicesVersion != image.version()) {
      slicesVersion = image.version();
      sliceStarts = new TreeSet<>();
      for (var table : image.tables().values()) {
        for (var rows : table.allRows()) {
          for (int slice = 0; slice < rows.count(); slice++) {
            sliceStarts.add(Keyspace.tableStart(rows.idOf(slice)));
          }
        }
      }
    }
    return sliceStarts;
  }

  private static boolean isSmallAndCold(PartitionState partition, PolicySettings settings) {
    var load = partition.load();
    return load != null
        && !partition.bulkPutRunning()
        && load.sizeBytes() <= settings.mergeBytes()
        && load.writeUnits() <= settings.splitWriteUnits() * settings.mergeLoadShare()
        && load.readUnits() <= settings.splitReadUnits() * settings.mergeLoadShare();
  }

  private static boolean isAvailable(Metadata metadata, PartitionState partition) {
    return partition.leader() != null
        && partition.readyReplicas().containsAll(partition.record().replicas())
        && !metadata.touchedByJob(partition.partitionId());
  }
}
