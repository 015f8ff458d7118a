package dev.stator.runtime.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.net.SimulatedNetwork;
import dev.stator.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated
class FaultFileWatcherTest {
  private static final String HOST = "127.0.0.1";
  private static final int TIMEOUT_MILLIS = (int) Await.TIMEOUT.toMillis();

  @TempDir Path folder;
  private final Closing parts = new Closing();
  private FaultFile file;
  private ServerSocket peer;

  @BeforeEach
  void start() throws IOException {
    file = new FaultFile(folder.resolve("faults"));
    parts.add(FaultFileWatcher.start(file));
    peer = parts.add(new ServerSocket(0, 0, InetAddress.ofLiteral(HOST)));
    peer.setSoTimeout(TIMEOUT_MILLIS);
  }

  @AfterEach
  void stop() {
    parts.close();
  }

  private void apply(FaultFile.Delays delays) throws IOException {
    file.write(delays);
    Await.until("the confirmation", () -> file.confirmation().read().equals(delays));
  }

  private void delayLink(long millis) throws IOException {
    apply(new FaultFile.Delays(0, Map.of(peer.getLocalPort(), millis)));
  }

  private Socket connect(int timeoutMillis) throws IOException {
    var socket = parts.add(new Socket());
    SimulatedNetwork.PROCESS.connect(
        socket,
        new InetSocketAddress(InetAddress.ofLiteral(HOST), peer.getLocalPort()),
        timeoutMillis);
    return socket;
  }

  private Socket accept() throws IOException {
    var socket = parts.add(peer.accept());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aStalledFsyncReturnsWhenTheDiskRecovers(long laterMillis) throws Exception {
    apply(new FaultFile.Delays(Long.MAX_VALUE, Map.of()));
    Path data = folder.resolve("data");
    var write =
        new FutureTask<>(() -> {
          DurableFile.replace(data, new byte[1]);
          return Files.size(data);
        });
    var thread = Thread.ofPlatform().start(write);
    Await.until(
        "the fsync", () -> write.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
    assertFalse(Files.exists(data));
    apply(new FaultFile.Delays(laterMillis, Map.of()));
    assertEquals(1, write.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
  }

  @Test
  void linkFaultsAffectOpenAndNewSockets() throws IOException {
    connect(TIMEOUT_MILLIS);
    delayLink(2);
    assertEquals(-1, accept().getInputStream().read());

    var slow = connect(TIMEOUT_MILLIS);
    var received = accept();
    slow.getOutputStream().write(7);
    assertEquals(7, received.getInputStream().read());
    delayLink(Duration.ofHours(1).toMillis());
    slow.getOutputStream().write(8);
    received.setSoTimeout(50);
    assertThrows(SocketTimeoutException.class, () -> received.getInputStream().read());

    delayLink(SimulatedNetwork.CUT);
    received.setSoTimeout(TIMEOUT_MILLIS);
    assertEquals(-1, received.getInputStream().read());
    assertThrows(SocketTimeoutException.class, () -> connect(10));

    apply(FaultFile.Delays.NONE);
    assertEquals(peer.getLocalPort(), connect(TIMEOUT_MILLIS).getPort());
  }
}
