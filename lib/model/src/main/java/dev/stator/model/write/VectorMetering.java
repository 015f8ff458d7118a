package dev.stator.model.write;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.item.Items;
import dev.stator.model.table.TableSchema;
import dev.stator.model.vector.VectorEntries;
import dev.stator.model.write.IndexEffects.VectorBytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the bytes that a write is charged for in a table with vector indexes, and in those
 * indexes.
 */
public final class VectorMetering {
  private static final int BYTES_MIN = 1024;

  private VectorMetering() {}

  /**
   * Returns the larger of the old and the new entry's size for each index whose entry changes.
   *
   * @param before null if there was no item
   * @param after null if there is no item
   */
  public static List<VectorBytes> of(
      TableSchema table, @Nullable Bytes before, @Nullable Bytes after) {
    if (table.vectorIndexes().isEmpty()) {
      return List.of();
    }
    var charges = new ArrayList<VectorBytes>();
    for (var index : table.vectorIndexes()) {
      var entries = new VectorEntries(table, index);
      int bytes = Math.max(entryBytes(entries, before), entryBytes(entries, after));
      if (bytes > 0 && (before == null || after == null || !entries.sameEntry(before, after))) {
        charges.add(new VectorBytes(index.id(), Math.max(BYTES_MIN, bytes)));
      }
    }
    return List.copyOf(charges);
  }

  /**
   * Returns the table's write units for one image of an item. An indexed vector counts 4 bytes for
   * each dimension, whatever the size of its numbers.
   *
   * @param size DynamoDB's size of the item
   */
  public static int tableUnits(TableSchema table, Bytes item, int size) {
    if (table.vectorIndexes().isEmpty()) {
      return (int) CapacityUnits.write(0, size);
    }
    int bytes = size;
    var counted = new HashSet<String>();
    for (var index : table.vectorIndexes()) {
      var vector =
          counted.contains(index.attribute()) ? null : Items.attribute(item, index.attribute());
      if (vector != null && new VectorEntries(table, index).isIndexed(item)) {
        counted.add(index.attribute());
        bytes += Float.BYTES * index.dimensions() - Items.valueSize(vector);
      }
    }
    return (int) CapacityUnits.write(0, bytes);
  }

  private static int entryBytes(VectorEntries entries, @Nullable Bytes item) {
    return item != null && entries.isIndexed(item) ? entries.entryBytes(item) : 0;
  }
}
