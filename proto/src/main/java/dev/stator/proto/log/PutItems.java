package dev.stator.proto.log;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LoadRows.Row;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Puts items of a live table in order, without conditions, and stops before the first that cannot
 * be written. The outcome is {@link Outcome.ItemsPut}, or that of the first item if none is
 * written.
 *
 * <p>With {@linkplain LogCommand#recordIds record IDs}, each item has its own receipt. Otherwise
 * one request ID covers all items. The command has an effect only in the partition that has its
 * first key, and deduplication records follow that key through splits and merges. A sender that
 * repeats the same command there therefore learns the original outcome.
 *
 * @param rows at least one
 */
public record PutItems(int tableId, long tableVersion, List<Row> rows) implements LogCommand.Body {
  /**
   * @throws UnreadableMessageException if the rows are malformed, or there are none
   */
  static PutItems unpack(int tableId, long tableVersion, Bytes packed) {
    try {
      var rows = LoadRows.unpack(packed);
      return new PutItems(tableId, tableVersion, rows);
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new UnreadableMessageException("The rows of a PutItems command are malformed", e);
    }
  }

  public PutItems {
    if (rows.isEmpty()) {
      throw new IllegalArgumentException("PutItems needs a row");
    }
    rows = List.copyOf(rows);
  }

  public ItemWrite write(Row row) {
    var put = new ItemWrite.Operation.Put(row.item());
    return new ItemWrite(tableId, tableVersion, row.key(), put, null, ItemWrite.Returns.NONE);
  }

  @Override
  public List<ItemWrite> writes() {
    return rows.stream().map(this::write).toList();
  }

  @Override
  public IntStream writtenTables() {
    return IntStream.of(tableId);
  }

  @Override
  public int minSemanticsVersion() {
    return BulkPutSpec.SINCE_VERSION;
  }
}
