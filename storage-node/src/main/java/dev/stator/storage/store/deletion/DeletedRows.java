package dev.stator.storage.store.deletion;

import dev.stator.storage.row.StoreException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Flushes a memtable whose tombstones slow down scans. Compaction drops tombstones once they are in
 * a file, but an idle store would keep them in its memtable indefinitely. A scan that skips many of
 * them therefore reports it here, unless {@link EmptyRanges} lets later scans avoid them.
 * Thread-safe.
 */
public final class DeletedRows {
  /** Fewer tombstones do not justify a flush: skipping them takes half a millisecond. */
  private static final long DELETIONS_MIN = 1_000;

  /**
   * The minimum interval between flushes, so that a busy store does not create many small files.
   */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final String IN_MEMORY = "rocksdb.num-deletes-active-mem-table";

  private final RocksDB database;
  private final ColumnFamilyHandle rows;
  private final ColumnFamilyHandle changes;
  private final AtomicLong flushedNanos = new AtomicLong(System.nanoTime() - PAUSE_NANOS);

  public DeletedRows(RocksDB database, ColumnFamilyHandle rows, ColumnFamilyHandle changes) {
    this.database = database;
    this.rows = rows;
    this.changes = changes;
  }

  /** Reports that a scan skipped many tombstones. Does not wait for the flush. */
  public void passed() {
    flushIfAtLeast(DELETIONS_MIN);
  }

  public void flushIfAtLeast(long deletions) {
    long last = flushedNanos.get();
    long now = System.nanoTime();
    if (now - last < PAUSE_NANOS) {
      return;
    }
    try {
      if (database.getLongProperty(rows, IN_MEMORY) >= deletions
          && flushedNanos.compareAndSet(last, now)) {
        flush();
      }
    } catch (RocksDBException e) {
      throw new StoreException("the store cannot be flushed", e);
    }
  }

  private void flush() throws RocksDBException {
    try (var atOnce = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
      database.flush(atOnce, List.of(rows, changes));
    }
  }
}
