package dev.stator.storage.dedup;

import dev.stator.model.Bytes;
import dev.stator.model.version.Format;
import dev.stator.model.write.IndexEffects;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.storage.row.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row that stores the outcomes of one entry's effective writes: {@code format(1) count(2)},
 * then per outcome {@code requestId(16) until(8) keyHash(8) sizeBefore(4) sizeAfter(4) version(8)
 * parts(1) { length(4) image }*}, if the table has indexes {@code collectionBytes(8) locals(1) {
 * units(4) }*}, if global indexes consumed capacity {@code globals(1) { indexId(4) units(4) }*}, if
 * vector indexes were charged {@code vectors(1) { indexId(8) bytes(4) }*}, from version 4 in a
 * table with vector indexes {@code tableUnits(4)}, and for a first attempt {@code nonce(8)}.
 *
 * <p>The bytes are replicated state and are compared between releases, so they are encoded by hand.
 * A row has format 2 only if one of its outcomes records its attempt, so logs of earlier releases
 * replay to the same bytes.
 */
final class OutcomeRow {
  private static final int FORMAT_WITHOUT_ATTEMPTS = 1;
  private static final int FORMAT_WITH_ATTEMPTS = 2;
  private static final Format FORMAT = new Format(FORMAT_WITHOUT_ATTEMPTS, FORMAT_WITH_ATTEMPTS);
  private static final int FIXED_BYTES = 49;
  private static final int HAS_BEFORE = 1;
  private static final int HAS_AFTER = 2;
  private static final int HAS_INDEXES = 4;
  private static final int HAS_GLOBAL_UNITS = 8;
  private static final int FIRST_ATTEMPT = 16;
  private static final int RETRY = 32;
  private static final int HAS_VECTOR_BYTES = 64;
  private static final int HAS_TABLE_UNITS = 128;

  private OutcomeRow() {}

  /**
   * One stored outcome.
   *
   * @param idUpper first half of the request ID
   * @param idLower second half
   * @param untilMillis retries get this outcome until the partition's clock passes this time
   * @param keyHash hash of the row key: the same ID with another key is not a retry
   * @param attempt the attempt that took effect
   */
  record Remembered(
      long idUpper,
      long idLower,
      long untilMillis,
      long keyHash,
      Outcome.Applied outcome,
      SdkAttempt attempt) {
    /** Returns this outcome with an expiry time of at least {@code millis}. */
    Remembered lastingUntil(long millis) {
      return new Remembered(
          idUpper, idLower, Math.max(untilMillis, millis), keyHash, outcome, attempt);
    }

    Remembered withId(long upper, long lower) {
      return new Remembered(upper, lower, untilMillis, keyHash, outcome, attempt);
    }
  }

  static byte[] encode(List<Remembered> outcomes) {
    int bytes = 3;
    int format = FORMAT_WITHOUT_ATTEMPTS;
    for (var each : outcomes) {
      bytes += bytes(each);
      if (partsOf(each.attempt()) != 0) {
        format = FORMAT_WITH_ATTEMPTS;
      }
    }
    var row = ByteBuffer.allocate(bytes).put((byte) format).putShort((short) outcomes.size());
    for (var each : outcomes) {
      var applied = each.outcome();
      row.putLong(each.idUpper())
          .putLong(each.idLower())
          .putLong(each.untilMillis())
          .putLong(each.keyHash());
      row.putInt(applied.sizeBefore()).putInt(applied.sizeAfter()).putLong(applied.version());
      int parts =
          (applied.before() == null ? 0 : HAS_BEFORE)
              | (applied.after() == null ? 0 : HAS_AFTER)
              | partsOf(applied.indexes())
              | partsOf(each.attempt());
      row.put((byte) parts);
      putImage(row, applied.before());
      putImage(row, applied.after());
      putIndexes(row, applied.indexes());
      if (each.attempt() instanceof SdkAttempt.First(var nonce)) {
        row.putLong(nonce);
      }
    }
    return row.array();
  }

  private static int partsOf(SdkAttempt attempt) {
    return switch (attempt) {
      case SdkAttempt.First _ -> FIRST_ATTEMPT;
      case SdkAttempt.Retry _ -> RETRY;
      case SdkAttempt.Unknown _ -> 0;
    };
  }

  private static int partsOf(@Nullable IndexEffects indexes) {
    if (indexes == null) {
      return 0;
    }
    return HAS_INDEXES
        | (indexes.globalUnits().isEmpty() ? 0 : HAS_GLOBAL_UNITS)
        | (indexes.vectorBytes().isEmpty() ? 0 : HAS_VECTOR_BYTES)
        | (indexes.tableUnits() == 0 ? 0 : HAS_TABLE_UNITS);
  }

