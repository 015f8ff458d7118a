package dev.stator.storage.store;

import dev.stator.runtime.file.ChecksummedFile;
import dev.stator.runtime.file.DamagedFileException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The part of a RocksDB MANIFEST that is known to be durable, recorded in the store's file {@code
 * manifest-length}.
 *
 * <p>RocksDB takes a truncated or zeroed MANIFEST for an interrupted write, and silently opens an
 * older store. For a split's child, that can even be the parent's store. A MANIFEST only grows and
 * its name is never reused, so the record stays true if an earlier release uses the store.
 */
record ManifestPrefix(String name, long length) {
  private static final String FILE = "manifest-length";

  // RocksDB's log format: blocks of records, each maskedCrc(4) length(2) type(1) data.
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEADER_BYTES = 7;
  private static final int CRC_MASK_ROTATION = 15;
  private static final int CRC_MASK_DELTA = 0xa282ead8;

  /** Returns the record of a store, or null if it is missing or damaged. */
  static @Nullable ManifestPrefix read(Path store) throws IOException {
    try (var in = ChecksummedFile.open(store.resolve(FILE))) {
      if (in == null) {
        return null;
      }
      String[] fields = new String(in.readAllBytes(), StandardCharsets.US_ASCII).split(" ", 2);
      return new ManifestPrefix(fields[0], Long.parseLong(fields[1]));
    }
  }

  /** Checks a closed store, unless RocksDB has replaced the recorded MANIFEST. */
  static void verifyRecorded(Path store) throws IOException {
    var recorded = read(store);
    if (recorded != null && Files.exists(store.resolve(recorded.name))) {
      recorded.verify(store);
    }
  }

  /** Writes the record, and fsyncs it and the store's directory. */
  void write(Path store) throws IOException {
    ChecksummedFile.write(
        store.resolve(FILE), (name + " " + length).getBytes(StandardCharsets.US_ASCII));
  }

  void verify(Path store) throws IOException {
    copyTo(store, OutputStream.nullOutputStream());
  }

  /** Copies the prefix, and fails unless it consists of intact records. */
  void copyTo(Path store, OutputStream out) throws IOException {
    try (var in = Files.newInputStream(store.resolve(name))) {
      for (long offset = 0; offset < length; offset += BLOCK_BYTES) {
        int expected = (int) Math.min(BLOCK_BYTES, length - offset);
        byte[] block = in.readNBytes(expected);
        if (block.length < expected || !isIntact(block)) {
          throw new DamagedFileException(
              store.resolve(name),
              "bytes %d to %d are missing or do not match their checksums."
                  .formatted(offset, offset + expected));
        }
        out.write(block);
      }
    }
  }

  private static boolean isIntact(byte[] block) {
    var records = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
    while (records.remaining() >= HEADER_BYTES) {
      int maskedCrc = records.getInt();
      int typeAndDataBytes = 1 + Short.toUnsignedInt(records.getShort());
      if (typeAndDataBytes > records.remaining()) {
        return false;
      }
      var crc = new CRC32C();
      crc.update(block, records.position(), typeAndDataBytes);
      if (Integer.rotateRight((int) crc.getValue(), CRC_MASK_ROTATION) + CRC_MASK_DELTA
          != maskedCrc) {
        return false;
      }
      records.position(records.position() + typeAndDataBytes);
    }
    return true;
  }
}
