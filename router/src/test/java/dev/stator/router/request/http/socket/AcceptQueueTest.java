package dev.stator.router.request.http.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.net.Acceptor;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins with a full batch whose requests have not started, and room for two sockets. */
class AcceptQueueTest implements AcceptQueue.Observer, AcceptQueue.Server {
  private final List<Runnable> scheduled = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final Queue<Channel> backlog = new ArrayDeque<>();
  private final EmbeddedChannel listener = new EmbeddedChannel();
  private long nowNanos;

  @BeforeEach
  void fillBatch() {
    listener.freezeTime();
    listener
        .pipeline()
        .addLast(new AcceptQueue(this, new Acceptor(0, () -> false), () -> nowNanos, this));
    for (int i = 0; i < AcceptQueue.BATCH; i++) {
      assertServed(connect());
    }
  }

  @Test
  void aShortWaitKeepsTheOrderAndDropsNothing() {
    var clients = List.of(enqueue(), enqueue(), enqueue());
    assertEquals(List.of(clients.getLast()), List.copyOf(backlog));
    startBatch();

    clients.forEach(this::assertServed);
    assertEquals(List.of(), events);
  }

  @Test
  void afterALongWaitTheNewestIsFirstAndReplacesTheOldest() {
    var oldest = enqueue();
    var old = enqueue();
    pass(AcceptQueue.REPLACEABLE_NANOS);
    var newest = enqueue();
    startBatch();

    assertServed(newest);
    assertServed(old);
    assertFalse(oldest.isOpen());
    assertEquals(List.of("dropped", "late", "late"), events);
  }

  @Test
  void closingEndsTheWaitingConnections() {
    var client = enqueue();

    listener.finish();

    assertFalse(client.isOpen());
  }

  @Test
  void acceptingPausesAfterAnError() {
    startBatch();
    listener.pipeline().fireExceptionCaught(new IOException("Too many open files"));
    var client = enqueue();

    pass(Acceptor.RETRY_NANOS);

    assertServed(client);
  }

  private Channel connect() {
    var client = new EmbeddedChannel();
    backlog.add(client);
    pass(0);
    return client;
  }

  private Channel enqueue() {
    var client = connect();
    assertNull(listener.readInbound());
    return client;
  }

  private void startBatch() {
    scheduled.forEach(Runnable::run);
    listener.runPendingTasks();
    pass(TimeUnit.MILLISECONDS.toNanos(10));
  }

  /** Advances the time, and accepts from the backlog as Netty does. */
  private void pass(long nanos) {
    nowNanos += nanos;
    listener.advanceTimeBy(nanos, TimeUnit.NANOSECONDS);
    listener.runPendingTasks();
    while (listener.config().isAutoRead() && !backlog.isEmpty()) {
      listener.writeInbound(backlog.remove());
    }
  }

  private void assertServed(Channel client) {
    assertSame(client, listener.readInbound());
    assertTrue(client.isOpen());
  }

  @Override
  public int room() {
    return 2;
  }

  @Override
  public void afterStarted(Runnable task) {
    scheduled.add(task);
  }

  @Override
  public void drop(Channel connection) {
    var _ = connection.close();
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
