package dev.stator.storage.bulkput.receipt;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.OutcomeCodec;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.RowFamily.Layout;
import dev.stator.storage.row.RowFamily.OnDrop;
import dev.stator.storage.row.RowFamily.OnMerge;
import dev.stator.storage.row.RowFamily.OnSplit;
import dev.stator.storage.row.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/** The keys and values of the rows that make a bulk put apply each record once. */
final class ReceiptRows {
  private static final byte FORMAT = 1;

  /** By table ID (4): {@code format(1) jobNumber(8) { from(8) to(8) }*}. */
  static final RowFamily SETTLED = family("settled records", 0x58);

  /**
   * By table ID (4), job number (8) and record number (8): {@code format(1)} and the record's
   * outcome.
   */
  static final RowFamily RECEIPT = family("receipt", 0x59).holdingItems();

  private ReceiptRows() {}

  /** The key of a receipt. */
  record ReceiptKey(int tableId, long jobNumber, long record) {
    static ReceiptKey decode(byte[] key) {
      var fields = RowFamily.suffix(key).buffer();
      return new ReceiptKey(fields.getInt(), fields.getLong(), fields.getLong());
    }

    byte[] encode() {
      return RECEIPT
          .keyBuffer(Integer.BYTES + 2 * Long.BYTES)
          .putInt(tableId)
          .putLong(jobNumber)
          .putLong(record)
          .array();
    }
  }

  private static RowFamily family(String name, int code) {
    return RowFamily.of(
            name, Layout.METADATA, code, OnSplit.COPIED, OnMerge.REWRITTEN, OnDrop.BY_OWNER)
        .since(SettledRecords.SINCE_VERSION);
  }

  static byte[] settledKey(int tableId) {
    return SETTLED.keyBuffer(Integer.BYTES).putInt(tableId).array();
  }

  /** Returns the table ID in a key of either family. */
  static int tableId(byte[] key) {
    return RowFamily.suffix(key).buffer().getInt();
  }

  static byte[] encodeSettled(SettledRecords settled) {
    var bounds = settled.records().bounds();
    var value = ByteBuffer.allocate(1 + Long.BYTES * (1 + bounds.size()));
    value.put(FORMAT).putLong(settled.jobNumber());
    bounds.forEach(value::putLong);
    return value.array();
  }

  static SettledRecords decodeSettled(byte[] value) {
    var fields = fields(value).buffer();
    long jobNumber = fields.getLong();
    var bounds = new ArrayList<Long>();
    while (fields.hasRemaining()) {
      bounds.add(fields.getLong());
    }
    return new SettledRecords(jobNumber, RecordRanges.ofBounds(bounds));
  }

  /** The bytes are part of the digest, so a golden test pins those of each kind of outcome. */
  static byte[] encodeOutcome(Outcome outcome) {
    byte[] encoded = OutcomeCodec.encode(outcome);
    return ByteBuffer.allocate(1 + encoded.length).put(FORMAT).put(encoded).array();
  }

  static Outcome decodeOutcome(byte[] value) {
    return OutcomeCodec.decode(fields(value));
  }

  private static Bytes fields(byte[] value) {
    if (value[0] != FORMAT) {
      throw new StoreException("a bulk put's row has a format that this version does not read");
    }
    return Bytes.wrap(value, 1, value.length - 1);
  }
}
