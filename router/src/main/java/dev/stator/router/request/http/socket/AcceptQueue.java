package dev.stator.router.request.http.socket;

import dev.stator.runtime.net.Acceptor;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The handler of a server channel. It passes new connections on in batches, and the newest first
 * when they have to wait.
 *
 * <p>A carrier of virtual threads serves one queue until it is empty. If clients time out and
 * reconnect faster than their requests start, that queue never is, and no request finishes. So each
 * batch must have started before the next follows. Other connections wait here, because the kernel
 * would return the oldest first, whose clients have left.
 */
public final class AcceptQueue extends ChannelInboundHandlerAdapter {
  static final int BATCH = 256;
  static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** If waiting connections fill the limit, a new one replaces one that has waited this long. */
  static final long REPLACEABLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long ROOM_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** Learns of overload. */
  public interface Observer {
    /** A connection was passed on so late that its client may have left. */
    void acceptedLate();

    void droppedUnread();
  }

  /** The server that receives the connections. */
  interface Server {
    /** Returns how many sockets may be open besides those that were passed on. */
    int room();

    /** Runs a task after the requests of the connections so far have started. */
    void afterStarted(Runnable task);

    /** Closes a connection that was not passed on. */
    void drop(Channel connection);
  }

  private record Waiting(Channel connection, long sinceNanos) {}

  private final Server server;
  private final Acceptor acceptor;
  private final LongSupplier nanoClock;
  private final Observer observer;
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  private int passedInBatch;
  private boolean paused;

  AcceptQueue(Server server, Acceptor acceptor, LongSupplier nanoClock, Observer observer) {
    this.server = server;
    this.acceptor = acceptor;
    this.nanoClock = nanoClock;
    this.observer = observer;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object connection) {
    acceptor.recordSuccess();
    waiting.add(new Waiting((Channel) connection, nanoClock.getAsLong()));
    if (waiting.size() > server.room() && oldestHasWaited(REPLACEABLE_NANOS)) {
      observer.droppedUnread();
      server.drop(waiting.removeFirst().connection());
    }
    passOn(context);
  }

  private void passOn(ChannelHandlerContext context) {
    while (!waiting.isEmpty() && passedInBatch < BATCH) {
      context.fireChannelRead(takeWaiting());
      if (++passedInBatch == BATCH) {
        server.afterStarted(
            () -> EventLoops.tryExecute(context.executor(), () -> startBatch(context)));
      }
    }
    if (!hasRoom()) {
      pause(context, ROOM_CHECK_NANOS);
    }
  }

  private void startBatch(ChannelHandlerContext context) {
    passedInBatch = 0;
    passOn(context);
  }

  private Channel takeWaiting() {
    if (oldestHasWaited(LATE_NANOS)) {
      observer.acceptedLate();
      return waiting.removeLast().connection();
    }
    return waiting.removeFirst().connection();
  }

  private boolean hasRoom() {
    return waiting.size() < server.room() || oldestHasWaited(REPLACEABLE_NANOS);
  }

  private boolean oldestHasWaited(long nanos) {
    return !waiting.isEmpty() && nanoClock.getAsLong() - waiting.getFirst().sinceNanos() >= nanos;
  }

  /** Leaves new connections in the kernel's backlog for a while, and until there is room. */
  private void pause(ChannelHandlerContext context, long nanos) {
    if (!paused && context.channel().isOpen()) {
      paused = true;
      context.channel().config().setAutoRead(false);
      var _ = context.executor().schedule(() -> resume(context), nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void resume(ChannelHandlerContext context) {
    paused = false;
    if (hasRoom()) {
      context.channel().config().setAutoRead(true);
    } else {
      pause(context, ROOM_CHECK_NANOS);
    }
  }

  /** Retries after an error such as a lack of open files. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    acceptor.recordFailure(failure);
    pause(context, Acceptor.RETRY_NANOS);
  }

  /** Closes the waiting connections, as the kernel does with those of a closed listener. */
  @Override
  public void channelInactive(ChannelHandlerContext context) {
    while (!waiting.isEmpty()) {
      server.drop(waiting.remove().connection());
    }
  }
}
