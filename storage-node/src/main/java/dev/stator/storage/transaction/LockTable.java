package dev.stator.storage.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.transaction.TransactionId;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.LockUsage;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.PartitionStore;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The locks in a partition's range. Their owners are also in memory, so that a plain write needs no
 * further read. Only the apply thread changes the table; any thread may call {@link #all}.
 */
final class LockTable {
  /** A lock without its image. */
  record Holder(TransactionId id, long notAfterMillis, long version) {}

  private final PartitionStore store;
  private final EntryRows rows;
  private final Map<Bytes, Holder> holders = new ConcurrentHashMap<>();
  private final AtomicLong memoryBytes = new AtomicLong();

  LockTable(PartitionStore store) {
    this.store = store;
    this.rows = new EntryRows(store, TransactionRows.LOCK);
  }

  /** Adds the stored locks of a range that the partition holds from now on. */
  void load(KeyRange range) {
    TransactionRows.take(
        store,
        TransactionRows.LOCK,
        range,
        (key, value) -> {
          index(key, StoredLock.decode(value));
          return true;
        });
  }

  /** Forgets the locks that a split gives to the child. The core removes their rows. */
  void forgetFrom(Bytes key) {
    rows.clearCache();
    holders.keySet().stream()
        .filter(each -> each.compareTo(key) >= 0)
        .toList()
        .forEach(this::forget);
  }

  @Nullable Holder holder(Bytes key) {
    return holders.isEmpty() ? null : holders.get(key);
  }

  Map<Bytes, Holder> all() {
    return Collections.unmodifiableMap(holders);
  }

  /** Returns the lowest version of the locks on these keys, or {@link Long#MAX_VALUE}. */
  long versionMin(Predicate<Bytes> keys) {
    return holders.entrySet().stream()
        .filter(lock -> keys.test(lock.getKey()))
        .mapToLong(lock -> lock.getValue().version())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  boolean isFull() {
    return memoryBytes() >= LockUsage.BYTES_MAX;
  }

  /** Callable from any thread. */
  long memoryBytes() {
    return memoryBytes.get();
  }

  void addPrefetchKey(Bytes key, Set<Bytes> keys) {
    if (holder(key) != null) {
      rows.addPrefetchKey(key, keys);
    }
  }

  /** Reads the lock of a key that has a holder. */
  StoredLock read(Bytes key) {
    byte[] value = rows.get(key);
    if (value == null) {
      throw new StoreException("the lock of row " + key + " is held but not stored");
    }
    return StoredLock.decode(value);
  }

  void lock(Bytes key, StoredLock lock, ApplyContext entry) {
    rows.putAndCache(key, lock.encode(), entry);
    index(key, lock);
  }

  void unlock(Bytes key, ApplyContext entry) {
    rows.delete(key, entry);
    forget(key);
  }

  void endEntry() {
    rows.endEntry();
  }

  /** Copies the keys, because those of a command refer to the whole log entry. */
  private void index(Bytes key, StoredLock lock) {
    var id = new TransactionId(Bytes.wrap(lock.id().ledgerKey().toArray()), lock.id().attempt());
    holders.put(Bytes.wrap(key.toArray()), new Holder(id, lock.notAfterMillis(), lock.version()));
    memoryBytes.addAndGet(bytesOf(key, id));
  }

  private void forget(Bytes key) {
    var holder = holders.remove(key);
    if (holder != null) {
      memoryBytes.addAndGet(-bytesOf(key, holder.id()));
    }
  }

  /** The prefix of a ledger key can be as long as an item's key. */
  private static long bytesOf(Bytes key, TransactionId id) {
    return LockUsage.bytesOf(key) + id.ledgerKey().length() - id.tokenKey().length();
  }
}
