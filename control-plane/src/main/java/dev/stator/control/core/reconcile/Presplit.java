package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.cluster.TableRecord.Status;
import dev.stator.model.key.Keyspace;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.cluster.ClusterCodec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans the splits that give a new table its own partitions before it becomes ACTIVE, if it needs
 * more than one. The table is split at evenly spaced tokens and at its boundaries. These are
 * ordinary split jobs, and each partition is split at its middle key first. Has no state or side
 * effects.
 *
 * <p>Pre-splitting is only an optimisation: a split that fails repeatedly is skipped, and none is
 * planned when the nodes already hold many partitions, or below {@link ClusterVersion#FENCED_JOBS}.
 */
public final class Presplit {
  private static final int ATTEMPTS_MAX = 3;

  private Presplit() {}

  /** The origin of a table's initial split jobs. */
  public static String origin(TableRecord table) {
    return JobRecord.PRESPLIT + ClusterCodec.tableKey(table);
  }

  /**
   * Returns the splits to submit now.
   *
   * @param planned includes the splits of other tables that are about to be submitted; the returned
   *     splits are added to it
   */
  public static List<JobSpec.Split> due(
      Metadata metadata, NodeReports reports, TableRecord table, ReplicaCounts planned) {
    var byPartition = new LinkedHashMap<PartitionRecord, List<Bytes>>();
    for (var cut : missing(metadata, reports, table)) {
      var partition = metadata.image().partitionOf(cut);
      if (partition != null
          && partition.active()
          && !metadata.touchedByJob(partition.partitionId())) {
        byPartition.computeIfAbsent(partition, absent -> new ArrayList<>()).add(cut);
      }
    }
    var splits = new ArrayList<JobSpec.Split>();
    byPartition.forEach((partition, cuts) -> {
      if (planned.canSplit(partition)) {
        planned.add(partition.replicas());
        splits.add(new JobSpec.Split(partition.partitionId(), cuts.get(cuts.size() / 2), 0));
      }
    });
    return splits;
  }

  /** Whether an initial split is still pending. */
  public static boolean underWay(Metadata metadata, NodeReports reports, TableRecord table) {
    return !missing(metadata, reports, table).isEmpty()
        || metadata.runningJobs().stream().anyMatch(job -> job.origin().equals(origin(table)));
  }

  private static List<Bytes> missing(Metadata metadata, NodeReports reports, TableRecord table) {
    if (table.partitions() <= 1
        || table.status() == Status.ACTIVE
        || table.status() == Status.DELETING
        || !table.settling().isEmpty()
        || metadata.image().clusterVersion() < ClusterVersion.FENCED_JOBS
        || !hasRoom(metadata, reports)) {
      return List.of();
    }
    var counts = new ReplicaCounts(metadata, reports);
    return cuts(table).stream()
        .filter(cut -> {
          var partition = metadata.image().partitionOf(cut);
          return partition != null
              && !partition.start().equals(cut)
              && counts.canSplit(partition)
              && failures(metadata, table, cut) < ATTEMPTS_MAX;
        })
        .toList();
  }

  /** Half of the limits is left for other splits and for drains. */
  private static boolean hasRoom(Metadata metadata, NodeReports reports) {
    return metadata.replicas().total() < budget(metadata, reports);
  }

  /** Whether the room that is left may not suffice for more than one further table. */
  public static boolean isShortOfRoom(Metadata metadata, NodeReports reports) {
    return metadata.replicas().total() >= budget(metadata, reports) * 3 / 4;
  }

  private static long budget(Metadata metadata, NodeReports reports) {
    long limits =
        metadata.image().nodes().values().stream()
            .filter(NodeRecord::takesReplicas)
            .mapToLong(node -> reports.replicasMax(node.nodeId()))
            .sum();
    return limits / 2;
  }

  /** Returns the active tables with too few partitions, while the nodes have no room for more. */
  public static List<TableRecord> skipped(Metadata metadata, NodeReports reports) {
    if (hasRoom(metadata, reports)) {
      return List.of();
    }
    var image = metadata.image();
    return image.tables().values().stream()
        .filter(table -> table.status() == Status.ACTIVE && table.partitions() > 1)
        .filter(table ->
            Keyspace.tableRanges(table.schema()).stream()
                    .flatMap(range -> image.partitionMap().overlapping(range).stream())
                    .distinct()
                    .count()
                < table.partitions())
        .toList();
  }

  private static long failures(Metadata metadata, TableRecord table, Bytes cut) {
    return metadata.jobs().values().stream()
        .filter(job ->
            job.state() == JobRecord.State.FAILED
                && job.origin().equals(origin(table))
                && job.spec() instanceof JobSpec.Split(_, var at, _)
                && at != null
                && at.equals(cut))
        .count();
  }

  /** Returns the partition boundaries that the throughput of the current tables calls for. */
  public static Set<Bytes> boundaries(ClusterImage image) {
    var boundaries = new HashSet<Bytes>();
    for (var table : image.tables().values()) {
      if (table.partitions() > 1) {
        boundaries.addAll(cuts(table));
      }
    }
    return boundaries;
  }

  /** Returns the start keys of the table's partitions and the end key of the last one, in order. */
  static List<Bytes> cuts(TableRecord table) {
    var schema = table.schema();
    var cuts = new TreeSet<Bytes>();
    for (int part = 0; part < table.partitions(); part++) {
      cuts.add(Keyspace.segmentRanges(schema.rows(), part, table.partitions()).getFirst().start());
    }
    // Slices alternate with those of other tables. Splitting at every end would create too many
    // partitions.
    var end = Keyspace.tableEnd(schema.tableId());
    if (schema.slices() == 1 && end != null) {
      cuts.add(end);
    }
    return List.copyOf(cuts);
  }
}
