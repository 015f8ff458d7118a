package dev.stator.storage.partition.environment;

import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.file.ReplicaFolder;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * What a node provides to one replica.
 *
 * @param hasBase whether the store was given a range when it was created. If so, a store without a
 *     range has been lost
 * @param background runs long scans, such as verifications
 * @param onFault receives a failure that stops the replica
 * @param onReshape called when the range, the children, the freeze or the voters may have changed;
 *     must not block
 * @param collectionBytesMax the size limit of an item collection in a table with local indexes;
 *     equal on all replicas
 */
public record ReplicaEnvironment(
    long partitionId,
    ReplicaFolder folder,
    boolean hasBase,
    StoreResources resources,
    MemoryAccount deduplicationMemory,
    ReplicaClock clock,
    SnapshotSource snapshots,
    Executor background,
    Consumer<Throwable> onFault,
    Runnable onReshape,
    long collectionBytesMax,
    Failpoints failpoints,
    Scheduler scheduler) {

  /** Uses the system's scheduler. */
  public ReplicaEnvironment(
      long partitionId,
      ReplicaFolder folder,
      boolean hasBase,
      StoreResources resources,
      MemoryAccount deduplicationMemory,
      ReplicaClock clock,
      SnapshotSource snapshots,
      Executor background,
      Consumer<Throwable> onFault,
      Runnable onReshape,
      long collectionBytesMax,
      Failpoints failpoints) {
    this(
        partitionId,
        folder,
        hasBase,
        resources,
        deduplicationMemory,
        clock,
        snapshots,
        background,
        onFault,
        onReshape,
        collectionBytesMax,
        failpoints,
        Scheduler.SYSTEM);
  }
}
