package dev.stator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.stator.control.service.MemberClient;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.proto.node.Registration;
import dev.stator.proto.wire.GreetReply;
import dev.stator.proto.wire.GreetRequest;
import dev.stator.proto.wire.JoinMemberRequest;
import dev.stator.proto.wire.MemberServiceGrpc;
import dev.stator.proto.wire.MembershipServiceGrpc;
import dev.stator.proto.wire.MetadataBackupServiceGrpc;
import dev.stator.proto.wire.RestoreChunk;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.ClusterHeader;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.GenerationHeader;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Members that recover without an operator, with real Raft and real gRPC. */
@Slow
@Execution(ExecutionMode.CONCURRENT)
class MemberRecoveryTest {
  @TempDir Path folder;

  @Test
  void theFirstMemberRejoinsAfterLosingItsDiskAndAfterLosingItsLog() throws Exception {
    var c1 = TestControlPlane.newPeer("c1");
    var c2 = TestControlPlane.newPeer("c2");
    var c3 = TestControlPlane.newPeer("c3");
    var config = alone(c1);
    try (var control = new TestControlPlane(folder, 0)) {
      var members = List.of(control.startAlone(c1), control.join(c2, c1), control.join(c3, c1));
      Await.until(
          "three voters", () -> members.stream().allMatch(MemberRecoveryTest::isOneOfThree));
      String clusterId = control.member("c1").image().clusterId();
      control.stop("c1");

      DurableFile.delete(config.data());
      try (var first = MemberSupervisor.start(config, () -> ControlPlane.start(config))) {
        Await.until("the rejoin", () -> isOneOfThree(first.member()));
        assertEquals(clusterId, first.member().image().clusterId());
        control.stop("c3");
        Await.until("a commit that needs c1", () -> registers(control, c2));
      }

      Await.until("c2 to lose its majority", () -> !control.member("c2").leads());
      DurableFile.delete(config.data().resolve("raft/log"));
      try (var first = MemberSupervisor.start(config, () -> ControlPlane.start(config))) {
        assertTrue(first.notReadyBecause().contains("is damaged"), first.notReadyBecause());
        assertNull(first.member().rejoin(), "c2 alone is no majority");
        control.join(c3, c1);
        Await.until("the second rejoin", () -> isOneOfThree(first.member()));
        assertFalse(first.member().image().nodes().isEmpty());
      }
    }
  }

  @Test
  void anInterruptedRejoinStartsAgainWithAnotherDirectoryIdAndNoLog() throws Exception {
    var config = alone(TestControlPlane.newPeer("c1"));
    var log = config.data().resolve("raft");
    String attempt;
    try (var data = MemberFolder.open(config)) {
      data.noteRejoining(new Rejoin("cluster", 0, ControlPlaneMembers.NONE));
      data.noteStarted();
      Files.createDirectory(log);
      attempt = data.folderId();
    }
    try (var data = MemberFolder.open(config)) {
      assertFalse(data.started());
      assertNotEquals(attempt, data.folderId());
      assertTrue(Files.exists(log), "the log is kept until the leader admits the member");
      data.noteStarted();
      assertFalse(Files.exists(log));
      attempt = data.folderId();
      data.noteRejoined();
    }
    try (var data = MemberFolder.open(config)) {
      assertTrue(data.started());
      assertEquals(attempt, data.folderId());
    }
  }

  @Test
  void theLogIsKeptUntilTheLeaderOfTheSameClusterHasTakenTheVote() throws Exception {
    var cluster = new AtomicReference<>("other");
    var votes = new AtomicBoolean();
    var calls = new AtomicLong();
    var leader =
        new MemberServiceGrpc.MemberServiceImplBase() {
          @Override
          public void greet(GreetRequest request, StreamObserver<GreetReply> observer) {
            observer.onNext(
                GreetReply.newBuilder()
                    .setLeads(true)
                    .setKnownFolderId(request.getFolderId())
                    .setVotes(votes.get())
                    .build());
            observer.onCompleted();
          }
        };
    var services =
        ClusterHeader.check(
            () -> {
              calls.incrementAndGet();
              return cluster.get();
            },
            leader);
    try (var server = GrpcServer.start("127.0.0.1", 0, services)) {
      var c1 = TestControlPlane.newPeer("c1");
      var c2 = new Peer("c2", "127.0.0.1:" + TestPorts.reserve(), "127.0.0.1:" + server.port());
      var members = List.of(c1, c2, TestControlPlane.newPeer("c3"));
      var config = TestControlPlane.config(c1, folder, members, List.of(), false);
      try (var data = MemberFolder.open(config)) {
        data.noteRejoining(new Rejoin("own", 0, ControlPlaneMembers.NONE));
      }
      var log = Files.createDirectories(folder.resolve("raft/earlier"));
      try (var _ = ControlPlane.start(config)) {
        Await.until("greetings", () -> calls.get() > 4 || Files.notExists(log));
        assertTrue(Files.exists(log), "the leader belongs to another cluster");

        votes.set(true);
        cluster.set("own");
        calls.set(0);
        Await.until("more greetings", () -> calls.get() > 4 || Files.notExists(log));
        assertTrue(Files.exists(log), "the member still votes");

        votes.set(false);
        Await.until("the deletion of the log", () -> Files.notExists(log));
      }
    }
  }

