package dev.stator.storage.store;

import dev.stator.model.Bytes;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.prefetch.RowPrefetcher;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Reads single rows of a store, optionally from the memtables and the block cache alone. With
 * {@code cachedOnly}, a read that needs the disk throws {@link CacheMissException}. Thread-safe.
 *
 * <p>RocksDB reports such a miss as the status Incomplete or as an empty value. No row is empty.
 */
public final class PointReads {
  private static final ReadOptions ANY_TIER = new ReadOptions();
  private static final ReadOptions CACHE_TIER =
      new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);

  private final RocksDB database;
  private final ColumnFamilyHandle rows;
  private final RefCount gate;
  private final ValueCodec codec;
  private final RowPrefetcher prefetcher;

  PointReads(Database handles, Executor prefetchPool) {
    this.database = handles.rocks();
    this.rows = handles.rows();
    this.gate = handles.users();
    this.codec = handles.codec();
    this.prefetcher = new RowPrefetcher(prefetchPool, this::loadIntoCache);
  }

  RowPrefetcher prefetcher() {
    return prefetcher;
  }

  private int loadIntoCache(Bytes key) {
    try {
      return readLength(key, false);
    } catch (StoreException | StoreClosedException e) {
      return 0; // apply reports the failure if it needs the row
    }
  }

  /** Returns the row's value, or null if there is no such row. */
  public byte @Nullable [] value(Bytes key, boolean cachedOnly) {
    byte[] stored = stored(key, cachedOnly);
    return stored == null ? null : codec.decode(key.toArray(), stored);
  }

  /** Reads a row of the keyspace without its data key. See {@link ValueCodec#decodeHeader}. */
  public byte @Nullable [] header(Bytes key) {
    byte[] stored = stored(key, false);
    return stored == null ? null : codec.decodeHeader(stored);
  }

  private byte @Nullable [] stored(Bytes key, boolean cachedOnly) {
    gate.enter();
    try {
      long startNanos = prefetcher.beginRead();
      byte[] value =
          database.get(rows, options(cachedOnly), key.array(), key.arrayOffset(), key.length());
      prefetcher.endRead(key, startNanos);
      if (cachedOnly && value != null && value.length == 0) {
        throw new CacheMissException();
      }
      return value;
    } catch (RocksDBException e) {
      throw failure(e, cachedOnly);
    } finally {
      gate.leave();
    }
  }

  /** Returns the length of the row's value without copying it, or 0 if there is no such row. */
  public int length(Bytes key, boolean cachedOnly) {
    long startNanos = prefetcher.beginRead();
    int length = readLength(key, cachedOnly);
    prefetcher.endRead(key, startNanos);
    return length;
  }

  private int readLength(Bytes key, boolean cachedOnly) {
    gate.enter();
    try {
      var prefix = new byte[ValueCodec.PREFIX_BYTES];
      int length =
          database.get(
              rows,
              options(cachedOnly),
              key.array(),
              key.arrayOffset(),
              key.length(),
              prefix,
              0,
              prefix.length);
      if (cachedOnly && length == 0) {
        throw new CacheMissException();
      }
      return length == RocksDB.NOT_FOUND ? 0 : codec.plainLength(prefix, length);
    } catch (RocksDBException e) {
      throw failure(e, cachedOnly);
    } finally {
      gate.leave();
    }
  }

  private static ReadOptions options(boolean cachedOnly) {
    return cachedOnly ? CACHE_TIER : ANY_TIER;
  }

  private static RuntimeException failure(RocksDBException e, boolean cachedOnly) {
    return cachedOnly && e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete
        ? new CacheMissException()
        : new StoreException("a row cannot be read", e);
  }
}
