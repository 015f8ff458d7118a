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

  /** A router that has missed two heartbeats is not taken to be ready. */
  private static final Duration READY_SILENCE_MAX = Duration.ofSeconds(5);

  /** A router that died longer ago may have been replaced under another address. */
  private static final Duration EXPECTED_SILENCE_MAX = Duration.ofMinutes(5);

  private record Heartbeats(
      long instance, long firstNanos, long lastNanos, boolean stopped, boolean ready) {}

  private final LongSupplier nanoTime;

  /** By address, in the order of the last heartbeat. */
  private final LinkedHashMap<String, Heartbeats> routers = new LinkedHashMap<>();

  public KnownRouters(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  public synchronized void record(String address, long instance, boolean stopping, boolean ready) {
    long now = nanoTime.getAsLong();
    var earlier = routers.get(address);
    boolean stopped =
        stopping || (earlier != null && earlier.instance() == instance && earlier.stopped());
    routers.putLast(
        address,
        new Heartbeats(
            instance, earlier == null ? now : earlier.firstNanos(), now, stopped, ready));
    if (routers.size() > ROUTERS_MAX) {
      routers.pollFirstEntry();
    }
  }

  /** Whether more than half of the other routers that should be running are ready. */
  public synchronized boolean areMostOthersReady(String address) {
    long now = nanoTime.getAsLong();
    int lead = 0;
    for (var router : routers.entrySet()) {
      var each = router.getValue();
      long silentNanos = now - each.lastNanos();
      if (!router.getKey().equals(address)
          && !each.stopped()
          && silentNanos < EXPECTED_SILENCE_MAX.toNanos()) {
        lead += each.ready() && silentNanos < READY_SILENCE_MAX.toNanos() ? 1 : -1;
      }
    }
    return lead > 0;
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
