package dev.stator.storage.store;

import dev.stator.model.Bytes;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.ValueCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * One pass that encrypts stored values again, beside the apply thread. Plain values do not change,
 * so replicas do this independently, outside the log. Used by one thread, and a store has at most
 * one at a time.
 *
 * <p>The caller scans ranges with {@link #step}, waits while {@link #isPinned}, calls {@link
 * #compact} for the same ranges and then {@link #finish}. A pass that is interrupted loses no work:
 * the next one reads the values that are done, but does not write them again.
 */
public final class ValueRewriter implements AutoCloseable {
  /** The limits of one step, which bound how long apply can wait for the write lock. */
  private static final int REWRITTEN_ROWS_MAX = 128;

  private static final int SCANNED_BYTES_MAX = 512 << 10;

  /** Decides which values are rewritten. */
  public interface Policy {
    /** Returns the table of a row, or {@link ValueCodec#NO_TABLE}. */
    int tableOf(RowFamily family, byte[] key, int keyId);

    /** Returns the ID of the key that a value should have. It is left alone if that is its own. */
    int targetKeyId(int tableId, int keyId);
  }

  /** The rows of a family with {@code from <= key < to}. */
  public record Rows(RowFamily family, Bytes from, Bytes to) {}

  /**
   * @param rest the rows that are left, or null at the end
   */
  public record Step(@Nullable Rows rest, int scannedRows, int rewrittenRows) {}

  private record Replacement(Bytes key, Bytes before, Bytes after) {}

  private final PartitionStore store;
  private final Database database;
  private final StoredKeys keys;
  private final Policy policy;

  /** Snapshots older than this sequence number keep replaced values from being compacted. */
  private long lastSequence;

  ValueRewriter(PartitionStore store, Database database, StoredKeys keys, Policy policy) {
    this.store = store;
    this.database = database;
    this.keys = keys;
    this.policy = policy;
    keys.beginRewrite();
  }

  /** Scans the first of some rows, and rewrites those that need it. */
  public Step step(Rows rows) {
    var column = database.column(rows.family);
    database.users().enter();
    try (var end = new Slice(rows.to.toArray());
        var options =
            new ReadOptions()
                .setTotalOrderSeek(true)
                .setFillCache(false)
                .setIterateUpperBound(end);
        var iterator = database.rocks().newIterator(column, options)) {
      var replacements = new ArrayList<Replacement>();
      var used = new HashSet<KeyUse>();
      int scanned = 0;
      long bytes = 0;
      for (iterator.seek(rows.from.toArray());
          iterator.isValid()
              && replacements.size() < REWRITTEN_ROWS_MAX
              && bytes < SCANNED_BYTES_MAX;
          iterator.next()) {
        byte[] key = iterator.key();
        byte[] stored = iterator.value();
        bytes += key.length + stored.length;
        scanned++;
        used.add(examine(rows.family, key, stored, replacements));
      }
      iterator.status();
      var rest =
          iterator.isValid() ? new Rows(rows.family, Bytes.wrap(iterator.key()), rows.to) : null;
      return new Step(rest, scanned, replace(column, replacements, used));
    } catch (RocksDBException e) {
      throw new StoreException("rows cannot be encrypted again", e);
    } finally {
      database.users().leave();
    }
  }

  /** Adds a replacement if the value needs one, and returns its use afterwards. */
  private KeyUse examine(RowFamily family, byte[] key, byte[] stored, List<Replacement> to) {
    var codec = database.codec();
    int keyId = codec.keyId(ByteBuffer.wrap(stored));
    int tableId = policy.tableOf(family, key, keyId);
    int targetId = policy.targetKeyId(tableId, keyId);
    if (targetId != keyId) {
      byte[] after = codec.encode(family, tableId, key, codec.decode(key, stored));
      int newId = codec.keyId(ByteBuffer.wrap(after));
      // They differ if a key has just changed. Any key is better than none.
      if (newId == targetId || keyId == ValueCodec.NO_KEY) {
        to.add(new Replacement(Bytes.wrap(key), Bytes.wrap(stored), Bytes.wrap(after)));
        keyId = newId;
      }
    }
    return KeyUse.of(family, tableId, key, keyId);
  }

  /** Skips the rows that apply has changed or deleted since they were read. */
  private int replace(ColumnFamilyHandle column, List<Replacement> replacements, Set<KeyUse> used)
      throws RocksDBException {
    keys.writeLock.lock();
    try (var batch = new WriteBatch()) {
      for (var each : replacements) {
        if (Arrays.equals(each.before.array(), database.rocks().get(column, each.key.array()))) {
          batch.put(column, each.key.array(), each.after.array());
        }
      }
      int count = batch.count();
      keys.write(batch, used);
      store.written(batch.getDataSize());
      lastSequence = database.rocks().getLatestSequenceNumber();
      return count;
    } finally {
      keys.writeLock.unlock();
    }
  }

  /** Whether the scan found no value for at least one of the uses. */
  public boolean canRemoveAny(Set<KeyUse> candidates) {
    return !keys.unconfirmed(candidates).isEmpty();
  }

  /** Whether a reader's snapshot still sees values from before the last step. */
  public boolean isPinned() {
    return database.hasSnapshotBefore(lastSequence);
  }

  /**
   * Rewrites every file that overlaps the rows, which drops replaced and deleted values. Blocks.
   */
  public void compact(Rows rows) {
    store.flush(); // the compaction's own flush can return early, see StoreMemtables#flush
    store.compaction().run(database.column(rows.family), rows.from.toArray(), rows.to.toArray());
  }

  /**
   * Durably forgets the uses that were neither found nor written during this pass.
   *
   * @param candidates uses whose rows were all scanned and compacted
   * @param plainValues whether all rows were
   */
  public void finish(Set<KeyUse> candidates, boolean plainValues) {
    store.flush(); // a crash must not bring back values whose key is reported as unused
    database.users().enter();
    try {
      keys.remove(candidates, plainValues);
    } catch (RocksDBException e) {
      throw new StoreException("the keys in use cannot be recorded", e);
    } finally {
      database.users().leave();
    }
    store.flush();
  }

  @Override
  public void close() {
    keys.endRewrite();
  }
}
