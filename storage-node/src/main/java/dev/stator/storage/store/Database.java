package dev.stator.storage.store;

import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.ValueCodec;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The native handles of an open store, shared by its readers and its batch.
 *
 * @param queues the column family of all families with the layout QUEUE
 * @param users must be entered for every use of the handles
 */
record Database(
    RocksDB rocks,
    ColumnFamilyHandle rows,
    ColumnFamilyHandle queues,
    ValueCodec codec,
    RefCount users) {
  ColumnFamilyHandle column(RowFamily family) {
    return family.isQueue() ? queues : rows;
  }

  /** Whether a reader's snapshot is older than a sequence number. */
  boolean hasSnapshotBefore(long sequence) {
    users.enter();
    try {
      // The count is read first: the sequence number is 0 both without snapshots and for the first.
      return rocks.getLongProperty("rocksdb.num-snapshots") > 0
          && rocks.getLongProperty("rocksdb.oldest-snapshot-sequence") < sequence;
    } catch (RocksDBException e) {
      throw new StoreException("the snapshots of the store cannot be read", e);
    } finally {
      users.leave();
    }
  }

  /** Reads a row of the main column family. */
  byte @Nullable [] get(ReadOptions options, byte[] key) {
    try {
      byte[] stored = rocks.get(rows, options, key);
      return stored == null ? null : codec.decode(key, stored);
    } catch (RocksDBException e) {
      throw new StoreException("a row cannot be read", e);
    }
  }
}
