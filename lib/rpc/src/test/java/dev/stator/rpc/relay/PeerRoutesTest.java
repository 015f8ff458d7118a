package dev.stator.rpc.relay;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ItemServiceGrpc;
import dev.stator.proto.wire.NodeRelayServiceGrpc;
import dev.stator.proto.wire.NodeServiceGrpc;
import dev.stator.proto.wire.ProposeCommandRequest;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.proto.wire.StorageReplyMessage;
import dev.stator.proto.wire.TunnelChunk;
import dev.stator.rpc.node.ItemClient;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.grpc.RpcCaller;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A router reaches n1 over a faulty link. n2 can relay, and n3 is of an earlier release. */
@Slow
class PeerRoutesTest {
  @TempDir Path temp;

  private final Closing closing = new Closing();
  private final Set<String> callerRoles = ConcurrentHashMap.newKeySet();
  private final AtomicInteger tunnels = new AtomicInteger();
  private GrpcServer target;
  private GrpcServer relay;
  private FaultyLink link;
  private GrpcChannels channels;
  private PeerRoutes routes;
  private volatile Map<String, String> servers;

  private void start(Security router, Security node) throws IOException {
    // The target needs no relay service either.
    create(router, node, new NodeServiceGrpc.NodeServiceImplBase() {});
    routes.start(() -> servers);
  }

  private void create(Security router, Security node, BindableService ofTarget) throws IOException {
    target = closing.add(GrpcServer.start("127.0.0.1", 0, node, new Echo(), ofTarget));
    link = closing.add(new FaultyLink(target.port()));
    var endpoint =
        new RelayEndpoint(
            RelayService.NODES, closing.add(new GrpcChannels(node)), addressOf(target)::equals);
    relay =
        closing.add(
            GrpcServer.start(
                "127.0.0.1",
                0,
                node,
                () -> ServerInterceptors.intercept(endpoint, new AroundFaultyLink())));
    var old = closing.add(GrpcServer.start("127.0.0.1", 0, node, new Echo()));
    channels = closing.add(new GrpcChannels(router));
    routes = closing.add(new PeerRoutes(RelayService.NODES, channels, true, Duration.ofMillis(5)));
    servers = Map.of(link.address(), "n1", addressOf(relay), "n2", addressOf(old), "n3");
  }

  private static String addressOf(GrpcServer server) {
    return "127.0.0.1:" + server.port();
  }

  @AfterEach
  void stop() {
    closing.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aOneWayCutEndsWaitingCallsAndIsBypassedUntilItIsRepaired(boolean requests) throws Exception {
    start(Security.NONE, Security.NONE);
    awaitEcho(10);
    link.dropsRequests = requests;
    link.dropsReplies = !requests;
    assertInstanceOf(StorageReply.Unavailable.class, call(channels.to(link.address()), "lost"));
    awaitEcho(5 << 20);
    assertTrue(routes.shouldAvoid(link.address()));

    link.repair();
    Await.until(
        "the direct link is used",
        () -> routes.relayedChannel(link.address()) == null && routes.problems().isEmpty());
    awaitEcho(10);
  }

  /** The server answers a ping through the relay, and stalls when the next one arrives. */
  @Test
  void aServerThatStallsIsNotTakenForOneBehindACutLink() throws Exception {
    var pings = new ConcurrentHashMap<Object, Integer>();
    var stalling =
        new ServerInterceptor() {
          @Override
          public <Q, R> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            var connection = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            return pings.merge(connection, 1, Integer::sum) % 2 == 1
                ? next.startCall(call, headers)
                : new ServerCall.Listener<>() {};
          }
        };
    var answers = new NodeRelayServiceGrpc.NodeRelayServiceImplBase() {};
    create(Security.NONE, Security.NONE, () -> ServerInterceptors.intercept(answers, stalling));
    link.dropsRequests = true;
    routes.start(() -> servers);

    Await.until(
        "a second round has begun", () -> pings.values().stream().anyMatch(count -> count > 2));
    assertNull(routes.relayedChannel(link.address()));
  }

  @Test
  void aSlowLinkIsBypassedAndReported() throws Exception {
    start(Security.NONE, Security.NONE);
    awaitEcho(10);
    link.replyDelay = Duration.ofMillis(650);
    awaitProblem(LinkProblem.Kind.SLOW, "n2");
    awaitEcho(10);
  }

  @Test
  void aRelayWhoseOwnLinkBecomesSlowIsReplaced() throws Exception {
    start(Security.NONE, Security.NONE);
    var toRelay = closing.add(new FaultyLink(relay.port()));
    servers = Map.of(link.address(), "n1", toRelay.address(), "n4");
    link.close();
    awaitProblem(LinkProblem.Kind.UNREACHABLE, "n4");
    servers = Map.of(link.address(), "n1", toRelay.address(), "n4", addressOf(relay), "n2");
    toRelay.replyDelay = Duration.ofMillis(650);
    awaitProblem(LinkProblem.Kind.UNREACHABLE, "n2");
  }

  @Test
  void aRelayedCallerKeepsItsOwnRole() throws Exception {
    var directory = SecurityDirectory.create(temp.resolve("security"));
    start(directory.open(ProcessRole.ROUTER), directory.open(ProcessRole.STORAGE_NODE));
    link.close();
    awaitProblem(LinkProblem.Kind.UNREACHABLE, "n2");
    awaitEcho(1 << 20);
    assertEquals(Set.of("ROUTER"), callerRoles);
    Await.until(
        "an RPC of storage nodes is denied",
        () -> {
          var stub = NodeServiceGrpc.newBlockingStub(routes.to(link.address()));
          var failure =
              assertThrows(
                  StatusRuntimeException.class,
                  () -> stub.shipIndexRows(ProposeCommandRequest.getDefaultInstance()));
          return failure.getStatus().getCode() == Status.Code.PERMISSION_DENIED;
        });

    relay.close();
    awaitProblem(LinkProblem.Kind.UNREACHABLE, null);
  }

