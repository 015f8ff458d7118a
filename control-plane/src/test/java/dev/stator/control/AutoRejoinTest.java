package dev.stator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.proto.node.Registration;
import dev.stator.proto.wire.GreetReply;
import dev.stator.proto.wire.GreetRequest;
import dev.stator.proto.wire.MemberServiceGrpc;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.net.Hosts;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with --auto-rejoin, on real Raft and real gRPC. */
@Slow
class AutoRejoinTest {
  private static final List<String> ALL = List.of("c1", "c2", "c3");

  @TempDir Path folder;
  private final List<Peer> peers = new ArrayList<>();
  private final Map<String, MemberSupervisor> running = new HashMap<>();
  private final GrpcChannels channels = new GrpcChannels();

  @BeforeEach
  void reservePorts() throws IOException {
    for (String id : ALL) {
      peers.add(TestControlPlane.newPeer(id));
    }
  }

  @AfterEach
  void stopAll() {
    running.values().forEach(MemberSupervisor::close);
    channels.close();
  }

  @Test
  void allDirectoriesAreReplacedInTurn() throws Exception {
    formCluster();
    String cluster = member("c1").image().clusterId();
    var nodes = new ArrayList<String>();
    for (String id : ALL) {
      loseDisk(id);
      nodes.add(registerNode());
      if (id.equals("c2")) {
        var config = config(id);
        running.put(
            id, MemberSupervisor.start(config, () -> ControlPlane.startAwaitingRestore(config)));
      } else {
        start(id);
      }
      awaitReady(id);
      assertEquals(ALL, member(id).voters().stream().sorted().toList());
      assertTrue(isStarted(id));
      Await.until(id + " has joined", () -> supervisor(id).joined().toCompletableFuture().isDone());
    }
    for (String id : ALL) {
      Await.until("all nodes", () -> member(id).image().nodes().keySet().containsAll(nodes));
      assertEquals(cluster, member(id).image().clusterId());
    }
  }

  /** Only c1 and the lost disk of c3 have the node, so c2 and an empty c3 must elect no leader. */
  @Test
  void anEmptyMemberWaitsForBothOthers() throws Exception {
    formCluster();
    stop("c2");
    String node = registerNode();
    stop("c1");
    loseDisk("c3");

    start("c2");
    start("c3");
    awaitWaiting("c3", "needs a leader of cluster");
    assertFalse(member("c2").leads());
    assertUnused("c3");

    start("c1");
    awaitReady("c3");
    assertTrue(member("c3").image().nodes().containsKey(node));
  }

  @Test
  void emptyMajoritiesFormNoCluster() throws Exception {
    formCluster();
    String cluster = member("c1").image().clusterId();
    List.of("c2", "c3").forEach(this::stop);
    for (String id : List.of("c2", "c3")) {
      loseDisk(id);
      start(id);
    }
    for (String id : List.of("c2", "c3")) {
      awaitWaiting(id, "docs/operate/recovery/metadata.md");
      assertUnused(id);
    }

    // A surviving storage node calls the third empty member.
    ALL.forEach(this::stop);
    loseDisk("c1");
    start("c1");
    channels.setClusterId(() -> cluster);
    Await.until(
        "the refusal to form a cluster",
        () -> {
          new MemberProbe(channels::to, Await.TIMEOUT).describe(peer("c1").serviceAddress());
          return waitsFor("c1", "forms no cluster while processes of cluster " + cluster);
        });
    assertUnused("c1");
  }

  /** The first two members cannot tell whether the third has voted with an earlier directory. */
  @Test
  void aMemberThatMissesTheFirstElectionEntersAsALearner() throws Exception {
    start("c3", Duration.ofDays(1));
    start("c2");
    start("c1");
    ALL.forEach(this::awaitReady);
    assertEquals("true", MemberFile.read(folder.resolve("c3")).get("joins"));
    assertEquals(3, member("c3").voters().size());
  }

  @Test
  void anInterruptedRejoinIsRepeated() throws Exception {
    formCluster();
    String node = registerNode();
    loseDisk("c3");
    var config = config("c3");
    Rejoin rejoin;
    try (var first = ControlPlane.start(config)) {
      Await.until("the decision to rejoin", () -> first.rejoin() != null);
      rejoin = Objects.requireNonNull(first.rejoin());
      assertNotNull(first.notReadyBecause());
    }
    assertUnused("c3");
    try (var data = MemberFolder.open(config)) {
      data.noteRejoining(rejoin);
    }
    try (var learner = ControlPlane.start(config)) {
      learner.joined().get();
    }

    start("c3");
    awaitReady("c3");
    assertTrue(member("c3").image().nodes().containsKey(node));
    stop("c1");
    registerNode();
  }

