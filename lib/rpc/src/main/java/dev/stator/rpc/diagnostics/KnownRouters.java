package dev.stator.rpc.diagnostics;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The routers that have sent heartbeats to this member in the last hour. Every member keeps its own
 * in memory, so a dead router stays known through a failover, or if a member dies with it.
 * Thread-safe.
 */
public final class KnownRouters {
  private static final Duration RETENTION = Duration.ofHours(1);
  private static final int ROUTERS_MAX = 10_000;

  private record Heartbeats(long instance, long firstNanos, long lastNanos, boolean stopped) {}

  private final LongSupplier nanoTime;

  /** By address, in the order of the last heartbeat. */
  private final LinkedHashMap<String, Heartbeats> routers = new LinkedHashMap<>();

  public KnownRouters(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  public synchronized void record(String address, long instance, boolean stopping) {
    long now = nanoTime.getAsLong();
    var earlier = routers.get(address);
    boolean stopped =
        stopping || (earlier != null && earlier.instance() == instance && earlier.stopped());
    routers.putLast(
        address,
        new Heartbeats(instance, earlier == null ? now : earlier.firstNanos(), now, stopped));
    if (routers.size() > ROUTERS_MAX) {
      routers.pollFirstEntry();
    }
  }

  public synchronized List<KnownRouter> list() {
    long now = nanoTime.getAsLong();
    routers.values().removeIf(each -> now - each.lastNanos() > RETENTION.toNanos());
    var known = new ArrayList<KnownRouter>();
    routers.forEach((address, each) ->
        known.add(
            new KnownRouter(
                address,
                each.instance(),
                (now - each.firstNanos()) / 1_000_000,
                (now - each.lastNanos()) / 1_000_000,
                each.stopped())));
    return known;
  }
}
