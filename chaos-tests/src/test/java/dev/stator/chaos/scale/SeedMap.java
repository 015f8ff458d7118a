package dev.stator.chaos.scale;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataStateCodec;
import dev.stator.control.core.metadata.PlacedMetadata;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.key.Keyspace;
import dev.stator.model.version.ClusterVersion;
import dev.stator.replication.LogPosition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** Builds the metadata of a cluster whose initial partitions have each been split equally. */
final class SeedMap {
  private static final int INITIAL_PARTITIONS_PER_NODE = 4;

  private SeedMap() {}

  static ClusterImage of(List<NodeRecord> nodes, int count) {
    var initial =
        Placement.initial(
            nodes, INITIAL_PARTITIONS_PER_NODE * nodes.size(), 3, _ -> ReplicasPerNode.MAX);
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    for (int i = 0; i < count; i++) {
      var voters = initial.get(i / (count / initial.size())).replicas();
      var start = i == 0 ? Bytes.EMPTY : bound(i, count);
      partitions.put(
          start,
          new PartitionRecord(
              i + 1L,
              start,
              i == count - 1 ? null : bound(i + 1, count),
              1,
              voters,
              voters.get(i % 3),
              true));
    }
    var point = new RestorePoint(1, 0, nodes.size() + 1L, count + 1L, 1, 1);
    return new ClusterImage(
            UUID.randomUUID().toString(),
            1_000,
            nodes.stream().collect(Collectors.toMap(NodeRecord::nodeId, node -> node)),
            partitions,
            Map.of())
        .withClusterVersion(ClusterVersion.LATEST)
        .withProperties(ClusterProperties.EMPTY.with(RestorePoint.KEY, point.format()));
  }

  private static Bytes bound(int index, int count) {
    long tableId = Keyspace.TABLE_ID_MIN + ((1L << 32) - Keyspace.TABLE_ID_MIN) * index / count;
    return Bytes.wrap(ByteBuffer.allocate(4).putInt((int) tableId).array());
  }

  /** Returns the first key of the next table ID, which is inside any partition but the first. */
  static Bytes splitKey(PartitionRecord partition) {
    return Bytes.wrap(
        ByteBuffer.allocate(4).putInt(partition.start().buffer().getInt() + 1).array());
  }

  /** Returns the state for a metadata restore. */
  static byte[] encode(ClusterImage image) throws IOException {
    var point = RestorePoint.of(image);
    var metadata =
        new Metadata(
            image,
            System.currentTimeMillis(),
            Map.of(),
            point.nextNode(),
            point.nextPartition(),
            1,
            new TreeMap<>(),
            1,
            new TreeMap<>(),
            Metadata.EMPTY.remembered());
    var out = new ByteArrayOutputStream();
    MetadataStateCodec.write(
        new PlacedMetadata(new LogPosition(1, image.version()), metadata), out);
    return out.toByteArray();
  }
}
