package dev.stator.admin.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.admin.AdminClient;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.cluster.ImageChunks;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.JobsReply;
import dev.stator.proto.wire.JobsRequest;
import dev.stator.proto.wire.MapUpdate;
import dev.stator.proto.wire.MembersReply;
import dev.stator.proto.wire.MembersRequest;
import dev.stator.proto.wire.WatchRequest;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.health.Finding;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OlderControlPlaneTest {
  /** Has only calls that release 0.1.0 has. */
  private static final class OldMember extends ControlPlaneServiceGrpc.ControlPlaneServiceImplBase {
    volatile String address = "";

    @Override
    public void watch(WatchRequest request, StreamObserver<MapUpdate> updates) {
      var image = new ClusterImage("old", 1, Map.of(), new TreeMap<>(), Map.of(), Map.of(), 0);
      updates.onNext(MapUpdate.newBuilder().setImage(new ImageChunks(image).next()).build());
    }

    @Override
    public void jobs(JobsRequest request, StreamObserver<JobsReply> observer) {
      observer.onNext(JobsReply.getDefaultInstance());
      observer.onCompleted();
    }

    @Override
    public void members(MembersRequest request, StreamObserver<MembersReply> observer) {
      var reply = MembersReply.newBuilder().setClusterId("old").setLeader("c1");
      reply
          .addMembersBuilder()
          .setMemberId("c1")
          .setServiceAddress(address)
          .setRaftAddress("127.0.0.1:1");
      observer.onNext(reply.build());
      observer.onCompleted();
    }
  }

  @Test
  void theStatusShowsAMemberThatCannotDescribeItself() throws Exception {
    var member = new OldMember();
    try (var server = GrpcServer.start("127.0.0.1", 0, member);
        var admin = new AdminClient(List.of("127.0.0.1:" + server.port()))) {
      member.address = "127.0.0.1:" + server.port();

      var report = StatusReport.collect(admin);

      assertEquals("c1 (leader)", report.controlPlane());
      assertEquals(
          List.of("The cluster has no partitions yet. Nodes by zone: {}."),
          report.health().problems().stream().map(Finding::message).toList());
    }
  }
}
