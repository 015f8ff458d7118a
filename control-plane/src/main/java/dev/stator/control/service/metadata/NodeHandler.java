package dev.stator.control.service.metadata;

import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCommand.AdmitNode;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.Responder;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.RegistrationCodec;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.HeartbeatReply;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.MembersReply;
import dev.stator.proto.wire.RegisterNodeReply;
import dev.stator.proto.wire.RegisterNodeRequest;
import dev.stator.replication.Peer;
import java.util.List;
import java.util.function.Supplier;

/** Handles membership RPCs: node registration, heartbeats and the member list. */
final class NodeHandler {
  private final Leadership leadership;
  private final Supplier<List<Peer>> members;
  private final MapHistory history;
  private final NodeReports reports;
  private final Runnable wakeReconcilers;

  NodeHandler(
      Leadership leadership,
      Supplier<List<Peer>> members,
      MapHistory history,
      NodeReports reports,
      Runnable wakeReconcilers) {
    this.leadership = leadership;
    this.members = members;
    this.history = history;
    this.reports = reports;
    this.wakeReconcilers = wakeReconcilers;
  }

  RegisterNodeReply register(RegisterNodeRequest request) throws InterruptedException {
    var node = RegistrationCodec.decode(request);
    if (!node.replaces().isEmpty() && reports.alive(node.replaces())) {
      throw Responder.refused(
          "Node " + node.replaces() + " is alive: stop it before you replace it.");
    }
    var result =
        leadership.propose(Bytes.wrap(request.getRequestId().toByteArray()), new AdmitNode(node));
    String nodeId = Responder.expect(MetadataResult.Admitted.class, result).nodeId();
    reports.registered(nodeId);
    wakeReconcilers.run();
    return RegisterNodeReply.newBuilder()
        .setClusterId(history.latest().clusterId())
        .setNodeId(nodeId)
        .build();
  }

  HeartbeatReply heartbeat(HeartbeatRequest request) {
    if (!history.latest().nodes().containsKey(request.getNodeId())) {
      throw Responder.refused("There is no node " + request.getNodeId() + " in this cluster.");
    }
    long offset = reports.reported(NodeCodec.decode(request));
    var reply =
        HeartbeatReply.newBuilder()
            .setClockOffsetMillis(offset)
            .setSlow(reports.slowness().isSlow(request.getNodeId()));
    var status = leadership.status();
    if (status.serving()) {
      reply.setFencingTerm(RestorePoint.of(history.latest()).fencingTerm(status.term()));
    }
    return reply.build();
  }

  /** Every member answers, but only the leader has the nodes' latest reports. */
  MembersReply members() {
    var status = leadership.status();
    var leader = status.leader();
    var reply =
        MembersReply.newBuilder()
            .setClusterId(history.latest().clusterId())
            .setSupportedVersions(VersionCodec.encode(ClusterVersion.supported()))
            .setLeader(leader == null ? "" : leader);
    for (var member : members.get()) {
      reply
          .addMembersBuilder()
          .setMemberId(member.id())
          .setServiceAddress(member.serviceAddress())
          .setRaftAddress(member.raftAddress());
    }
    if (status.serving()) {
      reports.latest().forEach(report -> reply.addReports(NodeCodec.encode(report)));
    }
    return reply.build();
  }
}
