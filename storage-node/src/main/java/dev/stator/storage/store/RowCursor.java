package dev.stator.storage.store;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.deletion.DeletedRows;
import dev.stator.storage.store.deletion.EmptyRanges;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/**
 * Scans a range as it was when the cursor was opened. Used by one thread. Close it soon: it pins
 * old rows, and the store cannot close before it.
 */
public final class RowCursor implements AutoCloseable {
  private static final int READAHEAD_BYTES = 256 << 10;

  private final RocksDB database;
  private final Database handles;
  private final ReadOptions options;
  private final @Nullable Snapshot snapshot;
  private final RefCount gate;
  private final DeletedRows deleted;
  private final EmptyRanges emptyRanges;
  private final Bytes start;

  /** The end of a forward scan within one item collection. Null for other scans. */
  private final @Nullable Bytes queryEnd;

  private final EmptyRanges.@Nullable Seek seek;
  private final boolean backwards;
  private final List<AbstractNativeReference> natives = new ArrayList<>(4);
  private final RocksIterator iterator;
  private boolean begun;
  private boolean skipped;
  private boolean tired;

  /** The most deleted rows that a brief scan skips in one step. */
  private static final long SKIPPED_MAX = 2_000;

  /**
   * Takes over one reference to the database.
   *
   * @param brief whether few rows are needed, which may stay in the cache. If the scan starts at a
   *     bound, it also stops instead of skipping many deleted rows ({@link #tired})
   * @param withPointReads whether {@link #get} will be called
   */
  RowCursor(
      Database handles,
      DeletedRows deleted,
      EmptyRanges emptyRanges,
      KeyRange range,
      boolean backwards,
      boolean brief,
      boolean withPointReads) {
    this.handles = handles;
    this.database = handles.rocks();
    this.gate = handles.users();
    this.deleted = deleted;
    this.start = range.start();
    this.backwards = backwards;
    this.emptyRanges = emptyRanges;
    this.queryEnd = !backwards && withinOnePrefix(range) ? range.end() : null;
    // This must precede the snapshot and the iterator.
    this.seek = queryEnd == null ? null : emptyRanges.beginSeek(start, queryEnd);
    this.options = kept(new ReadOptions()).setFillCache(brief);
    this.snapshot = withPointReads ? database.getSnapshot() : null;
    options.setSnapshot(snapshot);
    options.setIterateLowerBound(kept(new Slice(range.start().toArray())));
    if (range.end() != null) {
      options.setIterateUpperBound(kept(new Slice(range.end().toArray())));
    }
    if (queryEnd != null) {
      options.setPrefixSameAsStart(true);
    } else {
      options.setTotalOrderSeek(true);
    }
    if (!brief) {
      options.setReadaheadSize(READAHEAD_BYTES);
    } else if (!backwards || range.end() != null) {
      options.setMaxSkippableInternalKeys(SKIPPED_MAX);
    }
    this.iterator = kept(database.newIterator(handles.rows(), options));
  }

  private <T extends AbstractNativeReference> T kept(T reference) {
    natives.add(reference);
    return reference;
  }

  /** The bloom filters cover the fixed prefix of each key. */
  private static boolean withinOnePrefix(KeyRange range) {
    var end = range.end();
    return end != null
        && range.start().length() >= Keyspace.FIXED_PREFIX
        && end.startsWith(range.start().slice(0, Keyspace.FIXED_PREFIX));
  }

  /**
   * Moves to the next row, or to the first on the first call. Returns false at the end, or if the
   * cursor is {@link #tired}.
   */
  public boolean next() {
    if (!begun) {
      begun = true;
      return first();
    }
    if (skipped) {
      skipped = false;
    } else if (backwards) {
      iterator.prev();
    } else {
      iterator.next();
    }
    boolean found = isAtRow();
    if (tired) {
      deleted.passed();
    }
    return found;
  }

  private boolean isAtRow() {
    if (iterator.isValid()) {
      return true;
    }
    try {
      iterator.status();
    } catch (RocksDBException e) {
      tired = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
      if (!tired) {
        throw new StoreException("rows cannot be read", e);
      }
    }
    return false;
  }

  /**
   * Whether the scan stopped only because it reached the skip limit, so that there may be more
   * rows.
   */
  public boolean tired() {
    return tired;
  }

  /** Makes {@link #next} move to the first row at or after a key. For forward cursors only. */
  public void skipTo(Bytes rowKey) {
    iterator.seek(rowKey.toArray());
    skipped = true;
  }

  private boolean first() {
    if (backwards) {
      iterator.seekToLast();
    } else {
      iterator.seek(seek == null ? start.toArray() : seek.target());
    }
    boolean found = isAtRow();
    if (tired && !trackTombstones()) {
      deleted.passed();
    } else if (!tired && seek != null) {
      seek.found(found ? iterator.key() : null);
    }
    return found;
  }

  /** Returns whether later scans can seek past the tombstones at the start of this one. */
  private boolean trackTombstones() {
    return seek != null
        ? !seek.isMeasured()
        : queryEnd != null && emptyRanges.track(start, queryEnd);
  }

  public byte[] key() {
    return iterator.key();
  }

  public byte[] value() {
    // Reading the key is a native call, which a plain store does not need.
    var codec = handles.codec();
    return codec.encrypts() ? codec.decode(iterator.key(), iterator.value()) : iterator.value();
  }

  /** Reads any row as it was when the cursor was opened. Returns null if there is none. */
  public byte @Nullable [] get(Bytes rowKey) {
    if (snapshot == null) {
      throw new IllegalStateException("the cursor was opened without point reads");
    }
    return handles.get(options, rowKey.toArray());
  }

  @Override
  public void close() {
    try {
      if (seek != null) {
        seek.close();
      }
      for (int i = natives.size() - 1; i >= 0; i--) {
        natives.get(i).close();
      }
      if (snapshot != null) {
        database.releaseSnapshot(snapshot);
      }
    } finally {
      gate.leave();
    }
  }
}