  @Test
  void aRelayConnectsOnlyToItsPeers() throws Exception {
    start(Security.NONE, Security.NONE);
    String stranger = addressOf(closing.add(GrpcServer.start("127.0.0.1", 0, new Echo())));
    var carrier = channels.to(addressOf(relay));
    try (var tunnel =
        channels.tunnel(
            stranger, received -> RelayService.NODES.dial(carrier, stranger, received))) {
      assertInstanceOf(StorageReply.Unavailable.class, call(tunnel.channel(), "text"));
    }
    assertEquals(Set.of(), callerRoles);
  }

  @Test
  void fewTunnelsAreOpenedToAServerThatIsDown() throws Exception {
    start(Security.NONE, Security.NONE);
    servers = Map.of(addressOf(relay), "n2");
    Await.until("n1 is not probed", () -> !routes.nameOf(link.address()).equals("n1"));
    link.close();
    target.close();
    tunnels.set(0);

    var down = new PeerLink(routes, link.address());
    for (int i = 0; i < 200; i++) {
      down.relayedChannel();
      down.tick();
    }
    down.closeTunnel();

    assertEquals(LinkProblem.Kind.UNREACHABLE, down.problem().kind());
    assertTrue(tunnels.get() < 25, tunnels + " tunnels");
  }

  @Test
  void aLinkSleepsOnlyWhileItIsUnusedAndHealthy() throws Exception {
    start(Security.NONE, Security.NONE);
    var peer = new PeerLink(routes, link.address());
    closing.add(peer::closeTunnel);
    var wakeups = new AtomicInteger();
    Runnable wake = wakeups::incrementAndGet;
    Await.until("the link sleeps", () -> sleepsWithin(peer, 100, wake));

    peer.relayedChannel();
    assertEquals(1, wakeups.get());
    assertFalse(sleepsWithin(peer, 8, wake));
    Await.until("the link sleeps again", () -> sleepsWithin(peer, 100, wake));

    link.close();
    target.close();
    assertFalse(sleepsWithin(peer, 40, wake));
    assertEquals(LinkProblem.Kind.UNREACHABLE, peer.problem().kind());
  }

  private static boolean sleepsWithin(PeerLink peer, int ticks, Runnable wake) {
    for (int i = 0; i < ticks; i++) {
      peer.tick();
      if (peer.trySleep(wake)) {
        return true;
      }
    }
    return false;
  }

  private void awaitProblem(LinkProblem.Kind kind, String through) {
    Await.until(
        kind + " through " + through,
        () ->
            routes.problems().stream()
                .anyMatch(each ->
                    each.peer().equals("n1")
                        && each.kind() == kind
                        && Objects.equals(each.relay(), through)));
  }

  private void awaitEcho(int length) {
    String text = "0123456789".repeat(length / 10);
    Await.until(
        "n1 answers",
        () -> call(routes.to(link.address()), text).equals(new StorageReply.NotLeader(text)));
  }

  private static StorageReply call(Channel channel, String text) {
    return assertDoesNotThrow(() ->
        new ItemClient(channel, Duration.ofHours(1))
            .call(new StorageCall.Write(1, Bytes.utf8(text))));
  }

  /** Returns a write's bytes as the leader's name. */
  private final class Echo extends ItemServiceGrpc.ItemServiceImplBase {
    @Override
    public StreamObserver<CallBatch> exchange(StreamObserver<ReplyBatch> replies) {
      callerRoles.add(RpcCaller.role() == null ? "none" : RpcCaller.role().name());
      return new StreamObserver<>() {
        @Override
        public void onNext(CallBatch batch) {
          var reply =
              StorageReplyMessage.newBuilder()
                  .setCall(1)
                  .setNotLeaderBytes(batch.getCalls(0).getWrite());
          replies.onNext(ReplyBatch.newBuilder().addReplies(reply).build());
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {
          replies.onCompleted();
        }
      };
    }
  }

  /** Gives the relay a working link to n1. */
  private final class AroundFaultyLink implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
        @Override
        @SuppressWarnings("unchecked")
        public void onMessage(Q message) {
          if (message instanceof TunnelChunk first && !first.getTarget().isEmpty()) {
            tunnels.incrementAndGet();
          }
          super.onMessage(
              message instanceof TunnelChunk chunk && chunk.getTarget().equals(link.address())
                  ? (Q) chunk.toBuilder().setTarget(addressOf(target)).build()
                  : message);
        }
      };
    }
  }

  @Test
  void amongManyServersOnlyASampleIsConsideredAsRelay() throws Exception {
    var many = new HashMap<String, String>();
    for (int i = 0; i < 300; i++) {
      many.put("n" + i + ".invalid:1", "n" + i);
    }
    // No ping is due during the test.
    routes =
        closing.add(
            new PeerRoutes(
                RelayService.NODES, closing.add(new GrpcChannels()), false, Duration.ofDays(1)));
    routes.start(() -> many);
    Await.until(
        "the links exist",
        () ->
            many.keySet().stream().allMatch(target -> routes.relaysFor(target, true).size() >= 15));
    assertEquals(16, routes.relaysFor("other.invalid:1", true).size());
  }
}
