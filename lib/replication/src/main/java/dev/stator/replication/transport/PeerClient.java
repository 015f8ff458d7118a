package dev.stator.replication.transport;

import dev.stator.runtime.lifecycle.PeriodicTask;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Calls other processes, over a number of connections that does not depend on the number of groups
 * or on the peer's speed. Thread-safe.
 *
 * <p>For each peer there are at most two {@link Lane}s and a {@link ConnectionPool}. Each of the
 * three has at most one connection in setup. Small blocking calls share one lane. The other carries
 * the appends that {@link #lanes} sends without a waiting thread. Large requests use the pool, so
 * they delay no vote or heartbeat.
 */
public final class PeerClient implements AutoCloseable {
  private static final long SWEEP_MILLIS = 100;
  static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  /** Fits in one packet, so that it delays no heartbeat even on a slow link. */
  private static final int SMALL_BULK_BYTES_MAX = 1 << 10;

  /** A large request is given the time that it takes at 64 KB a second. */
  public static final long NANOS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) / (64 << 10);

  private final long timeoutNanos;
  private final LongSupplier clock;
  private final PeerSockets sockets;
  private final Lanes lanes;
  private final Map<String, ConnectionPool> pools = new ConcurrentHashMap<>();

  /** The {@code meanwhile} task of each thread that is in a call. */
  private final Map<Thread, Runnable> waiting = new ConcurrentHashMap<>();

  private final ScheduledExecutorService sweeper =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("peer-calls").factory());

  /** Creates a client without TLS. */
  public PeerClient(Duration timeout) {
    this(timeout, Security.NONE);
  }

  /**
   * @param timeout of a call with a small request
   */
  public PeerClient(Duration timeout, Security security) {
    this(timeout, security, ClusterCheck.NONE, HostResolver.SYSTEM);
  }

  public PeerClient(
      Duration timeout, Security security, ClusterCheck cluster, HostResolver resolver) {
    this(timeout, new PeerSockets(security, cluster, resolver), System::nanoTime);
  }

  PeerClient(Duration timeout, PeerSockets sockets, LongSupplier clock) {
    this.timeoutNanos = timeout.toNanos();
    this.clock = clock;
    this.sockets = sockets;
    this.lanes = new Lanes(sockets, clock, timeoutNanos, address -> pool(address).closeIdle());
    sweeper.scheduleWithFixedDelay(
        new PeriodicTask(this::sweep), SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  public Lanes lanes() {
    return lanes;
  }

  /**
   * Sends a request and waits for the reply. The request may arrive twice, and after the call has
   * failed.
   *
   * @param address host:port
   * @param kind 1 to 253
   * @param meanwhile run ten times a second while the call lasts; must neither block nor throw
   * @throws IOException if the peer rejected the request or was unreachable, or on a timeout or an
   *     interrupt
   */
  public byte[] call(String address, int kind, byte[] request, Runnable meanwhile)
      throws IOException {
    return call(address, kind, request, 0, meanwhile);
  }

  /** Makes a call that may take {@code extraNanos} longer than others. */
  public byte[] call(String address, int kind, byte[] request, long extraNanos, Runnable meanwhile)
      throws IOException {
    return call(begin(address, request, extraNanos), kind, request, /* bulk= */ false, meanwhile);
  }

  /**
   * Makes a call that carries log entries. Only very small ones use the lane, and only a part of
   * it.
   */
  public byte[] callBulk(String address, int kind, byte[] request, Runnable meanwhile)
      throws IOException {
    return call(begin(address, request, 0), kind, request, /* bulk= */ true, meanwhile);
  }

  private PeerCall begin(String address, byte[] request, long extraNanos) {
    long nanos = timeoutNanos + extraNanos + request.length * NANOS_PER_BYTE;
    return new PeerCall(address, clock, clock.getAsLong(), nanos);
  }

  private byte[] call(PeerCall call, int kind, byte[] request, boolean bulk, Runnable meanwhile)
      throws IOException {
    waiting.put(Thread.currentThread(), meanwhile);
    try {
      boolean small = request.length <= (bulk ? SMALL_BULK_BYTES_MAX : Lane.REQUEST_BYTES_MAX);
      byte[] reply = small ? lanes.call(call, kind, request, bulk) : null;
      return reply != null ? reply : pool(call.address()).call(call, kind, request);
    } finally {
      waiting.remove(Thread.currentThread());
    }
  }

  private ConnectionPool pool(String address) {
    return pools.computeIfAbsent(address, _ -> new ConnectionPool(sockets));
  }

  /** Resolves host:port on this thread, which can block for long. */
  public static InetSocketAddress resolve(String address) {
    return new InetSocketAddress(Hosts.hostOf(address), Hosts.portOf(address));
  }

  /** One timer serves all calls and connections. */
  synchronized void sweep() {
    waiting.values().forEach(Runnable::run);
    sockets.sweep();
    lanes.sweep();
    pools.values().forEach(pool -> pool.sweep(clock.getAsLong()));
  }

  @Override
  public void close() {
    sweeper.shutdownNow();
    sockets.close();
    lanes.close();
    pools.values().forEach(ConnectionPool::closeIdle);
  }
}
