package dev.stator.proto.log;

import dev.stator.model.Bytes;
import dev.stator.model.global.Stamp;
import dev.stator.model.key.KeyRange;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A command for the local replica of a global table. It is idempotent, and has no effect unless the
 * partition's schema of the table has the same incarnation.
 */
public sealed interface ReplicaCommand extends LogCommand.Body {
  int tableId();

  /** See {@link dev.stator.model.table.ReplicaIdentity#incarnation}. */
  long incarnation();

  @Override
  default int minSemanticsVersion() {
    return 2;
  }

  /**
   * An item or a tombstone under its row key.
   *
   * @param item null for a tombstone
   */
  record StampedRow(Bytes rowKey, Stamp stamp, @Nullable Bytes item) {
    /** Returns an upper bound for the size of the row in a message. */
    public int bytes() {
      return 24 + rowKey.length() + stamp.region().length() + (item == null ? 0 : item.length());
    }
  }

  /**
   * Applies changes from other regions. The outcome is Each, with one of these for every row:
   *
   * <ul>
   *   <li>Applied: the change won.
   *   <li>Stale: it lost against a write from another region.
   *   <li>Done: it is a duplicate, or older than a write from its own region.
   *   <li>Moved or Rejected: it was skipped or its item is locked, and it must be sent again.
   * </ul>
   *
   * @param fence the whole command is rejected if the table has a higher one
   */
  record Replicate(int tableId, long incarnation, long fence, List<StampedRow> rows)
      implements ReplicaCommand {
    public Replicate {
      rows = List.copyOf(rows);
    }

    @Override
    public IntStream writtenTables() {
      return IntStream.of(tableId);
    }
  }

  /**
   * Raises the table's floor, minimum stamp and fence. A value that is not higher has no effect.
   *
   * @param covered the outcome is Moved unless the partition holds this whole range
   */
  record RaiseBounds(
      int tableId, long incarnation, KeyRange covered, long floor, long minimumStamp, long fence)
      implements ReplicaCommand {
    public RaiseBounds withoutFloor() {
      return new RaiseBounds(tableId, incarnation, covered, 0, minimumStamp, fence);
    }

    @Override
    public boolean addsData() {
      return false;
    }
  }

  /** Removes the tombstones of these keys if the floor has passed them. Ignores other keys. */
  record RemoveTombstones(int tableId, long incarnation, List<Bytes> rowKeys)
      implements ReplicaCommand {
    public RemoveTombstones {
      rowKeys = List.copyOf(rowKeys);
    }

    @Override
    public boolean addsData() {
      return false;
    }
  }
}
