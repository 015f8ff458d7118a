package dev.stator.storage.stream.feed;

import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.FeedSettings;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.pitr.PitrConsumers;
import dev.stator.rpc.node.NodeClient;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.text.Figures;
import dev.stator.runtime.text.Shareable;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.health.DiskGuard;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreClosedException;
import dev.stator.storage.store.StoreQuery;
import dev.stator.storage.stream.FeedRows;
import dev.stator.storage.stream.FeedView;
import dev.stator.storage.stream.StoredConsumer;
import dev.stator.storage.stream.StoredFeedShard;
import dev.stator.storage.stream.StreamFeature;
import io.grpc.Channel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes {@link FeedCommand.Limit} when a backlog exceeds the operator's limit or is about to
 * fill this node's disk, or a consumer has been left behind. Apply checks again, so a late command
 * is harmless.
 *
 * <p>It also proposes the command while the partition's clock differs from the wall clock. Any
 * entry records that for the consumers, but an idle partition would write none.
 */
public final class FeedLimiter implements FeatureService {
  static final Duration IDLE_MAX = Duration.ofDays(7);

  private static final Logger LOG = LoggerFactory.getLogger(FeedLimiter.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  private static final StoreQuery<Long> BACKLOG_BYTES =
      new StoreQuery<>(
          store -> FeedRows.shards(store).stream().mapToLong(StoredFeedShard::backlogBytes).sum());
  private static final StoreQuery<List<StoredConsumer>> CONSUMERS =
      new StoreQuery<>(store -> List.copyOf(FeedRows.consumers(store)));

  private final Replicas replicas;
  private final LongSupplier physicalMillis;
  private final DiskGuard disk;
  private final Function<String, Channel> channels;
  private final FeedFindings findings;
  private final PitrConsumers pitrConsumers = new PitrConsumers();
  private final BackgroundLoop loop = new BackgroundLoop("feed-limiter", this::checkAll);

  public FeedLimiter(NodeContext node) {
    this.replicas = node.replicas();
    this.physicalMillis = node.clock()::deletionMillis;
    this.disk = node.disk();
    this.channels = node.channels();
    this.findings = new FeedFindings(node.nodeId(), System::nanoTime);
  }

  @Override
  public void start() {
    loop.start();
  }

  private Duration checkAll() {
    var backlogs = new HashMap<Long, Long>();
    var overflows = new HashMap<Long, Long>();
    for (var replica : replicas.all()) {
      try {
        overflows.put(replica.partition().partitionId(), feature(replica).overflows());
        if (feature(replica).hasConsumers()) {
          long backlog = backlogBytes(replica.state().reader().store());
          if (backlog > 0) {
            backlogs.put(replica.partition().partitionId(), backlog);
          }
          long term = replica.partition().log().servingTerm();
          if (term != 0) {
            check(replica, term, backlog);
            removeAbandonedConsumers(replica, term);
          }
        }
      } catch (StoreClosedException | ReplicaEmptyException e) {
        // The replica is being opened or closed.
      } catch (RuntimeException e) {
        UnexpectedExceptions.check("feed-limiter", e);
        LOG.warn(
            "The change feed of partition {} could not be checked",
            replica.partition().partitionId(),
            e);
      }
    }
    long spareBytes = disk.spareBytes();
    long minimumBytes = disk.minimumBytes();
    NodeBacklogLimit.limits(backlogs, spareBytes, minimumBytes).forEach(this::protectDisk);
    findings.update(
        backlogs,
        overflows,
        FeedSettings.BACKLOG_LIMIT.get(replicas.map()),
        NodeBacklogLimit.isNear(backlogs, spareBytes, minimumBytes));
    return PERIOD;
  }

  @Override
  public List<Finding> findings() {
    return findings.current();
  }

  private void check(OpenReplica replica, long term, long backlog) {
    var partition = replica.partition();
    long bytesMax = FeedSettings.BACKLOG_LIMIT.get(replicas.map());
    long idleBeforeMillis = Math.max(0, physicalMillis.getAsLong() - IDLE_MAX.toMillis());
    if (backlog > bytesMax) {
      LOG.warn(
          "Partition {} has {} of unread changes, and its limit is {}. It stops recording for its slowest change feed consumer",
          partition.partitionId(),
          new Shareable(Figures.size(backlog)),
          new Shareable(Figures.size(bytesMax)));
    } else if (!replica.state().hasUnrecordedSkew()
        && !hasAbandonedConsumer(replica.state().reader().store(), idleBeforeMillis)) {
      return;
    }
    var _ =
        partition
            .log()
            .proposeBackground(term, limit(replica, bytesMax, idleBeforeMillis).toArray());
  }

  /** Returns the command that reduces the partition's backlog to {@code bytesMax}. */
  private static Bytes limit(OpenReplica replica, long bytesMax, long idleBeforeMillis) {
    var state = replica.state();
    long limit =
        state.semanticsVersion() >= KeylessReplay.SINCE_VERSION
            ? StoredFeedShard.consumerLimit(FeedRows.shards(state.reader().store()), bytesMax)
            : bytesMax;
    return CommandCodec.encode(LogCommand.of(new FeedCommand.Limit(limit, idleBeforeMillis)));
  }

  /** Sends the limit to the partition's leader, because followers store the backlog too. */
  private void protectDisk(long partitionId, long bytesMax) {
    var replica = replicas.get(partitionId);
    String leader = replica == null ? null : replica.partition().log().status().leader();
    var address = leader == null ? null : replicas.address(leader, partitionId);
    if (replica != null && address != null) {
      var limit = limit(replica, bytesMax, 0);
      var result =
          new NodeClient(channels.apply(address.serviceAddress()), REPLY_TIMEOUT)
              .proposeCommand(FencingToken.NONE, partitionId, limit);
      LOG.warn(
          "Unread changes are about to fill this node's disk, so it asked partition {} to stop its slowest change feed consumer: {}",
          partitionId,
          result);
    }
  }

  private void removeAbandonedConsumers(OpenReplica replica, long term) {
    var map = replicas.map();
    long now = physicalMillis.getAsLong();
    // A cluster backup has a consumer with the same name on every table.
    var abandoned = new HashMap<String, Boolean>();
    var store = replica.state().reader().store();
    for (var consumer : CONSUMERS.on(store)) {
      var key = consumer.key();
      if (map.version() > 0
          && (abandoned.computeIfAbsent(
                  key.name(), name -> BackupRequests.isAbandonedConsumer(map, name, now))
              || (pitrConsumers.isObsolete(map, key.name()) && !isRecording(store, consumer))
              || isLeftOverFromDrop(consumer, map, now))) {
        var remove = LogCommand.of(new FeedCommand.RemoveConsumer(key.tableId(), key.name()));
        var _ =
            replica
                .partition()
                .log()
                .proposeBackground(term, CommandCodec.encode(remove).toArray());
      }
    }
  }

  /** Whether a consumer of a deleted table has had a gap for so long that nobody will ask again. */
  static boolean isLeftOverFromDrop(StoredConsumer consumer, ClusterImage map, long nowMillis) {
    return !consumer.active()
        && nowMillis - HybridClock.physicalMillis(consumer.readAt()) > 2 * IDLE_MAX.toMillis()
        && map.tables().values().stream()
            .noneMatch(table -> table.schema().tableId() == consumer.key().tableId());
  }

  private static boolean hasAbandonedConsumer(PartitionStore store, long idleBeforeMillis) {
    return CONSUMERS.on(store).stream()
        .filter(consumer -> consumer.activeButIdle(idleBeforeMillis))
        .anyMatch(consumer -> !isRecording(store, consumer));
  }

  private static boolean isRecording(PartitionStore store, StoredConsumer consumer) {
    return FeedView.read(store, consumer.key()).shards().stream()
        .anyMatch(unread -> unread.shard().open());
  }

  static long backlogBytes(PartitionStore store) {
    return BACKLOG_BYTES.on(store);
  }

  private static StreamFeature feature(OpenReplica replica) {
    return replica.state().features().get(StreamFeature.class);
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    metrics.gauge(
        "stator_partition_feed_backlog_bytes",
        "Size of the changes that a change feed consumer has not acknowledged.",
        replica ->
            feature(replica).hasConsumers()
                ? (double) backlogBytes(replica.state().reader().store())
                : 0);
    metrics.counter(
        "stator_partition_feed_overflows_total",
        "Change feed consumers that were stopped because of their backlog.",
        replica -> (double) feature(replica).overflows());
  }

  @Override
  public void close() {
    loop.close();
  }
}
