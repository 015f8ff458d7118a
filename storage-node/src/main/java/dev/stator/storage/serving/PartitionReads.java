package dev.stator.storage.serving;

import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.replication.DeferredRead;
import dev.stator.replication.Reading;
import dev.stator.replication.ReplicatedLog;
import dev.stator.rpc.node.CallContext;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.read.RangeReader;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.read.RowResult;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.CacheMissException;
import dev.stator.storage.store.StoreClosedException;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the reads of one replica. The log decides which may be answered. Thread-safe.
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

  /** The scan threads have a backlog if each has this many reads of one tenant and kind. */
  private static final int BACKLOG_READS_PER_THREAD = 16;

  /** A GetMany runs on the event loop, so it ends with the item that reaches this size. */
  private static final int GET_MANY_BYTES = 256 << 10;

  /** A GetMany ends once it has this many more misses than hits, because misses are read again. */
  private static final int GET_MANY_EXCESS_MISSES = 4;

  private static final StorageReply CACHE_MISS = new StorageReply.Unavailable("not in memory");

  private static final StorageReply OTHER_VERSION =
      new StorageReply.Unavailable("the replica has another version");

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

  CompletableFuture<StorageReply> get(StorageCall.Get get, CallContext context) {
    var source = new ReadPool.Source(get.tableId(), ReadPool.Kind.ITEM, context);
    var cached =
        readInMemory(source, get.consistent(), () -> localRead(get, resources.triesCacheFirst));
    return cached.thenCompose(reply ->
        reply.equals(CACHE_MISS)
            ? submit(resources.diskReads, source, get.consistent(), () -> localRead(get, false))
            : cached);
  }

  /** Omits the rows that need the disk. Their separate calls then read it in parallel. */
  CompletableFuture<StorageReply> getMany(StorageCall.GetMany get, CallContext context) {
    var source = new ReadPool.Source(get.tableId(), ReadPool.Kind.ITEM, context);
    return readInMemory(source, get.consistent(), () -> cachedRows(get));
  }

  private StorageReply cachedRows(StorageCall.GetMany get) {
    int keys = get.rowKeys().size();
    var results = new ArrayList<StorageReply.FoundMany.Result>(keys);
    long bytes = 0;
    int misses = 0;
    for (int i = 0;
        i < keys && bytes < GET_MANY_BYTES && misses - results.size() < GET_MANY_EXCESS_MISSES;
        i++) {
      var reply = localRead(get.get(i), resources.triesCacheFirst);
      if (reply instanceof StorageReply.Found found) {
        results.add(new StorageReply.FoundMany.Result(i, found));
        bytes += found.item() == null ? 0 : found.item().length();
      } else if (reply.equals(CACHE_MISS) || (i > 0 && reply instanceof StorageReply.Moved)) {
        misses++;
      } else {
        return reply;
      }
    }
    return new StorageReply.FoundMany(results);
  }

  CompletableFuture<StorageReply> count(StorageCall.Count count, CallContext context) {
    return consistentDiskRead(
        new ReadPool.Source(count.tableId(), ReadPool.Kind.ITEM, context),
        () -> counted(count.tableId(), count.from()));
  }

  /** Returns the source of a point read whose call names no table. */
  public ReadPool.Source sourceOf(Bytes rowKey, CallContext context) {
    var table = state.reader().tableOf(rowKey);
    return new ReadPool.Source(table == null ? 0 : table.tableId(), ReadPool.Kind.ITEM, context);
  }

  /**
   * Runs {@code local} on the calling thread, if this replica may answer such a read. After a wait,
   * it is queued like a disk read.
   */
  public CompletableFuture<StorageReply> readHere(
      ReadPool.Source source, boolean consistent, Supplier<StorageReply> local) {
    return new LocalRead(resources.diskReads, source, local).run(consistent);
  }

  /** Like {@link #readHere}, for a read that never blocks, and so needs no queue after a wait. */
  public CompletableFuture<StorageReply> readInMemory(
      ReadPool.Source source, boolean consistent, Supplier<StorageReply> local) {
    return new LocalRead(null, source, local).run(consistent);
  }

  /** Runs a strongly consistent read on a thread that may wait for the disk. */
  public CompletableFuture<StorageReply> consistentDiskRead(
      ReadPool.Source source, Supplier<StorageReply> local) {
    return submit(resources.diskReads, source, true, local);
  }

  private CompletableFuture<StorageReply> submit(
      ReadPool pool, ReadPool.Source source, boolean consistent, Supplier<StorageReply> local) {
    return pool.submit(source, () -> new LocalRead(pool, source, local).run(consistent));
  }

  /** A read of the store, and the pool in which it continues after a wait, if any. */
  private final class LocalRead implements Supplier<StorageReply>, DeferredRead<StorageReply> {
    private final @Nullable ReadPool pool;
    private final ReadPool.Source source;
    private final Supplier<StorageReply> local;

    LocalRead(@Nullable ReadPool pool, ReadPool.Source source, Supplier<StorageReply> local) {
      this.pool = pool;
      this.source = source;
      this.local = local;
    }

    CompletableFuture<StorageReply> run(boolean consistent) {
      return consistent ? consistentRead(this) : eventualRead(this);
    }

    @Override
    public StorageReply get() {
      return guarded(local);
    }

    @Override
    public CompletableFuture<StorageReply> start() {
      return pool == null
          ? CompletableFuture.completedFuture(get())
          : pool.submit(source, () -> CompletableFuture.completedFuture(get()));
    }

    @Override
    public long termOf(String voter) {
      var sent = source.context().voterTerm();
      return sent != null && sent.nodeId().equals(voter) ? sent.term() : 0;
    }

    @Override
    public long confirmedTerm() {
      return source.confirmedTerm().get();
    }

    @Override
    public void confirmed(long term) {
      source.confirmedTerm().set(term);
    }

    @Override
    public boolean isAbandoned() {
      return source.context().isAbandoned();
    }
  }

  /** Counts a read that a feature has served. */
  public void countServed() {
    readsServed.increment();
  }

  private CompletableFuture<StorageReply> consistentRead(LocalRead read) {
    return log.read(read, read)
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

  /** Reads a row without checking that this replica leads. */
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

  CompletableFuture<StorageReply> range(StorageCall.Range call, CallContext context) {
    var read = call.read();
    var kind = read.isQuery() ? ReadPool.Kind.QUERY : ReadPool.Kind.SCAN;
    var source = new ReadPool.Source(read.tableId(), kind, context);
    var check = call.check();
    var confirmed = check != null && check.confirmed() ? check.version() : null;
    Supplier<CompletableFuture<StorageReply>> page =
        () -> resources.diskReads.submit(source, () -> startRange(source, read, confirmed));
    if (check == null || confirmed != null || !check.version().equals(state.version())) {
      return page.get();
    }
    var compared = readInMemory(source, true, () -> compare(read, check.version()));
    return compared.thenCompose(reply -> reply.equals(OTHER_VERSION) ? page.get() : compared);
  }

  /** A fence is not in the log, so the caller's replica would not know it. */
  private StorageReply compare(RangeRead read, ReplicaVersion version) {
    boolean sameBefore = version.equals(state.version());
    var range = state.reader().unfencedRange();
    return sameBefore
            && range != null
            && range.reach(read.range(), read.backwards()) != null
            && version.equals(state.version())
        ? new StorageReply.Unchanged()
        : OTHER_VERSION;
  }

  /**
   * Reads the first rows like a single row. A read that needs more continues as a scan. While
   * similar reads queue there, it queues before it reads anything, so that a refusal wastes no
   * work.
   *
   * @param confirmed a version that the leader has confirmed, so that this replica need not lead
   */
  private CompletableFuture<StorageReply> startRange(
      ReadPool.Source source, RangeRead read, @Nullable ReplicaVersion confirmed) {
    boolean needsLeader = read.consistent() && confirmed == null;
    if (read.itemsMax() > 1 && resources.scans.readsPerThread(source) >= BACKLOG_READS_PER_THREAD) {
      return continueAsScan(source, 0, needsLeader, () -> scanStep(source, read, confirmed));
    }
    var first =
        readHere(
            source, needsLeader, () -> localRange(read, RangeReader.StepLimits.BRIEF, confirmed));
    return first.thenCompose(reply ->
        reply instanceof StorageReply.Ranged(var page) && continuesHere(read.behind(page))
            ? continueRange(source, page, Objects.requireNonNull(read.behind(page)), confirmed)
            : first);
  }

  private boolean continuesHere(@Nullable RangeRead rest) {
    var range = state.range();
    return rest != null && range != null && range.reach(rest.range(), rest.backwards()) != null;
  }

  /** If the rest is refused, this returns the first part, and the router continues after it. */
  private CompletableFuture<StorageReply> continueRange(
      ReadPool.Source source, RangePage first, RangeRead rest, @Nullable ReplicaVersion confirmed) {
    boolean needsLeader = rest.consistent() && confirmed == null;
    return continueAsScan(
            source, first.itemBytes(), needsLeader, () -> scanStep(source, rest, confirmed))
        .thenApply(reply ->
            switch (reply) {
              case StorageReply.Ranged(var next) -> new StorageReply.Ranged(first.and(next));
              // A step over deleted rows resumes where it began.
              case StorageReply.Overloaded _ when first.scanned() == 0 -> reply;
              default -> new StorageReply.Ranged(first);
            });
  }

  /**
   * Reads little while the caller's stream is congested, because a large reply could be dropped.
   */
  private StorageReply scanStep(
      ReadPool.Source source, RangeRead read, @Nullable ReplicaVersion confirmed) {
    return localRange(
        read,
        source.context().hasRoomForLargeReply()
            ? RangeReader.StepLimits.LONG
            : RangeReader.StepLimits.CONGESTED,
        confirmed);
  }

  private StorageReply counted(int tableId, Bytes from) {
    var count = state.reader().count(tableId, from);
    return count == null
        ? moved()
        : new StorageReply.Counted(
            count.value().items(), count.value().bytes(), count.value().indexes(), count.range());
  }

  private StorageReply localRange(
      RangeRead read, RangeReader.StepLimits limits, @Nullable ReplicaVersion confirmed) {
    if (confirmed != null && !confirmed.equals(state.version())) {
      return OTHER_VERSION;
    }
    try (var rows = state.reader().open(read, limits.brief())) {
      // The cursor has a snapshot, so later entries do not matter.
      if (confirmed != null && !confirmed.equals(state.version())) {
        return OTHER_VERSION;
      }
      if (rows == null) {
        return moved();
      }
      readsServed.increment();
      return new StorageReply.Ranged(new RangeReader(read, rows, limits).page());
    }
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
      ReadPool.Source source,
      long firstPartBytes,
      boolean consistent,
      Supplier<StorageReply> rest) {
    if (!resources.memory.tryReserve(firstPartBytes)) {
      return CompletableFuture.completedFuture(new StorageReply.Overloaded());
    }
    return submit(resources.scans, source, consistent, rest)
        .whenComplete((_, _) -> resources.memory.release(firstPartBytes));
  }

  /** Returns the reply for keys that the partition does not hold. */
  public StorageReply moved() {
    return MovedReply.of(log, state);
  }
}
