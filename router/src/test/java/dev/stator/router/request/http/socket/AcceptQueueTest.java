package dev.stator.router.request.http.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins with a full batch whose threads have not started. */
class AcceptQueueTest implements AcceptQueue.Observer {
  private final Closing closing = new Closing();
  private final List<Runnable> scheduled = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private ServerSocketChannel listener;
  private AcceptQueue queue;
  private long nowNanos;

  @BeforeEach
  void fillBatch() throws IOException {
    listener = closing.add(ServerSocketChannel.open());
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    queue = new AcceptQueue(listener, () -> 2, scheduled::add, () -> nowNanos, this);
    for (int i = 0; i < AcceptQueue.BATCH; i++) {
      assertServed(connect());
    }
  }

  @AfterEach
  void stop() {
    closing.close();
  }

  @Test
  void aShortWaitKeepsTheOrderAndDropsNothing() throws IOException {
    var clients = List.of(enqueue(), enqueue(), enqueue());
    scheduled.forEach(Runnable::run);

    for (var client : clients) {
      assertServed(client);
    }
    assertEquals(List.of(), events);
  }

  @Test
  void afterALongWaitTheNewestIsFirstAndReplacesTheOldest() throws IOException {
    var oldest = enqueue();
    var old = enqueue();
    nowNanos += AcceptQueue.REPLACEABLE_NANOS;
    var newest = enqueue();
    scheduled.forEach(Runnable::run);

    assertServed(newest);
    assertServed(old);
    assertEquals(-1, oldest.getInputStream().read());
    assertEquals(List.of("dropped", "late", "late"), events);
  }

  @Test
  void closingEndsTheWaitingConnections() throws IOException {
    var client = enqueue();

    queue.closeWaiting();

    assertEquals(-1, client.getInputStream().read());
  }

  private Socket connect() throws IOException {
    var client = closing.add(new Socket());
    client.setSoTimeout((int) Await.TIMEOUT.toMillis());
    client.connect(listener.getLocalAddress());
    return client;
  }

  private Socket enqueue() throws IOException {
    var client = connect();
    try (var selector = Selector.open()) {
      listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
      assertEquals(1, selector.select(Await.TIMEOUT.toMillis()));
    }
    assertNull(queue.next());
    return client;
  }

  private void assertServed(Socket client) throws IOException {
    try (client;
        var accepted = queue.next()) {
      assertEquals(client.getLocalPort(), accepted.socket().getPort());
      assertTrue(accepted.isBlocking());
    }
  }

  @Override
  public void acceptedLate() {
    events.add("late");
  }

  @Override
  public void droppedUnread() {
    events.add("dropped");
  }
}
