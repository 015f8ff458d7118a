package dev.stator.router.delivery.kinesis;

import static dev.stator.runtime.health.Finding.Check.CONSUMERS;

import dev.stator.router.delivery.feed.BacklogAge;
import dev.stator.router.delivery.feed.FeedStatus;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.observe.ComputedGauge;
import dev.stator.runtime.observe.MeasuredLag;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The metrics of this router's Kinesis deliveries. Thread-safe. */
final class KinesisMetrics {
  /** How long a loss is reported. The same as in the alert rules. */
  private static final Duration LOSS_REPORTED = Duration.ofMinutes(15);

  private final Counter delivered;
  private final Counter rejected;
  private final Counter failures;
  private final Counter truncated;
  private final Counter gaps;
  private final Gauge backlogBytes;
  private final LongSupplier nanoTime;
  private final Map<String, MeasuredLag> lagByTable = new HashMap<>();
  private final Map<String, Integer> destinationsByTable = new HashMap<>();

  private long lossReportedUntilNanos;

  /** The counters of one table. */
  record OfTable(
      Counter.Child delivered,
      Counter.Child rejected,
      Counter.Child failures,
      Counter.Child truncated) {}

  KinesisMetrics(CollectorRegistry registry, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    lossReportedUntilNanos = nanoTime.getAsLong();
    delivered = byTable("stator_kinesis_records", "Records that Kinesis stored", registry);
    rejected =
        byTable("stator_kinesis_rejected_records", "Records that PutRecords rejected", registry);
    failures = byTable("stator_kinesis_failures", "Failed deliveries of a batch", registry);
    truncated =
        byTable(
            "stator_kinesis_truncated_records",
            "Records that omit an image to fit in the stream's size limit",
            registry);
    gaps =
        Counter.build("stator_kinesis_gaps", "Times that undelivered changes were discarded")
            .register(registry);
    backlogBytes =
        Gauge.build("stator_kinesis_backlog_bytes", "Size of the undelivered changes")
            .labelNames("table")
            .register(registry);
    Gauge.build("stator_kinesis_lag_seconds", "Age of the oldest undelivered change")
        .register(registry)
        .setChild(new ComputedGauge(this::lagSeconds));
  }

  private synchronized double lagSeconds() {
    return lagByTable.values().stream().mapToLong(lag -> lag.current().toMillis()).max().orElse(0)
        / 1e3;
  }

  private static Counter byTable(String name, String help, CollectorRegistry registry) {
    return Counter.build(name, help).labelNames("table").register(registry);
  }

  OfTable of(String table) {
    return new OfTable(
        delivered.labels(table),
        rejected.labels(table),
        failures.labels(table),
        truncated.labels(table));
  }

  synchronized void gap() {
    gaps.inc();
    lossReportedUntilNanos = nanoTime.getAsLong() + LOSS_REPORTED.toNanos();
  }

  /** Returns the problems of the destinations that this router coordinates. */
  synchronized List<Finding> findings() {
    var findings = new ArrayList<Finding>();
    String advice =
        "Check the stream, its capacity and the routers' Kinesis credentials. The routers' logs name the error.";
    lagByTable.forEach((table, lag) ->
        findings.addAll(
            BacklogAge.check(CONSUMERS, table, "Delivery to Kinesis", lag.current(), advice)));
    if (nanoTime.getAsLong() - lossReportedUntilNanos < 0) {
      findings.add(
          CONSUMERS.failure(
              List.of(),
              "Changes were recently discarded before they reached Kinesis.",
              "The router's log names the table. Copy it to the stream's consumers again."));
    }
    return findings;
  }

  /**
   * @param status null if this router does not coordinate the table's destination
   */
  synchronized void backlog(String table, @Nullable FeedStatus status) {
    if (status == null) {
      backlogBytes.remove(table);
      lagByTable.remove(table);
    } else {
      backlogBytes.labels(table).set((double) status.backlogBytes());
      lagByTable.put(table, BacklogAge.measured(status.backlogAge(), nanoTime));
    }
  }

  /** Counts a destination. It can overlap with an ending one of the same table name. */
  synchronized void add(String table) {
    destinationsByTable.merge(table, 1, Integer::sum);
  }

  /** Removes a table's series with its last destination. */
  synchronized void remove(String table) {
    if (destinationsByTable.computeIfPresent(table, (_, count) -> count > 1 ? count - 1 : null)
        != null) {
      return;
    }
    backlog(table, null);
    List.of(delivered, rejected, failures, truncated).forEach(counter -> counter.remove(table));
  }
}
