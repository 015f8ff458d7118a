package dev.stator.replication.transport;

import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Lane}s of one process: for each peer, at most one of each {@link Lane.Type}. The
 * public methods concern the lanes for appends. Thread-safe.
 */
public final class Lanes {
  private final PeerSockets sockets;
  private final LongSupplier clock;
  private final long timeoutNanos;
  private final Consumer<String> onDead;
  private final BlockedThreadReplacer threadReplacer = new BlockedThreadReplacer();
  private final LaneScheduler scheduler = new LaneScheduler(threadReplacer);
  private final Map<String, LaneConnector> appends = new ConcurrentHashMap<>();
  private final Map<String, LaneConnector> calls = new ConcurrentHashMap<>();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("lane-", 0).factory());

  /**
   * @param onDead gets the address of a lane that was found dead
   */
  Lanes(PeerSockets sockets, LongSupplier clock, long timeoutNanos, Consumer<String> onDead) {
    this.sockets = sockets;
    this.clock = clock;
    this.timeoutNanos = timeoutNanos;
    this.onDead = onDead;
  }

  public LaneScheduler scheduler() {
    return scheduler;
  }

  /** Returns the lane to host:port, or null if none is open. */
  public @Nullable Lane to(String address) {
    var connector = appends.get(address);
    return connector == null ? null : connector.current();
  }

  /** Opens a lane in the background, unless there is one or an attempt has just failed. */
  public void open(String address) {
    appends.computeIfAbsent(address, _ -> connector(address, Lane.Type.APPENDS)).connectIfDue();
  }

  /**
   * Makes a blocking call, and repeats it once if an earlier connection or attempt fails.
   *
   * @return null if the request is bulk and the lane has no room for it
   */
  byte @Nullable [] call(PeerCall call, int kind, byte[] request, boolean bulk) throws IOException {
    var connector = calls.computeIfAbsent(call.address(), to -> connector(to, Lane.Type.CALLS));
    if (connector.isOpenOrInSetup()) {
      try {
        return call.result(connector.connect()).exchange(call, kind, request, bulk);
      } catch (IOException failed) {
        if (failed instanceof PeerSockets.RefusedException || !call.mayRetry()) {
          throw failed;
        }
      }
    }
    return call.result(connector.connect()).exchange(call, kind, request, bulk);
  }

  private LaneConnector connector(String address, Lane.Type type) {
    return new LaneConnector(
        () -> connect(address, type), threads, clock, timeoutNanos, () -> onDead.accept(address));
  }

  /** The socket is plain, because interrupting one of its writers would close a channel. */
  private Lane connect(String address, Lane.Type type) throws IOException {
    // A handshake takes longer than a call if the CPU is short, and giving up would only add
    // another.
    var call = new PeerCall(address, clock, clock.getAsLong(), 2 * timeoutNanos);
    var connection = sockets.open(call, new Socket(Proxy.NO_PROXY));
    try {
      var _ = sockets.exchange(connection, call, Lane.KIND, type.request());
      var lane =
          new Lane(
              connection,
              type,
              new PeerCall(address, clock, call.startedNanos(), timeoutNanos),
              scheduler,
              () -> sockets.hasMoved(connection, address));
      threads.execute(() -> read(lane, type));
      return lane;
    } catch (IOException | RuntimeException failed) {
      connection.close();
      throw failed;
    }
  }

  private void read(Lane lane, Lane.Type type) {
    if (type == Lane.Type.APPENDS) {
      threadReplacer.run(lane::nextReply);
      return;
    }
    for (var step = lane.nextReply(); step != null; step = lane.nextReply()) {
      step.run();
    }
  }

  private Stream<LaneConnector> connectors() {
    return Stream.concat(calls.values().stream(), appends.values().stream());
  }

  void sweep() {
    connectors().forEach(LaneConnector::sweep);
  }

  void close() {
    threads.shutdown();
    connectors().forEach(LaneConnector::close);
    scheduler.close();
    threadReplacer.close();
  }
}
