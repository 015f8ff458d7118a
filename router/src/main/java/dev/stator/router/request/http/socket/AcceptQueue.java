package dev.stator.router.request.http.socket;

import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes new connections on in batches, and the newest first when they have to wait.
 *
 * <p>A carrier of virtual threads serves one queue until it is empty. If clients time out and
 * reconnect faster than their threads start, the listener's queue never is, and no request
 * finishes. So each batch must have started before the next follows. Other connections wait here,
 * because the kernel would return the oldest first, whose clients have left.
 *
 * <p>Only the listener's thread calls {@link #next}.
 */
public final class AcceptQueue {
  static final int BATCH = 256;
  static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** If waiting connections fill the limit, a new one replaces one that has waited this long. */
  static final long REPLACEABLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Learns of overload. */
  public interface Observer {
    /** A connection was passed on so late that its client may have left. */
    void acceptedLate();

    void droppedUnread();
  }

  private record Waiting(SocketChannel socket, long sinceNanos) {}

  private final ServerSocketChannel listener;
  private final IntSupplier room;
  private final Executor scheduler;
  private final LongSupplier nanoClock;
  private final Observer observer;
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  private int passedInBatch;
  private volatile boolean batchStarted = true;

  /**
   * @param room how many sockets may be open besides those that were passed on
   * @param scheduler runs a task after the threads of the connections so far have started
   */
  public AcceptQueue(
      ServerSocketChannel listener,
      IntSupplier room,
      Executor scheduler,
      LongSupplier nanoClock,
      Observer observer) {
    this.listener = listener;
    this.room = room;
    this.scheduler = scheduler;
    this.nanoClock = nanoClock;
    this.observer = observer;
  }

  /** Blocks for a connection. Returns null if none may start now; call again after a pause. */
  public @Nullable SocketChannel next() throws IOException {
    if (passedInBatch == BATCH) {
      passedInBatch = 0;
      batchStarted = false;
      scheduler.execute(() -> batchStarted = true);
    }
    if (passedInBatch == 0) {
      takeFromKernel();
    }
    if (!batchStarted) {
      return null;
    }
    var socket = takeWaiting();
    if (socket == null && room.getAsInt() > 0) {
      socket = listener.accept();
    }
    if (socket != null) {
      passedInBatch++;
    }
    return socket;
  }

  private synchronized @Nullable SocketChannel takeWaiting() {
    if (oldestHasWaited(LATE_NANOS)) {
      observer.acceptedLate();
      return waiting.removeLast().socket();
    }
    return waiting.isEmpty() ? null : waiting.removeFirst().socket();
  }

  private synchronized void takeFromKernel() throws IOException {
    listener.configureBlocking(false);
    try {
      while (waiting.size() < room.getAsInt() || oldestHasWaited(REPLACEABLE_NANOS)) {
        var socket = listener.accept();
        if (socket == null) {
          break;
        }
        waiting.add(new Waiting(socket, nanoClock.getAsLong()));
        if (waiting.size() > room.getAsInt() && oldestHasWaited(REPLACEABLE_NANOS)) {
          observer.droppedUnread();
          waiting.removeFirst().socket().close();
        }
      }
    } catch (IOException e) {
      // Serving the waiting connections frees files. A lasting error recurs once none waits.
      if (waiting.isEmpty()) {
        throw e;
      }
    } finally {
      listener.configureBlocking(true);
    }
  }

  private boolean oldestHasWaited(long nanos) {
    return !waiting.isEmpty() && nanoClock.getAsLong() - waiting.getFirst().sinceNanos() >= nanos;
  }

  /** Closes the waiting connections, as the kernel does with those of a closed listener. */
  public synchronized void closeWaiting() throws IOException {
    while (!waiting.isEmpty()) {
      waiting.remove().socket().close();
    }
  }
}
