package dev.stator.runtime.lifecycle;

import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Exports how late each {@link BackgroundLoop} of this JVM is with its next run. Thread-safe. */
public final class OverdueTasks extends Collector {
  private static final Set<Deadline> DEADLINES = ConcurrentHashMap.newKeySet();

  /** The time at which a loop's next successful run is due. Only the loop's thread changes it. */
  static final class Deadline implements AutoCloseable {
    private final String task;
    private volatile long dueNanos;

    /**
     * @param name a colon separates the task from its instance, such as a peer
     */
    Deadline(String name, Duration firstDelay) {
      task = name.split(":", 2)[0];
      dueAfter(firstDelay);
    }

    void export() {
      DEADLINES.add(this);
    }

    void dueAfter(Duration delay) {
      dueNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(delay);
    }

    /** Call before each run, which a wake-up can have started early. */
    void dueNow() {
      long now = System.nanoTime();
      if (dueNanos - now > 0) {
        dueNanos = now;
      }
    }

    @Override
    public void close() {
      DEADLINES.remove(this);
    }
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var overdueNanos = new TreeMap<String, Long>();
    for (var each : DEADLINES) {
      overdueNanos.merge(each.task, Math.max(0, System.nanoTime() - each.dueNanos), Math::max);
    }
    var family =
        new GaugeMetricFamily(
            "stator_background_task_overdue_seconds",
            "Time since a run of a background task was due, until that run ends",
            List.of("task"));
    overdueNanos.forEach(
        (task, nanos) -> family.addMetric(List.of(task), nanos / NANOSECONDS_PER_SECOND));
    return List.of(family);
  }
}
