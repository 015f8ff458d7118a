package dev.stator.storage.store;

import dev.stator.runtime.retry.Backoff;
import dev.stator.storage.row.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Measures and flushes the memtables of one store. Thread-safe. */
final class StoreMemtables implements MemtableBudget.Memtables {
  private static final String IMMUTABLE_MEMTABLES = "rocksdb.num-immutable-mem-table";

  /** Each round waits for the disk, and two or three suffice. */
  private static final int FLUSH_ROUNDS_MAX = 300;

  private final RocksDB database;
  private final List<ColumnFamilyHandle> families;
  private final RefCount gate;

  StoreMemtables(RocksDB database, List<ColumnFamilyHandle> families, RefCount gate) {
    this.database = database;
    this.families = families;
    this.gate = gate;
  }

  @Override
  public MemtableBudget.Usage usage() {
    gate.enter();
    try {
      return new MemtableBudget.Usage(
          sum("rocksdb.cur-size-active-mem-table"),
          sum("rocksdb.num-entries-active-mem-table") > 0 && sum(IMMUTABLE_MEMTABLES) == 0);
    } catch (RocksDBException e) {
      throw new StoreException("the size of the memtables cannot be read", e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public void startFlush() {
    gate.enter();
    // Without allowWriteStall, the call would wait for this store's compactions.
    try (var options = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
      database.flush(options, families);
    } catch (RocksDBException e) {
      throw new StoreException("the store cannot be flushed", e);
    } finally {
      gate.leave();
    }
  }

  /**
   * Returns when everything that was written before the call is in SST files.
   *
   * <p>RocksDB's own wait is not enough. If an atomic flush overlaps an earlier one, it can return
   * while a memtable of its own is still being written (seen in 11.8.1). It has made the active
   * memtables immutable by then, so a column family is durable once it has no immutable memtable.
   * Under constant writes it may always have one. Memtables are committed in order, so an SST file
   * with a later write proves the same.
   */
  void flush() {
    gate.enter();
    try (var wait = new FlushOptions().setWaitForFlush(true)) {
      long sequence = database.getLatestSequenceNumber();
      var unflushed = new ArrayList<>(families);
      var backoff = Backoff.ofMillis(1, 100);
      for (int round = 0; round < FLUSH_ROUNDS_MAX; round++) {
        database.flush(wait, families);
        for (var each = unflushed.iterator(); each.hasNext(); ) {
          if (isFlushedThrough(each.next(), sequence)) {
            each.remove();
          }
        }
        if (unflushed.isEmpty()) {
          return;
        }
        LockSupport.parkNanos(backoff.next().toNanos());
      }
      throw new StoreException(
          "the store has unwritten memtables after " + FLUSH_ROUNDS_MAX + " flushes");
    } catch (RocksDBException e) {
      throw new StoreException("the store cannot be flushed", e);
    } finally {
      gate.leave();
    }
  }

  private boolean isFlushedThrough(ColumnFamilyHandle family, long sequence)
      throws RocksDBException {
    return database.getLongProperty(family, IMMUTABLE_MEMTABLES) == 0
        || database.getColumnFamilyMetaData(family).levels().stream()
            .flatMap(level -> level.files().stream())
            .anyMatch(file -> file.largestSeqno() > sequence);
  }

  private long sum(String property) throws RocksDBException {
    long sum = 0;
    for (var family : families) {
      sum += database.getLongProperty(family, property);
    }
    return sum;
  }
}
