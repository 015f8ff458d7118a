package dev.stator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.control.core.reconcile.FakeNodes;
import dev.stator.model.Bytes;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.proto.node.ReportChangesCodec;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.MembersRequest;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.testing.Await;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Heartbeats with changes, and pages of reports, against a real member. */
class NodeHeartbeatsTest {
  @TempDir Path folder;

  @Test
  void changesApplyOnlyToTheLatestReport() throws IOException {
    try (var control = new TestControlPlane(folder, 1);
        var channels = new GrpcChannels();
        var node = new FakeStorageNode(new FakeNodes(), "A")) {
      control.start("c1");
      control.awaitLeader();
      var client = control.client();
      node.register(client);
      for (int index = 1; index <= 3; index++) {
        assertArrives(client, report("n1", index, ""));
      }

      var stub =
          ControlPlaneServiceGrpc.newBlockingStub(
              channels.to(control.members.getFirst().serviceAddress()));
      var base = report("n1", 4, "stopped");
      var next = report("n1", 5, "stopped");
      long baseId = stub.heartbeat(NodeCodec.encode(base)).getReportId();
      var changes = ReportChangesCodec.encode(next, base, baseId);
      assertNotEquals(0, stub.heartbeat(changes).getReportId());
      assertEquals(List.of(next), client.members().reports());
      var repeated = assertThrows(StatusRuntimeException.class, () -> stub.heartbeat(changes));
      assertEquals(Status.Code.FAILED_PRECONDITION, repeated.getStatus().getCode());

      // The leader no longer has the client's base, first because of the calls above.
      assertArrives(client, report("n1", 6, ""));
      control.stop("c1");
      control.start("c1");
      control.awaitLeader();
      assertArrives(client, report("n1", 7, ""));
    }
  }

  @Test
  void reportsArePagedUnlessTheCallerIsOfAnEarlierRelease() throws IOException {
    var nodes = new FakeNodes();
    try (var control = new TestControlPlane(folder, 1);
        var channels = new GrpcChannels();
        var n1 = new FakeStorageNode(nodes, "A");
        var n2 = new FakeStorageNode(nodes, "B")) {
      control.start("c1");
      control.awaitLeader();
      var client = control.client();
      for (var node : List.of(n1, n2)) {
        assertArrives(client, report(node.register(client).nodeId(), 1, "x".repeat(1 << 20)));
      }
      assertEquals(
          List.of("n1", "n2"),
          client.members().reports().stream().map(NodeReport::nodeId).toList());

      var stub =
          ControlPlaneServiceGrpc.newBlockingStub(
              channels.to(control.members.getFirst().serviceAddress()));
      assertEquals(
          1, stub.members(MembersRequest.newBuilder().setPaged(true).build()).getReportsCount());
      assertEquals(2, stub.members(MembersRequest.getDefaultInstance()).getReportsCount());
    }
  }

  private static void assertArrives(ControlPlaneClient client, NodeReport report) {
    Await.until(
        "a heartbeat is answered",
        () -> {
          try {
            client.heartbeat(report);
            return true;
          } catch (ControlPlaneUnavailableException timedOut) {
            return false;
          }
        });
    assertEquals(report.replicas(), client.members().reports().getLast().replicas());
  }

  private static NodeReport report(String nodeId, long index, String fault) {
    var replica =
        new ReplicaReport(
            1,
            "FOLLOWER",
            null,
            false,
            1,
            index,
            index,
            List.of(),
            0,
            true,
            1,
            Bytes.EMPTY,
            null,
            0,
            0,
            0,
            fault);
    return new NodeReport(nodeId, System.currentTimeMillis(), List.of(replica));
  }
}
