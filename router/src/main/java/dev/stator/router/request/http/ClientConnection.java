package dev.stator.router.request.http;

import dev.stator.router.support.admission.RequestPermit;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.runtime.memory.MemoryAccount;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One client connection: which phase of a request it is in, and when it last made progress. The
 * threads that serve it update it, and {@link ClientConnections} closes it when a deadline passes.
 */
public final class ClientConnection {
  /** Headers up to this size are part of the fixed cost of a connection. */
  private static final int UNCOUNTED_HEADER_BYTES = 8 << 10;

  /** Once the router has waited this long for an upload, it holds only what has arrived. */
  private static final long RESERVATION_AHEAD_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The time that a connection beyond the limit has for each phase. */
  private static final long EXCESS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int SLICE_BYTES = 128 << 10;

  public enum Phase {
    IDLE,
    HEADERS,
    BODY,
    /** The router is at work, so the client has no deadline. */
    PROCESSING,
    RESPONSE
  }

  private final Runnable closeSocket;
  private final HttpLimits limits;
  private final MemoryAccount account;
  private final LongSupplier nanoClock;
  private final Semaphore slicePermits;
  private final RouterAdmission admission;
  private final boolean excess;

  private volatile boolean keepAlive = true;
  private volatile BooleanSupplier closedByClient = () -> false;
  private volatile BooleanSupplier closeSeen = () -> false;
  private volatile boolean closeCheckBlocks;
  private @Nullable RequestPermit permit;
  private Phase phase = Phase.IDLE;
  private boolean used;
  private boolean inHandshake;
  private long phaseStartNanos;
  private long progressNanos;
  private long phaseBytes;
  private long headerBytesReserved;
  private boolean awaitingClient;
  private long awaitingSinceNanos;
  private long clientWaitNanos;
  private int bytesSincePause; // of the request's thread
  private @Nullable RequestMemory request;
  private RequestTimeline timeline = RequestTimeline.NONE;

  /** An {@code excess} connection is beyond the limit, and is kept only to send it an error. */
  ClientConnection(
      Runnable closeSocket,
      HttpLimits limits,
      MemoryAccount account,
      LongSupplier nanoClock,
      Semaphore slicePermits,
      RouterAdmission admission,
      boolean excess) {
    this.admission = admission;
    this.slicePermits = slicePermits;
    this.closeSocket = closeSocket;
    this.limits = limits;
    this.account = account;
    this.nanoClock = nanoClock;
    this.excess = excess;
    this.phaseStartNanos = nanoClock.getAsLong();
  }

  public boolean isExcess() {
    return excess;
  }

  /**
   * Sets a blocking check of whether the client has closed its side of an otherwise unused socket.
   */
  public void setBlockingCloseCheck(BooleanSupplier check) {
    closeCheckBlocks = true;
    setCloseChecks(check, check);
  }

  /** Sets the checks of whether the client has closed its side; see {@link RequestPermit}. */
  void setCloseChecks(BooleanSupplier closedByClient, BooleanSupplier closeSeen) {
    this.closedByClient = closedByClient;
    this.closeSeen = closeSeen;
  }

  /** See {@link RouterAdmission#awaitHandshake}. */
  public void awaitHandshake() throws IOException {
    admission.awaitHandshake(closedByClient);
    // On a starved router, a client can also time out while its handshake waits for a core.
    if (!closeCheckBlocks && closeSeen.getAsBoolean()) {
      throw new IOException("The client has left before the TLS handshake");
    }
  }

  /** A TLS handshake has the deadline of headers, but can be evicted like an idle connection. */
  public synchronized void handshakeStarted() {
    enter(Phase.IDLE);
    inHandshake = true;
  }

  public synchronized void handshakeEnded() {
    inHandshake = false;
  }

  boolean isClosedByClient() {
    return closedByClient.getAsBoolean();
  }

  void disableKeepAlive() {
    keepAlive = false;
  }

  /** Whether the connection may stay open after its next response. */
  public boolean keepsAlive() {
    return keepAlive;
  }

  public HttpLimits limits() {
    return limits;
  }

  public synchronized void enter(Phase next) {
    var held = permit;
    if (held != null && (next == Phase.RESPONSE || next == Phase.IDLE)) {
      permit = null;
      held.close();
    }
    phase = next;
    phaseStartNanos = nanoClock.getAsLong();
    progressNanos = phaseStartNanos;
    phaseBytes = 0;
    switch (next) {
      case BODY -> timeline.bodyStarted(phaseStartNanos);
      case PROCESSING -> timeline.bodyEnded(phaseStartNanos);
      case RESPONSE -> timeline.responseStarted(phaseStartNanos);
      case IDLE, HEADERS -> {}
    }
  }