  @Test
  void theClusterThatAMemberLeavesCanBeStartedAgain() throws Exception {
    var c1 = TestControlPlane.newPeer("c1");
    String clusterId;
    try (var member = ControlPlane.start(alone(c1))) {
      Await.until("the cluster", () -> member.notReadyBecause() == null);
      clusterId = member.image().clusterId();
    }
    try (var data = MemberFolder.open(alone(c1))) {
      data.noteCluster(clusterId);
      data.noteRejoining(new Rejoin("other", 7, ControlPlaneMembers.NONE));
      data.noteStarted();
      assertEquals(7, data.generation());
    }
    var kept = alone(c1).data().resolve("abandoned").resolve(clusterId);
    try (var member =
        ControlPlane.start(TestControlPlane.config(c1, kept, List.of(), List.of(), false))) {
      Await.until("the kept cluster", () -> member.notReadyBecause() == null);
      assertEquals(clusterId, member.image().clusterId());
    }
  }

  @Test
  void aMemberFromBeforeARestoreCannotRejoinAndStops() throws Exception {
    var c1 = TestControlPlane.newPeer("c1");
    var c2 = TestControlPlane.newPeer("c2");
    var members = List.of(c1, c2, TestControlPlane.newPeer("c3"));
    var restored = TestControlPlane.config(c1, folder.resolve("c1"), members, List.of(), false);
    var old = TestControlPlane.config(c2, folder.resolve("c2"), members, List.of(), false);
    try (var restoredData = MemberFolder.open(restored);
        var oldData = MemberFolder.open(old)) {
      restoredData.noteCluster("own");
      restoredData.noteAdmitted(7);
      oldData.noteRejoining(new Rejoin("own", 0, ControlPlaneMembers.NONE));
    }
    try (var _ = ControlPlane.start(restored);
        var channels = new GrpcChannels()) {
      assertEquals("own", greet(channels, c1, 7).clusterId());
      assertThrows(IOException.class, () -> greet(channels, c1, 0));
      try (var member = ControlPlane.start(old)) {
        var rejected = member.rejected().toCompletableFuture();
        Await.until("the rejection", rejected::isDone);
        var replaced = rejected.exceptionNow();
        assertTrue(
            replaced.getMessage().contains("before a metadata restore"), replaced.toString());
      }
    }
  }

  private static MemberClient.Greeting greet(GrpcChannels channels, Peer member, long generation)
      throws IOException {
    return new MemberClient(
            "c2", address -> GenerationHeader.attach(channels.to(address), generation))
        .greet(member, "folder", true, true, false);
  }

  @Test
  void anUploadThatWasDamagedOnDiskIsNotRestored() throws Exception {
    var config = alone(TestControlPlane.newPeer("c1"));
    try (var member = ControlPlane.startAwaitingRestore(config);
        var channels = new GrpcChannels()) {
      var upload =
          MetadataBackupServiceGrpc.newBlockingV2Stub(channels.to(member.serviceAddress()))
              .restoreMetadata();
      upload.write(RestoreChunk.newBuilder().setData(ByteString.copyFromUtf8("sent")).build());
      var file = config.data().resolve("metadata.upload");
      Await.until("the upload", () -> Files.exists(file) && Files.size(file) == 4);
      Files.writeString(file, "lent");
      upload.halfClose();
      var refusal = assertThrows(StatusException.class, upload::read);
      assertTrue(
          refusal.getMessage().contains("differs from what was uploaded"), refusal.toString());
    }
  }

  @Test
  void aFullDiskIsRetriedWithoutALimitAndAnotherFaultFailsLiveness() throws Exception {
    var config = alone(TestControlPlane.newPeer("c1"));
    var fault = new AtomicReference<IOException>();
    MemberSupervisor.Start start =
        () -> {
          if (fault.get() != null) {
            throw fault.get();
          }
          return ControlPlane.start(config);
        };
    try (var supervisor = new MemberSupervisor(config, start)) {
      Await.until("the cluster", () -> supervisor.notReadyBecause() == null);
      String clusterId = supervisor.member().image().clusterId();
      fault.set(new IOException("No space left on device"));
      failRepeatedly(supervisor, fault.get());
      assertNull(supervisor.notAliveBecause());
      assertTrue(supervisor.notReadyBecause().contains("No space left"));

      fault.set(null);
      supervisor.check();
      Await.until("the restart", () -> supervisor.notReadyBecause() == null);
      assertEquals(clusterId, supervisor.member().image().clusterId());

      fault.set(new IOException("Input/output error"));
      failRepeatedly(supervisor, fault.get());
      assertNotNull(supervisor.notAliveBecause());
    }
    DurableFile.delete(config.data().resolve("raft/log"));
    assertThrows(DamagedFileException.class, () -> ControlPlane.start(config));
  }

