package dev.stator.proto.cluster;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.proto.log.SchemaCodec;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.ClusterDeltaMessage;
import dev.stator.proto.wire.NodeMessage;
import dev.stator.proto.wire.PartitionMessage;
import dev.stator.proto.wire.TableMessage;
import java.util.List;

/** Converts the records and deltas of the cluster map. See {@link ImageChunks} for whole maps. */
public final class ClusterCodec {
  private ClusterCodec() {}

  public static ClusterDeltaMessage encode(ClusterImage.Delta delta) {
    var message = ClusterDeltaMessage.newBuilder().setFrom(delta.from()).setTo(delta.to());
    delta.nodes().forEach(node -> message.addNodes(encode(node)));
    delta.partitions().forEach(partition -> message.addPartitions(encode(partition)));
    delta.tables().forEach(table -> message.addTables(encode(table)));
    return message
        .addAllRemovedNodes(delta.removedNodes())
        .addAllRemovedPartitions(delta.removedPartitions())
        .addAllProperties(PropertyCodec.encode(delta.properties()))
        .addAllRemovedTables(delta.removedTables())
        .setStreamRetentionMillis(delta.streamRetentionMillis())
        .setMillis(delta.millis())
        .setHeldMillis(delta.heldMillis())
        .setClusterVersion(VersionCodec.encode(delta.clusterVersion()))
        .build();
  }

  public static ClusterImage.Delta decode(ClusterDeltaMessage message) {
    int clusterVersion = VersionCodec.decodeClusterVersion(message.getClusterVersion());
    return new ClusterImage.Delta(
        message.getFrom(),
        message.getTo(),
        message.getNodesList().stream().map(ClusterCodec::decode).toList(),
        message.getPartitionsList().stream().map(ClusterCodec::decode).toList(),
        message.getRemovedPartitionsList(),
        message.getTablesList().stream().map(ClusterCodec::decode).toList(),
        List.copyOf(message.getRemovedTablesList()),
        message.getStreamRetentionMillis(),
        message.getMillis(),
        clusterVersion,
        PropertyCodec.decode(message.getPropertiesList()),
        List.copyOf(message.getRemovedNodesList()),
        message.getHeldMillis());
  }

  public static NodeMessage encode(NodeRecord node) {
    var replacedBy = node.replacedBy();
    return NodeMessage.newBuilder()
        .setNodeId(node.nodeId())
        .setRegion(node.region())
        .setAz(node.az())
        .setHost(node.host())
        .setRaftAddress(node.raftAddress())
        .setServiceAddress(node.serviceAddress())
        .setMetricsAddress(node.metricsAddress())
        .setReplacedBy(replacedBy == null ? "" : replacedBy)
        .setDraining(node.draining())
        .build();
  }

  public static NodeRecord decode(NodeMessage message) {
    return new NodeRecord(
        message.getNodeId(),
        message.getRegion(),
        message.getAz(),
        message.getHost(),
        message.getRaftAddress(),
        message.getServiceAddress(),
        message.getMetricsAddress(),
        message.getReplacedBy().isEmpty() ? null : message.getReplacedBy(),
        message.getDraining());
  }

  public static PartitionMessage encode(PartitionRecord partition) {
    var end = partition.end();
    return PartitionMessage.newBuilder()
        .setPartitionId(partition.partitionId())
        .setStart(WireBytes.out(partition.start()))
        .setEnd(WireBytes.out(end == null ? Bytes.EMPTY : end))
        .setEndUnbounded(end == null)
        .setRangeEpoch(partition.rangeEpoch())
        .addAllReplicas(partition.replicas())
        .setFirstLeader(partition.firstLeader())
        .setActive(partition.active())
        .addAllAdopted(partition.adopted())
        .setAutomaticBoundary(partition.automaticBoundary())
        .build();
  }

  public static PartitionRecord decode(PartitionMessage message) {
    return new PartitionRecord(
        message.getPartitionId(),
        WireBytes.in(message.getStart()),
        message.getEndUnbounded() ? null : WireBytes.in(message.getEnd()),
        message.getRangeEpoch(),
        message.getReplicasList(),
        message.getFirstLeader(),
        message.getActive(),
        message.getAdoptedList(),
        message.getAutomaticBoundary());
  }

  public static TableMessage encode(TableRecord table) {
    return TableMessage.newBuilder()
        .setAccount(table.account())
        .setRegion(table.region())
        .setSchema(SchemaCodec.toMessage(table.schema()))
        .setStatus(table.status().name())
        .setCreatedMillis(table.createdMillis())
        .setTableUuid(table.tableUuid())
        .setDefinition(table.definition())
        .setRevision(table.revision())
        .setNextDefinition(table.nextDefinition())
        .setPartitions(table.partitions())
        .addAllSettling(table.settling())
        .build();
  }

  public static TableRecord decode(TableMessage message) {
    return new TableRecord(
        message.getAccount(),
        message.getRegion(),
        SchemaCodec.fromMessage(message.getSchema()),
        TableRecord.Status.valueOf(message.getStatus()),
        message.getCreatedMillis(),
        message.getTableUuid(),
        message.getDefinition(),
        message.getRevision(),
        message.getNextDefinition(),
        Math.max(1, message.getPartitions()),
        message.getSettlingList());
  }

  public static String tableKey(TableRecord table) {
    return ClusterImage.tableKey(table.account(), table.region(), table.name());
  }
}
