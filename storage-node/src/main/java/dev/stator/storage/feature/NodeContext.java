package dev.stator.storage.feature;

import dev.stator.model.trigger.TriggerRecord;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.health.ClockGuard;
import dev.stator.storage.health.DiskGuard;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.serving.WriteRefusal;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.resources.StoreLimits;
import io.grpc.Channel;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a node provides to the background work of features.
 *
 * @param channels returns the channel to another node's service address
 * @param expiryInterval how often leaders scan for expired items
 * @param triggers asks the control plane for all triggers, and blocks
 */
public record NodeContext(
    String nodeId,
    Replicas replicas,
    StoreResources resources,
    StoreLimits limits,
    MemoryBudget memory,
    Function<String, Channel> channels,
    ClockGuard clock,
    WriteRefusal refusal,
    DiskGuard disk,
    Failpoints failpoints,
    Duration expiryInterval,
    IndexLoad indexLoad,
    ControlPlaneContact contact,
    Supplier<List<TriggerRecord>> triggers,
    BackgroundPacer pacer) {
  public Scheduler scheduler() {
    return replicas.scheduler();
  }
}
