package dev.stator.replication.transport;

import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a peer that carries the small calls of many groups at once. Replies arrive in
 * any order, so a slow call delays no other. Thread-safe.
 *
 * <p>The caller's thread writes the request. That write does not block even if the peer has
 * stopped, because the requests that the peer may not have read always fit in the socket's send
 * buffer. A reply proves that the peer has read its request and all earlier ones.
 *
 * <p>A call that times out fails alone, and its late reply is dropped. While calls wait and no
 * reply arrives, the lane sends a probe, which the peer answers without involving a group. {@link
 * LaneConnector} decides whether a lane that does not answer it is dead.
 */
public final class Lane {
  /** The kind of the request that turns a connection into a lane, and of a probe on a lane. */
  static final int KIND = 254;

  /** Larger requests would delay those behind them, and gain little from sharing a write. */
  public static final int REQUEST_BYTES_MAX = 32 << 10;

  /** The send buffer to ask for. Linux grants this much by default. */
  static final int SEND_BUFFER_BYTES = 208 << 10;

  /** Covers the kernel's and TLS's overhead for one request. */
  private static final int CALL_OVERHEAD_BYTES = 1 << 10;

  /** Bounds the calls and replies that a server holds for a lane, including the probe. */
  static final int CALLS_MAX = 512;

  /** The peer keeps a request that it never answers until the lane is closed. */
  static final int IGNORED_CALLS_MAX = CALLS_MAX / 4;

  private static final long IGNORED_NANOS_MAX =
      TimeUnit.SECONDS.toNanos(PeerServer.ANSWER_SECONDS_MAX);

  /** The probe follows a silence of this fraction of the call timeout. */
  private static final int PROBE_DIVISOR = 25;

  /** The kind of calls on a lane. Release 0.5.0 serves both types like {@link #APPENDS}. */
  enum Type {
    /** Both ends handle messages on the reading thread, under the {@link BlockedThreadReplacer}. */
    APPENDS(1),
    /** Callers block, and the server gives each request a thread. */
    CALLS(3);

    /** Bulk requests may fill this fraction of the window. */
    private final int bulkDivisor;

    Type(int bulkDivisor) {
      this.bulkDivisor = bulkDivisor;
    }

    /** Returns the body of the request that opens such a lane. */
    byte[] request() {
      return new byte[this == APPENDS ? 0 : 1];
    }

    static Type of(Connection.Header request) {
      return request.length() == 0 ? APPENDS : CALLS;
    }
  }

  /** Receives the outcome of a call: exactly one of {@link #replied} and {@link #failed}. */
  public interface Callback {
    void replied(byte[] reply);

    /** The request may have arrived, or may still arrive. Must not block. */
    void failed(IOException cause);

