package dev.stator.router;

import dev.stator.router.console.ClusterStatus;
import dev.stator.router.request.http.HttpEndpoint.Page;
import dev.stator.runtime.observe.Health;
import dev.stator.runtime.observe.MetricsPage;
import io.prometheus.client.CollectorRegistry;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists the pages that the API port serves to monitoring tools and client commands. */
final class RouterPages {
  private RouterPages() {}

  /**
   * Returns the pages by path.
   *
   * @param az the zone that {@code /ready} reports, or null for none
   */
  static Map<String, Page> of(
      ClusterStatus status, CollectorRegistry registry, Health health, @Nullable String az) {
    var ready = new Page.Probe(health::notRoutingBecause, az);
    return Map.of(
        "/health",
        new Page.Probe(health::notAliveBecause, /* az= */ null),
        "/ready",
        ready,
        // Health checks that were written for DynamoDB Local ask for its shell.
        "/shell",
        ready,
        "/shell/",
        ready,
        "/console/status.json",
        new Page.TextWithMinimal("application/json", status::json, status::addressesJson),
        "/metrics",
        new Page.Streamed(MetricsPage.CONTENT_TYPE, new MetricsPage(registry)::render));
  }
}
