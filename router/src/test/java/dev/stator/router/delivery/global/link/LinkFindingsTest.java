package dev.stator.router.delivery.global.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.router.delivery.feed.FeedStatus;
import dev.stator.runtime.health.Finding;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LinkFindingsTest {
  private final CollectorRegistry registry = new CollectorRegistry();
  private long nowNanos;
  private final LinkMetrics metrics = new LinkMetrics(registry, () -> nowNanos);

  private List<String> findings(boolean peerAnswers, long ageSeconds) {
    metrics
        .link("t", "eu")
        .state(peerAnswers, new FeedStatus(0, 1, Duration.ofSeconds(ageSeconds), null, true));
    return metrics.findings().stream().map(Finding::text).toList();
  }

  @Test
  void theBacklogAgeGrowsWhileItIsNotMeasured() {
    assertEquals(List.of(), findings(true, 2));
    nowNanos += Duration.ofMinutes(11).toNanos();

    assertEquals(
        602.0,
        registry.getSampleValue(
            "stator_global_backlog_age_seconds",
            new String[] {"table", "peer"},
            new String[] {"t", "eu"}));
    assertEquals(1, metrics.findings().size());
    assertEquals(List.of(), findings(true, 0));
  }

  @Test
  void aLinkIsReportedWhileItIsDownOrBehindAndThisRouterCoordinatesIt() {
    assertEquals(List.of(), findings(true, 1));
    assertEquals(
        List.of("table t: Replication to eu waits for that region's replica to answer."),
        findings(false, 1));
    assertEquals(
        List.of("table t: Replication to eu is over 5 minutes behind."), findings(true, 301));
    metrics.removeGauges("t");
    assertEquals(List.of(), metrics.findings());

    assertEquals(1, findings(false, 1).size());
    metrics.retain(Set.of());
    assertEquals(List.of(), metrics.findings());
  }
}
