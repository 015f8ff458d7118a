package dev.stator.storage.partition;

import dev.stator.model.key.Keyspace;
import dev.stator.storage.table.PartitionTables;
import java.util.List;

/**
 * Lets the survivor of a recovery replay its log without the keys of deleted tables.
 *
 * <p>A write reads the item that it replaces, so its replay needs the table's key. If that key is
 * lost, the survivor sets a permanent revocation barrier before the first entry that it replays.
 * The table's commands are then rejected. All others have exactly their original effect, because
 * from {@link #SINCE_VERSION} nothing that depends on one table's items decides how a command is
 * applied to another table (INV-10):
 *
 * <ul>
 *   <li>A command uses a fixed number of versions ({@link ApplyContext}), which also number its
 *       queued index changes. Stream records are numbered per table.
 *   <li>Each table has its own part of the entry's size limit ({@link ItemBudget}).
 *   <li>The leader enforces the limits of the whole partition before it proposes: it throttles
 *       prepares if there are too many locks, and decides at which backlog a consumer overflows.
 *   <li>A request ID expires at its own time, even if other outcomes keep its row.
 *   <li>The permanent barrier is separate from that of a revocation, which prevents a freeze.
 * </ul>
 *
 * <p>The result depends on where the replay starts, and differs from the digests in the log. Only
 * one replica may therefore do this (INV-2). It flushes the result, and all others copy it.
 *
 * @param tableIds the deleted tables whose keys this node lacks, in order
 * @param beforeTerm entries of this term and later ones are applied as usual
 */
public record KeylessReplay(List<Integer> tableIds, long beforeTerm) {
  /** The cluster version that allows it. */
  public static final int SINCE_VERSION = 3;

  public static final KeylessReplay NONE = new KeylessReplay(List.of(), 0);

  public KeylessReplay {
    tableIds = List.copyOf(tableIds);
  }

  boolean covers(long term) {
    return term < beforeTerm;
  }

  void setBarriers(PartitionTables tables, ApplyContext entry) {
    for (int tableId : tableIds) {
      var schema = tables.get(tableId);
      if (schema != null
          && Keyspace.allRanges(schema).stream().anyMatch(entry.range().keys()::overlaps)) {
        tables.access().discard(tableId, entry.batch());
      }
    }
  }
}
