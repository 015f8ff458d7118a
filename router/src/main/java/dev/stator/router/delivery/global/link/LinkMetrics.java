package dev.stator.router.delivery.global.link;

import static dev.stator.runtime.health.Finding.Check.REGIONS;

import dev.stator.model.feed.FeedRecord;
import dev.stator.model.stream.ItemChange;
import dev.stator.router.delivery.feed.BacklogAge;
import dev.stator.router.delivery.feed.FeedStatus;
import dev.stator.router.delivery.global.storage.ReplicaStorage;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.observe.ComputedGauge;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The metrics of replication. Every router counts its own traffic; coordinators set the gauges. */
final class LinkMetrics {
  private static final String[] LINK = {"table", "peer"};
  private static final List<String> OUTCOMES = List.of("applied", "duplicate", "copy");

  /** The labels of one link's series. */
  record Labels(String table, String peer) {}

  private final Map<Labels, Meters> meters = new ConcurrentHashMap<>();
  private final Map<Labels, Supplier<List<Finding>>> findings = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  private final Histogram latency;
  private final Counter received;
  private final Counter conflicts;
  private final Counter copies;
  private final Gauge up;
  private final Gauge backlogBytes;
  private final Gauge backlogAge;
  private final Gauge tombstones;

  LinkMetrics(CollectorRegistry registry, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    latency =
        Histogram.build(
                "stator_global_replication_latency_seconds",
                "Time from a write until the peer acknowledges it")
            .labelNames(LINK)
            .buckets(.01, .025, .05, .1, .15, .25, .5, 1, 2.5, 10, 60)
            .register(registry);
    received =
        Counter.build("stator_global_received_changes", "Changes from the peer, except conflicts")
            .labelNames("table", "peer", "outcome")
            .register(registry);
    conflicts =
        Counter.build("stator_global_conflicts", "Changes from the peer that lost to a later write")
            .labelNames(LINK)
            .register(registry);
    copies =
        Counter.build("stator_global_copies", "Copies of the table to the peer that were started")
            .labelNames(LINK)
            .register(registry);
    up = gauge("stator_global_link_up", "1 if the peer answers and changes are sent", registry);
    backlogBytes =
        gauge("stator_global_backlog_bytes", "Changes that the peer does not have yet", registry);
    backlogAge =
        gauge("stator_global_backlog_age_seconds", "Age of the oldest such change", registry);
    tombstones =
        Gauge.build("stator_global_tombstones", "Tombstones of deleted items")
            .labelNames("table")
            .register(registry);
  }

  private static Gauge gauge(String name, String help, CollectorRegistry registry) {
    return Gauge.build(name, help).labelNames(LINK).register(registry);
  }

  Meters link(String table, String peer) {
    return meters.computeIfAbsent(new Labels(table, peer), Meters::new);
  }

  /** Removes the series of all other links. */
  void retain(Set<Labels> links) {
    for (var labels : Set.copyOf(meters.keySet())) {
      if (!links.contains(labels)) {
        meters.remove(labels);
        findings.remove(labels);
        for (var metric : List.of(latency, conflicts, copies, up, backlogBytes, backlogAge)) {
          metric.remove(labels.table(), labels.peer());
        }
        OUTCOMES.forEach(outcome -> received.remove(labels.table(), labels.peer(), outcome));
      }
    }
  }

  /** Returns the problems of the links that this router coordinates. */
  List<Finding> findings() {
    return findings.values().stream().flatMap(link -> link.get().stream()).toList();
  }

  void tombstones(String table, long count) {
    tombstones.labels(table).set((double) count);
  }

  /** Removes the gauges of a table that this router no longer coordinates. */
  void removeGauges(String table) {
    tombstones.remove(table);
    for (var labels : meters.keySet()) {
      if (labels.table().equals(table)) {
        findings.remove(labels);
        List.of(up, backlogBytes, backlogAge).forEach(each -> each.remove(table, labels.peer()));
      }
    }
  }

  /** The series of one link. Thread-safe. */
  final class Meters {
    private final Labels labels;
    private final Histogram.Child sendLatency;
    private final Counter.Child applied;
    private final Counter.Child duplicates;
    private final Counter.Child copied;
    private final Counter.Child superseded;
    private final Counter.Child copiesStarted;
    private final RecentMean recentLatency = new RecentMean();

    private Meters(Labels labels) {
      this.labels = labels;
      sendLatency = latency.labels(labels.table(), labels.peer());
      applied = received.labels(labels.table(), labels.peer(), "applied");
      duplicates = received.labels(labels.table(), labels.peer(), "duplicate");
      copied = received.labels(labels.table(), labels.peer(), "copy");
      superseded = conflicts.labels(labels.table(), labels.peer());
      copiesStarted = copies.labels(labels.table(), labels.peer());
    }

    void sent(List<FeedRecord> records, long nowMillis) {
      long totalMillis = 0;
      for (var record : records) {
        long millis = Math.max(0, nowMillis - ItemChange.millisOf(record.version()));
        sendLatency.observe((double) millis / 1e3);
        totalMillis += millis;
      }
      recentLatency.add(totalMillis, records.size(), nowMillis);
    }

    void received(ReplicaStorage.Applied result) {
      applied.inc(result.applied());
      duplicates.inc(result.duplicates());
      superseded.inc(result.superseded());
    }

    void receivedCopy(int changes) {
      copied.inc(changes);
    }

    void copyStarted() {
      copiesStarted.inc();
    }

    /**
     * @param feed null while the link has no consumer
     */
    void state(boolean peerAnswers, @Nullable FeedStatus feed) {
      String[] values = {labels.table(), labels.peer()};
      up.labels(values).set(peerAnswers && feed != null && feed.gap() == null ? 1 : 0);
      backlogBytes.labels(values).set(feed == null ? 0 : (double) feed.backlogBytes());
      var age = BacklogAge.measured(feed == null ? Duration.ZERO : feed.backlogAge(), nanoTime);
      backlogAge.setChild(new ComputedGauge(() -> (double) age.current().toMillis() / 1e3), values);
      findings.put(labels, () -> judge(peerAnswers, age.current()));
    }

    private List<Finding> judge(boolean peerAnswers, Duration age) {
      String replication = "Replication to " + labels.peer();
      String advice =
          "Check 'stator region list', and 'stator doctor' in that region. Replication catches up by itself.";
      var behind = BacklogAge.check(REGIONS, labels.table(), replication, age, advice);
      return behind.isEmpty() && !peerAnswers
          ? List.of(
              REGIONS.warning(
                  List.of("table " + labels.table()),
                  replication + " waits for that region's replica to answer.",
                  advice))
          : behind;
    }

    @Nullable Double latencyMillis(long nowMillis) {
      return recentLatency.mean(nowMillis);
    }

    long conflicts() {
      return (long) superseded.get();
    }
  }
}
