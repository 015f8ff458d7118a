package dev.stator.storage.bulkput.receipt;

import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.write.Outcome;
import dev.stator.storage.bulkput.receipt.ReceiptRows.ReceiptKey;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes receipts, so that the later commands of an entry see the earlier ones. Used by
 * the apply thread only, except for {@link #settledByTable}.
 */
final class ReceiptStore {
  private final PartitionStore store;
  private final Map<Integer, SettledRecords> settled;

  /** The receipts of the current entry, whose size limit also bounds their items. */
  private Map<ReceiptKey, byte[]> written = new HashMap<>();

  ReceiptStore(PartitionStore store) {
    this.store = store;
    this.settled =
        new ConcurrentHashMap<>(
            store.load(
                ReceiptRows.SETTLED,
                ReceiptRows::tableId,
                (_, value) -> ReceiptRows.decodeSettled(value)));
  }

  /** Has an entry for every table with receipts. */
  Map<Integer, SettledRecords> settledByTable() {
    return Map.copyOf(settled);
  }

  boolean isSettled(ReceiptKey key) {
    return settledIn(key.tableId()).contains(key.jobNumber(), key.record());
  }

  private SettledRecords settledIn(int tableId) {
    return settled.getOrDefault(tableId, SettledRecords.NONE);
  }

  /** Returns the outcome of a record that is not settled, or null if it has none yet. */
  @Nullable Outcome find(ReceiptKey key) {
    byte[] value = written.get(key);
    return value != null
        ? ReceiptRows.decodeOutcome(value)
        : store.get(key.encode(), ReceiptRows::decodeOutcome);
  }

  void put(ReceiptKey key, byte[] value, StoreBatch batch) {
    if (key.jobNumber() > settledIn(key.tableId()).jobNumber()) {
      settle(key.tableId(), new SettledRecords(key.jobNumber(), RecordRanges.NONE), batch);
    }
    written.put(key, value);
    batch.put(ReceiptRows.RECEIPT, key.encode(), value);
  }

  /** Adds to a table's settled records, and deletes their receipts. */
  void settle(int tableId, SettledRecords added, StoreBatch batch) {
    var before = settledIn(tableId);
    var after = before.union(added);
    if (after.equals(before)) {
      return;
    }
    settled.put(tableId, after);
    batch.put(
        ReceiptRows.SETTLED, ReceiptRows.settledKey(tableId), ReceiptRows.encodeSettled(after));
    delete(
        tableId,
        before,
        after.jobNumber() == before.jobNumber() ? after.records() : RecordRanges.ALL,
        batch);
  }

  void drop(int tableId, StoreBatch batch) {
    var before = settled.remove(tableId);
    if (before != null) {
      batch.delete(ReceiptRows.SETTLED, ReceiptRows.settledKey(tableId));
      delete(tableId, before, RecordRanges.ALL, batch);
    }
  }

  /** Deletes receipts of the job of {@code before}, which is the only job that has any. */
  private static void delete(
      int tableId, SettledRecords before, RecordRanges records, StoreBatch batch) {
    for (var range : records.ranges()) {
      if (!before.records().ranges().contains(range)) {
        batch.deleteRange(
            ReceiptRows.RECEIPT,
            new ReceiptKey(tableId, before.jobNumber(), range.from()).encode(),
            new ReceiptKey(tableId, before.jobNumber(), range.to()).encode());
      }
    }
  }

  void endEntry() {
    if (!written.isEmpty()) {
      written = new HashMap<>(); // clear() would keep the capacity
    }
  }
}
