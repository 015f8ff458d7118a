package dev.stator.proto.recovery;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.proto.global.LinkCodec;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds the versions that a recovered partition must not assign again, because other regions may
 * discard such changes as duplicates. A survivor that has missed entries and has a slow clock would
 * otherwise assign them.
 */
public final class UsedVersions {
  private UsedVersions() {}

  /** Returns the highest such version that the map has for the global tables in a range, or 0. */
  public static long max(ClusterImage image, KeyRange range) {
    // The clocks of other tables' partitions may be far ahead.
    return states(image, tablesIn(image, range)).stream()
        .mapToLong(ReplicationState::usedVersionMax)
        .max()
        .orElse(0);
  }

  /** Returns the global tables in a range for which a metadata restore may have lowered it. */
  public static List<TableRecord> unconfirmedTables(ClusterImage image, KeyRange range) {
    long restores = RestorePoint.of(image).generation();
    return tablesIn(image, range).stream()
        .filter(table -> restores > 0 && table.schema().replica() != null)
        .filter(table ->
            states(image, List.of(table)).stream()
                .noneMatch(state -> state.knowsPeerFloors(restores)))
        .toList();
  }

  private static List<TableRecord> tablesIn(ClusterImage image, KeyRange range) {
    return image.tables().values().stream()
        .filter(table -> Keyspace.tableRanges(table.schema()).stream().anyMatch(range::overlaps))
        .toList();
  }

  private static List<ReplicationState> states(ClusterImage image, List<TableRecord> tables) {
    var ids = tables.stream().map(table -> table.schema().tableId()).collect(Collectors.toSet());
    return image.propertySet().withPrefix(ReplicationState.PROPERTY_PREFIX).entrySet().stream()
        .filter(property -> ids.contains(ReplicationState.tableIdOf(property.getKey())))
        .map(property -> LinkCodec.fromText(property.getValue()))
        .toList();
  }
}
