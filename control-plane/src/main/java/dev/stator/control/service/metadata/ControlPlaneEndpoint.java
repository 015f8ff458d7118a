package dev.stator.control.service.metadata;

import dev.stator.control.cluster.membership.NodeRegistrar;
import dev.stator.control.cluster.upgrade.VersionSurvey;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.IndexBuilds;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.placement.job.JobSubmitter;
import dev.stator.control.routers.trigger.TriggerAssignor;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.Responder;
import dev.stator.model.Bytes;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.wire.AddTriggerRequest;
import dev.stator.proto.wire.ChangePropertiesReply;
import dev.stator.proto.wire.ChangePropertiesRequest;
import dev.stator.proto.wire.ChangeTriggerRequest;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.CreateTableRequest;
import dev.stator.proto.wire.DeleteTableRequest;
import dev.stator.proto.wire.HeartbeatReply;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.IndexBuildsReply;
import dev.stator.proto.wire.IndexBuildsRequest;
import dev.stator.proto.wire.JobsReply;
import dev.stator.proto.wire.JobsRequest;
import dev.stator.proto.wire.MapUpdate;
import dev.stator.proto.wire.MembersReply;
import dev.stator.proto.wire.MembersRequest;
import dev.stator.proto.wire.RegisterNodeReply;
import dev.stator.proto.wire.RegisterNodeRequest;
import dev.stator.proto.wire.RunTriggersReply;
import dev.stator.proto.wire.RunTriggersRequest;
import dev.stator.proto.wire.SubmitJobReply;
import dev.stator.proto.wire.SubmitJobRequest;
import dev.stator.proto.wire.TableReply;
import dev.stator.proto.wire.TriggerReply;
import dev.stator.proto.wire.TriggersReply;
import dev.stator.proto.wire.TriggersRequest;
import dev.stator.proto.wire.UpdateTableRequest;
import dev.stator.proto.wire.UpgradeRequest;
import dev.stator.proto.wire.UpgradeStatusMessage;
import dev.stator.proto.wire.WatchRequest;
import dev.stator.replication.Peer;
import dev.stator.runtime.grpc.RpcCaller;
import dev.stator.runtime.security.Security;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Supplier;

/**
 * The control plane's gRPC service for nodes, routers and the command line. It only dispatches each
 * RPC to a handler. Every member serves the cluster map and the member list; all other calls need
 * the leader.
 */
