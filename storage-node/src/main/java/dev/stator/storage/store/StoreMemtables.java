package dev.stator.storage.store;

import dev.stator.storage.row.StoreException;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Measures and flushes the memtables of one store. Thread-safe. */
final class StoreMemtables implements MemtableBudget.Memtables {
  private static final String IMMUTABLE_MEMTABLES = "rocksdb.num-immutable-mem-table";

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
   */
  void flush() {
    gate.enter();
    try (var wait = new FlushOptions().setWaitForFlush(true)) {
      var unflushed = new ArrayList<>(families);
      while (!unflushed.isEmpty()) {
        database.flush(wait, families);
        for (var each = unflushed.iterator(); each.hasNext(); ) {
          if (database.getLongProperty(each.next(), IMMUTABLE_MEMTABLES) == 0) {
            each.remove();
          }
        }
      }
    } catch (RocksDBException e) {
      throw new StoreException("the store cannot be flushed", e);
    } finally {
      gate.leave();
    }
  }

  private long sum(String property) throws RocksDBException {
    long sum = 0;
    for (var family : families) {
      sum += database.getLongProperty(family, property);
    }
    return sum;
  }
}
