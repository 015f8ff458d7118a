package dev.stator.rpc.relay;

import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP proxy on loopback that can drop or delay bytes. When closed, it refuses connections. */
final class FaultyLink implements AutoCloseable {
  volatile boolean dropsRequests;
  volatile boolean dropsReplies;
  volatile Duration replyDelay = Duration.ZERO;

  private final ServerSocket listener =
      new ServerSocket(TestPorts.reserve(), 50, InetAddress.ofLiteral("127.0.0.1"));
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  FaultyLink(int targetPort) throws IOException {
    Thread.startVirtualThread(() -> accept(targetPort));
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void accept(int targetPort) {
    try {
      while (true) {
        var caller = listener.accept();
        var target = new Socket(listener.getInetAddress(), targetPort);
        sockets.add(caller);
        Thread.startVirtualThread(() -> copy(caller, target, false));
        Thread.startVirtualThread(() -> copy(target, caller, true));
      }
    } catch (IOException e) {
      // The link was closed.
    }
  }

  private void copy(Socket from, Socket to, boolean replies) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      var buffer = new byte[16 << 10];
      int count;
      while ((count = from.getInputStream().read(buffer)) >= 0 && !listener.isClosed()) {
        Thread.sleep(replies ? replyDelay : Duration.ZERO);
        if (!(replies ? dropsReplies : dropsRequests)) {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
    } catch (IOException | InterruptedException e) {
      // One side has closed the connection.
    }
  }

  /** Also ends the connections, which have lost bytes. */
  void repair() throws IOException {
    dropsRequests = false;
    dropsReplies = false;
    for (var socket : sockets) {
      socket.close();
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    repair();
  }
}
