package dev.stator.model.feed;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.stream.ShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one pass of a consumer over a table's feed. Used by one thread.
 *
 * <ol>
 *   <li>Read each partition in {@link #pending} and {@link #add} its report, until none is pending.
 *   <li>Every change up to {@link #closedVersion} has now been read, in this round or in an
 *       acknowledged one.
 *   <li>Store the changes durably, and only then send the {@link #acknowledgements}.
 * </ol>
 *
 * <p>The cursors are in the partitions, so a round needs nothing from the previous one. Changes
 * that were not acknowledged are read again. Different partitions can return changes of one key;
 * their versions give the order.
 */
public final class FeedRound {
  private final ClusterImage image;
  private final FeedSubscription subscription;
  private final Map<Long, PartitionRecord> pending = new TreeMap<>();
  private final Map<Long, FeedReport> reports = new TreeMap<>();

  /**
   * @param image a map from before the round's first read. If it is outdated, the round fails
   */
  public FeedRound(ClusterImage image, FeedSubscription subscription) {
    this.image = image;
    this.subscription = subscription;
    for (var range : subscription.ranges()) {
      for (var partition : image.partitionMap().overlapping(range)) {
        pending.put(partition.partitionId(), partition);
      }
    }
  }

  public FeedSubscription subscription() {
    return subscription;
  }

  /** Returns the partitions to read next, in any order or in parallel. */
  public List<PartitionRecord> pending() {
    return List.copyOf(pending.values());
  }

  /**
   * Records the result of a read. This can make the former owners of the partition's keys pending.
   *
   * @throws FeedLostException if the consumer has missed changes
   */
  public void add(FeedReport report) {
    var gap = report.gap();
    if (gap != null) {
      throw new FeedLostException(gap);
    }
    pending.remove(report.partitionId());
    reports.put(report.partitionId(), report);
    for (var end : report.elsewhere()) {
      var holder = holder(end.shard());
      if (holder != null && !reports.containsKey(holder.partitionId())) {
        pending.put(holder.partitionId(), holder);
      }
    }
  }

  /**
   * Returns the commit version up to which the table's changes are complete.
   *
   * @throws IOException if a split or merge made the map outdated, or a partition has more changes
   *     than one read returns. The round can still be stored and acknowledged
   */
  public long closedVersion() throws IOException {
    if (!pending.isEmpty()) {
      throw new IllegalStateException("Partitions " + pending.keySet() + " are not read yet");
    }
    long closed = Long.MAX_VALUE;
    var uncovered = subscription.ranges();
    for (var report : reports.values()) {
      if (report.truncated()) {
        throw new IOException(
            "Partition "
                + report.partitionId()
                + " has a backlog that takes several rounds to read.");
      }
      for (var end : report.elsewhere()) {
        if (holderReport(end) == null) {
          throw new IOException(
              "The cluster map does not show the partition that holds " + end.shard() + ".");
        }
      }
      if (hasItems(report.range())) {
        closed = Math.min(closed, report.closedVersion());
        uncovered =
            uncovered.stream().flatMap(keys -> keys.minus(report.range()).stream()).toList();
      }
    }
    if (!uncovered.isEmpty()) {
      throw new IOException("A partition of the table was split while its change feed was read.");
    }
    return closed;
  }

  /**
   * Returns the cursors to send, by partition ID. A reference to another partition's shard is
   * acknowledged one round after the shard itself, so that rounds visit that partition until it has
   * released the records.
   */
  public Map<Long, List<FeedCursor>> acknowledgements() {
    var byPartition = new TreeMap<Long, List<FeedCursor>>();
    for (var report : reports.values()) {
      var cursors = new ArrayList<>(report.read());
      report.elsewhere().stream().filter(this::isReleased).forEach(cursors::add);
      if (!cursors.isEmpty()) {
        byPartition.put(report.partitionId(), cursors);
      }
    }
    return byPartition;
  }

  private boolean isReleased(FeedCursor end) {
    var report = holderReport(end);
    return report != null && report.hasReleased(end);
  }

  /** Returns the report of a closed shard's holder, if it was read after the shard's end. */
  private @Nullable FeedReport holderReport(FeedCursor end) {
    var holder = holder(end.shard());
    var report = holder == null ? null : reports.get(holder.partitionId());
    return report != null && report.isAfter(end) ? report : null;
  }

  private @Nullable PartitionRecord holder(ShardId shard) {
    return image.partitionOrSurvivor(shard.partitionId());
  }

  private boolean hasItems(KeyRange range) {
    return subscription.ranges().stream().anyMatch(range::overlaps);
  }

  /** Returns the highest closed version that a partition of the table has reported, or 0. */
  public long closedVersionMax() {
    return reports.values().stream()
        .filter(report -> hasItems(report.range()))
        .mapToLong(FeedReport::closedVersion)
        .max()
        .orElse(0);
  }
}
