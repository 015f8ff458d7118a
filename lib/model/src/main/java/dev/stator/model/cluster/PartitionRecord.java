package dev.stator.model.cluster;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One contiguous range of the keyspace and the nodes that hold its replicas.
 *
 * @param start first row key that belongs to the partition; empty for the first partition
 * @param end first row key after the partition, or null for the last partition
 * @param replicas node ids of the voters
 * @param firstLeader node id that campaigns first when the group is created
 * @param active all replicas were created; requests are served
 * @param adopted the partitions that were merged into it, directly or indirectly, oldest first. It
 *     serves requests for their IDs
 * @param automaticBoundary a split by the balancer or a pre-split chose {@code start}, so the
 *     balancer may merge this partition into the previous one
 */
public record PartitionRecord(
    long partitionId,
    Bytes start,
    @Nullable Bytes end,
    long rangeEpoch,
    List<String> replicas,
    String firstLeader,
    boolean active,
    List<Long> adopted,
    boolean automaticBoundary) {
  /**
   * Older IDs are dropped. The data that is requested by partition ID is kept only for about a day.
   */
  private static final int ADOPTED_MAX = 1_000;

  public PartitionRecord {
    replicas = List.copyOf(replicas);
    adopted = List.copyOf(adopted);
  }

  /** A partition whose start key was not chosen by the balancer. */
  public PartitionRecord(
      long partitionId,
      Bytes start,
      @Nullable Bytes end,
      long rangeEpoch,
      List<String> replicas,
      String firstLeader,
      boolean active,
      List<Long> adopted) {
    this(partitionId, start, end, rangeEpoch, replicas, firstLeader, active, adopted, false);
  }

  /** Creates a partition into which no other was merged. */
  public PartitionRecord(
      long partitionId,
      Bytes start,
      @Nullable Bytes end,
      long rangeEpoch,
      List<String> replicas,
      String firstLeader,
      boolean active) {
    this(partitionId, start, end, rangeEpoch, replicas, firstLeader, active, List.of());
  }

  public PartitionRecord withReplicas(List<String> replicas) {
    return with(replicas, firstLeader, adopted);
  }

  public PartitionRecord withFirstLeader(String firstLeader) {
    return with(replicas, firstLeader, adopted);
  }

  /** Returns a copy with this list of merged partitions. */
  public PartitionRecord withAdopted(List<Long> adopted) {
    return with(replicas, firstLeader, adopted);
  }

  /** Returns a copy that also lists {@code neighbour} as merged into it. */
  public PartitionRecord withAdopted(PartitionRecord neighbour) {
    var all = new ArrayList<>(adopted);
    all.addAll(neighbour.adopted);
    all.add(neighbour.partitionId);
    return withAdopted(all.subList(Math.max(0, all.size() - ADOPTED_MAX), all.size()));
  }

  private PartitionRecord with(List<String> replicas, String firstLeader, List<Long> adopted) {
    return new PartitionRecord(
        partitionId,
        start,
        end,
        rangeEpoch,
        replicas,
        firstLeader,
        active,
        adopted,
        automaticBoundary);
  }

  public KeyRange range() {
    return new KeyRange(start, end);
  }

  public boolean contains(Bytes rowKey) {
    return rowKey.compareTo(start) >= 0 && (end == null || rowKey.compareTo(end) < 0);
  }

  /** Returns the partition's record restricted to a range. */
  public PartitionRecord within(KeyRange range) {
    return new PartitionRecord(
        partitionId,
        range.start(),
        range.end(),
        rangeEpoch,
        replicas,
        firstLeader,
        active,
        adopted,
        automaticBoundary && range.start().equals(start));
  }
}
