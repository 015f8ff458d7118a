package dev.stator.storage.store;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Changes the options of an open store's rows. Thread-safe.
 *
 * <p>After a failed write of the manifest, RocksDB keeps the files that the manifest may now name.
 * Before 11.17, a change of options counts as a successful write and releases them, so the store
 * could not be opened again. This class therefore stops deletions during the change, and resumes
 * them only if no flush or compaction has failed. A store with such a failure is reopened anyway.
 */
final class CompactionOptions {
  private final RocksDB database;
  private final ColumnFamilyHandle rows;
  private final RefCount gate;

  CompactionOptions(RocksDB database, ColumnFamilyHandle rows, RefCount gate) {
    this.database = database;
    this.rows = rows;
    this.gate = gate;
  }

  /** Does nothing if the store is closed. */
  void set(MutableColumnFamilyOptions options) throws RocksDBException {
    try {
      gate.enter();
    } catch (StoreClosedException closed) {
      return;
    }
    try {
      database.disableFileDeletions();
      try {
        database.setOptions(rows, options);
      } finally {
        if (database.getLongProperty("rocksdb.background-errors") == 0) {
          database.enableFileDeletions();
        }
      }
    } finally {
      gate.leave();
    }
  }
}
