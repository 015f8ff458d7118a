package dev.stator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.service.MemberClient;
import dev.stator.proto.node.Registration;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member gets its own directory back after it has rejoined and voted with an empty one. */
@Slow
class ReturnedDirectoryTest {
  private static final List<String> ALL = List.of("c1", "c2", "c3");

  @TempDir Path folder;
  private TestControlPlane control;

  @BeforeEach
  void formCluster() throws IOException {
    control = new TestControlPlane(folder, 3);
    for (String id : ALL) {
      control.start(id);
    }
    awaitVoters();
  }

  @AfterEach
  void stopAll() {
    control.close();
  }

  @Test
  void itDoesNotHelpElectAMemberThatLacksWhatTheOtherDirectoryAcknowledged() throws Exception {
    rejoinEmpty("c1");
    control.stop("c2");
    String node = registerNode();
    control.stop("c1");
    control.stop("c3");

    control.start("c2");
    control.start("c1");
    Await.until(
        "a restricted vote or a leader",
        () -> control.member("c1").isOldCopy() || control.member("c2").leads());
    assertFalse(control.member("c2").leads());

    control.start("c3");
    awaitVoters();
    awaitRecorded("c1");
    Await.until("the node", () -> control.member("c1").image().nodes().containsKey(node));
    Await.until("the repair", () -> !control.member("c1").isOldCopy());
    control.stop("c3");
    registerNode();
  }

  @Test
  void itIsDetectedAlsoIfItStartsBeforeTheOtherMembers() throws Exception {
    rejoinEmpty("c1");
    ALL.forEach(control::stop);

    control.start("c1");
    control.start("c2");
    Await.until("a restricted vote", () -> control.member("c1").isOldCopy());
  }

  /** The copy listens on other ports, as if it were on another machine. */
  @Test
  void anEmptyMemberNeverDisplacesARunningOne() throws Exception {
    var self = TestControlPlane.newPeer("c1");
    for (boolean rejoins : List.of(false, true)) {
      var data = folder.resolve("copy-" + rejoins);
      var config = TestControlPlane.config(self, data, control.members, List.of(), rejoins);
      try (var copy = ControlPlane.start(config)) {
        var refusal = assertThrows(ExecutionException.class, () -> copy.joined().get());
        assertTrue(refusal.getMessage().contains("c1 is running at"), refusal.getMessage());
      }
    }
    awaitVoters();
  }

  @Test
  @Soak
  void twoMembersReturnAtOnce() throws Exception {
    rejoinEmpty("c1");
    rejoinEmpty("c2");
    String node = registerNode();
    Await.until("c3", () -> control.member("c3").image().nodes().containsKey(node));
    control.stop("c1");
    control.stop("c2");

    control.start("c1");
    control.start("c2");
    awaitVoters();
    awaitRecorded("c1");
    awaitRecorded("c2");
    assertTrue(control.member(control.awaitLeader()).image().nodes().containsKey(node));
  }

  @Test
  void aMemberWhoseRejoinWasInterruptedGetsItsVoteBack() throws Exception {
    control.stop("c1");
    try (var channels = new GrpcChannels()) {
      var client = new MemberClient("c1", channels::to);
      Await.until(
          "the removal of the vote",
          () -> {
            var greeting = client.greet(peer(control.awaitLeader()), "empty", true, false, false);
            return greeting.leads() && !greeting.votes();
          });
    }

    control.start("c1");
    awaitRecorded("c1");
    awaitVoters();

    // A lagging member may still name the other directory, which no longer restricts this one.
    Await.until(
        "the directory is marked as returned",
        () -> "true".equals(MemberFile.read(folder.resolve("c1")).get("returned")));
  }

  @Test
  @Soak
  void theDirectoriesReturnOneAtATimeAfterAnotherClusterHasFormed() throws Exception {
    String node = registerNode();
    String cluster = control.member("c1").image().clusterId();
    ALL.forEach(control::stop);
    for (String id : ALL) {
      control.start(id, folder.resolve(id + "-empty"));
    }
    awaitVoters();
    assertNotEquals(cluster, control.member("c1").image().clusterId());

    for (String id : ALL) {
      control.stop(id);
      control.start(id);
      control.awaitLeader();
    }
    awaitVoters();
    for (String id : ALL) {
      var member = control.member(id);
      Await.until("the node", () -> member.image().nodes().containsKey(node));
      assertEquals(cluster, member.image().clusterId());
      assertFalse(member.isOldCopy());
    }
  }

  private void rejoinEmpty(String id) throws Exception {
    control.stop(id);
    control.start(id, folder.resolve(id + "-empty"), true).joined().get();
    awaitVoters();
  }

  private void awaitVoters() {
    for (String id : ALL) {
      var member = control.member(id);
      Await.until(
          id + " is one of three voters",
          () ->
              member.notReadyBecause() == null
                  && member.voters().size() == 3
                  && member.admittedMembers().size() == 3);
    }
  }

  private void awaitRecorded(String id) throws IOException {
    String own = MemberFile.read(folder.resolve(id)).get("folder");
    try (var channels = new GrpcChannels()) {
      var client = new MemberClient(id, channels::to);
      Await.until(
          "the record of the directory of " + id,
          () ->
              client
                  .greet(peer(control.awaitLeader()), own, false, false, false)
                  .knownFolderId()
                  .equals(own));
    }
  }

  private Peer peer(String id) {
    return control.members.get(ALL.indexOf(id));
  }

  private String registerNode() throws IOException {
    String address = "127.0.0.1:" + TestPorts.reserve();
    var node = new Registration("", "", "r", "A", "127.0.0.1", address, address, "", "");
    var client = control.client();
    for (int attempt = 1; ; attempt++) {
      try {
        return client.register(node).nodeId();
      } catch (ControlPlaneUnavailableException e) {
        if (attempt == 5) {
          throw e;
        }
      }
    }
  }
}
