package dev.stator.storage.partition;

import dev.stator.model.version.Format;
import dev.stator.storage.row.StoreException;
import java.nio.ByteBuffer;

/**
 * The header that the proposer writes before an entry's commands.
 *
 * @param physicalMillis see {@link ReplicaClock#entryMillis}
 * @param digestIndex the index of the last entry with commands that the proposer had applied
 * @param digest the proposer's running digest at that entry
 * @param afterJump whether less time may have passed since the previous entry than the timestamp
 *     says. It is stored as the format number
 */
record EntryStamp(long physicalMillis, long digestIndex, long digest, boolean afterJump) {
  private static final byte PLAIN = 1;
  private static final byte AFTER_JUMP = 2;
  private static final Format FORMAT = new Format(PLAIN, AFTER_JUMP);
  private static final int BYTES = 25;

  byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .put(afterJump ? AFTER_JUMP : PLAIN)
        .putLong(physicalMillis)
        .putLong(digestIndex)
        .putLong(digest)
        .array();
  }

  static EntryStamp decode(ByteBuffer bytes) {
    var fields = bytes.duplicate();
    if (fields.remaining() != BYTES || !FORMAT.accepts(fields.get())) {
      throw new StoreException("an entry's stamp of a format that this version does not read");
    }
    return new EntryStamp(
        fields.getLong(),
        fields.getLong(),
        fields.getLong(),
        bytes.get(bytes.position()) == AFTER_JUMP);
  }
}
