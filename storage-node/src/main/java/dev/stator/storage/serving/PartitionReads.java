package dev.stator.storage.serving;

import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.replication.Reading;
import dev.stator.replication.ReplicatedLog;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.read.RangeReader;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.read.RowResult;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.CacheMissException;
import dev.stator.storage.store.StoreClosedException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the reads of one replica. The log's lease decides which may be answered. Thread-safe.
 *
 * <p>The calling thread is an event loop, so it never waits for the disk or for the log. It answers
 * a point read from memory. Cache misses and range reads run on {@link CallResources}' pools.
 */
public final class PartitionReads {
  /**
   * A replica serves eventually consistent reads only if it is in contact with its leader, and has
   * applied all but this many of the committed entries.
   */
  private static final long UNAPPLIED_ENTRIES_MAX = 512;

  private static final StorageReply CACHE_MISS = new StorageReply.Unavailable("not in memory");

  private final ReplicatedLog<Outcome> log;
  private final PartitionStateMachine state;
  private final CallResources resources;

  private final LongAdder readsServed = new LongAdder();

  PartitionReads(ReplicatedLog<Outcome> log, PartitionStateMachine state, CallResources resources) {
    this.log = log;
    this.state = state;
    this.resources = resources;
  }

  long served() {
    return readsServed.sum();
  }

  CompletableFuture<StorageReply> get(StorageCall.Get get) {
    var cached = read(() -> localRead(get, resources.triesCacheFirst), get.consistent());
    return cached.thenCompose(reply ->
        reply.equals(CACHE_MISS)
            ? resources.diskReads.submit(() -> read(() -> localRead(get, false), get.consistent()))
            : cached);
  }

  CompletableFuture<StorageReply> count(StorageCall.Count count) {
    return consistentDiskRead(() -> counted(count.tableId(), count.from()));
  }

  /** Runs {@code local} on the calling thread, if this replica may answer such a read. */
  public CompletableFuture<StorageReply> read(Supplier<StorageReply> local, boolean consistent) {
    return consistent ? consistentRead(local) : eventualRead(local);
  }

  /** Runs a strongly consistent read on a thread that may wait for the disk. */
  public CompletableFuture<StorageReply> consistentDiskRead(Supplier<StorageReply> local) {
    return resources.diskReads.submit(() -> consistentRead(() -> guarded(local)));
  }

  /** Counts a read that a feature has served. */
  public void countServed() {
    readsServed.increment();
  }

  /** Runs {@code local} on the calling thread, and returns its result only if the lease holds. */
  public CompletableFuture<StorageReply> consistentRead(Supplier<StorageReply> local) {

    return log.read(local)
        .handle((reading, failure) ->
            switch (reading) {
              case Reading.Value<StorageReply>(var reply) -> reply;
              case Reading.NotLeader<StorageReply>(var leader) ->
                  new StorageReply.NotLeader(leader);
              case null -> new StorageReply.Unavailable(String.valueOf(failure));
            });
  }

  private CompletableFuture<StorageReply> eventualRead(Supplier<StorageReply> local) {
    return CompletableFuture.completedFuture(
        log.isCurrent(log.contactLimitMillis(), UNAPPLIED_ENTRIES_MAX)
            ? local.get()
            : new StorageReply.Unavailable(
                "the replica is too far behind its leader, or has lost contact with it"));
  }

  /** Reads a row without checking the lease. */
  public StorageReply localRead(StorageCall.Get get, boolean cachedOnly) {
    return guarded(() ->
        switch (state.reader().read(get.rowKey(), get.consistent(), cachedOnly)) {
          case RowResult.Found(var row) -> {
            readsServed.increment();
            yield row == null
                ? new StorageReply.Found(null, 0, 0)
                : new StorageReply.Found(row.item(), row.size(), row.version());
          }
          case RowResult.OutOfRange() -> moved();
        });
  }

  /** Reads the first rows like a single row. A read that needs more continues as a scan. */
  CompletableFuture<StorageReply> range(RangeRead read) {
    var first =
        resources.diskReads.submit(
            () -> read(() -> localRange(read, RangeReader.StepLimits.BRIEF), read.consistent()));
    return first.thenCompose(reply ->
        reply instanceof StorageReply.Ranged(var page) && continuesHere(read.behind(page))
            ? continueRange(page, Objects.requireNonNull(read.behind(page)))
            : first);
  }

  private boolean continuesHere(@Nullable RangeRead rest) {
    var range = state.range();
    return rest != null && range != null && range.reach(rest.range(), rest.backwards()) != null;
  }

  private CompletableFuture<StorageReply> continueRange(RangePage first, RangeRead rest) {
    return continueAsScan(
            first.itemBytes(),
            () -> read(() -> localRange(rest, RangeReader.StepLimits.LONG), rest.consistent()))
        .thenApply(reply ->
            switch (reply) {
              case StorageReply.Ranged(var next) -> new StorageReply.Ranged(first.and(next));
              case StorageReply.Overloaded _ -> reply;
              default -> new StorageReply.Ranged(first);
            });
  }

  private StorageReply counted(int tableId, Bytes from) {
    var count = state.reader().count(tableId, from);
    return count == null
        ? moved()
        : new StorageReply.Counted(
            count.value().items(), count.value().bytes(), count.value().indexes(), count.range());
  }

  private StorageReply localRange(RangeRead read, RangeReader.StepLimits limits) {
    return guarded(() -> {
      try (var rows = state.reader().open(read, limits.brief())) {
        if (rows == null) {
          return moved();
        }
        readsServed.increment();
        return new StorageReply.Ranged(new RangeReader(read, rows, limits).page());
      }
    });
  }

  /** Turns the failures of a read into replies, and stops the replica if its store is damaged. */
  public StorageReply guarded(Supplier<StorageReply> read) {
    try {
      return read.get();
    } catch (CacheMissException e) {
      return CACHE_MISS;
    } catch (StoreClosedException | ReplicaEmptyException e) {
      return new StorageReply.Unavailable(String.valueOf(e.getMessage()));
    } catch (KeyUnavailableException e) {
      // After a follower's reply the router asks another replica, which may have the key.
      String why = String.valueOf(e.getMessage());
      return log.servingTerm() == 0
          ? new StorageReply.Unavailable(why)
          : new StorageReply.Overloaded(why);
    } catch (StoreException e) {
      state.damaged(e);
      return new StorageReply.Unavailable(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("partition-read", e);
      return new StorageReply.Unavailable("the read failed: " + e);
    }
  }

  /** Queues the rest of a read, and counts the first part while that waits. */
  public CompletableFuture<StorageReply> continueAsScan(
      long firstPartBytes, Supplier<CompletableFuture<StorageReply>> rest) {
    if (!resources.memory.tryReserve(firstPartBytes)) {
      return CompletableFuture.completedFuture(new StorageReply.Overloaded());
    }
    return resources
        .scans
        .submit(rest)
        .whenComplete((_, _) -> resources.memory.release(firstPartBytes));
  }

  /** Returns the reply for keys that the partition does not hold. */
  public StorageReply moved() {
    return MovedReply.of(log, state);
  }
}
