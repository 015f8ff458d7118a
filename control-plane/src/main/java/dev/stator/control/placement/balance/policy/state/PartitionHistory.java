package dev.stator.control.placement.balance.policy.state;

import dev.stator.control.placement.balance.policy.model.PartitionState;
import dev.stator.model.cluster.JobSpec;
import java.util.HashMap;
import java.util.Map;

/** What the policy remembers of a partition. Each round changes its own copy. */
public final class PartitionHistory {
  /** A time so long ago that every cooldown has expired. */
  static final long LONG_AGO = Long.MIN_VALUE / 2;

  private static final long NOT_NOW = Long.MAX_VALUE;

  private long rangeEpoch;
  private long rangeChangedMillis;
  private int samples;
  private double readUnits;
  private double writeUnits;
  private long sizeBytes;
  private long hotSinceMillis = NOT_NOW;
  private long lastHotMillis;
  private long coldSinceMillis = NOT_NOW;
  private long noGainMillis = LONG_AGO;
  private Map<String, Long> movedMillisByNode = Map.of();
  private long transferredMillis = LONG_AGO;
  private long uncheckedSiblingId;
  private RetryDelay splitDelay = RetryDelay.NONE;
  private Map<JobKind, RetryDelay> retryDelays = Map.of();

  PartitionHistory(long rangeEpoch, long nowMillis) {
    this.rangeEpoch = rangeEpoch;
    this.rangeChangedMillis = nowMillis;
  }

  PartitionHistory(PartitionHistory other) {
    rangeEpoch = other.rangeEpoch;
    rangeChangedMillis = other.rangeChangedMillis;
    samples = other.samples;
    readUnits = other.readUnits;
    writeUnits = other.writeUnits;
    sizeBytes = other.sizeBytes;
    hotSinceMillis = other.hotSinceMillis;
    lastHotMillis = other.lastHotMillis;
    coldSinceMillis = other.coldSinceMillis;
    noGainMillis = other.noGainMillis;
    movedMillisByNode = other.movedMillisByNode;
    transferredMillis = other.transferredMillis;
    uncheckedSiblingId = other.uncheckedSiblingId;
    splitDelay = other.splitDelay;
    retryDelays = other.retryDelays;
  }

  /**
   * Adds a measurement to the moving averages. A split or merge restarts them.
   *
   * @param weight of one measurement once the averaging window is full
   */
  void observe(PartitionState partition, double weight, long nowMillis) {
    if (partition.record().rangeEpoch() != rangeEpoch) {
      rangeEpoch = partition.record().rangeEpoch();
      rangeChangedMillis = nowMillis;
      samples = 0;
      hotSinceMillis = NOT_NOW;
      coldSinceMillis = NOT_NOW;
      transferredMillis = LONG_AGO;
    }
    var load = partition.load();
    if (load != null) {
      samples = Math.min(samples + 1, Integer.MAX_VALUE - 1);
      double share = Math.max(weight, 1.0 / samples);
      readUnits += share * (load.readUnits() - readUnits);
      writeUnits += share * (load.writeUnits() - writeUnits);
      sizeBytes = load.sizeBytes();
    }
  }

  void jobSucceeded(JobKind kind, long nowMillis) {
    setRetryDelay(kind, RetryDelay.NONE);
    if (kind == JobKind.TRANSFER) {
      transferredMillis = nowMillis;
    } else if (kind == JobKind.MOVE || kind == JobKind.REBUILD) {
      // The move may have displaced the leader, which can then be transferred at once.
      transferredMillis = LONG_AGO;
    }
  }

  /** Records a finished move, and forgets those whose cooldown has ended. */
  void replicaMoved(JobSpec.Move move, long cooldownMillis, long nowMillis) {
    var moved = new HashMap<>(movedMillisByNode);
    moved.values().removeIf(millis -> nowMillis - millis >= cooldownMillis);
    moved.put(move.from(), nowMillis);
    moved.put(move.to(), nowMillis);
    movedMillisByNode = Map.copyOf(moved);
  }

  void jobFailed(JobKind kind, long firstDelayMillis, long nowMillis) {
    setRetryDelay(kind, retryDelay(kind).afterFailure(firstDelayMillis, nowMillis));
  }

  private void setRetryDelay(JobKind kind, RetryDelay delay) {
    var delays = new HashMap<>(retryDelays);
    delays.put(kind, delay);
    delays.values().remove(RetryDelay.NONE);
    retryDelays = Map.copyOf(delays);
  }

  public RetryDelay retryDelay(JobKind kind) {
    return retryDelays.getOrDefault(kind, RetryDelay.NONE);
  }

  /** Records a split by heat whose effect has yet to be checked. */
  void splitFrom(long siblingId, RetryDelay parentSplitDelay) {
    uncheckedSiblingId = siblingId;
    splitDelay = parentSplitDelay;
  }

  /** Returns the other half of the last split until its effect has been checked, then 0. */
  public long uncheckedSiblingId() {
    return uncheckedSiblingId;
  }

  /** Records whether the last split divided the load. If not, the next one is delayed. */
  public void splitChecked(boolean divided, long firstDelayMillis, long nowMillis) {
    uncheckedSiblingId = 0;
    splitDelay = divided ? RetryDelay.NONE : splitDelay.afterFailure(firstDelayMillis, nowMillis);
  }

  /** Returns the backoff after splits that did not divide the load. */
  public RetryDelay splitDelay() {
    return splitDelay;
  }

  public boolean isHot() {
    return hotSinceMillis != NOT_NOW;
  }

  /**
   * Records whether the partition is hot.
   *
   * @param dipMillisMax a shorter drop in load, as a stall causes it, does not restart the timer
   */
  public void trackHot(boolean hot, long dipMillisMax, long nowMillis) {
    if (hot) {
      hotSinceMillis = Math.min(hotSinceMillis, nowMillis);
      lastHotMillis = nowMillis;
    } else if (nowMillis - lastHotMillis > dipMillisMax) {
      hotSinceMillis = NOT_NOW;
    }
  }

  /** Returns for how long the partition has been hot, or -1. */
  public long hotMillis(long nowMillis) {
    return isHot() ? nowMillis - hotSinceMillis : -1;
  }

  /** Records that the partition is hot, but that a split would relieve no node. */
  public void markNoGain(long nowMillis) {
    noGainMillis = nowMillis;
  }

  /** Returns the time of the last {@link #markNoGain}. */
  public long noGainMillis() {
    return noGainMillis;
  }

  /** Records whether the partition is cold. Returns for how long it has been, or -1. */
  public long trackCold(boolean cold, long nowMillis) {
    coldSinceMillis = cold ? Math.min(coldSinceMillis, nowMillis) : NOT_NOW;
    return cold ? nowMillis - coldSinceMillis : -1;
  }

  /** Returns when the partition was first seen with its current key range. */
  public long rangeChangedMillis() {
    return rangeChangedMillis;
  }

  /** Returns when the node last received or gave up a replica of the partition. */
  public long movedMillis(String nodeId) {
    return movedMillisByNode.getOrDefault(nodeId, LONG_AGO);
  }

  public long transferredMillis() {
    return transferredMillis;
  }

  /** Returns the moving average. */
  public double readUnits() {
    return readUnits;
  }

  /** Returns the moving average. */
  public double writeUnits() {
    return writeUnits;
  }

  long sizeBytes() {
    return sizeBytes;
  }
}
