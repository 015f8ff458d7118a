package dev.stator.storage.stream;

import dev.stator.model.settings.StreamShardSettings;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.health.ClockGuard;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.store.StoreClosedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the rollover of old shards and the removal of records older than the retention period,
 * in the partitions that this node leads. The commands name shards and positions instead of ages,
 * so a late or duplicate command is harmless.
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

  private final Replicas replicas;
  private final Scheduler scheduler;
  private final ClockGuard clock;
  private final Map<Long, RecordAges> ages = new HashMap<>();
  private final BackgroundLoop loop;
  private long sweptNanos;

  public StreamSweeper(NodeContext node) {
    this.replicas = node.replicas();
    this.scheduler = node.scheduler();
    this.clock = node.clock();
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
      replicas.all().forEach(replica -> sweep(replica, retentionMillis, ageMillis));
    }
    return Duration.ofMillis(Math.min(periodMillis, SETTINGS_CHECK_MILLIS));
  }

  private void sweep(OpenReplica replica, long retentionMillis, long ageMillis) {
    try {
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
      propose(replica, term, new StreamTrimPlanner(state.store()).trim(cutoffMillis, slackMillis));
      long entryMillis = state.physicalMillis();
      if (entryMillis != 0) {
        propose(replica, term, ShardRollover.plan(state.store(), entryMillis, ageMillis));
      }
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
