package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.settings.StreamShardSettings;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.ChangePage;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.ItemExchanges;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.router.request.routing.replica.LeaderCache;
import dev.stator.router.request.routing.replica.PartitionClocks;
import dev.stator.router.request.routing.replica.ReplicaSelector;
import dev.stator.router.request.table.TableStats;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.rpc.map.PartitionLocationCache;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends reads and writes to the partitions that hold their keys. Blocks; thread-safe.
 *
 * <p><b>Failovers are invisible.</b> A request goes to the last known leader. A rejection (not the
 * leader, no such partition, unavailable) redirects it to the suggested or the next replica. So
 * does a lost connection, at once, and silence, after slightly more than an election timeout. The
 * request cycles through the replicas with growing pauses until one answers or the deadline passes.
 * A late answer from an earlier replica still counts. A faulty link to a running leader is bypassed
 * below this class, by {@link dev.stator.rpc.relay.PeerRoutes}.
 *
 * <p><b>Splits are invisible.</b> A partition that no longer holds a key names the new one ({@link
 * PartitionLocationCache}) as soon as that can answer, and the request goes there at once. If the
 * new partition has no leader yet, it is retried every few milliseconds, because a normal backoff
 * would outlast the election.
 *
 * <p><b>Retries are safe.</b> Every attempt of a write sends the same bytes, including its request
 * ID and notAfter. A partition that applied the write remembers the outcome until its clock passes
 * notAfter (longer for a client's own retries), and rejects the write from then on. So a retry can
 * neither apply it twice nor lose its result. If a write may have been applied and its outcome can
 * no longer be learned, the error is InternalServerError.
 *
 * <p><b>Retries add little load.</b> They share a {@link RetryBudget}. Calls that are still
 * unanswered when a request ends, or when its client leaves, are cancelled.
 *
 * <p><b>Deadlines follow the partition's clock.</b> A partition that rejects a notAfter reports its
 * time. If no other copy of the write can have been applied, it is sent again with a new notAfter.
 */
public final class StorageClient implements AutoCloseable {
  /** How long to wait for a reply before checking whether the leader has changed. */
  private static final long FIRST_WAIT_MILLIS = 100;

  /** How many deadlines a write tries. A split or a clock jump can invalidate the second. */
  private static final int DEADLINES_MAX = 3;

  /** From this cluster version, partitions keep outcomes and tokens across a clock jump. */
  private static final int JUMP_RULES_VERSION = 3;

  final Scheduler scheduler;
  final Supplier<ClusterImage> map;
  final PartitionLocationCache locations;
  final ItemExchanges exchanges;
  final RoutingLimits limits;
  final LeaderCache leaders;
  final ReplicaSelector itemReplicas;
  final ReplicaSelector searchReplicas;
  private final PartitionClocks clocks;
  final RequestTimeouts timeouts;
  final RetryBudget budget;
  final RoutingMetrics metrics;

  /** Until then, no {@link LocalPage} is used. */
  final AtomicLong localPagesFromNanos;

  final @Nullable Function<StorageReply.Throttled, RequestException> capacityErrors;
  private final boolean eventualReadsFromLeader;
  private final boolean readsFromLeaders;
  private final PendingGsiWrites pendingGsiWrites;

  /**
   * @param map returns the latest cluster map
   * @param eventualReadsFromLeader send eventually consistent reads to leaders too, and make reads
   *     of global indexes wait for this router's writes
   */
  public StorageClient(
      Supplier<ClusterImage> map,
      ItemExchanges exchanges,
      RoutingLimits limits,
      boolean eventualReadsFromLeader,
      RoutingMetrics metrics,
      Scheduler scheduler) {
    this.scheduler = scheduler;

    this.map = map;
    this.locations = new PartitionLocationCache(map, metrics::refreshed);
    this.metrics = metrics;
    this.exchanges = exchanges;
    this.limits = limits;
    this.eventualReadsFromLeader = eventualReadsFromLeader;
    this.readsFromLeaders = eventualReadsFromLeader;
    LongPredicate exists = id -> map.get().partition(id) != null;
    this.leaders = new LeaderCache(scheduler, exists);
    this.itemReplicas = ReplicaSelector.forItems(map, exchanges, scheduler);
    this.searchReplicas = ReplicaSelector.forSearches(map, exchanges, scheduler);
    this.clocks = new PartitionClocks(scheduler::currentTimeMillis, scheduler::nanoTime);
    this.budget = new RetryBudget(limits, scheduler, exists);
    this.timeouts = new RequestTimeouts(FIRST_WAIT_MILLIS, scheduler);
    this.pendingGsiWrites = new PendingGsiWrites(scheduler);
    this.localPagesFromNanos = new AtomicLong(scheduler.nanoTime());
    this.capacityErrors = null;
  }

  private StorageClient(
      StorageClient shared,
      boolean readsFromLeaders,
      @Nullable Function<StorageReply.Throttled, RequestException> capacityErrors) {
    this.scheduler = shared.scheduler;
    this.map = shared.map;
    this.locations = shared.locations;
    this.metrics = shared.metrics;
    this.exchanges = shared.exchanges;
    this.limits = shared.limits;
    this.eventualReadsFromLeader = shared.eventualReadsFromLeader;
    this.readsFromLeaders = readsFromLeaders;
    this.leaders = shared.leaders;
    this.itemReplicas = shared.itemReplicas;
    this.searchReplicas = shared.searchReplicas;
    this.clocks = shared.clocks;
    this.budget = shared.budget;
    this.localPagesFromNanos = shared.localPagesFromNanos;
    this.timeouts = shared.timeouts;
    this.pendingGsiWrites = shared.pendingGsiWrites;
    this.capacityErrors = capacityErrors;
  }

  /**
   * Returns a view of this client whose calls are subject to the partitions' capacity limits. Do
   * not close it.
   *
   * @param capacityErrors creates the error for a call that had no effect because of a limit
   */
  public StorageClient limited(Function<StorageReply.Throttled, RequestException> capacityErrors) {
    return new StorageClient(this, readsFromLeaders, capacityErrors);
  }

  /**
   * Returns a view of this client that sends every read as strongly consistent. Do not close it.
   */
  public StorageClient readingFromLeaders() {
    return new StorageClient(this, true, capacityErrors);
  }

  /** Whether every read is sent as strongly consistent, as it is in local mode. */
  public boolean readsFromLeaders() {
    return readsFromLeaders;
  }

  /** Whether reads of global indexes wait for this router's writes, as they do in local mode. */
  public boolean indexReadsAwaitWrites() {
    return eventualReadsFromLeader;
  }

  /** Returns the notAfter for a write of this key that starts now, by its partition's clock. */
  long notAfterMillis(Bytes key) {
    var partition = clocks.isEmpty() ? null : locations.image().partitionOf(key);
    return (partition == null
            ? scheduler.currentTimeMillis()
            : clocks.millis(partition.partitionId()))
        + limits.deadlineMillis();
  }

  /**
   * Fails an SDK's retry if the key's partition may have forgotten the earlier attempts. Call it
   * after choosing the notAfter.
   */
  public void requireRetryIsSafe(Bytes key) {
    if (clocks.isEmpty() || map.get().clusterVersion() >= JUMP_RULES_VERSION) {
      return;
    }
    var partition = locations.image().partitionOf(key);
    if (partition != null && clocks.hasNewLead(partition.partitionId())) {
      throw new RequestException(
          ErrorCode.INTERNAL_SERVER_ERROR,
          "Whether the write took effect is unknown, because the partition's clock may have jumped since the first attempt. If this repeats, run 'stator doctor'.");
    }
  }

  /** Records the partition's time if the outcome reports it, and returns whether it does. */
  boolean learnClock(Bytes key, @Nullable Outcome outcome) {
    if (!(outcome instanceof Outcome.Expired(var clockMillis)) || clockMillis == 0) {
      return false;
    }
    var partition = locations.image().partitionOf(key);
    if (partition != null) {
      clocks.learn(partition.partitionId(), clockMillis);
    }
    return true;
  }

  /**
   * Writes an item.
   *
   * @param schema the item's table
   * @param command encodes the command with its request ID and the given notAfter
   */
  public Outcome write(
      TableSchema schema, Bytes rowKey, LongFunction<Bytes> command, RequestMemory memory) {
    long deadlineNanos = deadlineNanos();
    for (int deadlines = 1; ; deadlines++) {
      var loop =
          new RetryLoop(this, image -> image.partitionOf(rowKey), true, deadlineNanos, memory);
      var outcome = send(loop, command.apply(notAfterMillis(rowKey)));
      if (!learnClock(rowKey, outcome)
          || loop.mayHaveBeenApplied()
          || deadlines == DEADLINES_MAX
          || scheduler.nanoTime() - deadlineNanos >= 0) {
        trackGsiWrite(schema, rowKey, outcome);
        return outcome;
      }
    }
  }

  private static Outcome send(RetryLoop loop, Bytes command) {
    var outcome = loop.runWrite(command);
    // A conflict is not recorded under the request ID, so an unanswered attempt can still succeed.
    if (outcome == null
        || (outcome instanceof Outcome.Rejected rejected
            && rejected.error() == ErrorCode.TRANSACTION_CONFLICT
            && loop.mayHaveBeenApplied())) {
      throw RetryLoop.unknownOutcome();
    }
    return outcome;
  }

  /** In local mode, makes the next read of the table's global indexes wait for this write. */
  void trackGsiWrite(TableSchema schema, Bytes rowKey, Outcome outcome) {
    if (!eventualReadsFromLeader || !schema.hasGlobalIndexes()) {
      return;
    }
    var partition = locations.image().partitionOf(rowKey);
    if (partition != null && outcome instanceof Outcome.Applied applied) {
      pendingGsiWrites.acknowledged(schema.tableId(), partition, applied.version());
    }
  }

  /** Reads an item; the latest when {@code consistent}, else a recent state of it. */
  public StorageReply.Found read(
      int tableId, Bytes rowKey, boolean consistent, RequestMemory memory) {
    boolean strong = isStrong(consistent);
    var reply =
        new RetryLoop(this, rowKey, false, memory)
            .run(partitionId -> new StorageCall.Get(partitionId, tableId, rowKey, strong), strong);
    if (reply instanceof StorageReply.Found found) {
      return found;
    }
    throw new RequestException(ErrorCode.INTERNAL_SERVER_ERROR, "Unexpected reply to a read");
  }

  /**
   * Reads items in row key order, across partitions, until an item or byte limit is reached or the
   * range ends. To continue, read the range after the last key while the page reports more.
   *
   * @param schema the table that the read names
   */
  public RangePage range(TableSchema schema, RangeRead read, RequestMemory memory) {
    if (read.tableId() != schema.tableId()) {
      throw new IllegalArgumentException("The read is not for table " + schema.name());
    }
    if (eventualReadsFromLeader && schema.globalIndex(read.index()) != null) {
      awaitGlobalIndexes(schema);
    }
    boolean strong = isStrong(read.consistent());
    return new RangeWalk(this, strong, memory).run(strong ? read.asConsistent() : read);
  }

  /** In local mode, waits until this router's writes have reached the table's global indexes. */
  public void awaitGlobalIndexes(TableSchema schema) {
    new GsiPropagationWaiter(this, pendingGsiWrites, schema).await();
  }

  /**
   * Reads key ranges from their partitions in parallel. Each call goes to the least busy replica.
   */
  public void scatter(List<KeyRange> ranges, RequestMemory memory, ScatterRead.Reader reader) {
    var client = readsFromLeaders ? this : new StorageClient(this, false, null);
    ScatterRead.run(client, ranges, memory, reader);
  }

  /**
   * Whether a read is sent as strongly consistent. Sending it to the cached leader is not enough:
   * after a leader change that node is a follower, and answers an eventually consistent read.
   *
   * <p>In local mode, the nodes make reads under a capacity limit consistent. So they can charge
   * them as what the client asked for.
   */
  private boolean isStrong(boolean consistent) {
    return consistent || (readsFromLeaders && !(eventualReadsFromLeader && capacityErrors != null));
  }

  /** Returns the item counts and sizes of a table, summed over its partitions. */
  public TableStats count(TableSchema schema) {
    return TableCount.of(this, schema, deadlineNanos());
  }

  /** Like {@link #count(TableSchema)}, with a shorter timeout. */
  public TableStats count(TableSchema schema, Duration timeout) {
    return TableCount.of(this, schema, scheduler.nanoTime() + timeout.toNanos());
  }

  /** The shards of a table's stream, in the order of their names. */
  public List<Shard> shards(TableSchema schema, String label) {
    return new ShardWalk(this, schema, label).run();
  }

  /** Finds one shard of a table's stream, usually with one call. */
  public Optional<Shard> shard(TableSchema schema, String label, ShardId id) {
    return new ShardWalk(this, schema, label).find(id);
  }

  /** Like {@link #shards}, and every shard that is not returned sorts after those that are. */
  public List<Shard> shardPrefix(TableSchema schema, String label, boolean enabling) {
    return new ShardWalk(this, schema, label).runForPrefix(enabling);
  }

  /** Whether the cluster version supports the order that {@link #shardPrefix} describes. */
  public boolean hasOrderedShardIds() {
    return locations.image().clusterVersion() >= StreamShardSettings.SINCE_VERSION;
  }

  /**
   * Reads a shard's changes from the partition that opened it, or from its survivor after a merge.
   */
  public ChangePage changes(ShardId shard, SequenceNumber from, int changesMax, long bytesMax) {
    return changes(shard, from, changesMax, bytesMax, RequestMemory.unlimited());
  }

  /** Reads a shard's changes and charges them to {@code memory}. */
  public ChangePage changes(
      ShardId shard, SequenceNumber from, int changesMax, long bytesMax, RequestMemory memory) {
    var reply =
        new RetryLoop(
                this,
                image -> image.partitionOrSurvivor(shard.partitionId()),
                false,
                deadlineNanos(),
                memory)
            .run(
                partitionId ->
                    new StorageCall.Changes(partitionId, shard, from, changesMax, bytesMax),
                true);
    if (reply instanceof StorageReply.Changes(var page)) {
      return page;
    }
    throw new RequestException(
        ErrorCode.INTERNAL_SERVER_ERROR, "Unexpected reply to a stream read");
  }

  /** Returns the deadline of a request that starts now, in {@link System#nanoTime}. */
  long deadlineNanos() {
    return scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limits.deadlineMillis());
  }

  /** Returns the time after which a silent node may be given up. */
  long attemptNanos() {
    return TimeUnit.MILLISECONDS.toNanos(limits.attemptMillis());
  }

  /** Returns the last known leader of each partition. */
  public Map<Long, String> knownLeaders() {
    return leaders.all();
  }

  @Override
  public void close() {
    timeouts.close();
  }
}
