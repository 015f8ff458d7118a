package dev.stator.replication.transport;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Lane}s of one process, at most one for each peer. A lane is an optimization: without
 * one, as with a peer of an earlier release, callers use {@link PeerClient#call}. Thread-safe.
 */
public final class Lanes {
  private static final Logger LOG = LoggerFactory.getLogger(Lanes.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final PeerClient client;
  private final BlockedThreadReplacer threadReplacer = new BlockedThreadReplacer();
  private final LaneScheduler scheduler = new LaneScheduler(threadReplacer);
  private final Map<String, Lane> open = new ConcurrentHashMap<>();

  /** The addresses whose lane is open or being opened, or has recently failed to open. */
  private final Set<String> attempted = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  Lanes(PeerClient client) {
    this.client = client;
  }

  public LaneScheduler scheduler() {
    return scheduler;
  }

  /** Returns the lane to host:port, or null if none is open. */
  public @Nullable Lane to(String address) {
    return open.get(address);
  }

  /** Opens a lane in the background, unless there is one or an attempt has just failed. */
  public void open(String address) {
    if (!closed && attempted.add(address)) {
      Thread.ofPlatform().daemon().name("lane-" + address).start(() -> run(address));
    }
  }

  private void run(String address) {
    Lane lane;
    try {
      lane = connect(address);
    } catch (IOException | RuntimeException failed) {
      LOG.debug("No lane to {}: {}", address, failed.toString());
      scheduler.after(RETRY_NANOS, () -> attempted.remove(address));
      return;
    }
    open.put(address, lane);
    if (closed) {
      lane.close();
    }
    threadReplacer.run(lane::nextReply);
  }

  private Lane connect(String address) throws IOException {
    var connection = client.openLane(address);
    try {
      return new Lane(
          connection, scheduler, () -> client.isStale(connection, address), () -> ended(address));
    } catch (IOException failed) {
      connection.close();
      throw failed;
    }
  }

  private void ended(String address) {
    open.remove(address);
    attempted.remove(address);
  }

  void sweep(long timeoutNanos) {
    open.values().forEach(lane -> lane.sweep(timeoutNanos));
  }

  void close() {
    closed = true;
    open.values().forEach(Lane::close);
    scheduler.close();
    threadReplacer.close();
  }
}