  /**
   * Records bytes from the client. Returns false if they are headers for which there is no memory.
   */
  public synchronized boolean received(int bytes) {
    if (phase == Phase.IDLE) {
      enter(Phase.HEADERS);
    }
    progress(bytes);
    clientResponded();
    if (phase == Phase.HEADERS && phaseBytes > UNCOUNTED_HEADER_BYTES) {
      if (!account.tryReserve(bytes)) {
        return false;
      }
      headerBytesReserved += bytes;
    }
    return true;
  }

  public synchronized void progress(int bytes) {
    phaseBytes += bytes;
    progressNanos = nanoClock.getAsLong();
  }

  /** Starts a request whose headers are complete, and returns its memory. */
  public synchronized RequestMemory beginRequest() {
    used = true;
    enter(Phase.PROCESSING);
    timeline = new RequestTimeline(phaseStartNanos);
    permit = new RequestPermit(admission, closedByClient, closeSeen, closeCheckBlocks, timeline);
    var memory = new RequestMemory(account, limits.memoryWait(), timeline, permit);
    request = memory;
    clientWaitNanos = 0;
    bytesSincePause = 0;
    return memory;
  }

  /** Ends the request, and reports it if it was slow or is traced. */
  public void endRequest() {
    RequestTimeline ended;
    long endNanos;
    synchronized (this) {
      request = null;
      if (headerBytesReserved > 0) {
        account.release(headerBytesReserved);
        headerBytesReserved = 0;
      }
      enter(Phase.IDLE);
      ended = timeline;
      endNanos = phaseStartNanos;
      timeline = RequestTimeline.NONE;
    }
    ended.finish(endNanos);
  }

  /** Returns how long the connection has been without a request, or 0 if it has one. */
  public synchronized long idleNanos(long nowNanos) {
    return phase == Phase.IDLE ? nowNanos - phaseStartNanos : 0;
  }

  /** Whether it has had a request. */
  synchronized boolean isUsed() {
    return used;
  }

  /** Records that the request's thread is about to wait for input. */
  public synchronized void awaitingClient() {
    awaitingClient = true;
    awaitingSinceNanos = nanoClock.getAsLong();
  }

  /** Ends the wait that {@link #awaitingClient} began, if there is one. */
  synchronized void clientResponded() {
    if (awaitingClient) {
      awaitingClient = false;
      clientWaitNanos += nanoClock.getAsLong() - awaitingSinceNanos;
    }
  }

  /** Takes unused memory from an upload that keeps the router waiting. */
  synchronized void reclaimMemory(long nowNanos) {
    long waitedNanos = clientWaitNanos + (awaitingClient ? nowNanos - awaitingSinceNanos : 0);
    if (phase == Phase.BODY && request != null && waitedNanos > RESERVATION_AHEAD_NANOS) {
      request.trim();
    }
  }

  /**
   * Lets other requests run after each slice of a large transfer. Virtual threads are not
   * preempted, so hundreds of large transfers would all be ahead of a small request at each of its
   * steps. They queue for a permit instead, and only a few are runnable at a time.
   */
  @SuppressWarnings("ThreadPriorityCheck")
  public void pace(int bytes) {
    bytesSincePause += bytes;
    if (bytesSincePause >= SLICE_BYTES) {
      bytesSincePause = 0;
      slicePermits.acquireUninterruptibly();
      Thread.yield();
      slicePermits.release();
    }
  }

  synchronized boolean isOverdue(long nowNanos) {
    long elapsed = nowNanos - phaseStartNanos;
    if (excess) {
      return elapsed > EXCESS_TIMEOUT_NANOS;
    }
    long stallNanos = limits.stallTimeout().toNanos();
    return switch (phase) {
      case IDLE -> elapsed > (inHandshake ? stallNanos : limits.idleTimeout().toNanos());
      case HEADERS -> elapsed > stallNanos;
      case PROCESSING -> false;
      case BODY, RESPONSE ->
          nowNanos - progressNanos > stallNanos
              || elapsed
                  > stallNanos
                      + TimeUnit.MILLISECONDS.toNanos(
                          phaseBytes * 1_000 / limits.bytesPerSecondMin());
    };
  }

  /** Closes the socket, which makes its request fail and release its memory. */
  public void close() {
    closeSocket.run();
  }
}
