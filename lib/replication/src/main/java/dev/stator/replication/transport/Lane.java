package dev.stator.replication.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.ProtocolException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a peer that carries the small calls of many groups at once. Replies arrive in
 * any order, so a slow call delays no other. Thread-safe.
 *
 * <p>The caller's thread writes the request. That write does not block even if the peer has
 * stopped, because the unanswered requests always fit in the socket's send buffer. A call that does
 * not fit is declined, and the caller uses {@link PeerClient#call}.
 *
 * <p>One thread reads the replies and runs their callbacks, under the {@link
 * BlockedThreadReplacer}. When a call times out, the lane closes and all its calls fail.
 */
public final class Lane {
  /** The kind of the request that turns a connection into a lane. Earlier releases refuse it. */
  static final int KIND = 254;

  /** Larger requests would delay those behind them, and gain little from sharing a write. */
  public static final int REQUEST_BYTES_MAX = 32 << 10;

  /** The send buffer to ask for. Linux grants this much by default. */
  static final int SEND_BUFFER_BYTES = 208 << 10;

  /** Covers the kernel's and TLS's overhead for one request. */
  private static final int CALL_OVERHEAD_BYTES = 1 << 10;

  /** Bounds the calls and replies that a server holds for a lane. A client stays well below it. */
  static final int CALLS_MAX = 512;

  /** Receives the outcome of a call: exactly one of {@link #replied} and {@link #failed}. */
  public interface Callback {
    void replied(byte[] reply);

    /** The request may have arrived, or may still arrive. Must not block. */
    void failed(IOException cause);

    /** Called ten times a second while the call lasts. Must neither block nor throw. */
    void meanwhile();

    static Callback completing(CompletableFuture<byte[]> result) {
      return new Callback() {
        @Override
        public void replied(byte[] reply) {
          result.complete(reply);
        }

        @Override
        public void failed(IOException cause) {
          result.completeExceptionally(cause);
        }

        @Override
        public void meanwhile() {}
      };
    }
  }

  private record Call(int kind, int bytes, long startedNanos, Callback callback) {}

  private final Connection connection;
  private final LaneWriter writer;
  private final LaneScheduler scheduler;
  private final BooleanSupplier hasMoved;
  private final Runnable onEnd;
  private final int windowBytes;
  private final Map<Integer, Call> calls = new HashMap<>();
  private int unansweredBytes;
  private int lastId;
  private long usedNanos = System.nanoTime();
  private boolean ended;

  /**
   * @param hasMoved whether the peer's name now resolves to another address
   */
  Lane(Connection connection, LaneScheduler scheduler, BooleanSupplier hasMoved, Runnable onEnd)
      throws IOException {
    this.connection = connection;
    this.writer = new LaneWriter(connection);
    this.scheduler = scheduler;
    this.hasMoved = hasMoved;
    this.onEnd = onEnd;
    this.windowBytes = connection.resizeSendBuffer(SEND_BUFFER_BYTES) / 2;
  }

  /**
   * Starts a call, or returns false if the request is too large or the lane is full or has ended.
   * The request is written at once, unless the caller is a task of the {@link LaneScheduler}. The
   * callback never runs on the caller's thread.
   */
  public boolean call(int kind, byte[] request, Callback callback) {
    int bytes = request.length + CALL_OVERHEAD_BYTES;
    synchronized (this) {
      if (ended || request.length > REQUEST_BYTES_MAX || unansweredBytes + bytes > windowBytes) {
        return false;
      }
      unansweredBytes += bytes;
      usedNanos = System.nanoTime();
      calls.put(++lastId, new Call(kind, bytes, usedNanos, callback));
      writer.add(lastId, kind, request);
    }
    scheduler.flush(writer);
    return true;
  }

  /** Reads a reply and returns the step that delivers it. Returns null once the lane has ended. */
  @Nullable Runnable nextReply() {
    try {
      var header = connection.readHeader();
      int id = connection.readCallId();
      byte[] body = connection.readBody(header);
      var call = remove(id);
      if (header.kind() == call.kind) {
        return () -> call.callback.replied(body);
      }
      if (hasMoved.getAsBoolean()) {
        close(); // another process has the peer's former address
      }
      var refusal = new IOException("the peer refused: " + new String(body, UTF_8));
      return () -> call.callback.failed(refusal);
    } catch (IOException | RuntimeException failed) {
      end(new IOException("the lane has ended: " + failed, failed));
      return null;
    }
  }

  private synchronized Call remove(int id) throws ProtocolException {
    var call = calls.remove(id);
    if (call == null) {
      throw new ProtocolException("a reply to the unknown call " + id);
    }
    unansweredBytes -= call.bytes;
    return call;
  }

  private void end(IOException cause) {
    close();
    List<Call> unanswered;
    synchronized (this) {
      ended = true;
      unanswered = List.copyOf(calls.values());
      calls.clear();
    }
    onEnd.run();
    unanswered.forEach(call -> call.callback.failed(cause));
  }

  /**
   * Closes the lane if it is unused or a call has timed out, by the rules of {@link PeerClient}.
   */
  void sweep(long timeoutNanos) {
    List<Call> unanswered;
    long idleNanos;
    synchronized (this) {
      unanswered = List.copyOf(calls.values());
      idleNanos = System.nanoTime() - usedNanos;
    }
    if (unanswered.isEmpty() && idleNanos > PeerClient.IDLE_NANOS_MAX) {
      close();
    }
    long allowedNanos =
        timeoutNanos + PeerClient.NANOS_PER_BYTE * unanswered.stream().mapToInt(Call::bytes).sum();
    for (var call : unanswered) {
      long elapsed = System.nanoTime() - call.startedNanos;
      if (elapsed >= allowedNanos || (elapsed > PeerClient.SLOW_NANOS && hasMoved.getAsBoolean())) {
        close();
      } else {
        call.callback.meanwhile();
      }
    }
  }

  void close() {
    connection.close();
  }
}
