package dev.stator.storage.store;

import dev.stator.storage.row.StoreException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/** Runs the forced compactions of one store, and cancels them when it closes. Thread-safe. */
final class ManualCompaction {
  private final Database database;
  private @Nullable CompactRangeOptions running;
  private final ReentrantLock turn = new ReentrantLock();
  private boolean cancelled;

  ManualCompaction(Database database) {
    this.database = database;
  }

  /** Compacts a range through all levels, after any forced compaction that is running. */
  void run(ColumnFamilyHandle column, byte[] from, byte[] to) {
    turn.lock();
    try {
      compact(column, from, to);
    } finally {
      turn.unlock();
    }
  }

  private void compact(ColumnFamilyHandle column, byte[] from, byte[] to) {
    database.users().enter();
    try (var options = new CompactRangeOptions()) {
      options.setExclusiveManualCompaction(false);
      // The Java binding attaches the flag at the first call, and compactRange copies the options.
      options.setCanceled(false);
      options.setBottommostLevelCompaction(
          CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
      try {
        setRunning(options);
        database.rocks().compactRange(column, from, to, options);
      } finally {
        setRunning(null);
      }
    } catch (RocksDBException e) {
      throw new StoreException("the store cannot be compacted", e);
    } finally {
      database.users().leave();
    }
  }

  private synchronized void setRunning(@Nullable CompactRangeOptions options) {
    running = null;
    if (cancelled) {
      throw new StoreClosedException();
    }
    running = options;
  }

  synchronized void cancel() {
    cancelled = true;
    if (running != null) {
      running.setCanceled(true);
    }
  }
}
