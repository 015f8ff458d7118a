package dev.stator.storage.heat;

import dev.stator.model.Bytes;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.key.KeyFields;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.PutItems;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.vector.VectorSearch;
import dev.stator.storage.read.PartitionReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An item or range that a call reads or writes.
 *
 * @param order the table's own, also for a local index, or that of a global index
 * @param key the row key, or the start of the range
 */
record Access(ItemOrder order, Bytes key, Shape shape) {
  enum Shape {
    ITEM,
    /** A range within one item collection. */
    QUERY,
    SCAN
  }

  int tableId() {
    return order.table().tableId();
  }

  /** Returns the ID of the global index, or 0. */
  int indexId() {
    return order.number();
  }

  /** Returns the ID of the global index, or else of the table. */
  int id() {
    return order.global() ? indexId() : tableId();
  }

  /** Returns the prefix of the item collection, or null for a scan. */
  @Nullable Bytes collection() {
    return shape == Shape.SCAN ? null : KeyFields.collection(order, key);
  }

  /** Returns an access that does not retain the message which held the key. */
  Access copy() {
    return new Access(order, Bytes.copyOf(key.toArray()), shape);
  }

  /**
   * Returns a call's accesses in the order of its outcomes. Returns none if the call uses no
   * capacity or names an unknown table. It decodes writes, so call it only when necessary.
   */
  static List<Access> of(StorageCall call, PartitionReader reader) {
    return switch (call) {
      case StorageCall.Get get -> item(reader.table(get.tableId()), get.rowKey());
      case StorageCall.Observe observe -> item(reader.tableOf(observe.rowKey()), observe.rowKey());
      case StorageCall.Range(_, var read, _) -> range(reader.table(read.tableId()), read);
      case StorageCall.Write(_, var command) ->
          ofWrites(CommandCodec.decode(command).body().writes(), reader);
      default -> List.of();
    };
  }

  /** Like {@link #of}, for a call with changes from other regions. */
  static List<Access> ofReplicated(StorageCall call, PartitionReader reader) {
    if (call instanceof StorageCall.Write(_, var command)
        && CommandCodec.decode(command).body() instanceof ReplicaCommand.Replicate replicate) {
      var table = reader.table(replicate.tableId());
      return replicate.rows().stream().flatMap(row -> item(table, row.rowKey()).stream()).toList();
    }
    return List.of();
  }

  /** Like {@link #of}, for the first items of a {@link PutItems} command. */
  static List<Access> ofPuts(StorageCall call, int items, PartitionReader reader) {
    if (call instanceof StorageCall.Write(_, var command)
        && CommandCodec.decode(command).body() instanceof PutItems puts) {
      var table = reader.table(puts.tableId());
      if (table != null) {
        var order = ItemOrder.of(table);
        return puts.rows().subList(0, items).stream()
            .map(row -> new Access(order, row.key(), Shape.ITEM))
            .toList();
      }
    }
    return List.of();
  }

  /** Returns the access to a global index row, or null if the index is unknown. */
  static @Nullable Access ofIndexRow(Bytes key, PartitionReader reader) {
    var table = reader.tableOf(key);
    if (table != null) {
      for (var index : table.indexes()) {
        if (!index.local() && table.rows(index).own(Keyspace.sliceId(key))) {
          return new Access(ItemOrder.of(table, index), key, Shape.ITEM);
        }
      }
    }
    return null;
  }

  private static List<Access> item(@Nullable TableSchema table, Bytes key) {
    return table == null ? List.of() : List.of(new Access(ItemOrder.of(table), key, Shape.ITEM));
  }

  static List<Access> ofWrites(List<ItemWrite> writes, PartitionReader reader) {
    var accesses = new ArrayList<Access>(writes.size());
    writes.forEach(write -> accesses.addAll(item(reader.table(write.tableId()), write.rowKey())));
    return accesses.size() == writes.size() ? accesses : List.of();
  }

  private static List<Access> range(@Nullable TableSchema table, RangeRead read) {
    if (table == null) {
      return List.of();
    }
    var index = table.globalIndex(read.index());
    var order = index == null ? ItemOrder.of(table) : ItemOrder.of(table, index);
    return List.of(ofRange(order, read.range()));
  }

  /** Returns one access for each range of a vector search, or none if the table is unknown. */
  static List<Access> ofSearch(VectorSearch search, PartitionReader reader) {
    var table = reader.table(search.tableId());
    if (table == null) {
      return List.of();
    }
    var order = ItemOrder.of(table);
    return search.ranges().stream().map(range -> ofRange(order, range)).toList();
  }

  private static Access ofRange(ItemOrder order, KeyRange range) {
    var collection = KeyFields.collection(order, range.start());
    boolean query =
        collection != null && range.equals(range.intersection(KeyFields.rangeOf(collection)));
    return new Access(order, range.start(), query ? Shape.QUERY : Shape.SCAN);
  }
}
