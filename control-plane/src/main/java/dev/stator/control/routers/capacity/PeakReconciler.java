package dev.stator.control.routers.capacity;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.throughput.CapacityKey;
import dev.stator.model.throughput.OnDemandPeak;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores the peaks of on-demand tables and indexes as table properties, so that they survive a
 * failover. Limits use only stored peaks. Thread-safe.
 */
final class PeakReconciler implements Reconciler {
  /** The values to store, by property key. */
  private final Map<String, OnDemandPeak> unsaved = new ConcurrentHashMap<>();

  /** Schedules a measurement to be stored if it is a new peak. */
  void offer(
      ClusterImage image,
      TableRecord table,
      CapacityKey key,
      double unitsPerSecond,
      long nowMillis) {
    var stored = OnDemandPeak.stored(image, table, key);
    var next =
        stored.after(unitsPerSecond, nowMillis, CapacitySettings.PEAK_DELAY.get(image).toMillis());
    if (!next.equals(stored)) {
      unsaved.put(OnDemandPeak.property(table, key), next);
    }
  }

  @Override
  public List<Work> due(Metadata metadata) {
    if (unsaved.isEmpty()) {
      return List.of();
    }
    // Another leader may have stored a higher peak since this member measured its own.
    var properties = metadata.image().properties();
    unsaved
        .entrySet()
        .removeIf(each ->
            OnDemandPeak.decode(properties.get(each.getKey())).latest()
                >= each.getValue().latest());
    return unsaved.isEmpty() ? List.of() : List.of(new Work("capacity-peaks", this::save));
  }

  /** A refused change is dropped: its table is deleted, or the properties are full. */
  private boolean save(ReconcileContext context) throws InterruptedException {
    for (var each : Map.copyOf(unsaved).entrySet()) {
      var change = PropertyChange.put(each.getKey(), each.getValue().encode());
      context.propose(new MetadataCommand.ChangeProperties(List.of(change)));
      unsaved.remove(each.getKey(), each.getValue());
    }
    return true;
  }
}
