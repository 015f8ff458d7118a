package dev.stator.control.cluster.metadatabackup;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.PlacedMetadata;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.replication.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.OrderedPMap;

/** Builds backups and surveys of a cluster with the nodes n1 to n4. */
final class Samples {
  static final List<String> VOTERS = List.of("n1", "n2", "n3");

  private Samples() {}

  static NodeRecord node(String id) {
    return new NodeRecord(id, "r", "A", id, id + ":7201", id + ":7200", id + ":7202", null, false);
  }

  /** Keys are hex. An empty end is unbounded. */
  static PartitionRecord partition(long id, String start, String end, long epoch) {
    return new PartitionRecord(
        id, Bytes.ofHex(start), end.isEmpty() ? null : Bytes.ofHex(end), epoch, VOTERS, "n1", true);
  }

  static TableRecord table(String name, int id) {
    var schema = new TableSchema(id, 1, name, new KeyAttribute("k", KeyType.S), null);
    return new TableRecord(
        "000000000000", "r", schema, TableRecord.Status.ACTIVE, 5, "uuid-" + name, "{}");
  }

  static ClusterImage map(long version, List<PartitionRecord> partitions, TableRecord... tables) {
    var nodes =
        Stream.of("n1", "n2", "n3", "n4").collect(Collectors.toMap(id -> id, Samples::node));
    var byStart = new TreeMap<Bytes, PartitionRecord>();
    partitions.forEach(each -> byStart.put(each.start(), each));
    var byKey = Stream.of(tables).collect(Collectors.toMap(ClusterCodec::tableKey, table -> table));
    return new ClusterImage("cluster", version, nodes, byStart, byKey).withClusterVersion(2);
  }

  /** Has a running split, job 7. */
  static MetadataBackup backup(ClusterImage map) {
    var jobs = new TreeMap<>(Map.of(7L, JobRecord.of(7, new JobSpec.Split(1, null, 3), "", 5)));
    var metadata =
        new Metadata(
            map, 5, Map.of("c1", "folder"), 5, 4, 8, jobs, 1, new TreeMap<>(), OrderedPMap.empty());
    return new MetadataBackup(
        1_700_000_000_000L, false, new PlacedMetadata(new LogPosition(3, map.version()), metadata));
  }

  static ReplicaReport replica(PartitionRecord partition, boolean leads) {
    return replicaInRole(partition, leads ? "LEADER" : "FOLLOWER");
  }

  static ReplicaReport replicaInRole(PartitionRecord partition, String role) {
    return new ReplicaReport(
        partition.partitionId(),
        role,
        "n1",
        role.equals("LEADER"),
        1,
        9,
        9,
        partition.replicas(),
        0,
        true,
        partition.rangeEpoch(),
        partition.start(),
        partition.end(),
        0,
        0,
        0,
        "");
  }
}
