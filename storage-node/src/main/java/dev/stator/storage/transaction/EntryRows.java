package dev.stator.storage.transaction;

import dev.stator.model.Bytes;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.store.PartitionStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes one family by item key, so that the later commands of an entry see the earlier
 * ones. It also caches the rows of transactions in progress, which a later entry reads again. The
 * cache changes no result. Used by the apply thread only.
 */
final class EntryRows {
  private static final int CACHE_BYTES_MAX = 64 << 10;
  private static final int CACHE_ENTRY_BYTES = 96;

  private final PartitionStore store;
  private final RowFamily family;
  private final Map<Bytes, byte @Nullable []> written = new HashMap<>();
  private final Map<Bytes, byte[]> cache = new HashMap<>();
  private int cacheBytes;

  EntryRows(PartitionStore store, RowFamily family) {
    this.store = store;
    this.family = family;
  }

  byte @Nullable [] get(Bytes key) {
    byte[] cached = cache.get(key);
    if (cached != null) {
      return cached;
    }
    return written.containsKey(key) ? written.get(key) : store.get(Bytes.wrap(family.key(key)));
  }

  void addPrefetchKey(Bytes key, Set<Bytes> keys) {
    if (!cache.containsKey(key)) {
      keys.add(Bytes.wrap(family.key(key)));
    }
  }

  /** Writes a row that will soon be read, and then changed or deleted. */
  void putAndCache(Bytes key, byte[] value, ApplyContext entry) {
    put(key, value, entry);
    if (cacheBytes + weight(key, value) <= CACHE_BYTES_MAX) {
      // The key of a command refers to the whole log entry.
      cache.put(Bytes.wrap(key.toArray()), value);
      cacheBytes += weight(key, value);
    }
  }

  void put(Bytes key, byte[] value, ApplyContext entry) {
    evict(key);
    written.put(key, value);
    entry.batch().put(family, family.key(key), value);
  }

  void delete(Bytes key, ApplyContext entry) {
    evict(key);
    written.put(key, null);
    entry.batch().delete(family, family.key(key));
  }

  /** Must be called when rows leave the partition, because they can return changed. */
  void clearCache() {
    cache.clear();
    cacheBytes = 0;
  }

  private void evict(Bytes key) {
    byte[] value = cache.remove(key);
    cacheBytes -= value == null ? 0 : weight(key, value);
  }

  private static int weight(Bytes key, byte[] value) {
    return CACHE_ENTRY_BYTES + key.length() + value.length;
  }

  void endEntry() {
    written.clear();
  }
}
