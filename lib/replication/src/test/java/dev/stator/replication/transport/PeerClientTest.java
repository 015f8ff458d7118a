package dev.stator.replication.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.memory.BufferPool;
import dev.stator.replication.memory.TestMemory;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls over real connections, and what becomes of them when either end fails. */
class PeerClientTest {
  private static final int ECHO = 1;
  private static final int SLOW = 2;
  private static final int FATAL = 3;
  private static final byte[] HELLO = {1, 2, 3};

  private final CompletableFuture<byte[]> slowReply = new CompletableFuture<>();
  private final PeerClient client = new PeerClient(Duration.ofMinutes(5));
  private final BufferPool memory = TestMemory.ample().receiving();
  private final String address;
  private PeerServer server;

  PeerClientTest() throws IOException {
    address = "127.0.0.1:" + TestPorts.reserve();
    server = PeerServer.start(address, this::answer, memory);
  }

  private CompletableFuture<byte[]> answer(int kind, byte[] request) throws IOException {
    return switch (kind) {
      case ECHO -> CompletableFuture.completedFuture(request);
      case SLOW -> slowReply;
      case FATAL -> throw new AssertionError("a deliberate error");
      default -> throw new IOException("never heard of it");
    };
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    server.close();
  }

  private void assertEchoes(PeerClient caller, byte[] request) throws IOException {
    assertArrayEquals(request, caller.call(address, ECHO, request, () -> {}));
  }

  @Test
  void requestsOfEverySizeArriveWhole() throws IOException {
    for (int size : new int[] {0, 1, 16_384, 16_385, Connection.BODY_BYTES_MAX}) {
      var request = new byte[size];
      new Random(Seeds.get()).nextBytes(request);
      assertEchoes(client, request);
    }
  }

  @Test
  void withoutMemoryLargeRequestsAreRefusedAndSmallOnesAnswered() throws IOException {
    var large = new byte[1 << 20];
    assertTrue(memory.reserve(Long.MAX_VALUE / 2, Duration.ZERO));
    while (memory.reserve(large.length, Duration.ZERO)) {
      // Fills the share that the first reservation leaves to medium requests.
    }
    var refusal = assertThrows(IOException.class, () -> assertEchoes(client, large));
    assertTrue(refusal.getMessage().contains("no memory"), refusal.getMessage());
    assertEchoes(client, HELLO);
    memory.release(Long.MAX_VALUE / 2);
    assertEchoes(client, large);
  }

  @Test
  void aRefusalSaysWhy() throws IOException {
    var refusal = assertThrows(IOException.class, () -> client.call(address, 9, HELLO, () -> {}));
    assertTrue(refusal.toString().contains("never heard of it"), refusal.toString());
    assertEchoes(client, HELLO);
  }

  @Test
  void anErrorInTheServiceFailsOnlyItsCall() throws IOException {
    var refusal =
        assertThrows(IOException.class, () -> client.call(address, FATAL, HELLO, () -> {}));
    assertTrue(refusal.toString().contains("a deliberate error"), refusal.toString());
    assertEchoes(client, HELLO);
  }

  @Test
  void aSlowCallHoldsUpNoOtherAndCanBeInterrupted() throws IOException {
    var underWay = new CompletableFuture<Boolean>();
    var slow =
        new FutureTask<>(() -> client.call(address, SLOW, HELLO, () -> underWay.complete(true)));
    var caller = Thread.ofPlatform().start(slow);
    Futures.get(underWay);
    assertEchoes(client, HELLO);
    assertFalse(slow.isDone());
    caller.interrupt();
    assertThrows(ExecutionException.class, slow::get);
  }

  @Test
  void aLateReplyIsNotTakenForThatOfTheNextCall() throws IOException {
    try (var impatient = new PeerClient(Duration.ofMillis(500))) {
      assertThrows(
          SocketTimeoutException.class, () -> impatient.call(address, SLOW, HELLO, () -> {}));
      slowReply.complete(new byte[] {9});
      // The timeout grows with the request, so the short timeout does not limit this call.
      assertEchoes(impatient, new byte[Connection.BODY_BYTES_MAX]);
    }
  }

  @Test
  void theFirstCallToAPeerThatWasRestartedIsAnswered() throws IOException {
    assertEchoes(client, HELLO);
    server.close();
    server = PeerServer.start(address, this::answer, memory);
    assertEchoes(client, HELLO);
  }

  @Test
  void framesAreTheseBytesAndNonsenseEndsOnlyItsConnection() throws IOException {
    try (var socket = new Socket()) {
      socket.connect(server.address());
      socket.setSoTimeout(Math.toIntExact(Await.TIMEOUT.toMillis()));
      var frame = HexFormat.of().parseHex("0000000201cafe");
      socket.getOutputStream().write(frame);
      assertArrayEquals(frame, socket.getInputStream().readNBytes(frame.length));
      socket.getOutputStream().write(new byte[] {'G', 'E', 'T', ' '});
      assertEquals(-1, socket.getInputStream().read());
    }
    assertEchoes(client, HELLO);
  }
}
