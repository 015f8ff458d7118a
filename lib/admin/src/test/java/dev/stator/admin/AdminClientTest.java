package dev.stator.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.proto.cluster.ImageChunks;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.MapUpdate;
import dev.stator.proto.wire.NodeServiceGrpc;
import dev.stator.proto.wire.NodeStatusRequest;
import dev.stator.proto.wire.WatchRequest;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.testing.Await;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AdminClientTest {
  /** Answers as n2. */
  private static final class Node extends NodeServiceGrpc.NodeServiceImplBase {
    @Override
    public void status(NodeStatusRequest request, StreamObserver<HeartbeatRequest> observer) {
      observer.onNext(HeartbeatRequest.newBuilder().setNodeId("n2").build());
      observer.onCompleted();
    }
  }

  private static final class Member extends ControlPlaneServiceGrpc.ControlPlaneServiceImplBase {
    private final ClusterImage image;

    Member(Map<String, NodeRecord> nodes) {
      this.image = new ClusterImage("cluster", 1, nodes, new TreeMap<>(), Map.of());
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<MapUpdate> updates) {
      updates.onNext(MapUpdate.newBuilder().setImage(new ImageChunks(image).next()).build());
    }
  }

  @Test
  void aSnapshotHasNoReportOfANodeIfAnotherOneAnswersAtItsAddress() throws Exception {
    try (var node = GrpcServer.start("127.0.0.1", 0, new Node())) {
      String address = "127.0.0.1:" + node.port();
      var nodes = Map.of("n1", record("n1", address), "n2", record("n2", address));
      try (var member = GrpcServer.start("127.0.0.1", 0, new Member(nodes));
          var admin = new AdminClient(List.of("127.0.0.1:" + member.port()))) {
        Await.until("the node answers", () -> admin.snapshot().reports().containsKey("n2"));
        assertFalse(admin.snapshot().reports().containsKey("n1"));
      }
    }
  }

  private static NodeRecord record(String nodeId, String address) {
    return new NodeRecord(nodeId, "us-east-1", "A", nodeId, address, address, "", null, false);
  }
}