  /** The copy lists its own address for the member, so only the leader can detect it. */
  @Test
  void aSecondProcessWithAMembersIdTakesNoVoteAway() throws Exception {
    formCluster();
    String id = ALL.stream().filter(each -> !member(each).leads()).findFirst().orElseThrow();
    supervisor(id).drain(Await.TIMEOUT); // It must never lead, because the copy does not call it.
    var self = TestControlPlane.newPeer(id);
    var listed = peers.stream().map(each -> each.id().equals(id) ? self : each).toList();
    var config = TestControlPlane.autoRejoinConfig(self, folder.resolve("copy"), listed);
    running.put("copy", MemberSupervisor.start(config, () -> ControlPlane.start(config)));
    awaitWaiting("copy", "from another process as member " + id);

    stop(id);
    awaitWaiting("copy", "does not reach this process at " + peer(id).serviceAddress());
    assertUnused("copy");
    for (String other : ALL) {
      assertTrue(other.equals(id) || member(other).voters().size() == 3);
    }
  }

  /** Such a leader has replicated to another process with this ID. */
  @Test
  void aVoteThatItsOwnLogDoesNotShowEndsNoRejoin() throws Exception {
    var voteRequests = new AtomicInteger();
    var leader =
        new MemberServiceGrpc.MemberServiceImplBase() {
          @Override
          public void greet(GreetRequest request, StreamObserver<GreetReply> observer) {
            voteRequests.addAndGet(request.getWantsVote() ? 1 : 0);
            observer.onNext(
                GreetReply.newBuilder()
                    .setLeads(true)
                    .setClusterId("cluster")
                    .setKnownFolderId(request.getFolderId())
                    .setVotes(request.getWantsVote())
                    .build());
            observer.onCompleted();
          }
        };
    try (var _ = GrpcServer.start("127.0.0.1", Hosts.portOf(peer("c1").serviceAddress()), leader)) {
      start("c3");
      Await.until("repeated requests", () -> voteRequests.get() > 3 || isStarted("c3"));
      assertFalse(isStarted("c3"));
      awaitWaiting("c3", "is rejoining");
    }
  }

  @Test
  void theFoundingDelayStartsOnceAllMembersAnswer() throws Exception {
    var delay = Duration.ofSeconds(3);
    start("c1", delay);
    start("c2", Duration.ofDays(1));
    long startNanos = System.nanoTime();
    Await.until("the first delay", () -> System.nanoTime() - startNanos > delay.toNanos());

    long answersNanos = System.nanoTime();
    start("c3", Duration.ofDays(1));
    Await.until("the log of c1", () -> member("c1").joined().isDone());
    assertTrue(System.nanoTime() - answersNanos >= delay.toNanos());
  }

  private boolean isStarted(String id) throws IOException {
    return "true".equals(MemberFile.read(folder.resolve(id)).get("started"));
  }

  private void formCluster() throws IOException {
    for (String id : ALL) {
      start(id);
    }
    ALL.forEach(this::awaitReady);
    Await.until("three directories", () -> member("c1").admittedMembers().size() == 3);
  }

  private ControlPlaneConfig config(String id) {
    return TestControlPlane.autoRejoinConfig(peer(id), folder.resolve(id), peers);
  }

  private void start(String id) throws IOException {
    start(id, Duration.ZERO);
  }

  private void start(String id, Duration foundingDelay) throws IOException {
    var config = config(id);
    running.put(
        id,
        MemberSupervisor.start(
            config, () -> ControlPlane.startWithFoundingDelay(config, foundingDelay)));
  }

  private void stop(String id) {
    var stopped = running.remove(id);
    if (stopped != null) {
      stopped.close();
    }
  }

  private void loseDisk(String id) throws IOException {
    stop(id);
    DurableFile.delete(folder.resolve(id));
  }

  private Peer peer(String id) {
    return peers.get(ALL.indexOf(id));
  }

  private MemberSupervisor supervisor(String id) {
    return Objects.requireNonNull(running.get(id));
  }

  private ControlPlane member(String id) {
    return supervisor(id).member();
  }

  private void awaitReady(String id) {
    Await.until(id + " is ready", () -> supervisor(id).notReadyBecause() == null);
  }

  private void awaitWaiting(String id, String reason) {
    Await.until(id + " reports: " + reason, () -> waitsFor(id, reason));
  }

  private boolean waitsFor(String id, String reason) {
    return String.valueOf(supervisor(id).notReadyBecause()).contains(reason);
  }

  private void assertUnused(String id) throws IOException {
    assertFalse(Files.exists(folder.resolve(id).resolve("raft")));
    assertNull(MemberFile.read(folder.resolve(id)).get("joins"));
  }

  private String registerNode() throws IOException {
    String address = "127.0.0.1:" + TestPorts.reserve();
    var node = new Registration("", "", "r", "A", "127.0.0.1", address, address, "", "");
    var addresses = peers.stream().map(Peer::serviceAddress).toList();
    var nodeId = new AtomicReference<>("");
    try (var client = new ControlPlaneClient(addresses, channels::to)) {
      Await.until(
          "the registration",
          () -> {
            try {
              nodeId.set(client.register(node).nodeId());
              return true;
            } catch (ControlPlaneUnavailableException e) {
              return false;
            }
          });
    }
    return Objects.requireNonNull(nodeId.get());
  }
}
