package dev.stator.storage.recovery;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.recovery.CopyBack;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the reads that could miss items, because a refill has left a range of a global table
 * empty until its {@link CopyBack} ends. Immutable.
 */
final class MissingItems {
  private final List<LostRange> lost = new ArrayList<>();

  private record LostRange(TableSchema table, KeyRange keys) {
    boolean affects(StorageCall call) {
      return switch (call) {
        case StorageCall.Limited(var inner) -> affects(inner);
        case StorageCall.Get get -> contains(get.rowKey());
        case StorageCall.GetMany get -> get.rowKeys().stream().anyMatch(this::contains);
        case StorageCall.Observe observe -> contains(observe.rowKey());
        // Any partition of a global index can lack rows of the missing items.
        case StorageCall.Range(_, var read, _) ->
            read.tableId() == table.tableId()
                && (table.globalIndex(read.index()) != null || keys.overlaps(read.range()));
        case StorageCall.SearchVectors(_, var search) ->
            search.tableId() == table.tableId()
                && search.ranges().stream().anyMatch(keys::overlaps);
        // ReplicaWriteRefusal refuses writes, and with them their conditions.
        case StorageCall.Write _, StorageCall.AwaitShipped _ -> false;
        // DescribeTable needs these counts, which are estimates.
        case StorageCall.Count _, StorageCall.VectorStatus _ -> false;
        // Two refilled regions must be able to copy to each other.
        case StorageCall.ReplicaScan _ -> false;
        case StorageCall.Shards _, StorageCall.Changes _ -> false;
      };
    }

    private boolean contains(Bytes rowKey) {
      return keys.contains(rowKey) && Keyspace.isOf(table, rowKey);
    }
  }

  MissingItems(ClusterImage image, List<CopyBack> copyBacks) {
    for (var copy : copyBacks) {
      var table = copy.table().find(image);
      if (table != null && !copy.floorsOnly()) {
        lost.add(new LostRange(table.schema(), copy.range()));
      }
    }
  }

  /** Returns null if the call may proceed. */
  @Nullable StorageReply refusal(StorageCall call) {
    if (lost.isEmpty()) {
      return null;
    }
    for (var range : lost) {
      if (range.affects(call)) {
        if (call instanceof StorageCall.GetMany) {
          return StorageReply.FoundMany.NONE; // Separate calls can read the keys that are not lost.
        }
        return new StorageReply.Overloaded(
            "This region has lost items of table %s, and refuses reads that could miss them until the other regions have copied them back. Read in another region, or try again later."
                .formatted(range.table.name()));
      }
    }
    return null;
  }
}
