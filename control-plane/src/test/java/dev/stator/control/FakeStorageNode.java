package dev.stator.control;

import com.google.protobuf.ByteString;
import dev.stator.control.core.reconcile.FakeNodes;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.Registration;
import dev.stator.proto.wire.ChangeVotersRequest;
import dev.stator.proto.wire.CreateReplicaRequest;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.IndexProgressReply;
import dev.stator.proto.wire.IndexProgressRequest;
import dev.stator.proto.wire.JobStepReply;
import dev.stator.proto.wire.NodeGenerationReply;
import dev.stator.proto.wire.NodeServiceGrpc;
import dev.stator.proto.wire.NodeStatusRequest;
import dev.stator.proto.wire.NodeSurveyServiceGrpc;
import dev.stator.proto.wire.OrderReply;
import dev.stator.proto.wire.ProposeCommandRequest;
import dev.stator.proto.wire.RemoveReplicaRequest;
import dev.stator.proto.wire.SplitPartitionRequest;
import dev.stator.proto.wire.SurveyNodeRequest;
import dev.stator.proto.wire.TransferLeadershipRequest;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.testing.Await;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;

/** The gRPC services of a storage node, backed by {@link FakeNodes}. */
final class FakeStorageNode extends NodeServiceGrpc.NodeServiceImplBase implements AutoCloseable {
  private final FakeNodes nodes;
  private final String az;
  private final GrpcServer server;
  private volatile NodeRecord self = new NodeRecord("", "", "", "", "", "", "", null, false);

  /** The term of the last order to create a replica. */
  volatile long tokenTerm;

  /** The term in the last reply to a heartbeat. */
  volatile long announcedTerm;

  FakeStorageNode(FakeNodes nodes, String az) throws IOException {
    this.nodes = nodes;
    this.az = az;
    this.server = GrpcServer.start("127.0.0.1", 0, this, new Survey());
  }

  private static final class Survey extends NodeSurveyServiceGrpc.NodeSurveyServiceImplBase {
    @Override
    public void nodeGeneration(
        SurveyNodeRequest request, StreamObserver<NodeGenerationReply> observer) {
      observer.onNext(NodeGenerationReply.getDefaultInstance());
      observer.onCompleted();
    }
  }

  void loseDisk() {
    nodes.wipe(self.nodeId());
    self = new NodeRecord("", "", "", "", "", "", "", null, false);
  }

  /** Registers with an empty folder. */
  NodeIdentity register(ControlPlaneClient client) {
    var address = "127.0.0.1:" + server.port();
    var identity =
        client.register(
            new Registration("", "", "us-east-1", az, "127.0.0.1", address + "0", address, "", ""));
    nodes.start(identity.nodeId());
    self =
        new NodeRecord(
            identity.nodeId(), "us-east-1", az, "127.0.0.1", "", address, "", null, false);
    return identity;
  }

  NodeReport report() {
    var report = nodes.status(self);
    return new NodeReport(
        self.nodeId(), System.currentTimeMillis(), report == null ? List.of() : report.replicas());
  }

  @Override
  public void createReplica(CreateReplicaRequest request, StreamObserver<OrderReply> observer) {
    var addressee = self;
    // As on a real node: a late order for this address's former node must have no effect.
    if (!request.getToken().getNodeId().equals(addressee.nodeId())) {
      answer(observer, new OrderResult.Refused("The order is for another node"));
      return;
    }
    tokenTerm = request.getToken().getTerm();
    answer(
        observer,
        nodes.createReplica(
            addressee,
            ClusterCodec.decode(request.getPartition()),
            NodeCodec.decodePeers(request.getPeersList()),
            request.getCampaign()));
  }

  @Override
  public void removeReplica(RemoveReplicaRequest request, StreamObserver<OrderReply> observer) {
    answer(observer, nodes.removeReplica(self, request.getPartitionId()));
  }

  @Override
  public void transferLeadership(
      TransferLeadershipRequest request, StreamObserver<OrderReply> observer) {
    answer(observer, nodes.transferLeadership(self, request.getPartitionId(), request.getTo()));
  }

  @Override
  public void changeVoters(ChangeVotersRequest request, StreamObserver<OrderReply> observer) {
    answer(
        observer,
        nodes.changeVoters(
            self, request.getPartitionId(), NodeCodec.decodePeers(request.getVotersList())));
  }

  @Override
  public void splitPartition(SplitPartitionRequest request, StreamObserver<JobStepReply> observer) {
    var partition = partition(request.getPartitionId(), request.getRangeEpoch());
    var cut =
        nodes.splitPartition(
            self,
            request.getJobId(),
            partition,
            Bytes.wrap(request.getAt().toByteArray()),
            request.getChildId());
    observer.onNext(
        JobStepReply.newBuilder()
            .setOrder(NodeCodec.encode(cut.order()))
            .setAt(ByteString.copyFrom(cut.at().buffer()))
            .build());
    observer.onCompleted();
  }

  @Override
  public void indexProgress(
      IndexProgressRequest request, StreamObserver<IndexProgressReply> observer) {
    var backfill =
        nodes.indexProgress(
            self,
            partition(request.getPartitionId(), request.getRangeEpoch()),
            request.getTableId(),
            request.getIndexId());
    observer.onNext(
        IndexProgressReply.newBuilder().setOrder(NodeCodec.encode(backfill.order())).build());
    observer.onCompleted();
  }

  private static PartitionRecord partition(long partitionId, long rangeEpoch) {
    return new PartitionRecord(
        partitionId, Bytes.EMPTY, null, rangeEpoch, List.of("n1", "n2", "n3"), "n1", true);
  }

  @Override
  public void proposeCommand(ProposeCommandRequest request, StreamObserver<OrderReply> observer) {
    answer(
        observer,
        nodes.propose(
            self, request.getPartitionId(), Bytes.wrap(request.getCommand().toByteArray())));
  }

  @Override
  public void status(NodeStatusRequest request, StreamObserver<HeartbeatRequest> observer) {
    observer.onNext(NodeCodec.encode(report()));
    observer.onCompleted();
  }

  private static void answer(StreamObserver<OrderReply> observer, OrderResult result) {
    observer.onNext(
        result instanceof OrderResult.Unreachable(var why)
            ? OrderReply.newBuilder().setRefused(why).build()
            : NodeCodec.encode(result));
    observer.onCompleted();
  }

  @Override
  public void close() {
    server.close();
  }

  /**
   * Sends heartbeats until one is answered, as a node does. A GC pause can outlast one's deadline.
   */
  void heartbeat(ControlPlaneClient client) {
    Await.until(
        "a heartbeat is answered",
        () -> {
          try {
            announcedTerm = client.heartbeat(report()).fencingTerm();
            return true;
          } catch (ControlPlaneUnavailableException timedOut) {
            return false;
          }
        });
  }
}
