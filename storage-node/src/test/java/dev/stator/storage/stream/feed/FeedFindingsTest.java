package dev.stator.storage.stream.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.FeedSettings;
import dev.stator.runtime.health.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FeedFindingsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final FeedFindings findings = new FeedFindings("n1", nanos::get);

  private List<Finding.Level> levels(long backlogBytes, long overflows) {
    findings.update(Map.of(1L, backlogBytes), Map.of(1L, overflows), 100, false);
    return findings.current().stream().map(Finding::level).toList();
  }

  @Test
  void withoutALimitOnlyTheDiskCausesAWarning() {
    long bytesMax = FeedSettings.BACKLOG_LIMIT.get(ClusterImage.EMPTY);
    findings.update(Map.of(1L, 1L << 50), Map.of(), bytesMax, false);
    assertEquals(List.of(), findings.current());
    findings.update(Map.of(1L, 1L << 50), Map.of(), bytesMax, true);
    assertEquals(
        List.of(Finding.Level.WARNING), findings.current().stream().map(Finding::level).toList());
  }

  @Test
  void aLargeBacklogWarnsAndAnOverflowFailsForHalfAnHour() {
    assertEquals(List.of(), levels(50, 0));
    assertEquals(List.of(Finding.Level.WARNING), levels(51, 0));
    assertEquals(List.of(Finding.Level.FAILURE), levels(0, 1));
    nanos.addAndGet(Duration.ofMinutes(30).toNanos());
    assertEquals(List.of(Finding.Level.FAILURE), levels(0, 1));
    nanos.incrementAndGet();
    assertEquals(List.of(), levels(0, 1));
  }
}
