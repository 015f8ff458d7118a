package dev.stator.storage.health;

import dev.stator.model.settings.ClockSettings;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.store.StoreClosedException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Checks the node twice a second. It measures free disk space, reopens replicas that ran out of it
 * or had an I/O error, frees the space of dropped tables, and transfers leaderships away while the
 * clock is not trusted or the disk is exhausted. It also ends a deletion hold that is turned off.
 */
public final class NodeMonitor implements AutoCloseable {

  private static final Duration PERIOD = Duration.ofMillis(500);

  /** Lets followers report first, because they may share the disk. */
  private static final Duration DISK_TRANSFER_DELAY = Duration.ofSeconds(2);

  /** An attempt interrupts reads, and its target may be down. */
  private static final Duration DISK_TRANSFER_PERIOD = Duration.ofSeconds(15);

  private static final Duration RECLAIM_PERIOD = Duration.ofSeconds(2);
  private static final Duration REVIVE_PERIOD_WHILE_FULL = Duration.ofSeconds(15);

  private final DiskGuard disk;
  private final ClockGuard clock;
  private final ClockTransferSchedule clockTransfers;
  private final Replicas replicas;
  private final ReopenSchedule reopens = new ReopenSchedule(System::nanoTime);
  private final BackgroundLoop loop = new BackgroundLoop("node-monitor", this::check);
  private final BackgroundLoop reopenLoop = new BackgroundLoop("replica-reopener", this::reopen);
  private final BackgroundLoop reclaimLoop = new BackgroundLoop("space-reclaimer", this::reclaim);
  private final DroppedTableReclaimer reclaimer = new DroppedTableReclaimer();
  private long revivedNanos = System.nanoTime();
  private long nextDiskTransferNanos = System.nanoTime();
  private long attempts;

  public NodeMonitor(DiskGuard disk, ClockGuard clock, Replicas replicas) {
    this.disk = disk;
    this.clock = clock;
    this.clockTransfers = new ClockTransferSchedule(clock);
    this.replicas = replicas;
  }

  public void start() {
    loop.start();
    reopenLoop.start();
    reclaimLoop.start();
  }

  private Duration check() {
    disk.measure();
    if (clock.holdRemainingMillis() > 0 && !ClockSettings.HOLD_EXPIRY.get(replicas.map())) {
      clock.endHold();
    }
    boolean leadsUntrusted =
        !clock.trusted()
            && replicas.all().stream().anyMatch(each -> each.partition().log().servingTerm() != 0);
    if (clockTransfers.isDue(leadsUntrusted)) {
      // A confirmation that is only late is as late on nodes that are starting or starved.
      transferLeaderships(/* onlyToFit= */ !clock.disputed());
    }
    transferIfExhausted();
    if (disk.full()) {
      flushDeletions();
    }
    // A stopped replica applies no deletions, so it is also reopened below the minimum.
    long now = System.nanoTime();
    if (!disk.full()
        || (!disk.isExhausted() && now - revivedNanos > REVIVE_PERIOD_WHILE_FULL.toNanos())) {
      revivedNanos = now;
      replicas.revive();
    }
    return PERIOD;
  }

  /** Another leader pauses this node's replica, and accepts writes again. */
  private void transferIfExhausted() {
    long now = System.nanoTime();
    if (!disk.isExhausted()) {
      nextDiskTransferNanos = now + DISK_TRANSFER_DELAY.toNanos();
    } else if (now - nextDiskTransferNanos >= 0) {
      nextDiskTransferNanos = now + DISK_TRANSFER_PERIOD.toNanos();
      transferLeaderships(/* onlyToFit= */ true);
    }
  }

  private Duration reclaim() {
    reclaimer.reclaim(
        replicas.all().stream().map(NodeMonitor::reclaimable).toList(), disk.isUnderPressure());
    return RECLAIM_PERIOD;
  }

  private static DroppedTableReclaimer.Replica reclaimable(OpenReplica replica) {
    var partition = replica.partition();
    return new DroppedTableReclaimer.Replica(
        partition.partitionId(), replica.state(), partition.log()::purgeThrough);
  }

  /** Has its own thread, because an attempt on a failing disk takes seconds. */
  private Duration reopen() {
    replicas.retryOutvotedMarkers();
    for (long partitionId : reopens.due(replicas.faults(), id -> replicas.get(id) != null)) {
      replicas.reopenIf(partitionId, ReopenSchedule::mayReopen);
    }
    return PERIOD;
  }

  /** A store that gets only deletions would not flush them by itself, and would free no space. */
  private void flushDeletions() {
    for (var replica : replicas.all()) {
      try {
        replica.state().store().flushDeletions();
      } catch (StoreClosedException | ReplicaEmptyException e) {
        // The replica is being opened or closed.
      }
    }
  }

  /** Transfers every leadership, trying another voter on each call. */
  private void transferLeaderships(boolean onlyToFit) {
    attempts++;
    for (var replica : replicas.all()) {
      var log = replica.partition().log();
      var status = log.status();
      if (status.serving() && status.leader() != null) {
        var others =
            status.voters().stream().filter(voter -> !voter.equals(status.leader())).toList();
        if (others.stream().anyMatch(voter -> !onlyToFit || log.isFitToLead(voter))) {
          long turn = attempts + replica.partition().partitionId();
          log.transferLeadership(status.term(), successor(others, log::isFitToLead, turn));
        }
      }
    }
  }

  /** Rotates through the voters that are fit to lead, or through all if none is. */
  static String successor(List<String> voters, Predicate<String> isFit, long turn) {
    var fit = voters.stream().filter(isFit).toList();
    var candidates = fit.isEmpty() ? voters : fit;
    return candidates.get(Math.floorMod(turn, candidates.size()));
  }

  @Override
  public void close() {
    loop.close();
    reopenLoop.close();
    reclaimLoop.close();
  }
}
