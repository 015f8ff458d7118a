package dev.stator.model.recovery;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.PropertyChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a partition's latest recovery, stored as a cluster property. It is kept after the
 * recovery, because abandoned replicas can return at any time.
 *
 * @param term the Raft term in which the survivor becomes the only voter
 * @param survivor the node whose replica is kept, or is created by a refill
 * @param replicasWanted the number of replicas that the partition had
 * @param abandoned the nodes that may still hold a replica from before the recovery
 */
public record PartitionRecovery(
    long partitionId,
    Phase phase,
    long term,
    String survivor,
    int replicasWanted,
    List<String> abandoned) {
  /** Exceeds the number of elections that the lost replicas can have held without the survivor. */
  public static final long TERM_GAP = 1_000_000;

  /** Exceeds the number of entries by which a survivor can lag. */
  public static final long LOST_ENTRIES_MAX = 1L << 30;

  /** The cluster version that added refills and index repairs. */
  public static final int REFILL_SINCE_VERSION = 3;

  private static final String PREFIX = "partition-recovery/";

  /** The steps of a recovery, in order. */
  public enum Phase {
    /** A refill starts here: any old replica on the chosen node is deleted. */
    CLEARING,
    /** That node creates an empty replica, which gets the table definitions. */
    CREATING,
    /** The items are loaded from the archive. */
    REFILLING,
    /** The global indexes are repaired. The replica then continues as a survivor. */
    INDEXING,
    /** The survivor becomes the only voter. */
    PROMOTING,
    /** The splits and table changes that the survivor missed are repeated. */
    RECONCILING,
    /** The partition serves, and gets new replicas as nodes become available. */
    REPLICATING,
    DONE
  }

  public PartitionRecovery {
    abandoned = abandoned.stream().distinct().sorted().toList();
  }

  /**
   * Returns how many entries the stream sequence numbers skip. The gap grows with each recovery,
   * because a survivor may have missed the previous one.
   */
  public static long sequenceGap(long term) {
    return term / TERM_GAP * LOST_ENTRIES_MAX;
  }

  public static String key(long partitionId) {
    return PREFIX + partitionId;
  }

  public static @Nullable PartitionRecovery of(ClusterProperties properties, long partitionId) {
    String text = properties.values().get(key(partitionId));
    return text == null ? null : decode(partitionId, text);
  }

  public static List<PartitionRecovery> all(ClusterProperties properties) {
    return properties.withPrefix(PREFIX).entrySet().stream()
        .map(each ->
            decode(Long.parseLong(each.getKey().substring(PREFIX.length())), each.getValue()))
        .toList();
  }

  /** Whether the node may still hold an abandoned replica of the partition. */
  public static boolean isAbandoned(ClusterProperties properties, long partitionId, String nodeId) {
    var recovery = of(properties, partitionId);
    return recovery != null && recovery.abandoned.contains(nodeId);
  }

  /** Whether the partition has a replica that was created empty and is not complete yet. */
  public static boolean isRefilling(ClusterProperties properties, long partitionId) {
    var recovery = of(properties, partitionId);
    return recovery != null && recovery.refilling();
  }

  /** Returns how many replicas a recovery has yet to add to the partition. */
  public static int replicasMissing(ClusterImage image, PartitionRecord partition) {
    var recovery = of(image.propertySet(), partition.partitionId());
    return recovery == null
        ? 0
        : Math.max(0, recovery.replicasWanted - partition.replicas().size());
  }

  private static PartitionRecovery decode(long partitionId, String text) {
    var words = List.of(text.split(" ", -1));
    return new PartitionRecovery(
        partitionId,
        Phase.valueOf(words.get(0)),
        Long.parseLong(words.get(1)),
        words.get(2),
        Integer.parseInt(words.get(3)),
        words.subList(4, words.size()));
  }

  /** Returns the fields after the partition ID, separated by spaces. */
  public String encode() {
    var words =
        new ArrayList<>(
            List.of(phase.name(), Long.toString(term), survivor, Integer.toString(replicasWanted)));
    words.addAll(abandoned);
    return String.join(" ", words);
  }

  /**
   * Whether the survivor serves the whole partition. Until then, no abandoned replica is deleted.
   */
  public boolean restored() {
    return phase == Phase.REPLICATING || phase == Phase.DONE;
  }

  /** Whether the replica was created empty and is not complete yet. */
  public boolean refilling() {
    return phase.compareTo(Phase.PROMOTING) < 0;
  }

  /** Returns the state after a refill. From its term on, the partition rejects refilled rows. */
  public PartitionRecovery refilled() {
    return new PartitionRecovery(
        partitionId, Phase.PROMOTING, term + TERM_GAP, survivor, replicasWanted, abandoned);
  }

  public PartitionRecovery withPhase(Phase next) {
    return new PartitionRecovery(partitionId, next, term, survivor, replicasWanted, abandoned);
  }

  public PartitionRecovery withAbandoned(List<String> nodeIds) {
    return new PartitionRecovery(partitionId, phase, term, survivor, replicasWanted, nodeIds);
  }

  /** Returns the same state for a partition that is split from this one. */
  public PartitionRecovery forChild(long childId) {
    return new PartitionRecovery(childId, phase, term, survivor, replicasWanted, abandoned);
  }

  /** Returns the compare-and-set that stores this record in place of {@code before}. */
  public PropertyChange replacing(@Nullable PartitionRecovery before) {
    return PropertyChange.replace(
        key(partitionId), before == null ? null : before.encode(), encode());
  }
}
