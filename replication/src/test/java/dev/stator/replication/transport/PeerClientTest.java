package dev.stator.replication.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Await;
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
import org.junit.jupiter.api.Timeout;

/** Calls over real connections, and what becomes of them when either end fails. */
@Timeout(60)
class PeerClientTest {
  private static final int ECHO = 1;
  private static final int SLOW = 2;
  private static final byte[] HELLO = {1, 2, 3};

  private final CompletableFuture<byte[]> slowReply = new CompletableFuture<>();
  private final PeerClient client = new PeerClient(Duration.ofMinutes(5));
  private final String address;
  private PeerServer server;

  PeerClientTest() throws IOException {
    server = PeerServer.start("127.0.0.1:0", this::answer);
    address = "127.0.0.1:" + server.address().getPort();
  }

  private CompletableFuture<byte[]> answer(int kind, byte[] request) throws IOException {
    return switch (kind) {
      case ECHO -> CompletableFuture.completedFuture(request);
      case SLOW -> slowReply;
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
      new Random(size).nextBytes(request);
      assertEchoes(client, request);
    }
  }

  @Test
  void aRefusalSaysWhy() throws IOException {
    var refusal = assertThrows(IOException.class, () -> client.call(address, 9, HELLO, () -> {}));
    assertTrue(refusal.toString().contains("never heard of it"), refusal.toString());
    assertEchoes(client, HELLO);
  }

  @Test
  void aSlowCallHoldsUpNoOtherAndCanBeInterrupted() throws IOException {
    var underWay = new CompletableFuture<Boolean>();
    var slow =
        new FutureTask<>(() -> client.call(address, SLOW, HELLO, () -> underWay.complete(true)));
    var caller = Thread.ofPlatform().start(slow);
    Await.get(underWay);
    assertEchoes(client, HELLO);
    assertFalse(slow.isDone());
    caller.interrupt();
    assertThrows(ExecutionException.class, slow::get);
  }

  @Test
  void aLateReplyIsNotTakenForThatOfTheNextCall() throws IOException {
    try (var impatient = new PeerClient(Duration.ofSeconds(2))) {
      assertThrows(
          SocketTimeoutException.class, () -> impatient.call(address, SLOW, HELLO, () -> {}));
      slowReply.complete(new byte[] {9});
      assertEchoes(impatient, HELLO);
    }
  }

  @Test
  void theFirstCallToAPeerThatWasRestartedIsAnswered() throws IOException {
    assertEchoes(client, HELLO);
    server.close();
    server = PeerServer.start(address, this::answer);
    assertEchoes(client, HELLO);
  }

  @Test
  void framesAreTheseBytesAndNonsenseEndsOnlyItsConnection() throws IOException {
    try (var socket = new Socket()) {
      socket.connect(server.address());
      socket.setSoTimeout(30_000);
      var frame = HexFormat.of().parseHex("0000000201cafe");
      socket.getOutputStream().write(frame);
      assertArrayEquals(frame, socket.getInputStream().readNBytes(frame.length));
      socket.getOutputStream().write(new byte[] {'G', 'E', 'T', ' '});
      assertEquals(-1, socket.getInputStream().read());
    }
    assertEchoes(client, HELLO);
  }
}