  @Test
  void onlyAnEmptyClusterIsHeldAndOnlyWhileTheOtherOneCalls() throws Exception {
    var nanos = new AtomicLong();
    var empty = new AtomicReference<>("");
    var check = new FoundingCheck(new Peer("c1", "h:1", "h:2"), empty::get, nanos::get);
    var service = new MembershipServiceGrpc.MembershipServiceImplBase() {};
    try (var server = GrpcServer.start("127.0.0.1", 0, check.checkAll(service));
        var earlier = new GrpcChannels();
        var fresh = new GrpcChannels()) {
      String address = "127.0.0.1:" + server.port();
      earlier.setClusterId(() -> "earlier");
      announce(earlier, address, "1 c1,h:1,h:2,VOTER");
      assertNull(check.notReadyBecause());
      assertNull(check.rejoin());

      empty.set("new");
      announce(earlier, address, "1 c1,other:1,other:2,VOTER");
      announce(earlier, address, "1 c1,h:1,h:2,REMOVED");
      assertNull(check.rejoin());
      assertEquals(Status.Code.UNAVAILABLE, join(fresh, address));
      nanos.addAndGet(FoundingCheck.SILENCE_MAX.toNanos() + 1);
      assertEquals(Status.Code.UNIMPLEMENTED, join(fresh, address));

      announce(earlier, address, "1 c1,h:1,h:2,VOTER");
      assertEquals("earlier", check.rejoin().clusterId());
      assertEquals(7, check.rejoin().generation());
    }
  }

  @Test
  void anEmptyMemberThatAClusterCallsKeepsTheOthersFromFormingOne() throws Exception {
    var c1 = TestControlPlane.newPeer("c1");
    var members = List.of(c1, TestControlPlane.newPeer("c2"), TestControlPlane.newPeer("c3"));
    try (var _ =
            ControlPlane.start(TestControlPlane.config(c1, folder, members, List.of(), false));
        var survivor = new GrpcChannels();
        var empty = new GrpcChannels()) {
      Await.until("an answer", () -> isGreetedAs(true, empty, c1));

      survivor.setClusterId(() -> "earlier");
      Await.until(
          "the refusal",
          () -> {
            new MemberProbe(survivor::to, Await.TIMEOUT).describe(c1.serviceAddress());
            return isGreetedAs(false, empty, c1);
          });
    }
  }

  private static boolean isGreetedAs(boolean fresh, GrpcChannels channels, Peer member) {
    try {
      return greet(channels, member, 0).fresh() == fresh;
    } catch (IOException timeout) {
      return false;
    }
  }

  private static void announce(GrpcChannels channels, String address, String members) {
    var channel =
        FoundingCheck.announce(
            GenerationHeader.attach(channels.to(address), 7), ControlPlaneMembers.parse(members));
    new MemberProbe(_ -> channel, Await.TIMEOUT).describe(address);
  }

  private static Status.Code join(GrpcChannels channels, String address) {
    var stub = MembershipServiceGrpc.newBlockingStub(channels.to(address));
    var request = JoinMemberRequest.getDefaultInstance();
    return assertThrows(StatusRuntimeException.class, () -> stub.joinMember(request))
        .getStatus()
        .getCode();
  }

  private static void failRepeatedly(MemberSupervisor supervisor, IOException fault) {
    supervisor.member().stopReplica(fault);
    for (int i = 0; i < MemberSupervisor.FAILURES_MAX; i++) {
      supervisor.check();
    }
  }

  private ControlPlaneConfig alone(Peer self) {
    return TestControlPlane.config(self, folder.resolve(self.id()), List.of(), List.of(), false);
  }

  private static boolean isOneOfThree(ControlPlane member) {
    return member.voters().size() == 3 && member.notReadyBecause() == null;
  }

  private static boolean registers(TestControlPlane control, Peer via) throws IOException {
    String address = "127.0.0.1:" + TestPorts.reserve();
    try {
      control
          .client(List.of(via))
          .register(new Registration("", "", "r", "A", "127.0.0.1", address, address, "", ""));
      return true;
    } catch (ControlPlaneUnavailableException e) {
      return false;
    }
  }
}
