package dev.stator.client.experiment.timeline;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Collects the samples and events of a run. Times are {@link System#nanoTime}. Thread-safe. */
public final class TimelineRecorder {
  /** Beyond this, adjacent samples are combined, so that memory does not grow with the duration. */
  static final int SAMPLES_MAX = 2_048;

  private static final int EVENTS_MAX = 10_000;

  private record RecordedEvent(long nanos, EventKind kind, String text) {}

  private final List<Timeline.Sample> samples = new ArrayList<>();
  private final List<RecordedEvent> events = new ArrayList<>();
  private final List<Timeline.Span> faults = new ArrayList<>();
  private int intervalsPerSample = 1;
  private int intervalsInLastSample = 1;
  private volatile long originNanos = System.nanoTime();

  /** Sets when the measurement begins. Call it before the first sample. */
  public void setOrigin(long nanos) {
    originNanos = nanos;
  }

  public long elapsedNanos() {
    return System.nanoTime() - originNanos;
  }

  /**
   * @param latencies of the interval's successful operations, in microseconds
   */
  public synchronized void sample(
      long fromNanos, long toNanos, Histogram latencies, long throttled, long errors) {
    double seconds = (toNanos - fromNanos) / 1e9;
    add(
        new Timeline.Sample(
            seconds(fromNanos),
            seconds(toNanos),
            latencies.getTotalCount() / seconds,
            throttled / seconds,
            errors / seconds,
            millis(latencies, 50),
            millis(latencies, 99),
            millis(latencies, 99.9)));
  }

  private void add(Timeline.Sample interval) {
    if (intervalsInLastSample < intervalsPerSample) {
      samples.add(samples.removeLast().followedBy(interval));
      intervalsInLastSample++;
      return;
    }
    if (samples.size() == SAMPLES_MAX) {
      for (int i = 0; i < SAMPLES_MAX / 2; i++) {
        samples.set(i, samples.get(2 * i).followedBy(samples.get(2 * i + 1)));
      }
      samples.subList(SAMPLES_MAX / 2, SAMPLES_MAX).clear();
      intervalsPerSample *= 2;
    }
    samples.add(interval);
    intervalsInLastSample = 1;
  }

  private static double millis(Histogram latencies, double percentile) {
    return latencies.getTotalCount() == 0
        ? Double.NaN
        : latencies.getValueAtPercentile(percentile) / 1e3;
  }

  public synchronized void event(long nanos, EventKind kind, String text) {
    if (events.size() < EVENTS_MAX) {
      events.add(new RecordedEvent(nanos, kind, text));
    }
  }

  /** Records a fault that has ended. Call it after {@link #setOrigin}. */
  public synchronized void fault(long fromNanos, long toNanos, String label) {
    faults.add(new Timeline.Span(seconds(fromNanos), seconds(toNanos), label));
  }

  private double seconds(long nanos) {
    return (nanos - originNanos) / 1e9;
  }

  public synchronized Timeline timeline() {
    return new Timeline(
        samples,
        events.stream()
            .map(event -> new Timeline.Event(seconds(event.nanos()), event.kind(), event.text()))
            .sorted(Comparator.comparingDouble(Timeline.Event::seconds))
            .toList(),
        faults.stream().sorted(Comparator.comparingDouble(Timeline.Span::fromSeconds)).toList());
  }
}
