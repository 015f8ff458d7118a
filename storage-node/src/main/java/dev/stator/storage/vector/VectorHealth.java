package dev.stator.storage.vector;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.runtime.health.Finding;
import dev.stator.storage.partition.PartitionStateMachine;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells readiness, moves and the health checks which replicas cannot search an active index. The
 * methods read only memory, on any thread.
 */
public final class VectorHealth {
  private VectorHealth() {}

  /**
   * Returns how long a replica has been verifying an active index, or null if there is nothing to
   * wait for. An index does not count if it cannot become complete by itself: its key is missing,
   * the disk is full, or its verification keeps restarting.
   */
  public static @Nullable Duration verifyingFor(PartitionStateMachine replica, ClusterImage map) {
    return replica.features().get(VectorFeature.class).indexes().stream()
        .filter(index -> isIncomplete(index) && !isBlocked(index) && isActive(index, map))
        .map(index -> index.backlog().times().elapsed())
        .max(Comparator.naturalOrder())
        .orElse(null);
  }

  /** An index without its key is not being built. The checks of keys report that. */
  static boolean isIncomplete(LocalIndex index) {
    return !index.backlog().unverified().isEmpty() && index.isReadable();
  }

  private static boolean isBlocked(LocalIndex index) {
    return index.lacksDiskSpace() || index.backlog().times().keepsRestarting();
  }

  /** Only the map says whether an index is backfilling. */
  private static boolean isActive(LocalIndex index, ClusterImage map) {
    for (var table : map.tables().changing()) {
      if (table.schema().tableId() == index.source().table().tableId()) {
        var definition = table.schema().vectorIndex(index.source().definition().id());
        return table.status() != TableRecord.Status.CREATING
            && table.status() != TableRecord.Status.DELETING
            && definition != null
            && !definition.backfilling();
      }
    }
    return true;
  }

  /** Reports the indexes that lag too far to answer, cannot become complete, or keep failing. */
  static List<Finding> findings(String nodeId, Collection<LocalIndex> indexes) {
    var behind =
        subjects(nodeId, indexes, VectorHealth::isBehind)
            .map(subject ->
                Finding.Check.TABLES.warning(
                    List.of(subject),
                    "A vector index is not keeping up with its table, so searches need another replica.",
                    "Check the node's log and free disk space, or reduce writes. See docs/operate/runbook.md#statorvectorindexbehind."));
    var failing =
        subjects(nodeId, indexes, LocalIndex::keepsFailing)
            .map(subject ->
                Finding.Check.TABLES.warning(
                    List.of(subject),
                    "A vector index has failed repeatedly, most recently within the last hour.",
                    "Repair the cause that the node's log gives. See docs/operate/runbook.md#statorvectorindexfailing."));
    return Stream.concat(behind, failing).toList();
  }

  private static boolean isBehind(LocalIndex index) {
    return (isIncomplete(index) && isBlocked(index))
        || index.backlog().lagNanos() > Backlog.LAG_NANOS_MAX;
  }

  private static Stream<String> subjects(
      String nodeId, Collection<LocalIndex> indexes, Predicate<LocalIndex> affected) {
    return indexes.stream()
        .filter(affected)
        .map(index -> "table " + index.source().table().name() + " on " + nodeId)
        .distinct();
  }
}
