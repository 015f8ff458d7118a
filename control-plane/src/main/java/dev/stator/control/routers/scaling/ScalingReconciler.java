package dev.stator.control.routers.scaling;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.scaling.ScalableResource;
import dev.stator.model.settings.ScalingSettings;
import dev.stator.model.throughput.CapacityKey;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.scaling.StoredScaling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the consumption of every scalable target and changes its capacity. Consumption is kept in
 * the leader's memory, so the scale-out and scale-in windows start again after a failover.
 */
public final class ScalingReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ScalingReconciler.class);
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(500);

  /** Activities are part of the cluster map, so all resources share this number. */
  private static final int ACTIVITIES_MAX = 10_000;

  private static final int ACTIVITIES_PER_RESOURCE_MIN = 2;
  private static final int ACTIVITIES_PER_RESOURCE_MAX = 50;

  private final BooleanSupplier leads;
  private final ConsumptionMeter consumption;
  private final Predicate<CapacityKey> fullyReported;
  private final LongSupplier nanoTime;
  private final Supplier<ClusterTime> clock;

  private Map<String, TrackedResource> byTargetKey = Map.of();
  private Map<String, List<TrackedResource>> byActiveTable = Map.of();
  private long loadedVersion = -1;
  private long sampledAtNanos;
  private List<Work> work = List.of();

  /**
   * @param fullyReported whether {@code consumption} currently includes every router's requests
   */
  public ScalingReconciler(
      BooleanSupplier leads,
      ConsumptionMeter consumption,
      Predicate<CapacityKey> fullyReported,
      LongSupplier nanoTime,
      Supplier<ClusterTime> clock) {
    this.leads = leads;
    this.consumption = consumption;
    this.fullyReported = fullyReported;
    this.nanoTime = nanoTime;
    this.clock = clock;
    this.sampledAtNanos = nanoTime.getAsLong();
  }

  @Override
  public List<Work> due(Metadata metadata) {
    if (!leads.getAsBoolean()) {
      // Routers report only to the leader, so a follower would measure every table as idle.
      byTargetKey = Map.of();
      byActiveTable = Map.of();
      loadedVersion = -1;
      return List.of();
    }
    var image = metadata.image();
    boolean changed = image.version() != loadedVersion;
    if (changed) {
      load(image);
    }
    boolean sampled = sampleIfDue(image);
    if (changed || sampled) {
      work = plan();
    }
    return work;
  }

  private void load(ClusterImage image) {
    var resources = new HashMap<String, TrackedResource>();
    var tables = new HashMap<String, List<TrackedResource>>();
    for (var table : StoredScaling.tables(image)) {
      for (var stored : StoredScaling.all(image, table)) {
        var key = stored.resource().targetKey();
        var known = byTargetKey.get(key);
        var resource = known == null ? new TrackedResource(stored) : known;
        resource.update(stored);
        resources.put(key, resource);
        if (table.status() == TableRecord.Status.ACTIVE) {
          tables
              .computeIfAbsent(ClusterCodec.tableKey(table), _ -> new ArrayList<>())
              .add(resource);
        }
      }
    }
    byTargetKey = resources;
    byActiveTable = tables;
    loadedVersion = image.version();
  }

  private boolean sampleIfDue(ClusterImage image) {
    long nanos = nanoTime.getAsLong() - sampledAtNanos;
    if (nanos < SAMPLE_INTERVAL.toNanos()) {
      return false;
    }
    sampledAtNanos += nanos;
    var scaleOutAfter = ScalingSettings.SCALE_OUT_AFTER.get(image);
    var scaleInAfter = ScalingSettings.SCALE_IN_AFTER.get(image);
    var sample = consumption.take();
    for (var resource : byTargetKey.values()) {
      resource.sample(
          sample.units(resource.state().resource()), nanos, scaleOutAfter, scaleInAfter);
      if (!fullyReported.test(capacityKey(resource.state().resource()))) {
        resource.restartScaleInWindow();
      }
    }
    return true;
  }

  private static CapacityKey capacityKey(ScalableResource resource) {
    var index = resource.index();
    return new CapacityKey(
        ClusterCodec.tableKey(resource.table()),
        index == null ? resource.table().schema().tableId() : index.id(),
        resource.access() == ScalableResource.Access.WRITE);
  }

  private List<Work> plan() {
    int activitiesMax =
        Math.clamp(
            ACTIVITIES_MAX / Math.max(1, byTargetKey.size()),
            ACTIVITIES_PER_RESOURCE_MIN,
            ACTIVITIES_PER_RESOURCE_MAX);
    var steps = new ScalingSteps(clock.get(), activitiesMax);
    var planned = new ArrayList<Work>();
    byActiveTable.forEach((tableKey, resources) -> {
      var step = steps.next(resources);
      if (step != null) {
        planned.add(new Work("scaling/" + tableKey, context -> run(context, tableKey, step)));
      }
    });
    return planned;
  }

  private static boolean run(ReconcileContext context, String tableKey, ScalingSteps.Step step)
      throws InterruptedException {
    if (context.propose(step.command()) instanceof MetadataResult.Refused(var why)) {
      LOG.info("Auto scaling of table {} will be evaluated again: {}", tableKey, why);
      return false;
    }
    if (step.logMessage() != null) {
      LOG.info("Auto scaling of the {}", step.logMessage());
    }
    return true;
  }
}
