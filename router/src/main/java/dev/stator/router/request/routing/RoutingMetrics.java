package dev.stator.router.request.routing;

import dev.stator.rpc.map.PartitionLocationCache;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import java.util.Locale;

/** Counts a router's outdated locations of partitions, their updates, and its local pages. */
public final class RoutingMetrics {
  private final Counter moved;
  private final Counter refreshes;
  private final Counter localPages;

  public RoutingMetrics(CollectorRegistry registry) {
    moved =
        Counter.build(
                "stator_router_moved_answers",
                "Storage replies reporting that a key is outside the partition's range")
            .register(registry);
    refreshes =
        Counter.build(
                "stator_router_refreshes", "Updates of the partition location cache, by source")
            .labelNames("source")
            .register(registry);
    localPages =
        Counter.build(
                "stator_router_local_pages",
                "Strongly consistent pages that a follower in the router's process has read")
            .register(registry);
  }

  void localPage() {
    localPages.inc();
  }

  void moved() {
    moved.inc();
  }

  void refreshed(PartitionLocationCache.Source source) {
    refreshes.labels(source.name().toLowerCase(Locale.ROOT)).inc();
  }
}
