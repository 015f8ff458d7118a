package dev.stator.rpc.latency;

import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.GaugeMetricFamily;
import io.prometheus.client.Histogram;
import java.util.List;
import java.util.function.LongSupplier;

/** The latency of one kind of Raft operation, including those in progress. Thread-safe. */
final class OperationLatency {
  private final String process;
  private final String pendingName;
  private final LongSupplier pendingNanos;
  private final Histogram histogram;
  private final Histogram.Child series;
  private double sampledSeconds;
  private double sampledCount;

  OperationLatency(
      String process, String name, String help, String pendingName, LongSupplier pendingNanos) {
    this.process = process;
    this.pendingName = pendingName;
    this.pendingNanos = pendingNanos;
    this.histogram =
        Histogram.build(name, help)
            .labelNames("process")
            .exponentialBuckets(0.00025, 2, 16)
            .withoutExemplars()
            .create();
    this.series = histogram.labels(process);
  }

  void record(long nanos) {
    series.observe(nanos / 1e9);
  }

  /**
   * Returns the mean since the last call, or the age of the oldest operation if that is greater.
   */
  synchronized long sampleMicros() {
    var totals = series.get();
    double count = totals.buckets[totals.buckets.length - 1];
    double mean = count > sampledCount ? (totals.sum - sampledSeconds) / (count - sampledCount) : 0;
    sampledSeconds = totals.sum;
    sampledCount = count;
    return Math.max(Math.round(mean * 1e6), pendingNanos.getAsLong() / 1_000);
  }

  List<MetricFamilySamples> collect() {
    var pending =
        new GaugeMetricFamily(
            pendingName, "Age of the oldest operation in progress.", List.of("process"));
    pending.addMetric(List.of(process), pendingNanos.getAsLong() / 1e9);
    return List.of(histogram.collect().getFirst(), pending);
  }
}
