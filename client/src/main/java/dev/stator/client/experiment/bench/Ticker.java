package dev.stator.client.experiment.bench;

import dev.stator.client.experiment.bench.driver.LoadCounters;
import dev.stator.client.experiment.bench.driver.LoadDriverPool;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.runtime.text.Figures;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Prints and records one sample per second during a load, and accumulates its latencies. */
public final class Ticker {
  private final LoadCounters crew;
  private final TimelineRecorder recorder;
  private final Consumer<String> progress;
  private final long startNanos = System.nanoTime();
  private long throttledBefore;
  private long errorsBefore;

  public Ticker(LoadCounters crew, TimelineRecorder recorder, Consumer<String> progress) {
    this.crew = crew;
    this.recorder = recorder;
    this.progress = progress;
  }

  /**
   * Reports progress until {@code nanos}, or until the work is done. Returns the latencies recorded
   * since the previous call.
   */
  public Histogram until(long nanos, String label) throws InterruptedException {
    var sum = LoadDriverPool.newHistogram();
    long last = System.nanoTime();
    while (last < nanos && crew.isRunning()) {
      long next = Math.min(nanos, last + 1_000_000_000L);
      TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
      long now = System.nanoTime();
      var interval = crew.takeLatencies();
      sum.add(interval);
      sample(last, now, interval);
      progress.accept(line(now - startNanos, now - last, interval, label));
      last = now;
    }
    sum.add(crew.takeLatencies());
    return sum;
  }

  private void sample(long fromNanos, long toNanos, Histogram interval) {
    long throttled = crew.throttledRequests();
    long errors = crew.errors();
    recorder.sample(
        fromNanos, toNanos, interval, throttled - throttledBefore, errors - errorsBefore);
    throttledBefore = throttled;
    errorsBefore = errors;
  }

  private String line(long elapsedNanos, long intervalNanos, Histogram interval, String label) {
    return line(
        Math.round(elapsedNanos / 1e9),
        Math.round(interval.getTotalCount() * 1e9 / intervalNanos),
        interval,
        crew.retries(),
        crew.errors(),
        crew.throttledRequests(),
        label);
  }

  static String line(
      long second,
      long perSecond,
      Histogram interval,
      long retries,
      long errors,
      long throttled,
      String label) {
    return Figures.format(
            "%4d s  %9s/s   p50 %8s   p99 %8s   max %8s   retries %d   errors %d%s   %s",
            second,
            Figures.count(perSecond),
            Figures.latency(interval.getValueAtPercentile(50)),
            Figures.latency(interval.getValueAtPercentile(99)),
            Figures.latency(interval.getMaxValue()),
            retries,
            errors,
            throttledNote(throttled),
            label)
        .stripTrailing();
  }

  static String throttledNote(long throttledRequests) {
    return throttledRequests == 0 ? "" : "   throttled " + throttledRequests;
  }
}
