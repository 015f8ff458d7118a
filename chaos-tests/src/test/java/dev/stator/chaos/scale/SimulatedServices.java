package dev.stator.chaos.scale;

import com.google.protobuf.ByteString;
import dev.stator.model.Bytes;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ChangeVotersRequest;
import dev.stator.proto.wire.CreateReplicaRequest;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.ItemServiceGrpc;
import dev.stator.proto.wire.JobStepReply;
import dev.stator.proto.wire.NodeDiagnosticsServiceGrpc;
import dev.stator.proto.wire.NodeRelayServiceGrpc;
import dev.stator.proto.wire.NodeServiceGrpc;
import dev.stator.proto.wire.OrderReply;
import dev.stator.proto.wire.PeerMessage;
import dev.stator.proto.wire.ProcessFactsMessage;
import dev.stator.proto.wire.RemoveReplicaRequest;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.proto.wire.SplitPartitionRequest;
import dev.stator.proto.wire.StorageReplyMessage;
import dev.stator.proto.wire.TransferLeadershipRequest;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** The gRPC services of a simulated storage node. */
record SimulatedServices(String nodeId, SimulatedPartitions partitions) {
  private static final OrderReply DONE = OrderReply.newBuilder().setDone(true).build();

  List<ServerServiceDefinition> definitions() {
    var status = NodeServiceGrpc.getStatusMethod();
    return List.of(
        service(
            unary(
                status.toBuilder(status.getRequestMarshaller(), EncodedMessages.INSTANCE).build(),
                _ -> status()),
            unary(NodeServiceGrpc.getCreateReplicaMethod(), this::create),
            unary(NodeServiceGrpc.getRemoveReplicaMethod(), this::remove),
            unary(NodeServiceGrpc.getChangeVotersMethod(), this::changeVoters),
            unary(NodeServiceGrpc.getTransferLeadershipMethod(), this::transfer),
            unary(NodeServiceGrpc.getSplitPartitionMethod(), this::split),
            unary(
                NodeServiceGrpc.getProposeCommandMethod(),
                request -> asLeader(request.getPartitionId(), _ -> {}))),
        service(unary(NodeRelayServiceGrpc.getPingMethod(), ping -> ping)),
        service(unary(NodeDiagnosticsServiceGrpc.getDiagnoseNodeMethod(), _ -> facts())),
        service(
            ServerMethodDefinition.create(
                ItemServiceGrpc.getExchangeMethod(),
                ServerCalls.asyncBidiStreamingCall(this::exchange))));
  }

  private static ServerServiceDefinition service(ServerMethodDefinition<?, ?>... methods) {
    var service =
        ServerServiceDefinition.builder(methods[0].getMethodDescriptor().getServiceName());
    List.of(methods).forEach(service::addMethod);
    return service.build();
  }

  private static <Q, R> ServerMethodDefinition<Q, R> unary(
      MethodDescriptor<Q, R> method, Function<Q, R> handler) {
    return ServerMethodDefinition.create(
        method,
        ServerCalls.asyncUnaryCall((request, reply) -> {
          reply.onNext(handler.apply(request));
          reply.onCompleted();
        }));
  }

  private ByteString status() {
    return partitions
        .reports(nodeId)
        .complete()
        .concat(
            HeartbeatRequest.newBuilder()
                .setPhysicalMillis(System.currentTimeMillis())
                .build()
                .toByteString());
  }

  private OrderReply create(CreateReplicaRequest request) {
    partitions.addReplica(nodeId, request.getPartition().getPartitionId());
    return DONE;
  }

  private OrderReply remove(RemoveReplicaRequest request) {
    partitions.removeReplica(nodeId, request.getPartitionId());
    return DONE;
  }

  private OrderReply changeVoters(ChangeVotersRequest request) {
    var voters = request.getVotersList().stream().map(PeerMessage::getNodeId).toList();
    return asLeader(request.getPartitionId(), id -> partitions.changeVoters(id, voters));
  }

  private OrderReply transfer(TransferLeadershipRequest request) {
    return asLeader(request.getPartitionId(), id -> partitions.elect(id, request.getTo()));
  }

  private JobStepReply split(SplitPartitionRequest request) {
    var at = Bytes.wrap(request.getAt().toByteArray());
    var order =
        asLeader(request.getPartitionId(), id -> partitions.split(id, at, request.getChildId()));
    return JobStepReply.newBuilder().setOrder(order).setAt(request.getAt()).build();
  }

  private OrderReply asLeader(long partitionId, LongConsumer change) {
    String leader = partitions.leader(partitionId);
    if (!leader.equals(nodeId)) {
      return OrderReply.newBuilder().setNotLeader(true).setLeader(leader).build();
    }
    change.accept(partitionId);
    return DONE;
  }

  private ProcessFactsMessage facts() {
    return ProcessFactsMessage.newBuilder()
        .setWallMillis(System.currentTimeMillis())
        .setRelease("simulated")
        .setSupportedVersions(VersionCodec.encode(ClusterVersion.supported()))
        .setMachineId(nodeId)
        .setOpenFilesMax(1 << 20)
        .setDisk(
            ProcessFactsMessage.Disk.newBuilder()
                .setTotalBytes(2L << 40)
                .setFreeBytes(1L << 40)
                .setDurable(true))
        .build();
  }

  /** Every table is empty. */
  private StreamObserver<CallBatch> exchange(StreamObserver<ReplyBatch> replies) {
    return new Listener<>(
        batch -> {
          var answers = ReplyBatch.newBuilder();
          for (var call : batch.getCallsList()) {
            var answer = answers.addRepliesBuilder().setCall(call.getCall());
            if (call.hasGet()) {
              answer.setFound(StorageReplyMessage.Found.getDefaultInstance());
            } else {
              answer.setUnavailable("Only GetItem is simulated.");
            }
          }
          replies.onNext(answers.build());
        },
        replies::onCompleted,
        _ -> {});
  }
}
