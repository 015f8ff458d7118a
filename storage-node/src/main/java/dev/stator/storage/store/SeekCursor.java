package dev.stator.storage.store;

import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.deletion.DeletedRows;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/**
 * Reads a range of one row family, as it was when the cursor was opened. Used by one thread. Close
 * it soon: it pins old rows, and the store cannot close before it.
 */
public final class SeekCursor implements AutoCloseable {
  /** A step that skips more deleted rows than this reports them to {@link DeletedRows}. */
  private static final long SKIPPED_MAX = 10_000;

  private final Database database;
  private final ColumnFamilyHandle column;
  private final DeletedRows deleted;
  private final Snapshot snapshot;
  private final Slice lowerBound;
  private final Slice upperBound;
  private final ReadOptions options;
  private RocksIterator iterator;
  private byte[] key;

  /** Takes over one reference to the database. */
  SeekCursor(Database database, DeletedRows deleted, RowFamily family, byte[] from, byte[] to) {
    this.database = database;
    this.column = database.column(family);
    this.deleted = deleted;
    this.key = from;
    this.snapshot = database.rocks().getSnapshot();
    this.lowerBound = new Slice(from);
    this.upperBound = new Slice(to);
    // Several consumers read the end of a queue, so only queues fill the cache.
    this.options =
        new ReadOptions()
            .setSnapshot(snapshot)
            .setTotalOrderSeek(true)
            .setIterateLowerBound(lowerBound)
            .setIterateUpperBound(upperBound)
            .setFillCache(family.isQueue())
            .setMaxSkippableInternalKeys(family.isQueue() ? 0 : SKIPPED_MAX);
    this.iterator = database.rocks().newIterator(column, options);
  }

  /** Moves to the first row at or after {@code target}. Returns false if there is none. */
  public boolean seek(byte[] target) {
    iterator.seek(target);
    return found(() -> iterator.seek(target));
  }

  /** Moves to the last row. Returns false if there is none. */
  public boolean seekToLast() {
    iterator.seekToLast();
    return found(() -> iterator.seekToLast());
  }

  /** Moves to the next row. Returns false if there is none. */
  public boolean next() {
    iterator.next();
    return found(() -> iterator.seek(Arrays.copyOf(key, key.length + 1)));
  }

  /** Moves to the previous row. Returns false if there is none. */
  public boolean previous() {
    iterator.prev();
    return found(() -> {
      iterator.seek(key);
      iterator.prev();
    });
  }

  /** Repeats the step without a limit if it stopped only because it skipped many deleted rows. */
  private boolean found(Runnable step) {
    if (iterator.isValid()) {
      key = iterator.key();
      return true;
    }
    try {
      iterator.status();
      return false;
    } catch (RocksDBException e) {
      if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
        throw new StoreException("rows cannot be read", e);
      }
    }
    deleted.passed();
    iterator.close();
    iterator = database.rocks().newIterator(column, options.setMaxSkippableInternalKeys(0));
    step.run();
    return found(step);
  }

  public byte[] key() {
    return key;
  }

  public byte[] value() {
    return database.codec().decode(key, iterator.value());
  }

  /** Reads any row outside the queues, as it was when the cursor was opened. */
  public byte @Nullable [] get(byte[] otherKey) {
    return database.get(options, otherKey);
  }

  @Override
  public void close() {
    try {
      iterator.close();
      options.close();
      lowerBound.close();
      upperBound.close();
      database.rocks().releaseSnapshot(snapshot);
    } finally {
      database.users().leave();
    }
  }
}
