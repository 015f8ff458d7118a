package dev.stator.replication.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.memory.TestMemory;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Calls to a name that first resolves to an old address. */
class MovedRaftPeerTest {
  private static final String OLD_IP = "127.0.0.2";
  private static final String NEW_IP = "127.0.0.3";
  private static final ClusterCheck OURS = new ClusterCheck(() -> "ours");

  private final Closing closing = new Closing();
  private final int port;
  private final PeerClient client;
  private volatile String published = OLD_IP;

  MovedRaftPeerTest() throws IOException {
    port = TestPorts.reserve();
    var resolver = new HostResolver(_ -> List.of(InetAddress.ofLiteral(published)));
    client = closing.add(new PeerClient(Duration.ofHours(1), Security.NONE, OURS, resolver));
    serve(NEW_IP, OURS.addTo(replying(NEW_IP)));
  }

  @BeforeAll
  static void requireAddresses() {
    Prerequisites.loopbackAddresses(OLD_IP, NEW_IP);
  }

  @AfterEach
  void close() {
    closing.close();
  }

  @Test
  void aConnectionToAnotherNodeIsNotKept() throws IOException {
    serve(OLD_IP, OURS.addTo((_, _) -> CompletableFuture.failedFuture(new IOException("not n1"))));
    assertTrue(call().contains("not n1"));
    published = NEW_IP;
    awaitNewAddress();
  }

  @Test
  void aCallOnASilentConnectionEndsWhenTheNameChanges() throws IOException {
    serve(
        OLD_IP,
        OURS.addTo((_, _) -> {
          published = NEW_IP;
          return new CompletableFuture<>();
        }));
    var reply = CompletableFuture.runAsync(this::awaitNewAddress, Thread::startVirtualThread);
    Await.until("the call has ended", reply::isDone);
    reply.join();
  }

  @Test
  void aSilentLaneEndsWhenTheNameChanges() throws IOException {
    serve(OLD_IP, OURS.addTo((_, _) -> new CompletableFuture<>()));
    var silent = LaneCall.start(LaneCall.open(client, "node1:" + port), 1, new byte[0]);
    published = NEW_IP;
    assertTrue(silent.failure().contains("the lane has ended"));
    var next = LaneCall.start(LaneCall.open(client, "node1:" + port), 1, new byte[0]);
    assertEquals(NEW_IP, new String(next.reply(), UTF_8));
  }

  @Test
  void aMemberOfAnotherClusterGetsNoRequest() throws IOException {
    serve(OLD_IP, new ClusterCheck(() -> "theirs").addTo(replying(OLD_IP)));
    assertEquals("node1:" + port + " leads to a process of cluster theirs", call());
  }

  @Test
  void anEarlierReleaseThatRefusesTheClusterCheckIsCalled() throws IOException {
    serve(OLD_IP, replying(OLD_IP));
    assertEquals(OLD_IP, call());
  }

  private static PeerServer.Service replying(String reply) {
    return (kind, _) ->
        kind == 1
            ? CompletableFuture.completedFuture(reply.getBytes(UTF_8))
            : CompletableFuture.failedFuture(new IOException("unknown kind"));
  }

  private void serve(String ip, PeerServer.Service service) throws IOException {
    closing.add(PeerServer.start(ip + ":" + port, service, TestMemory.ample().receiving()));
  }

  private void awaitNewAddress() {
    Await.until("the new address answers", () -> call().equals(NEW_IP));
  }

  /** Returns the reply, or the message of the failure. */
  private String call() {
    try {
      return new String(client.call("node1:" + port, 1, new byte[0], () -> {}), UTF_8);
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
