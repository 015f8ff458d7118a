package dev.stator.rpc.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.proto.node.NodeReport;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.HeartbeatReply;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class HeartbeatRetryTest {
  @Test
  void aRetriedHeartbeatCarriesTheTimeOfTheRetry() throws IOException {
    var times = new CopyOnWriteArrayList<Long>();
    var member =
        new ControlPlaneServiceGrpc.ControlPlaneServiceImplBase() {
          @Override
          public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatReply> reply) {
            times.add(request.getPhysicalMillis());
            reply.onError(
                (times.size() == 1 ? Status.UNAVAILABLE : Status.FAILED_PRECONDITION)
                    .asRuntimeException());
          }
        };
    try (var server = GrpcServer.start("127.0.0.1", 0, member);
        var channels = new GrpcChannels();
        var client = new ControlPlaneClient(List.of("127.0.0.1:" + server.port()), channels::to)) {
      // The first connection may take longer than a heartbeat's timeout.
      assertThrows(RefusedException.class, client::jobs);
      assertThrows(
          RefusedException.class, () -> client.heartbeat(new NodeReport("n1", 1_000, List.of())));
    }
    assertTrue(times.get(1) > times.get(0), times::toString);
  }

  @Test
  void aLeaderOfAnEarlierReleaseRefusesChangesAndGetsCompleteReports() throws IOException {
    var hadChanges = new CopyOnWriteArrayList<Boolean>();
    var member =
        new ControlPlaneServiceGrpc.ControlPlaneServiceImplBase() {
          @Override
          public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatReply> reply) {
            hadChanges.add(request.hasChanges());
            boolean earlierRelease = hadChanges.size() > 2;
            if (earlierRelease && !request.getNodeId().equals("n1")) {
              reply.onError(Status.FAILED_PRECONDITION.asRuntimeException());
              return;
            }
            reply.onNext(HeartbeatReply.newBuilder().setReportId(earlierRelease ? 0 : 7).build());
            reply.onCompleted();
          }
        };
    try (var server = GrpcServer.start("127.0.0.1", 0, member);
        var channels = new GrpcChannels();
        var client = new ControlPlaneClient(List.of("127.0.0.1:" + server.port()), channels::to)) {
      assertThrows(RefusedException.class, client::jobs);
      for (int i = 0; i < 4; i++) {
        client.heartbeat(new NodeReport("n1", 1_000, List.of()));
      }
    }
    assertEquals(List.of(false, true, true, false, false), hadChanges);
  }
}
