package dev.stator.replication.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.memory.BufferPool;
import dev.stator.replication.memory.LogMemory;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls that share a connection: none waits for another, and all fail when it ends. */
class LaneTest {
  private static final int ECHO = 1;
  private static final int LATE = 2;
  private static final int BLOCKING = 3;
  private static final byte[] HELLO = {1, 2, 3};
  private static final String OPEN = "00000000fe";

  private final Closing closing = new Closing();
  private final CompletableFuture<byte[]> unblocked = new CompletableFuture<>();
  private final MemoryAccount account = new MemoryAccount(1 << 30);
  private final BufferPool memory = new LogMemory(account, 16 << 20).receiving();
  private final PeerClient client = closing.add(new PeerClient(Duration.ofHours(1)));
  private final PeerServer server;
  private final String address;

  LaneTest() throws IOException {
    server = closing.add(PeerServer.start("127.0.0.1:0", this::answer, memory));
    address = "127.0.0.1:" + server.address().getPort();
  }

  private CompletableFuture<byte[]> answer(int kind, byte[] request) throws IOException {
    return switch (kind) {
      case ECHO -> CompletableFuture.completedFuture(request);
      case LATE -> unblocked;
      case BLOCKING -> CompletableFuture.completedFuture(unblocked.join());
      default -> throw new IOException("unknown kind");
    };
  }

  @AfterEach
  void close() {
    unblocked.complete(HELLO);
    closing.close();
  }

  @Test
  void lateAndBlockedCallsDelayNoOther() {
    var lane = LaneCall.open(client, address);
    var late = LaneCall.start(lane, LATE, HELLO);
    var blocked = LaneCall.start(lane, BLOCKING, HELLO);
    var alsoBlocked = LaneCall.start(lane, BLOCKING, HELLO);
    assertArrayEquals(HELLO, LaneCall.start(lane, ECHO, HELLO).reply());
    Futures.get(late.slow);
    assertFalse(late.outcome.isDone() || blocked.outcome.isDone());

    unblocked.complete(new byte[] {9});
    for (var call : List.of(late, blocked, alsoBlocked)) {
      assertArrayEquals(new byte[] {9}, call.reply());
    }
    assertArrayEquals(HELLO, LaneCall.start(lane, ECHO, HELLO).reply());
  }

  @Test
  void theProxySettingsOfTheJvmAreIgnored() {
    var original = ProxySelector.getDefault();
    var askedPorts = new CopyOnWriteArrayList<Integer>();
    ProxySelector.setDefault(
        new ProxySelector() {
          @Override
          public List<Proxy> select(URI uri) {
            askedPorts.add(uri.getPort());
            return original.select(uri);
          }

          @Override
          public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {}
        });
    try {
      assertArrayEquals(HELLO, LaneCall.start(LaneCall.open(client, address), ECHO, HELLO).reply());
    } finally {
      ProxySelector.setDefault(original);
    }
    assertFalse(askedPorts.contains(server.address().getPort()));
  }

  @Test
  void aBlockedCallbackDelaysNoOtherReply() {
    var lane = LaneCall.open(client, address);
    var blocked = new LaneCall();
    blocked.outcome.thenRun(unblocked::join);
    assertTrue(lane.call(ECHO, HELLO, blocked));
    assertArrayEquals(HELLO, LaneCall.start(lane, ECHO, HELLO).reply());
  }

  @Test
  void aBlockedTaskDelaysNeitherEarlierRequestsNorLaterTasks() {
    var lane = LaneCall.open(client, address);
    var before = new LaneCall();
    var after = new LaneCall();
    var blocked = new LaneCall();
    Runnable blocks = () -> lane.call(ECHO, unblocked.join(), blocked);
    client
        .lanes()
        .scheduler()
        .runTogether(
            List.of(
                () -> lane.call(ECHO, HELLO, before), blocks, () -> lane.call(ECHO, HELLO, after)));
    assertArrayEquals(HELLO, before.reply());
    assertArrayEquals(HELLO, after.reply());
    unblocked.complete(HELLO);
    assertArrayEquals(HELLO, blocked.reply());
  }

  @Test
  void aLoneCallIsWrittenAtOnceAndTheCallsOfTasksTogether() throws IOException {
    var peer = new RawPeer().acceptLane();
    var _ = LaneCall.start(peer.lane(), ECHO, HELLO);
    peer.expect("00000003" + "01" + "00000001" + "010203");

    // On a loaded machine the thread may be replaced, and then writes by itself.
    Await.until(
        "the first task's request waits for the second task",
        () -> {
          var received = new CompletableFuture<Integer>();
          var first = new LaneCall();
          var second = new LaneCall();
          var lane = peer.lane();
          Runnable last =
              () -> {
                received.complete(peer.available());
                lane.call(ECHO, HELLO, second);
              };
          client
              .lanes()
              .scheduler()
              .runTogether(List.of(() -> lane.call(ECHO, HELLO, first), last));
          boolean waited = Futures.get(received) == 0;
          peer.echo(2 * 12);
          assertArrayEquals(first.reply(), second.reply());
          return waited;
        });
  }

