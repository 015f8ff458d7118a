package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.model.cluster.ScanInterval;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Limits how often a reconciler that visits every partition runs in a large cluster. Its work must
 * not be urgent, and must tolerate metadata that is a second old. Thread-safe.
 */
public final class PeriodicReconciler implements Reconciler {
  /** Work that has not started by then waits for the next scan. */
  private static final Duration WORK_AGE_MAX = Duration.ofSeconds(1);

  private final Reconciler reconciler;
  private final LongSupplier nanoTime;
  private final Map<String, Work> pending = new LinkedHashMap<>();
  private long scannedNanos;

  public PeriodicReconciler(Reconciler reconciler, LongSupplier nanoTime) {
    this.reconciler = reconciler;
    this.nanoTime = nanoTime;
    this.scannedNanos = nanoTime.getAsLong();
  }

  @Override
  public synchronized List<Work> due(Metadata metadata) {
    var interval = ScanInterval.CHECK.of(metadata.image());
    if (interval.isZero()) {
      return reconciler.due(metadata);
    }
    long ageNanos = nanoTime.getAsLong() - scannedNanos;
    if (ageNanos >= WORK_AGE_MAX.toNanos()) {
      pending.clear();
    }
    if (ageNanos >= interval.toNanos()) {
      reconciler.due(metadata).forEach(work -> pending.put(work.name(), once(work)));
      scannedNanos = nanoTime.getAsLong();
    }
    return List.copyOf(pending.values());
  }

  private Work once(Work work) {
    return new Work(
        work.key(),
        work.name(),
        context -> {
          synchronized (this) {
            pending.remove(work.name());
          }
          return work.step().run(context);
        });
  }
}
