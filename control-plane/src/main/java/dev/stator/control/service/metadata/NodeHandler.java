package dev.stator.control.service.metadata;

import dev.stator.control.cluster.membership.NodeRegistrar;
import dev.stator.control.cluster.membership.NodeRegistrar.Decision;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.Responder;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.membership.Membership;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.RegistrationCodec;
import dev.stator.proto.node.ReportChangesCodec;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.HeartbeatReply;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.MembersReply;
import dev.stator.proto.wire.MembersRequest;
import dev.stator.proto.wire.RegisterNodeReply;
import dev.stator.proto.wire.RegisterNodeRequest;
import dev.stator.replication.Peer;
import io.grpc.Status;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Handles membership RPCs: node registration, heartbeats and the member list. */
final class NodeHandler {
  /** A page ends with the report that reaches this size. */
  private static final int PAGE_BYTES = 1 << 20;

  private final Leadership leadership;
  private final Supplier<List<Peer>> members;
  private final MapHistory history;
  private final NodeReports reports;
  private final NodeRegistrar registrar;
  private final Runnable wakeReconcilers;

  NodeHandler(
      Leadership leadership,
      Supplier<List<Peer>> members,
      MapHistory history,
      NodeReports reports,
      NodeRegistrar registrar,
      Runnable wakeReconcilers) {
    this.leadership = leadership;
    this.members = members;
    this.history = history;
    this.reports = reports;
    this.registrar = registrar;
    this.wakeReconcilers = wakeReconcilers;
  }

  RegisterNodeReply register(RegisterNodeRequest request) throws InterruptedException {
    long term = leadership.servingTerm();
    var node = RegistrationCodec.decode(request);
    var requestId = Bytes.wrap(request.getRequestId().toByteArray());
    var result =
        switch (registrar.decide(requestId, node)) {
          case Decision.Propose(var command) -> leadership.propose(term, requestId, command);
          case Decision.Wait(var reason) ->
              throw Status.ABORTED.withDescription(reason).asRuntimeException();
          case Decision.Refuse(var reason) -> throw Responder.refused(reason);
        };
    String nodeId = Responder.expect(MetadataResult.Admitted.class, result).nodeId();
    reports.registered(nodeId);
    wakeReconcilers.run();
    return RegisterNodeReply.newBuilder()
        .setClusterId(history.latest().clusterId())
        .setNodeId(nodeId)
        .build();
  }

  HeartbeatReply heartbeat(HeartbeatRequest request) throws InterruptedException {
    var report = decode(request);
    if (!history.latest().nodes().containsKey(report.nodeId())) {
      throw Responder.refused("There is no node " + report.nodeId() + " in this cluster.");
    }
    // Random, so that an ID from another member or an earlier process does not match.
    long reportId =
        history.latest().clusterVersion() >= ReportChangesCodec.SINCE_VERSION
            ? ThreadLocalRandom.current().nextLong()
            : 0;
    long offset = reports.reported(report, reportId);
    var reply =
        HeartbeatReply.newBuilder()
            .setClockOffsetMillis(offset)
            .setSlow(reports.slowness().isSlow(report.nodeId()))
            .setReportId(reportId);
    return reply.setFencingTerm(fencingTerm(request.getFencingTerm())).build();
  }

  /** Returns the term for a node's fence, or 0. A deposed leader must not lower it. */
  long fencingTerm(long nodeTerm) throws InterruptedException {
    var restore = RestorePoint.of(history.latest());
    long term = leadership.servingTerm();
    if (restore.fencingTerm(term) < nodeTerm) {
      term = leadership.confirm();
    }
    return term > 0 ? restore.fencingTerm(term) : 0;
  }

  private NodeReport decode(HeartbeatRequest request) {
    if (!request.hasChanges()) {
      return NodeCodec.decode(request);
    }
    var changes = request.getChanges();
    var base = reports.latestWithId(changes.getNodeId(), changes.getBaseReportId());
    if (base == null) {
      throw Responder.refused("The leader lacks the previous report. Send a complete heartbeat.");
    }
    return ReportChangesCodec.decode(request, base);
  }

  /** Every member answers, but only the leader has the nodes' latest reports. */
  MembersReply members(MembersRequest request) {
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
    if (status.serving() || !request.getAfterNodeId().isEmpty()) {
      addReports(request, reply);
    }
    return reply.build();
  }

  private void addReports(MembersRequest request, MembersReply.Builder reply) {
    long bytes = 0;
    var selected = new HashSet<>(request.getSelection().getPartitionIdsList());
    for (var report : reports.latest()) {
      if (report.nodeId().compareTo(request.getAfterNodeId()) <= 0) {
        continue;
      }
      if (request.getPaged() && bytes >= PAGE_BYTES) {
        reply.setMoreReports(true);
        return;
      }
      if (request.getSelection().getTotals()) {
        reply.putTotals(report.nodeId(), Membership.Totals.of(report).encode());
      }
      var message =
          NodeCodec.encode(request.hasSelection() ? report.select(selected::contains) : report);
      bytes += message.getSerializedSize();
      reply.addReports(message);
    }
  }
}
