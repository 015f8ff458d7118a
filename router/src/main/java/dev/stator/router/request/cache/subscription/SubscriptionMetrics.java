package dev.stator.router.request.cache.subscription;

import dev.stator.runtime.observe.ComputedGauge;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;
import java.time.Duration;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The metrics of a router's subscription. Thread-safe. */
final class SubscriptionMetrics {
  private static final double NANOS_PER_SECOND = 1e9;

  private final Histogram lag;
  private final Counter rangeInvalidations;

  SubscriptionMetrics(
      CollectorRegistry registry, Supplier<Duration> confirmationAge, LongSupplier tables) {
    lag =
        Histogram.build(
                "stator_cache_invalidation_lag_seconds",
                "Time from a change on its leader to its invalidation, for the oldest change of each batch")
            .buckets(0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2)
            .register(registry);
    rangeInvalidations =
        Counter.build(
                "stator_cache_range_invalidations",
                "Key ranges that were invalidated as a whole, because their changes are unknown")
            .register(registry);
    gauge(
        registry,
        "stator_cache_confirmation_age_seconds",
        "Age of the oldest confirmation of a watched key range; from 2 s on, that range is not served",
        () -> (double) confirmationAge.get().toNanos() / NANOS_PER_SECOND);
    gauge(
        registry,
        "stator_cache_watched_tables",
        "Tables whose changes this router follows",
        () -> (double) tables.getAsLong());
  }

  private static void gauge(
      CollectorRegistry registry, String name, String help, DoubleSupplier value) {
    Gauge.build(name, help).register(registry).setChild(new ComputedGauge(value));
  }

  void invalidatedAfter(long nanos) {
    lag.observe((double) Math.max(0, nanos) / NANOS_PER_SECOND);
  }

  void rangeInvalidated() {
    rangeInvalidations.inc();
  }
}
