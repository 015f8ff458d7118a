package dev.stator.router.request.http.socket;

import dev.stator.runtime.security.connection.PlaintextPeerException;
import dev.stator.runtime.security.connection.TlsStream;
import dev.stator.runtime.security.tls.HandshakeCounts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The first handler of a client's connection. It starts TLS, pauses reading, notices the end of the
 * input, and closes the connection. Its methods belong to the event loop unless they say otherwise.
 */
public final class ClientSocket extends ChannelDuplexHandler {
  /** The limit on reading input that has been refused. */
  private static final int DISCARDED_BYTES_MAX = 32 << 20;

  private static final int TLS_RECORD_BYTES_MAX = 17 << 10;
  private static final int TLS_HEADER_BYTES = 5;

  /** Without this, every write of a client with a skewed clock would wait for the event loop. */
  private static final long POLL_INTERVAL_NANOS = 100_000_000;

  /** The user event for the end of the input. Netty's own makes decoders drop buffered input. */
  public enum Event {
    INPUT_ENDED
  }

  /** Blocks until a TLS handshake may use the CPU, or throws if it must be abandoned. */
  public interface HandshakeAdmission {
    void await() throws IOException;
  }

  private final SocketChannel channel;
  private @Nullable Supplier<SslHandler> pendingTls;
  private @Nullable SslHandler tls;
  private boolean paused;
  private boolean tlsBufferFull;
  private boolean discarding;
  private int discardedBytes;
  private volatile boolean ended;
  private volatile @Nullable CompletableFuture<Boolean> poll;
  private long nextPollNanos = System.nanoTime();

  public ClientSocket(SocketChannel channel) {
    this.channel = channel;
  }

  /**
   * Requires TLS, and gets the engine when its first byte arrives. Any other input raises a {@link
   * PlaintextPeerException} in the pipeline.
   */
  public void requireTls(
      Supplier<SSLEngine> engine, HandshakeAdmission admission, HandshakeCounts counts) {
    pendingTls =
        () -> {
          var counted = counts.begin(HandshakeCounts.Port.API);
          var handler = new Tls(engine.get(), handshakeExecutor(admission));
          counted.follow(handler);
          return handler;
        };
  }

  /** Keeps the computations of a handshake off the event loop. The first one awaits admission. */
  private Executor handshakeExecutor(HandshakeAdmission admission) {
    var admitted = new AtomicBoolean();
    return task ->
        Thread.startVirtualThread(() -> {
          try {
            if (!admitted.getAndSet(true)) {
              admission.await();
            }
            task.run();
          } catch (IOException | RejectedExecutionException e) {
            abort(); // The router is too busy, or is shutting down.
          }
        });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var bytes = (ByteBuf) message;
    if (pendingTls != null && !discarding) {
      var handler = pendingTls;
      if (TlsStream.startsRecord(bytes.getByte(bytes.readerIndex()))) {
        pendingTls = null;
        tls = handler.get();
        context.pipeline().addAfter(context.name(), null, tls);
      } else {
        discarding = true;
        context.fireExceptionCaught(new PlaintextPeerException());
      }
    }
    if (!discarding) {
      context.fireChannelRead(bytes);
      return;
    }
    discardedBytes += bytes.readableBytes();
    bytes.release();
    if (discardedBytes > DISCARDED_BYTES_MAX) {
      abort();
    }
  }

  /** Stops or continues reading, which passes backpressure on to the client. */
  public void setPaused(boolean paused) {
    this.paused = paused;
    updateReading();
  }

  private void updateReading() {
    boolean reads = discarding || !(paused || tlsBufferFull);
    if (reads != channel.config().isAutoRead()) {
      channel.config().setAutoRead(reads);
    }
  }

  /** Netty's decoders ask for input whenever they have produced nothing, even during a pause. */
  @Override
  public void read(ChannelHandlerContext context) {
    if (channel.config().isAutoRead()) {
      context.read();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof ChannelInputShutdownEvent)) {
      context.fireUserEventTriggered(event);
      return;
    }
    markEnded();
    if (discarding && channel.isOutputShutdown()) {
      abort();
    } else {
      context.fireUserEventTriggered(Event.INPUT_ENDED);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    markEnded();
    context.fireChannelInactive();
  }

  /** Records that the client sends nothing more. */
  public void markEnded() {
    ended = true;
    var waiting = poll;
    if (waiting != null) {
      waiting.complete(true);
    }
  }

  /** Whether the event loop has seen the client close its side. Any thread may call this. */
  public boolean hasEnded() {
    return ended;
  }

  /**
   * Waits until the event loop has polled the socket once more, and returns {@link #hasEnded}. It
   * may miss a close in the last 100 ms. Any thread but the event loop may call this.
   */
  public synchronized boolean pollEnded() {
    if (!hasEnded() && System.nanoTime() - nextPollNanos >= 0) {
      nextPollNanos = System.nanoTime() + POLL_INTERVAL_NANOS;
      var polled = new CompletableFuture<Boolean>();
      poll = polled;
      var loop = channel.eventLoop();
      // A task that the event loop schedules for itself runs after its next poll.
      Runnable schedule =
          () -> {
            var _ = loop.schedule(() -> polled.complete(true), 0, TimeUnit.NANOSECONDS);
          };
      if (!hasEnded() && EventLoops.tryExecute(loop, schedule)) {
        polled.join();
      }
    }
    return hasEnded();
  }

  /**
   * Ends the output, and discards the input until the client closes or is silent for {@code
   * timeout}. Closing with unread input could discard the last response.
   */
  public void closeAfterClient(Duration timeout) {
    discarding = true;
    updateReading();
    channel.pipeline().addFirst(new ReadTimeoutHandler(timeout.toNanos(), TimeUnit.NANOSECONDS));
    ChannelFuture alert = tls == null ? channel.newSucceededFuture() : tls.closeOutbound();
    var _ = alert.addListener(_ -> shutdownOutput());
  }

  private void shutdownOutput() {
    if (channel.isInputShutdown()) {
      abort();
    } else {
      var _ = channel.shutdownOutput();
    }
  }

  /** Closes the socket without waiting for unsent data or a TLS alert. Any thread may call this. */
  public void abort() {
    EventLoops.tryExecute(
        channel.eventLoop(),
        () -> {
          var context = channel.pipeline().context(this);
          if (context != null) {
            var _ = context.close();
          }
        });
  }

  /** Netty's TLS, with a limit on the input that it buffers. */
  private final class Tls extends SslHandler {
    Tls(SSLEngine engine, Executor handshakes) {
      super(engine, handshakes);
      // The deadlines of the connection's phases cover both.
      setHandshakeTimeoutMillis(0);
      setCloseNotifyFlushTimeoutMillis(0);
    }

    /** Netty also calls this when a task of the handshake has finished. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
      super.channelRead(context, message);
      var buffered = internalBuffer();
      if (buffered.readableBytes() >= TLS_HEADER_BYTES
          && buffered.getUnsignedShort(buffered.readerIndex() + TLS_HEADER_BYTES - Short.BYTES)
              > TLS_RECORD_BYTES_MAX - TLS_HEADER_BYTES) {
        throw new SSLException("A TLS record is too large");
      }
      tlsBufferFull = buffered.readableBytes() > TLS_RECORD_BYTES_MAX;
      updateReading();
    }
  }
}
