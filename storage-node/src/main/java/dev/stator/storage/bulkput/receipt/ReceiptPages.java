package dev.stator.storage.bulkput.receipt;

import dev.stator.model.Bytes;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.MergeFactsBuilder;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.SeekCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/**
 * Copies the rows of {@link ReceiptRows} to the survivor of a merge. A page is {@code format(1)
 * count(4) { keyLength(1) valueLength(4) key value }*}.
 */
record ReceiptPages(RowImporter importer) implements MergeHooks.WithPages {
  /** Only a page with a single row can be larger. */
  private static final int PAGE_BYTES_MAX = 768 << 10;

  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  /** Adds one of the neighbour's rows to the survivor. */
  interface RowImporter {
    void add(byte[] key, byte[] value, ApplyContext entry);
  }

  @Override
  public void export(PartitionStore store, MergeFactsBuilder facts) {
    facts.addPagedRecords(countRecords(store));
    if (!store.isEmpty(ReceiptRows.RECEIPT)) {
      facts.addCopiedBytes(store.approximateBytes(ReceiptRows.RECEIPT));
    }
  }

  @Override
  public long countRecords(PartitionStore store) {
    long count = 0;
    try (var rows = openRows(store)) {
      for (boolean found = rows.seek(ReceiptRows.SETTLED.key()); found; found = rows.next()) {
        count++;
      }
    }
    return count;
  }

  @Override
  public Bytes exportPage(PartitionStore store, long skipped) {
    var encoded = new ArrayList<byte[]>();
    int bytes = HEADER_BYTES;
    try (var rows = openRows(store)) {
      boolean found = rows.seek(ReceiptRows.SETTLED.key());
      for (long i = 0; found && i < skipped; i++) {
        found = rows.next();
      }
      for (; found; found = rows.next()) {
        byte[] row = encode(rows.key(), rows.value());
        if (bytes + row.length > PAGE_BYTES_MAX && !encoded.isEmpty()) {
          break;
        }
        encoded.add(row);
        bytes += row.length;
      }
    }
    var page = ByteBuffer.allocate(bytes);
    page.put(LogCommand.MergeOutcomes.RECEIPTS_FORMAT).putInt(encoded.size());
    encoded.forEach(page::put);
    return Bytes.wrap(page.array());
  }

  /** The two families have adjacent codes. */
  private static SeekCursor openRows(PartitionStore store) {
    return store.cursor(ReceiptRows.SETTLED, ReceiptRows.SETTLED.key(), ReceiptRows.RECEIPT.end());
  }

  private static byte[] encode(byte[] key, byte[] value) {
    return ByteBuffer.allocate(1 + Integer.BYTES + key.length + value.length)
        .put((byte) key.length)
        .putInt(value.length)
        .put(key)
        .put(value)
        .array();
  }

  @Override
  public boolean owns(Bytes page) {
    return LogCommand.MergeOutcomes.holdsReceipts(page);
  }

  @Override
  public int recordsIn(Bytes page) {
    return page.buffer().getInt(1);
  }

  @Override
  public void importPage(Bytes page, ApplyContext entry) {
    var rows = page.buffer().position(HEADER_BYTES);
    while (rows.hasRemaining()) {
      var key = new byte[rows.get()];
      var value = new byte[rows.getInt()];
      rows.get(key).get(value);
      importer.add(key, value, entry);
    }
  }

  @Override
  public void beforeTables(CopiedFacts facts, ApplyContext entry) {}

  @Override
  public void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {}
}
