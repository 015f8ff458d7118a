package dev.stator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.proto.wire.GreetReply;
import dev.stator.proto.wire.GreetRequest;
import dev.stator.proto.wire.MemberServiceGrpc;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.GenerationHeader;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which answers show a starting member that it has used another directory since. */
class ReplacedDirectoryTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "first, false, 0, true",
    "joined, false, 0, false",
    "returned, false, 0, false",
    "joined, true, 0, true",
    "first, true, 7, false"
  })
  void onlyARecordThatMustBeLaterRestrictsTheVote(
      String directory, boolean peerLeads, long peerGeneration, boolean restricted)
      throws Exception {
    var peer =
        new MemberServiceGrpc.MemberServiceImplBase() {
          @Override
          public void greet(GreetRequest request, StreamObserver<GreetReply> observer) {
            observer.onNext(
                GreetReply.newBuilder().setLeads(peerLeads).setKnownFolderId("other").build());
            observer.onCompleted();
          }
        };
    try (var server =
        GrpcServer.start(
            "127.0.0.1", 0, GenerationHeader.rejectOlder(() -> peerGeneration, peer))) {
      var c1 = TestControlPlane.newPeer("c1");
      var c2 = new Peer("c2", "127.0.0.1:" + TestPorts.reserve(), "127.0.0.1:" + server.port());
      var members = List.of(c1, c2, TestControlPlane.newPeer("c3"));
      var config = TestControlPlane.config(c1, folder, members, List.of(), false);
      try (var data = MemberFolder.open(config)) {
        data.noteStarted();
        data.noteCluster("own");
        if (directory.equals("joined")) {
          data.noteJoins();
        } else if (directory.equals("returned")) {
          data.noteReturned();
        }
      }
      try (var member = ControlPlane.start(config)) {
        // On a slow machine the first call times out, and the member asks again after its start.
        Await.until("the restriction, if it is due", () -> !restricted || member.isOldCopy());
        assertEquals(restricted, member.isOldCopy());
      }
    }
  }
}
