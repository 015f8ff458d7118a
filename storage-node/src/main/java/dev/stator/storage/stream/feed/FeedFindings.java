package dev.stator.storage.stream.feed;

import static dev.stator.runtime.health.Finding.Check.CONSUMERS;

import dev.stator.model.settings.FeedSettings;
import dev.stator.runtime.health.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Reports change feed backlogs that approach their limit, and recent overflows. Thread-safe. */
final class FeedFindings {
  /** The same as in the alert rules. */
  private static final Duration OVERFLOW_REPORTED = Duration.ofMinutes(30);

  private final String nodeId;
  private final LongSupplier nanoTime;
  private final Map<Long, Long> overflowNanos = new HashMap<>();
  private Map<Long, Long> overflows = Map.of();
  private List<Finding> findings = List.of();

  FeedFindings(String nodeId, LongSupplier nanoTime) {
    this.nodeId = nodeId;
    this.nanoTime = nanoTime;
  }

  /**
   * @param backlogs the unread bytes, by partition
   * @param counts how many consumers each open replica has stopped, by partition
   * @param fillsDisk whether the backlogs are large compared with the free disk space
   */
  synchronized void update(
      Map<Long, Long> backlogs, Map<Long, Long> counts, long bytesMax, boolean fillsDisk) {
    long now = nanoTime.getAsLong();
    counts.forEach((id, count) -> {
      if (count > overflows.getOrDefault(id, 0L)) {
        overflowNanos.put(id, now);
      }
    });
    overflows = counts;
    overflowNanos.values().removeIf(nanos -> now - nanos > OVERFLOW_REPORTED.toNanos());
    var current = new ArrayList<Finding>();
    for (long id : overflowNanos.keySet()) {
      current.add(
          CONSUMERS.failure(
              List.of("partition " + id),
              "The change feed recently dropped unread changes. A backup, point-in-time recovery or Kinesis has a gap, or another region needs a new copy.",
              "Repair the consumer that fell behind. See docs/operate/runbook.md#statorchangefeedoverflowed."));
    }
    backlogs.forEach((id, bytes) -> {
      if (bytes > bytesMax / 2) {
        current.add(
            CONSUMERS.warning(
                List.of("partition " + id),
                "Unread changes fill over half of the change feed's limit. At the limit they are dropped.",
                "Repair the object store, region or Kinesis stream that is behind, or raise or reset the cluster setting %s."
                    .formatted(FeedSettings.BACKLOG_LIMIT.name())));
      }
    });
    if (fillsDisk) {
      current.add(
          CONSUMERS.warning(
              List.of(nodeId),
              "Unread changes are large compared with the free disk space. They are dropped when the disk is nearly full.",
              "Repair the object store, region or Kinesis stream that is behind, or add disk space or a node."));
    }
    findings = List.copyOf(current);
  }

  synchronized List<Finding> current() {
    return findings;
  }
}
