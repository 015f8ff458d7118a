package dev.stator.router.delivery.trigger;

import dev.stator.model.trigger.TriggerRecord;
import dev.stator.router.delivery.trigger.health.TriggerFindings;
import dev.stator.runtime.health.Finding;
import io.prometheus.client.Collector;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.GaugeMetricFamily;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The metrics of this router's triggers. */
final class TriggerMetrics {
  private final Counter batches;
  private final Counter failures;
  private final Counter changes;
  private final Counter filtered;
  private final Counter givenUp;
  private final Counter trims;
  private final Map<TriggerRecord, TriggerProgressTracker> running = new ConcurrentHashMap<>();

  /**
   * By trigger name: when records were last discarded or trimmed, also after the trigger ended
   * here.
   */
  private final Map<String, Long> lossNanos = new ConcurrentHashMap<>();

  TriggerMetrics(CollectorRegistry registry) {
    batches = counter("stator_trigger_batches", "Batches delivered").register(registry);
    failures = counter("stator_trigger_failures", "Failed delivery attempts").register(registry);
    changes = counter("stator_trigger_changes", "Stream records delivered").register(registry);
    filtered =
        counter("stator_trigger_filtered", "Stream records skipped because they matched no filter")
            .register(registry);
    givenUp =
        Counter.build(
                "stator_trigger_changes_given_up",
                "Stream records discarded without delivery, by reason")
            .labelNames("trigger", "table", "why")
            .register(registry);
    trims =
        counter("stator_trigger_trims", "Times that stream records expired before they were read")
            .register(registry);
    registry.register(new Lags());
  }

  private static Counter.Builder counter(String name, String help) {
    return Counter.build(name, help).labelNames("trigger", "table");
  }

  /** Why a change was discarded. */
  enum Reason {
    RETRIES,
    AGE,
    TRIMMED;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  void taken(TriggerRecord trigger, int count) {
    of(batches, trigger).inc();
    of(changes, trigger).inc(count);
  }

  void failed(TriggerRecord trigger) {
    of(failures, trigger).inc();
  }

  void filtered(TriggerRecord trigger, int count) {
    of(filtered, trigger).inc(count);
  }

  void gaveUp(TriggerRecord trigger, Reason why, int count) {
    givenUp.labels(trigger.name(), trigger.spec().table(), why.label()).inc(count);
    if (count > 0) {
      lossNanos.put(trigger.name(), System.nanoTime());
    }
  }

  /** Records that changes were trimmed before delivery. Their number is unknown. */
  void trimmed(TriggerRecord trigger) {
    of(trims, trigger).inc();
    lossNanos.put(trigger.name(), System.nanoTime());
  }

  private static Counter.Child of(Counter counter, TriggerRecord trigger) {
    return counter.labels(trigger.name(), trigger.spec().table());
  }

  synchronized void runs(TriggerRecord trigger, TriggerProgressTracker tracker) {
    running.put(trigger, tracker);
    // Prometheus sees the first increase of a counter only if the series existed before.
    for (var counter : List.of(batches, failures, changes, filtered, trims)) {
      of(counter, trigger).inc(0);
    }
    for (var why : Reason.values()) {
      gaveUp(trigger, why, 0);
    }
  }

  /** Removes the trigger's series, unless it has already started here again. */
  synchronized void ended(TriggerRecord trigger) {
    running.remove(trigger);
    if (running.keySet().stream().anyMatch(other -> other.triggerId() == trigger.triggerId())) {
      return;
    }
    lossNanos.entrySet().removeIf(each -> loss(each.getKey(), each.getValue()).isEmpty());
    for (var counter : List.of(batches, failures, changes, filtered, trims)) {
      counter.remove(trigger.name(), trigger.spec().table());
    }
    for (var why : Reason.values()) {
      givenUp.remove(trigger.name(), trigger.spec().table(), why.label());
    }
  }

  /** Returns the problems of the running triggers, and all recent losses. */
  List<Finding> findings() {
    long nowMillis = System.currentTimeMillis();
    var findings = new ArrayList<Finding>();
    running.forEach((trigger, tracker) ->
        findings.addAll(TriggerFindings.of(trigger.name(), tracker.health(), nowMillis)));
    lossNanos.forEach((name, nanos) -> findings.addAll(loss(name, nanos)));
    return findings;
  }

  private static List<Finding> loss(String name, long nanos) {
    return TriggerFindings.ofLoss(name, Duration.ofNanos(System.nanoTime() - nanos));
  }

  /** Collects the lag of this router's triggers on each scrape. */
  private final class Lags extends Collector {
    @Override
    public List<MetricFamilySamples> collect() {
      var lag =
          new GaugeMetricFamily(
              "stator_trigger_lag_seconds",
              "Age of the oldest stream record read but not yet delivered",
              List.of("trigger", "table"));
      running.forEach((trigger, tracker) ->
          lag.addMetric(
              List.of(trigger.name(), trigger.spec().table()),
              tracker.health().lagMillisMax() / 1_000.0));
      return List.of(lag);
    }
  }
}