    /** Called ten times a second while the call lasts. Must neither block nor throw. */
    default void meanwhile() {}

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
      };
    }
  }

  /**
   * @param endBytes the size of all requests on the lane, up to and including this one
   */
  private record Call(
      int kind, int bulkBytes, long endBytes, long startedNanos, long deadlineNanos, Callback to) {}

  /** A request whose call has timed out. It counts as ignored from when it is known to be read. */
  private record Expired(long endBytes, long unreadAtNanos) {}

  private final Connection connection;
  private final String address;
  private final LongSupplier clock;
  private final long timeoutNanos;
  private final LaneWriter writer;
  private final LaneScheduler scheduler;
  private final BooleanSupplier hasMoved;
  private final int windowBytes;
  private final int bulkBytesMax;
  private final Map<Integer, Call> calls = new HashMap<>();
  private final Map<Integer, Expired> expired = new HashMap<>();
  private long sentBytes;
  private long readBytes;
  private int bulkBytes;
  private int lastId;
  private long replies;
  private long usedNanos;

  /** The later of the last reply and the last probe. */
  private long silentSinceNanos;

  private @Nullable Integer probeId;
  private long probeEndBytes;
  private volatile boolean ended;

  /**
   * @param opening has the address, the clock and the timeout of {@link #call}
   * @param hasMoved whether the peer's name now resolves to another address
   */
  Lane(
      Connection connection,
      Type type,
      PeerCall opening,
      LaneScheduler scheduler,
      BooleanSupplier hasMoved)
      throws IOException {
    this.connection = connection;
    this.address = opening.address();
    this.clock = opening.clock();
    this.timeoutNanos = opening.timeoutNanos();
    this.writer = new LaneWriter(connection);
    this.scheduler = scheduler;
    this.hasMoved = hasMoved;
    this.windowBytes = connection.resizeSendBuffer(SEND_BUFFER_BYTES) / 2;
    this.bulkBytesMax = windowBytes / type.bulkDivisor;
    usedNanos = clock.getAsLong();
    silentSinceNanos = usedNanos;
  }

  /**
   * Starts a call, or returns false if the request is too large or the lane is full or has ended.
   * The request is written at once, unless the caller is a task of the {@link LaneScheduler}. The
   * callback never runs on the caller's thread.
   */
  public boolean call(int kind, byte[] request, Callback callback) {
    synchronized (this) {
      if (request.length > REQUEST_BYTES_MAX || !hasRoom(request, /* bulk= */ true)) {
        return false;
      }
      long transferNanos = (bulkBytes + bytesOf(request)) * PeerClient.NANOS_PER_BYTE;
      long deadlineNanos = clock.getAsLong() + timeoutNanos + transferNanos;
      add(kind, request, /* bulk= */ true, deadlineNanos, callback);
    }
    scheduler.flush(writer);
    return true;
  }

  /** Returns the reply, or null if the request is bulk and the lane has no room for it. */
  byte @Nullable [] exchange(PeerCall call, int kind, byte[] request, boolean bulk)
      throws IOException {
    var reply = new CompletableFuture<byte[]>();
    while (!tryAdd(call, kind, request, bulk, Callback.completing(reply))) {
      if (ended) {
        throw new IOException("the lane to " + address + " has ended");
      }
      if (bulk || bytesOf(request) > windowBytes) {
        return null;
      }
      call.await(nanos -> awaitRoom(request, nanos));
    }
    writer.flush();
    return call.result(reply);
  }

  private synchronized boolean tryAdd(
      PeerCall call, int kind, byte[] request, boolean bulk, Callback callback) {
    boolean fits = hasRoom(request, bulk);
    if (fits) {
      add(kind, request, bulk, call.deadlineNanos(), callback);
    }
    return fits;
  }

  /** If slow calls fill the window, the reply to a probe frees it. */
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  private boolean awaitRoom(byte[] request, long nanos) throws InterruptedException {
    if (!fitsWindow(request)) {
      probe();
    }
    synchronized (this) {
      boolean needsProbe = probeId == null && !fitsWindow(request);
      if (!ended && !needsProbe && !hasRoom(request, /* bulk= */ false)) {
        TimeUnit.NANOSECONDS.timedWait(this, nanos);
      }
      return ended || hasRoom(request, /* bulk= */ false);
    }
  }

  private static int bytesOf(byte[] request) {
    return request.length + CALL_OVERHEAD_BYTES;
  }

  private synchronized boolean fitsWindow(byte[] request) {
    return sentBytes - readBytes + bytesOf(request) <= windowBytes;
  }

  private boolean hasRoom(byte[] request, boolean bulk) {
    return !ended
        && fitsWindow(request)
        && calls.size() + expired.size() < CALLS_MAX - 1
        && (!bulk || bulkBytes + bytesOf(request) <= bulkBytesMax);
  }

  private void add(int kind, byte[] request, boolean bulk, long deadlineNanos, Callback callback) {
    int ownBulkBytes = bulk ? bytesOf(request) : 0;
    bulkBytes += ownBulkBytes;
    sentBytes += bytesOf(request);
    usedNanos = clock.getAsLong();
    calls.put(
        ++lastId, new Call(kind, ownBulkBytes, sentBytes, usedNanos, deadlineNanos, callback));
    writer.add(lastId, kind, request);
  }

  /** Sends a probe, unless one is unanswered. Release 0.5.0 refuses it, which is a reply too. */
  private void probe() {
    synchronized (this) {
      if (probeId != null) {
        return;
      }
      probeId = ++lastId;
      probeEndBytes = sentBytes;
      silentSinceNanos = clock.getAsLong();
      writer.add(lastId, KIND, new byte[0]);
    }
    writer.flush();
  }

  synchronized long replies() {
    return replies;
  }

  /** Returns how long nothing has arrived while a probe was unanswered. */
  synchronized long silenceNanos() {
    return probeId == null ? 0 : clock.getAsLong() - silentSinceNanos;
  }

  /** Reads a reply and returns the step that delivers it. Returns null once the lane has ended. */
  @Nullable Runnable nextReply() {
    try {
      var header = connection.readHeader();
      int id = connection.readCallId();
      byte[] body = connection.readBody(header);
      var call = remove(id);
      if (call == null) {
        return () -> {};
      }
      if (header.kind() == call.kind) {
        return () -> call.to.replied(body);
      }
      if (hasMoved.getAsBoolean()) {
        close(); // another process has the peer's former address
      }
      var refusal = new PeerSockets.RefusedException(address, body);
      return () -> call.to.failed(refusal);
    } catch (IOException | RuntimeException failed) {
      end(new IOException("the lane has ended: " + failed, failed));
      return null;
    }
  }

  /** Records a reply. Returns null if no caller waits for it. */
  private synchronized @Nullable Call remove(int id) throws ProtocolException {
    var call = calls.remove(id);
    long endBytes;
    if (call != null) {
      bulkBytes -= call.bulkBytes;
      endBytes = call.endBytes;
    } else if (probeId != null && probeId == id) {
      probeId = null;
      endBytes = probeEndBytes;
    } else {
      var late = expired.remove(id);
      if (late == null) {
        throw new ProtocolException("a reply to the unknown call " + id);
      }
      endBytes = late.endBytes;
    }
    readBytes = Math.max(readBytes, endBytes);
    replies++;
    silentSinceNanos = clock.getAsLong();
    notifyAll();
    return call;
  }

  private void end(IOException cause) {
    close();
    List<Call> unanswered;
    synchronized (this) {
      unanswered = List.copyOf(calls.values());
      calls.clear();
      notifyAll();
    }
    unanswered.forEach(call -> call.to.failed(cause));
  }

  /** Fails overdue calls, sends the probe, and closes a lane that is unused or cannot be used. */
  void sweep() {
    long now = clock.getAsLong();
    List<Call> overdue;
    List<Call> waiting;
    boolean unusable;
    long silentNanos;
    synchronized (this) {
      overdue = expire(now);
      waiting = List.copyOf(calls.values());
      silentNanos = now - silentSinceNanos;
      unusable =
          ignoresCalls(now) || (waiting.isEmpty() && now - usedNanos > PeerClient.IDLE_NANOS_MAX);
    }
    long waitNanos = waiting.stream().mapToLong(call -> now - call.startedNanos).max().orElse(0);
    if (unusable || (waitNanos > PeerClient.SLOW_NANOS && hasMoved.getAsBoolean())) {
      close();
    } else if (Math.min(waitNanos, silentNanos) > timeoutNanos / PROBE_DIVISOR
        || !overdue.isEmpty()) {
      probe();
    }
    overdue.forEach(call -> call.to.failed(PeerCall.timeout()));
    waiting.forEach(call -> call.to.meanwhile());
  }

  private List<Call> expire(long now) {
    var overdue = new ArrayList<Call>();
    for (var entries = calls.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      var call = entry.getValue();
      if (now - call.deadlineNanos >= 0) {
        expired.put(entry.getKey(), new Expired(call.endBytes, now));
        entries.remove();
        bulkBytes -= call.bulkBytes;
        overdue.add(call);
      }
    }
    return overdue;
  }

  /** Whether the peer has read requests that it does not answer: many, or one for long. */
  private boolean ignoresCalls(long now) {
    expired.replaceAll(
        (_, each) -> each.endBytes > readBytes ? new Expired(each.endBytes, now) : each);
    var ignored = expired.values().stream().filter(each -> each.endBytes <= readBytes).toList();
    return ignored.size() >= IGNORED_CALLS_MAX
        || ignored.stream().anyMatch(each -> now - each.unreadAtNanos > IGNORED_NANOS_MAX);
  }

  boolean hasEnded() {
    return ended;
  }

  /** Does not block. The reading thread then fails the calls. */
  void close() {
    ended = true;
    connection.close();
  }
}
