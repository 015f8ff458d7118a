package dev.stator.router.delivery.kinesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.router.delivery.feed.FeedStatus;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the lifetime of a table's series and findings. */
class KinesisMetricsTest {
  private final CollectorRegistry registry = new CollectorRegistry();
  private long nowNanos;
  private final KinesisMetrics metrics = new KinesisMetrics(registry, () -> nowNanos);

  @Test
  void theLagGrowsWhileItIsNotMeasured() {
    assertEquals(List.of(), findings(2));
    nowNanos += Duration.ofMinutes(1).toNanos();
    assertEquals(2.0, registry.getSampleValue("stator_kinesis_lag_seconds"));

    nowNanos += Duration.ofMinutes(10).toNanos();
    assertEquals(602.0, registry.getSampleValue("stator_kinesis_lag_seconds"));
    assertEquals(1, metrics.findings().size());
    assertEquals(List.of(), findings(0));
  }

  @Test
  void anEndingDestinationKeepsTheCountersOfItsSuccessor() {
    metrics.add("t");
    metrics.add("t");
    var successor = metrics.of("t");

    metrics.remove("t");
    successor.delivered().inc();
    assertEquals(1.0, delivered());

    metrics.remove("t");
    assertNull(delivered());
  }

  @Test
  void aBacklogIsReportedByTheCoordinatorUntilItIsDelivered() {
    assertEquals(List.of(), findings(30));
    assertEquals(
        List.of("WARNING table t: Delivery to Kinesis is over 30 seconds behind."), findings(31));
    assertEquals(
        List.of("FAILURE table t: Delivery to Kinesis is over 5 minutes behind."), findings(301));
    metrics.backlog("t", null);
    assertEquals(List.of(), metrics.findings());

    metrics.gap();
    assertEquals(
        List.of("FAILURE Changes were recently discarded before they reached Kinesis."),
        findings(0));
  }

  private List<String> findings(long ageSeconds) {
    metrics.backlog("t", new FeedStatus(0, 1, Duration.ofSeconds(ageSeconds), null, true));
    return metrics.findings().stream().map(each -> each.level() + " " + each.text()).toList();
  }

  private Double delivered() {
    return registry.getSampleValue(
        "stator_kinesis_records_total", new String[] {"table"}, new String[] {"t"});
  }
}