public final class ControlPlaneEndpoint extends ControlPlaneServiceGrpc.ControlPlaneServiceImplBase
    implements AutoCloseable {
  private final Responder responder;
  private final MapStreams streams;
  private final NodeHandler nodes;
  private final TableHandler tables;
  private final JobHandler jobs;
  private final TriggerHandler triggers;
  private final UpgradeHandler upgrades;
  private final PropertyHandler properties;

  public ControlPlaneEndpoint(
      Leadership leadership,
      Supplier<List<Peer>> members,
      MapHistory history,
      Supplier<Metadata> metadata,
      NodeReports reports,
      NodeRegistrar registrar,
      JobSubmitter submitter,
      IndexBuilds builds,
      Runnable wakeReconcilers,
      TriggerAssignor assignor,
      VersionSurvey survey,
      Security security,
      int splitNewTables) {
    var limits = new MetadataLimits(metadata);
    this.responder = new Responder(leadership, members, history);
    this.streams = new MapStreams(history, leadership::hasRecentMap);
    this.nodes = new NodeHandler(leadership, members, history, reports, registrar, wakeReconcilers);
    this.tables =
        new TableHandler(leadership, history, builds, limits, new TableIdAllocator(splitNewTables));
    this.jobs = new JobHandler(leadership, metadata, submitter, wakeReconcilers);
    this.triggers = new TriggerHandler(leadership, assignor, limits, history, security);
    this.properties = new PropertyHandler(leadership, history);
    this.upgrades = new UpgradeHandler(leadership, history, streams, survey);
  }

  /** Returns the responder, for the other gRPC services of this member. */
  public Responder responder() {
    return responder;
  }

  /**
   * Creates a table for the control plane itself, unless its name exists.
   *
   * @throws IllegalArgumentException if it exceeds a limit
   */
  public void createOwnTable(long term, NewTable table) throws InterruptedException {
    try {
      var _ = tables.create(term, Bytes.EMPTY, table);
    } catch (StatusRuntimeException e) {
      throw new IllegalArgumentException(e.getStatus().getDescription(), e);
    }
  }

  public int watchers() {
    return streams.watchers();
  }

  @Override
  public void close() {
    streams.close();
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<MapUpdate> observer) {
    streams.open(request, (ServerCallStreamObserver<MapUpdate>) observer);
  }

  @Override
  public void members(MembersRequest request, StreamObserver<MembersReply> observer) {
    if (request.getAfterNodeId().isEmpty()) {
      responder.onAnyMember(observer, () -> nodes.members(request));
    } else {
      // A follower has no reports, so its reply would end the list early.
      responder.onUnconfirmedLeader(observer, () -> nodes.members(request));
    }
  }

  @Override
  public void registerNode(
      RegisterNodeRequest request, StreamObserver<RegisterNodeReply> observer) {
    RpcCaller.auditResource("node at " + request.getServiceAddress());
    responder.onLeader(observer, () -> nodes.register(request));
  }

  @Override
  public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatReply> observer) {
    responder.onUnconfirmedLeader(observer, () -> nodes.heartbeat(request));
  }

  @Override
  public void createTable(CreateTableRequest request, StreamObserver<TableReply> observer) {
    RpcCaller.auditResource("table " + request.getName());
    responder.onLeader(observer, () -> tables.create(request));
  }

  @Override
  public void updateTable(UpdateTableRequest request, StreamObserver<TableReply> observer) {
    RpcCaller.auditResource("table " + request.getName());
    responder.onLeader(observer, () -> tables.update(request));
  }

  @Override
  public void deleteTable(DeleteTableRequest request, StreamObserver<TableReply> observer) {
    RpcCaller.auditResource("table " + request.getName());
    responder.onLeader(observer, () -> tables.delete(request));
  }

  @Override
  public void indexBuilds(IndexBuildsRequest request, StreamObserver<IndexBuildsReply> observer) {
    responder.onLeader(observer, tables::indexBuilds);
  }

  @Override
  public void submitJob(SubmitJobRequest request, StreamObserver<SubmitJobReply> observer) {
    responder.onLeader(observer, () -> jobs.submit(request));
  }

  @Override
  public void jobs(JobsRequest request, StreamObserver<JobsReply> observer) {
    responder.onLeader(observer, () -> jobs.list(request));
  }

  @Override
  public void addTrigger(AddTriggerRequest request, StreamObserver<TriggerReply> observer) {
    RpcCaller.auditResource("table " + request.getSpec().getTable());
    responder.onLeader(observer, () -> triggers.add(request));
  }

  @Override
  public void changeTrigger(ChangeTriggerRequest request, StreamObserver<TriggerReply> observer) {
    RpcCaller.auditResource("trigger " + request.getTriggerId() + " " + request.getChange());
    responder.onLeader(observer, () -> triggers.change(request));
  }

  @Override
  public void triggers(TriggersRequest request, StreamObserver<TriggersReply> observer) {
    responder.onLeader(observer, triggers::list);
  }

  @Override
  public void runTriggers(RunTriggersRequest request, StreamObserver<RunTriggersReply> observer) {
    responder.onUnconfirmedLeader(observer, () -> triggers.run(request));
  }

  @Override
  public void changeProperties(
      ChangePropertiesRequest request, StreamObserver<ChangePropertiesReply> observer) {
    responder.onLeader(observer, () -> properties.change(request));
  }

  @Override
  public void upgradeStatus(UpgradeRequest request, StreamObserver<UpgradeStatusMessage> observer) {
    responder.onLeader(observer, () -> upgrades.status(request));
  }

  @Override
  public void finalizeUpgrade(
      UpgradeRequest request, StreamObserver<UpgradeStatusMessage> observer) {
    responder.onLeader(observer, () -> upgrades.finalizeUpgrade(request));
  }

  @Override
  public void memberVersions(
      UpgradeRequest request, StreamObserver<UpgradeStatusMessage> observer) {
    responder.onAnyMember(observer, upgrades::memberVersions);
  }
}
