package dev.stator.storage.bulkput;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.RecordIds;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.expression.Condition;
import dev.stator.model.item.Items;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.SdkAttempt;
import dev.stator.model.write.VectorMetering;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * One valid record, until it has an outcome. One thread at a time uses it.
 *
 * <p>A put that is sent as a command of its own has a record ID, or else a request ID, so that a
 * retry neither repeats it nor fails on its effect. A conditional put asks for the existing item
 * only after its condition has failed once. The item's size is then known, which bounds the replies
 * of a batch.
 */
final class PendingPut {
  private static final int REQUEST_ID_BYTES = 16;

  final long index;
  final long number;
  final Bytes rowKey;
  final Bytes item;
  private final @Nullable Condition condition;

  /** The first bytes of the row key, which decide most comparisons without reading the key. */
  private final long keyPrefix;

  private Bytes requestId = Bytes.EMPTY;

  /** The size of the existing item if the put asks for it, and otherwise 0. */
  int oldImageBytes;

  /** The deadline, which all attempts share until it expires; 0 before the first. */
  long notAfterMillis;

  /**
   * @param object the position of the record's object in the job
   * @param index the position of the record in its object
   */
  PendingPut(int object, long index, Bytes rowKey, Bytes item, @Nullable Condition condition) {
    this.index = index;
    this.number = RecordRanges.number(object, index);
    this.rowKey = rowKey;
    this.keyPrefix = rowKey.buffer().getLong();
    this.item = item;
    this.condition = condition;
  }

  boolean isConditional() {
    return condition != null;
  }

  LoadRows.Row row() {
    return new LoadRows.Row(rowKey, item);
  }

  /** Orders the puts without a condition first, and each kind by key. */
  int compareForBatching(PendingPut other) {
    int byKind = Boolean.compare(isConditional(), other.isConditional());
    if (byKind != 0) {
      return byKind;
    }
    return keyPrefix != other.keyPrefix
        ? Long.compareUnsigned(keyPrefix, other.keyPrefix)
        : rowKey.compareTo(other.rowKey);
  }

  static Bytes randomId() {
    var id = new byte[REQUEST_ID_BYTES];
    ThreadLocalRandom.current().nextBytes(id);
    return Bytes.wrap(id);
  }

  /** Returns null if the command is too large for the log. */
  @Nullable Bytes encode(TableSchema table, @Nullable RecordIds id) {
    if (id == null && requestId.isEmpty()) {
      requestId = randomId();
    }
    var returns =
        oldImageBytes == 0 ? ItemWrite.Returns.NONE : new ItemWrite.Returns(false, false, true);
    var write =
        new ItemWrite(
            table.tableId(),
            table.version(),
            rowKey,
            new ItemWrite.Operation.Put(item),
            condition,
            returns);
    return CommandCodec.encodeIfSmallEnough(
        new LogCommand(
            requestId,
            notAfterMillis,
            0,
            SdkAttempt.UNKNOWN,
            LogCommand.ENTRY_ITEM_BYTES_MAX,
            new LogCommand.WriteItem(write),
            id));
  }

  /** Returns the least write units that the put takes. */
  long unitsMin(TableSchema table) {
    return VectorMetering.tableUnits(table, item, Items.size(item));
  }
}
