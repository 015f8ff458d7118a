package dev.stator.router.dax;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.timing.SlowRequestQuery;
import dev.stator.router.dax.method.DaxMethod;
import dev.stator.router.request.http.ClientConnections;
import dev.stator.router.request.http.HttpLimits;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.tls.HandshakeCounts.Port;
import dev.stator.runtime.security.tls.HandshakeCounts.Result;
import dev.stator.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits, deadlines and shutdown of the DAX port, over loopback sockets. */
class DaxServerTest {
  @AutoClose private final TestDax dax = new TestDax();
  private final AtomicLong nanos = new AtomicLong();
  private final HttpLimits limits =
      new HttpLimits(2, Duration.ofMinutes(5), Duration.ofSeconds(20), 16 << 10, Duration.ZERO);
  private final ClientConnections connections =
      new ClientConnections(limits, dax.memory, RouterAdmission.ofProcess(), nanos::get);
  @AutoClose private final DaxServer server = new DaxServer("127.0.0.1", 0, null, connections);

  DaxServerTest() throws IOException {
    server.start(dax.runner, _ -> List.of());
  }

  private Socket connect(byte[]... messages) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
    socket.getOutputStream().write(Calls.GREETING);
    for (var message : messages) {
      socket.getOutputStream().write(message);
    }
    return socket;
  }

  /** Reads a reply, and returns the name of its error or "". */
  private static String reply(Socket socket) throws IOException {
    var in = socket.getInputStream();
    var reader =
        new CallReader(() -> {
          var one = in.readNBytes(1);
          return one.length == 0 ? null : Bytes.wrap(one);
        });
    var codes = reader.values(1, 1_000, RequestMemory.unlimited()).bytes();
    var rest =
        reader.values(codes.length() == 1 ? 1 : 2, 10_000, RequestMemory.unlimited()).bytes();
    return Calls.error(Bytes.ofHex(codes.hex() + rest.hex()));
  }

  private static String call(Socket socket, byte[] call) throws IOException {
    socket.getOutputStream().write(call);
    return reply(socket);
  }

  @Test
  void laterTlsConnectionsResumeTheSession(@TempDir Path temp) throws IOException {
    var tls = SecurityDirectory.create(temp.resolve("security")).open(ProcessRole.ROUTER).tls();
    try (var secure = new DaxServer("127.0.0.1", 0, tls, connections)) {
      secure.start(dax.runner, _ -> List.of());
      var sockets = tls.context().getSocketFactory();
      for (int i = 0; i < 2; i++) {
        try (var socket = sockets.createSocket("127.0.0.1", secure.port())) {
          socket.getOutputStream().write(Calls.GREETING);
          socket.getOutputStream().write(Calls.AUTHORIZE);
          assertEquals("", call(socket, Calls.get()));
        }
      }
    }
    assertEquals(1, tls.handshakes().count(Port.DAX, Result.FULL));
    assertEquals(1, tls.handshakes().count(Port.DAX, Result.RESUMED));
  }

  @Test
  void anOversizedCallIsSkippedAndTheConnectionStaysUsable() throws IOException {
    var huge = Calls.put(1, out -> out.bytes(Bytes.wrap(new byte[Limits.REQUEST_BYTES_MAX])));
    try (var socket = connect()) {
      assertEquals("MissingAuthenticationTokenException", call(socket, huge));
      socket.getOutputStream().write(Calls.AUTHORIZE);
      assertEquals("RequestEntityTooLargeException", call(socket, huge));
      assertEquals("", call(socket, Calls.get()));
    }
    Await.until("the memory is released", () -> dax.memory.usedBytes() == 0);
  }

  @Test
  void aCallWithoutMemoryIsThrottled() throws IOException {
    var large = Calls.put(dax.listId(), out -> out.bytes(Bytes.wrap(new byte[300_000])));
    try (var socket = connect(Calls.AUTHORIZE)) {
      assertEquals("", call(socket, large));
      dax.memory.charge(dax.memory.limitBytes());
      assertEquals("ThrottlingException", call(socket, large));
      dax.memory.release(dax.memory.limitBytes());
      assertEquals("", call(socket, large));
    }
  }

  /** The call has 600 KB, and would otherwise be decoded and fail validation. */
  @Test
  void decodedExpressionsAreChargedToTheCall() throws IOException {
    var projection = Bytes.ofHex("8201" + "9903e8" + "82126176".repeat(1_000));
    var call =
        Calls.call(
            DaxMethod.TRANSACT_GET_ITEMS,
            out -> {
              var actions = Collections.nCopies(150, projection);
              out.array(actions, _ -> Calls.table(out)).array(actions, _ -> Calls.key(out));
              out.array(actions, out::bytes).nullValue();
            });
    dax.memory.charge(dax.memory.largeLimitBytes() - (16 << 20));
    try (var socket = connect(Calls.AUTHORIZE)) {
      assertEquals("ThrottlingException", call(socket, call));
      assertEquals("", call(socket, Calls.get()));
    }
  }

  @Test
  void anUnknownMethodGetsAnErrorBeforeTheConnectionEnds() throws IOException {
    try (var socket = connect(Calls.AUTHORIZE)) {
      var call = Calls.encode(out -> out.integer(1).integer(12_345).nullValue());
      assertEquals("UnknownOperationException", call(socket, call));
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  void aSlowCallIsRecorded() throws IOException {
    dax.router.cluster.script(_ -> {
      nanos.addAndGet(Duration.ofSeconds(1).toNanos());
      return null;
    });
    try (var socket = connect(Calls.AUTHORIZE)) {
      assertEquals("", call(socket, Calls.get()));
    }
    var log = dax.router.runner.reporter().slowRequests();
    var query = SlowRequestQuery.recent(10);
    Await.until("the call is recorded", () -> !log.read(query).requests().isEmpty());

    var entry = log.read(query).requests().getFirst();
    assertEquals(
        List.of("GetItem", "Music", 1_000_000L),
        List.of(entry.operation(), entry.table(), entry.durationMicros()));
    assertFalse(entry.requestId().isEmpty());
  }

  @Test
  void anOlderClusterVersionIsRefused() throws IOException {
    dax.router.cluster.clusterVersion(1);
    try (var socket = connect(Calls.AUTHORIZE)) {
      assertEquals("ValidationException", call(socket, Calls.get()));
    }
  }

  @Test
  void connectionsShareTheLimitAndDeadlinesOfTheApiPort() throws IOException {
    var api = connections.opened(() -> {});
    try (var first = connect(Calls.AUTHORIZE)) {
      assertEquals("", call(first, Calls.get()));
      try (var excess = connect(Calls.AUTHORIZE)) {
        assertEquals("ThrottlingException", call(excess, Calls.get()));
      }
      connections.closed(api);
      first.setSoTimeout(10);
      Await.until(
          "the idle connection is closed",
          () -> {
            nanos.addAndGet(limits.idleTimeout().toNanos() + 1);
            connections.enforceDeadlines();
            try {
              return first.getInputStream().read() < 0;
            } catch (SocketTimeoutException stillOpen) {
              return false;
            }
          });
    }
  }

  @Test
  void drainingAnswersARunningCallAndRefusesTheNext() throws Exception {
    var started = new CompletableFuture<Void>();
    var resume = new CompletableFuture<Void>();
    dax.router.cluster.script(_ -> {
      started.complete(null);
      resume.join();
      return null;
    });
    Thread drain;
    try (var socket = connect(Calls.AUTHORIZE, Calls.get(), Calls.get())) {
      started.join();
      drain = Thread.ofPlatform().start(() -> server.drain(Await.TIMEOUT));
      Await.until("the listener is closed", this::refusesConnections);
      resume.complete(null);
      assertEquals("", reply(socket));
      assertEquals("ServiceUnavailable", reply(socket));
    }
    drain.join();
  }

  private boolean refusesConnections() {
    try (var _ = connect()) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}
