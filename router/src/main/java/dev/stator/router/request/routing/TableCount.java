package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.IndexCount;
import dev.stator.model.table.Slices;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.table.TableStats;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts a table's items and bytes by visiting its partitions in key order, and then those of each
 * global index. The entries of a vector index are in the table's own partitions. One instance
 * serves one request, on its thread.
 *
 * <p><b>Nothing is missed or counted twice.</b> A partition returns the range that it held when it
 * counted, and the walk continues after that range, regardless of the map. The counted ranges
 * therefore cover all of the table's keys, even if a partition splits between two replies. If a
 * partition has merged with one that was already counted, the ranges overlap and the walk restarts.
 */
final class TableCount {
  private final StorageClient client;
  private final PartitionCursor.Call call;
  private final Slices rows;
  private final long deadlineNanos;

  private TableCount(StorageClient client, Slices rows, long deadlineNanos) {
    this(client, rows, (id, from) -> new StorageCall.Count(id, rows.id(), from), deadlineNanos);
  }

  private TableCount(
      StorageClient client, Slices rows, PartitionCursor.Call call, long deadlineNanos) {
    this.client = client;
    this.call = call;
    this.rows = rows;
    this.deadlineNanos = deadlineNanos;
  }

  static TableStats of(StorageClient client, TableSchema schema, long deadlineNanos) {
    var items = new TableCount(client, schema.rows(), deadlineNanos).run();
    var indexes = new HashMap<String, IndexCount>();
    for (var index : schema.globalIndexes()) {
      var rows = new TableCount(client, schema.rows(index), deadlineNanos).run();
      indexes.put(index.name(), new IndexCount(rows.items(), rows.bytes()));
    }
    for (var index : schema.vectorIndexes()) {
      PartitionCursor.Call status =
          (id, from) -> new StorageCall.VectorStatus(id, schema.tableId(), index.id(), from);
      var entries = new TableCount(client, schema.rows(), status, deadlineNanos).run();
      indexes.put(index.name(), new IndexCount(entries.items(), entries.bytes()));
    }
    return new TableStats(items.items(), items.bytes(), items.indexes(), indexes, List.of());
  }

  private record Sum(long items, long bytes, List<IndexCount> indexes) {}

  private record Reply(Sum sum, KeyRange range) {}

  private Sum run() {
    Sum sum;
    do {
      sum = walk();
    } while (sum == null);
    return sum;
  }

  /** Null when a partition answered for keys that were counted before. */
  private @Nullable Sum walk() {
    var cursor = new PartitionCursor(client, rows, this::retryLoop, call);
    long items = 0;
    long bytes = 0;
    List<IndexCount> indexes = List.of();
    var end = Bytes.EMPTY;
    while (end != null) {
      var from = cursor.firstKey(end);
      if (from == null) {
        break;
      }
      var counted = decode(cursor.replyAt(from), from);
      if (counted.range().start().compareTo(end) < 0) {
        return null;
      }
      items += counted.sum().items();
      bytes += counted.sum().bytes();
      indexes = IndexCount.sum(indexes, counted.sum().indexes());
      end = counted.range().end();
    }
    return new Sum(items, bytes, indexes);
  }

  private RetryLoop retryLoop(Bytes from) {
    return new RetryLoop(client, image -> image.partitionOf(from), false, deadlineNanos);
  }

  private static Reply decode(StorageReply reply, Bytes from) {
    if (reply instanceof StorageReply.VectorStatus(var status) && status.range().contains(from)) {
      return new Reply(new Sum(status.items(), status.bytes(), List.of()), status.range());
    }
    if (reply instanceof StorageReply.Counted counted && counted.range().contains(from)) {
      return new Reply(
          new Sum(counted.items(), counted.bytes(), counted.indexes()), counted.range());
    }
    throw new RequestException(ErrorCode.INTERNAL_SERVER_ERROR, "Unexpected reply to a count");
  }
}
