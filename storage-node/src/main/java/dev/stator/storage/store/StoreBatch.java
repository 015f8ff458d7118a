package dev.stator.storage.store;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.XxHash64;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamilies;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.RowFamily.Layout;
import dev.stator.storage.row.RowFamily.OnDrop;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.ValueCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The changes of one log entry, written atomically. Each change is folded into a running digest in
 * call order, so replicas that apply alike have equal digests. Used by one thread, and reused for
 * every entry.
 *
 * <p>The order of calls is part of the stored format: a log written by an earlier release must
 * replay to the digests that its entries carry.
 */
public final class StoreBatch implements AutoCloseable {
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int DELETE_RANGE = 3;

  private final WriteBatch batch = new WriteBatch();
  private final Database database;
  private final StoredKeys keys;
  private IntUnaryOperator tableOfSlice = _ -> ValueCodec.NO_TABLE;
  private RowFamilies families = RowFamilies.CORE;
  private long digest;
  private final List<byte[]> putKeys = new ArrayList<>();
  private boolean dropsRows;

  StoreBatch(Database database, StoredKeys keys) {
    this.database = database;
    this.keys = keys;
  }

  void resolveTablesWith(IntUnaryOperator tableOfSlice) {
    this.tableOfSlice = tableOfSlice;
  }

  StoreBatch begin(long digestBefore, RowFamilies writable) {
    batch.clear();
    putKeys.clear();
    dropsRows = false;
    keys.clearPending();
    digest = digestBefore;
    families = writable;
    return this;
  }

  WriteBatch rocks() {
    return batch;
  }

  /** Returns the keys of the keyspace that this batch puts. */
  List<byte[]> putKeys() {
    return putKeys;
  }

  /** Whether this batch deletes a table or an index. */
  boolean dropsRows() {
    return dropsRows;
  }

  /** Returns the digest of all batches of this partition, including this one. */
  public long digest() {
    return digest;
  }

  /** Returns the families that this batch may write. */
  public RowFamilies families() {
    return families;
  }

  public void put(RowFamily family, byte[] key, byte[] value) {
    put(family, ValueCodec.NO_TABLE, key, value);
  }

  /** Writes a row outside the keyspace that is encrypted with a table's key. */
  public void put(RowFamily family, int tableId, byte[] key, byte[] value) {
    fold(PUT, key);
    fold(family.isQueue() ? PUT : 0, value);
    write(family, tableId, key, value);
  }

  /** Writes the row of a family with the layout SINGLE_ROW. */
  public void put(RowFamily family, byte[] value) {
    put(family, family.key(), value);
  }

  /** Writes a row that no command decides, such as the position, which holds the digest itself. */
  public void putOutsideDigest(RowFamily family, byte[] key, byte[] value) {
    write(family, ValueCodec.NO_TABLE, key, value);
  }

  private void write(RowFamily family, int tableId, byte[] key, byte[] value) {
    families.require(family, key);
    if (family.layout() == Layout.KEYSPACE) {
      putKeys.add(key);
    }
    try {
      batch.put(database.column(family), key, encode(family, tableId, key, value));
    } catch (RocksDBException e) {
      throw new StoreException("a row cannot be written", e);
    }
  }

  private byte[] encode(RowFamily family, int tableId, byte[] key, byte[] value) {
    var codec = database.codec();
    if (!family.holdsItems() || !codec.encrypts()) {
      return value;
    }
    int owner =
        family.layout() == Layout.KEYSPACE
            ? tableOfSlice.applyAsInt(ByteBuffer.wrap(key).getInt())
            : tableId;
    byte[] stored = codec.encode(family, owner, key, value);
    keys.addPending(KeyUse.of(family, owner, key, codec.keyId(ByteBuffer.wrap(stored))));
    return stored;
  }

  public void delete(RowFamily family, byte[] key) {
    families.require(family, key);
    fold(DELETE, key);
    try {
      batch.delete(database.column(family), key);
    } catch (RocksDBException e) {
      throw new StoreException("a row cannot be deleted", e);
    }
  }

  /** Deletes the rows with {@code from <= key < to} in the column family of {@code family}. */
  public void deleteRange(RowFamily family, byte[] from, byte[] to) {
    fold(DELETE_RANGE, from);
    fold(DELETE_RANGE, to);
    deleteRangeOutsideDigest(family, from, to);
  }

  /** Like {@link #deleteRange}, for a deletion that follows from rows that are in the digest. */
  public void deleteRangeOutsideDigest(RowFamily family, byte[] from, byte[] to) {
    try {
      batch.deleteRange(database.column(family), from, to);
    } catch (RocksDBException e) {
      throw new StoreException("a range of rows cannot be deleted", e);
    }
  }

  /** Deletes a range of the keyspace, and the rows of all families that follow its items. */
  public void deleteKeys(KeyRange range) {
    forEachKeyedRange(range, _ -> true, this::deleteRange);
  }

  /** Like {@link #deleteKeys}, for a table or index that is dropped. */
  public void deleteDropped(KeyRange range) {
    dropsRows = true;
    forEachKeyedRange(range, family -> family.onDrop() == OnDrop.BY_KEY, this::deleteRange);
  }

  /** Like {@link #deleteKeys}, for a deletion that follows from rows that are in the digest. */
  public void deleteKeysOutsideDigest(KeyRange range) {
    forEachKeyedRange(range, _ -> true, this::deleteRangeOutsideDigest);
  }

  private interface RangeDeletion {
    void delete(RowFamily family, byte[] from, byte[] to);
  }

  private void forEachKeyedRange(
      KeyRange range, Predicate<RowFamily> affected, RangeDeletion deletion) {
    var end = Objects.requireNonNullElse(range.end(), RowFamily.END_OF_KEYSPACE);
    deletion.delete(CoreFamilies.ITEM, range.start().toArray(), end.toArray());
    for (var family : families.withLayout(Layout.BY_ITEM_KEY)) {
      if (affected.test(family)) {
        deletion.delete(family, family.key(range.start()), family.key(end));
      }
    }
  }

  private void fold(int operation, byte[] bytes) {
    digest = XxHash64.hash(bytes, 0, bytes.length, digest + operation);
  }

  @Override
  public void close() {
    batch.close();
  }
}