  /** Returns the encoded size of one outcome. */
  static int bytes(Remembered outcome) {
    return FIXED_BYTES
        + (outcome.attempt() instanceof SdkAttempt.First ? Long.BYTES : 0)
        + imageBytes(outcome.outcome())
        + indexesBytes(outcome.outcome().indexes());
  }

  /** Returns the number of outcomes in a row. */
  static int count(byte[] row) {
    return ByteBuffer.wrap(row).getShort(1);
  }

  /** Returns the encoded size of an outcome's item images. */
  static int imageBytes(Outcome.Applied outcome) {
    return imageBytes(outcome.before()) + imageBytes(outcome.after());
  }

  private static int imageBytes(@Nullable Bytes image) {
    return image == null ? 0 : 4 + image.length();
  }

  private static int indexesBytes(@Nullable IndexEffects indexes) {
    if (indexes == null) {
      return 0;
    }
    int global = indexes.globalUnits().size();
    int vector = indexes.vectorBytes().size();
    return 9
        + 4 * indexes.localUnits().size()
        + (global == 0 ? 0 : 1 + 8 * global)
        + (vector == 0 ? 0 : 1 + 12 * vector)
        + (indexes.tableUnits() == 0 ? 0 : 4);
  }

  private static void putIndexes(ByteBuffer row, @Nullable IndexEffects indexes) {
    if (indexes != null) {
      row.putLong(indexes.collectionBytes()).put((byte) indexes.localUnits().size());
      indexes.localUnits().forEach(row::putInt);
      if (!indexes.globalUnits().isEmpty()) {
        row.put((byte) indexes.globalUnits().size());
        indexes
            .globalUnits()
            .forEach(global -> row.putInt(global.indexId()).putInt(global.units()));
      }
      if (!indexes.vectorBytes().isEmpty()) {
        row.put((byte) indexes.vectorBytes().size());
        indexes.vectorBytes().forEach(each -> row.putLong(each.indexId()).putInt(each.bytes()));
      }
      if (indexes.tableUnits() != 0) {
        row.putInt(indexes.tableUnits());
      }
    }
  }

  private static void putImage(ByteBuffer row, @Nullable Bytes image) {
    if (image != null) {
      row.putInt(image.length()).put(image.array(), image.arrayOffset(), image.length());
    }
  }

  static List<Remembered> decode(byte[] value) {
    var row = ByteBuffer.wrap(value);
    if (!FORMAT.accepts(row.get())) {
      throw new StoreException(
          "deduplication outcomes of a format that this version does not read");
    }
    int count = row.getShort();
    var outcomes = new ArrayList<Remembered>(count);
    for (int i = 0; i < count; i++) {
      long upper = row.getLong();
      long lower = row.getLong();
      long untilMillis = row.getLong();
      long keyHash = row.getLong();
      int sizeBefore = row.getInt();
      int sizeAfter = row.getInt();
      long version = row.getLong();
      int parts = row.get();
      var before = (parts & HAS_BEFORE) == 0 ? null : image(row);
      var after = (parts & HAS_AFTER) == 0 ? null : image(row);
      var indexes = (parts & HAS_INDEXES) == 0 ? null : indexes(row, parts);
      var applied = new Outcome.Applied(before, after, sizeBefore, sizeAfter, version, indexes);
      outcomes.add(
          new Remembered(upper, lower, untilMillis, keyHash, applied, attempt(row, parts)));
    }
    return outcomes;
  }

  private static IndexEffects indexes(ByteBuffer row, int parts) {
    long collectionBytes = row.getLong();
    var local = new ArrayList<Integer>();
    for (int rest = row.get(); rest > 0; rest--) {
      local.add(row.getInt());
    }
    var global = new ArrayList<IndexEffects.GlobalUnits>();
    for (int rest = (parts & HAS_GLOBAL_UNITS) != 0 ? row.get() : 0; rest > 0; rest--) {
      global.add(new IndexEffects.GlobalUnits(row.getInt(), row.getInt()));
    }
    var vector = new ArrayList<IndexEffects.VectorBytes>();
    for (int rest = (parts & HAS_VECTOR_BYTES) != 0 ? row.get() : 0; rest > 0; rest--) {
      vector.add(new IndexEffects.VectorBytes(row.getLong(), row.getInt()));
    }
    int tableUnits = (parts & HAS_TABLE_UNITS) != 0 ? row.getInt() : 0;
    return new IndexEffects(local, global, collectionBytes, vector, tableUnits);
  }

  private static SdkAttempt attempt(ByteBuffer row, int parts) {
    if ((parts & FIRST_ATTEMPT) != 0) {
      return new SdkAttempt.First(row.getLong());
    }
    return (parts & RETRY) != 0 ? SdkAttempt.RETRY : SdkAttempt.UNKNOWN;
  }

  /** Copies the image, so that a reply does not keep the whole row in memory. */
  private static Bytes image(ByteBuffer row) {
    var image = new byte[row.getInt()];
    row.get(image);
    return Bytes.wrap(image);
  }
}
