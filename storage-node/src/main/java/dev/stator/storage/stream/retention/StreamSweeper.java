package dev.stator.storage.stream.retention;

import dev.stator.model.key.KeyRange;
import dev.stator.model.settings.StreamShardSettings;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.health.ClockGuard;
import dev.stator.storage.health.DiskGuard;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.store.StoreClosedException;
import dev.stator.storage.stream.ShardRollover;
import dev.stator.storage.stream.StoredShard;
import dev.stator.storage.stream.StreamRows;
import dev.stator.storage.stream.StreamTrimPlanner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the rollover of old shards and the removal of records older than the retention period,
 * in the partitions that this node leads. The commands name shards and positions instead of ages,
 * so a late or duplicate command is harmless.
 *
 * <p>Expired records that a trigger has not delivered are kept until a replica's disk needs their
 * space. The sweeper asks the control plane for the checkpoints only if something has expired.
 */
public final class StreamSweeper implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(StreamSweeper.class);
  private static final long PERIOD_MIN_MILLIS = 100;
  private static final long PERIOD_MAX_MILLIS = 60_000;
  private static final long SETTINGS_CHECK_MILLIS = 1_000;
  private static final long LEADER_SILENCE_MILLIS_MAX = 2_000;
  private static final long UNAPPLIED_ENTRIES_MAX = 16;

  /**
   * Records can outlive the retention by one such part of it, so that each command removes many.
   */
  private static final int PARTS = 24;

  /** A shard can stay open for one such part of the shard age longer. */
  private static final int AGE_PARTS = 4;

  /** A partition that this node leads, and that has expired records or shards. */
  private record Expiry(
      OpenReplica replica, long term, KeyRange range, long cutoffMillis, long slackMillis) {}

  private final Replicas replicas;
  private final Scheduler scheduler;
  private final ClockGuard clock;
  private final Map<Long, RecordAges> ages = new HashMap<>();
  private final BackgroundLoop loop;
  private final DiskGuard disk;
  private final Supplier<List<TriggerRecord>> triggers;
  private long sweptNanos;

  public StreamSweeper(NodeContext node) {
    this.replicas = node.replicas();
    this.scheduler = node.scheduler();
    this.clock = node.clock();
    this.disk = node.disk();
    this.triggers = node.triggers();
    this.loop = new BackgroundLoop(scheduler, "stream-sweeper", this::sweepAll);
    this.sweptNanos = scheduler.nanoTime() - Duration.ofMillis(PERIOD_MAX_MILLIS).toNanos();
  }

  @Override
  public void start() {
    loop.start();
  }

  private Duration sweepAll() {
    ages.keySet().removeIf(partitionId -> replicas.get(partitionId) == null);
    long retentionMillis = replicas.map().streamRetentionMillis();
    long ageMillis = StreamShardSettings.AGE.get(replicas.map()).toMillis();
    long periodMillis =
        Math.clamp(
            Math.min(retentionMillis / PARTS, ageMillis / AGE_PARTS),
            PERIOD_MIN_MILLIS,
            PERIOD_MAX_MILLIS);
    long nowNanos = scheduler.nanoTime();
    if (retentionMillis != 0 && (nowNanos - sweptNanos) / 1_000_000 >= periodMillis) {
      sweptNanos = nowNanos;
      var due = new ArrayList<Expiry>();
      replicas
          .all()
          .forEach(
              replica -> guarded(replica, () -> sweep(replica, retentionMillis, ageMillis, due)));
      if (!due.isEmpty()) {
        var holds = readHolds();
        due.forEach(expiry -> guarded(expiry.replica(), () -> trim(expiry, holds)));
      }
    }
    return Duration.ofMillis(Math.min(periodMillis, SETTINGS_CHECK_MILLIS));
  }

  /** Rolls shards over, and adds the partition to {@code due} if it has something to trim. */
  private void sweep(OpenReplica replica, long retentionMillis, long ageMillis, List<Expiry> due) {
    long nowMillis = clock.deletionMillis();
    var log = replica.partition().log();
    var state = replica.state();
    var range = state.range();
    long term = log.servingTerm();
    boolean leads = term != 0;
    if (nowMillis == 0
        || range == null
        || !(leads || log.isCurrent(LEADER_SILENCE_MILLIS_MAX, UNAPPLIED_ENTRIES_MAX))) {
      return;
    }
    var known = ages.computeIfAbsent(replica.partition().partitionId(), _ -> new RecordAges());
    known.add(
        new RecordAges.Sample(
            state.clockMillis(), clock.wallMillis(), scheduler.nanoTime() / 1_000_000),
        range.rangeEpoch(),
        retentionMillis);
    if (!leads) {
      return;
    }
    long wallCutoffMillis = nowMillis - retentionMillis;
    long cutoffMillis = known.cutoffMillis(wallCutoffMillis);
    // A cutoff from the samples already moves in steps, and stops when the partition is idle.
    long slackMillis = cutoffMillis == wallCutoffMillis ? retentionMillis / PARTS : 0;
    if (new StreamTrimPlanner(state.store()).trim(cutoffMillis, slackMillis) != null) {
      due.add(
          new Expiry(
              replica, term, new KeyRange(range.start(), range.end()), cutoffMillis, slackMillis));
    }
    long entryMillis = state.physicalMillis();
    if (entryMillis != 0) {
      propose(replica, term, ShardRollover.plan(state.store(), entryMillis, ageMillis));
    }
  }

  /** Returns null if the control plane does not answer. Triggers then deliver nothing either. */
  private @Nullable TriggerHolds readHolds() {
    var map = replicas.map();
    try {
      boolean listed = map.clusterVersion() >= TriggerHolds.SINCE_VERSION;
      return TriggerHolds.of(listed ? triggers.get() : List.of(), map);
    } catch (ControlPlaneUnavailableException | RefusedException e) {
      LOG.debug("Expired stream records are kept, because the triggers cannot be listed", e);
      return null;
    }
  }

  private void trim(Expiry expiry, @Nullable TriggerHolds holds) {
    var replica = expiry.replica();
    var disks = new ArrayList<>(replica.partition().log().followerDisks().values());
    disks.add(disk.notice());
    var store = replica.state().store();
    var shards = StreamRows.shards(store);
    Function<StoredShard, SequenceNumber> firstNeeded =
        shard -> {
          if (TriggerHolds.needsSpace(disks, shard.tableId())) {
            return SequenceNumber.LAST;
          }
          return holds == null
              ? SequenceNumber.FIRST
              : holds.firstNeeded(shard, expiry.range(), shards);
        };
    propose(
        replica,
        expiry.term(),
        new StreamTrimPlanner(store)
            .trim(expiry.cutoffMillis(), expiry.slackMillis(), firstNeeded));
  }

  private static void guarded(OpenReplica replica, Runnable work) {
    try {
      work.run();
    } catch (StoreClosedException | ReplicaEmptyException e) {
      // The replica is being opened or closed.
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("stream-sweeper", e);
      LOG.warn(
          "The streams of partition {} could not be trimmed or rolled over",
          replica.partition().partitionId(),
          e);
    }
  }

  private static void propose(OpenReplica replica, long term, LogCommand.@Nullable Body body) {
    if (body != null) {
      var _ =
          replica
              .partition()
              .log()
              .proposeBackground(term, CommandCodec.encode(LogCommand.of(body)).toArray());
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