  @Test
  void callsToAStoppedPeerAreDeclinedBeforeAWriteCouldBlock() throws IOException {
    for (int size : new int[] {0, Lane.REQUEST_BYTES_MAX}) {
      var peer = new RawPeer().acceptLane();
      var lane = peer.lane();
      assertFalse(lane.call(ECHO, new byte[Lane.REQUEST_BYTES_MAX + 1], new LaneCall()));
      var started = new ArrayList<LaneCall>();
      for (var call = new LaneCall();
          lane.call(ECHO, new byte[size], call);
          call = new LaneCall()) {
        started.add(call);
        assertTrue(started.size() < Lane.CALLS_MAX / 2);
        assertTrue(started.size() * size < Lane.SEND_BUFFER_BYTES);
      }
      assertFalse(started.isEmpty());

      peer.socket.close();
      started.forEach(call -> assertTrue(call.failure().contains("the lane has ended")));
      assertFalse(lane.call(ECHO, HELLO, new LaneCall()));
    }
  }

  @Test
  void aRequestHoldsMemoryUntilItsReplyAndIsRefusedWithoutAny() {
    var lane = LaneCall.open(client, address);
    var large = new byte[Lane.REQUEST_BYTES_MAX];
    var late = LaneCall.start(lane, LATE, large);
    Await.until("the request is counted", () -> account.usedBytes() == large.length);
    unblocked.complete(HELLO);
    assertArrayEquals(HELLO, late.reply());
    assertEquals(0, account.usedBytes());

    while (memory.reserve(large.length, Duration.ZERO)) {
      // Fills the pool.
    }
    assertTrue(LaneCall.start(lane, ECHO, large).failure().contains("no memory"));
    assertTrue(LaneCall.start(lane, 9, HELLO).failure().contains("unknown kind"));
    assertArrayEquals(HELLO, LaneCall.start(lane, ECHO, HELLO).reply());
  }

  @Test
  void aRefusedLaneIsClosed() throws IOException {
    var peer = new RawPeer();
    peer.expect(OPEN);
    byte[] reason = "requests of kind 254 are not known here".getBytes(UTF_8);
    new Connection(peer.socket, null).write(Connection.REFUSAL, reason);
    assertEquals(-1, peer.socket.getInputStream().read());
    assertNull(client.lanes().to(peer.address));
  }

  /** Release 0.5.0 skips the body of the opening request, and refuses a probe. */
  @Test
  void theLaneForCallsAndItsProbeNeedNothingNewFromTheServer() throws IOException {
    var listener = closing.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    var request = new byte[Lane.REQUEST_BYTES_MAX];
    int calls = 4; // more than the window holds
    var replies = new ArrayList<FutureTask<byte[]>>();
    for (int i = 0; i < calls; i++) {
      String to = "127.0.0.1:" + listener.getLocalPort();
      replies.add(new FutureTask<>(() -> client.call(to, ECHO, request, () -> {})));
      Thread.startVirtualThread(replies.getLast());
    }
    var earlier = new Connection(closing.add(listener.accept()), null);
    assertEquals(Lane.KIND, earlier.read().kind);
    earlier.write(Lane.KIND, new byte[0]);

    var writer = new LaneWriter(earlier);
    var ids = new ArrayList<Integer>();
    while (ids.size() < calls) {
      var header = earlier.readHeader();
      int id = earlier.readCallId();
      earlier.skipBody(header);
      if (header.kind() == ECHO) {
        ids.add(id);
      } else {
        writer.add(id, Connection.REFUSAL, "not known here".getBytes(UTF_8));
        writer.flush();
      }
    }
    ids.forEach(id -> writer.add(id, ECHO, HELLO));
    writer.flush();
    replies.forEach(reply -> assertArrayEquals(HELLO, assertDoesNotThrow(() -> reply.get())));
  }

  @Test
  void theServerEndsALaneThatExceedsItsLimits() throws IOException {
    String oversized = "00008001" + "01" + "00000001";
    String tooMany = ("00000000" + "02" + "00000001").repeat(Lane.CALLS_MAX + 1);
    for (String messages : List.of(oversized, tooMany)) {
      var socket =
          closing.add(new Socket(server.address().getAddress(), server.address().getPort()));
      socket.setSoTimeout(Math.toIntExact(Await.TIMEOUT.toMillis()));
      socket.getOutputStream().write(HexFormat.of().parseHex(OPEN + messages));
      assertEquals(OPEN, HexFormat.of().formatHex(socket.getInputStream().readAllBytes()));
    }
  }

  /** The server's end of one lane, which reads and writes only when the test says so. */
  private final class RawPeer {
    final String address;
    final Socket socket;

    RawPeer() throws IOException {
      var listener = closing.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      address = "127.0.0.1:" + listener.getLocalPort();
      client.lanes().open(address);
      socket = closing.add(listener.accept());
      socket.setSoTimeout(Math.toIntExact(Await.TIMEOUT.toMillis()));
    }

    RawPeer acceptLane() throws IOException {
      expect(OPEN);
      socket.getOutputStream().write(HexFormat.of().parseHex(OPEN));
      return this;
    }

    Lane lane() {
      return LaneCall.open(client, address);
    }

    void expect(String hex) throws IOException {
      assertEquals(
          hex, HexFormat.of().formatHex(socket.getInputStream().readNBytes(hex.length() / 2)));
    }

    void echo(int bytes) throws IOException {
      socket.getOutputStream().write(socket.getInputStream().readNBytes(bytes));
    }

    int available() {
      try {
        return socket.getInputStream().available();
      } catch (IOException e) {
        return -1;
      }
    }
  }
}
