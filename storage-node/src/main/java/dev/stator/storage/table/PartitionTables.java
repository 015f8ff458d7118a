package dev.stator.storage.table;

import dev.stator.model.Bytes;
import dev.stator.model.Interner;
import dev.stator.model.key.CollectionBounds;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.TableSchema;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The table schemas of a partition, derived only from its log. Used by the apply thread only,
 * unless a method says otherwise.
 *
 * <p>A split copies all definitions to the child's store. To keep a node's memory independent of
 * its number of replicas, a replica loads only the tables that have keys in its range, and reads
 * the others from the store on demand. Nothing is evicted while the store is open, so a reader that
 * started before a split still finds its tables.
 */
public final class PartitionTables {
  private static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY, null);

  /** The replicas on a node share the definition of a table that spans several of them. */
  private static final Interner<TableSchema> SCHEMAS = new Interner<>();

  private final PartitionStore store;

  private final DroppedTables dropped;
  private final TableAccess access;

  private final Map<Integer, TableSchema> schemas = new ConcurrentHashMap<>();

  /** The table of each item or global index slice in {@link #loadedRange}, by slice ID. */
  private final Map<Integer, TableSchema> owners = new ConcurrentHashMap<>();

  /** Tables that the current entry removed. The store has them until the entry is committed. */
  private final Set<Integer> removedInEntry = new HashSet<>();

  /** Contains the partition's range. */
  private volatile KeyRange loadedRange = ALL_KEYS;

  /** The loaded tables that have global indexes. */
  private final Set<Integer> indexed = ConcurrentHashMap.newKeySet();

  private PartitionTables(PartitionStore store) {
    this.store = store;

    this.dropped = new DroppedTables(store);
    this.access = new TableAccess(store);
  }

  public static PartitionTables load(PartitionStore store) {
    var tables = new PartitionTables(store);
    var range = store.range();
    tables.loadRange(range == null ? ALL_KEYS : new KeyRange(range.start(), range.end()));
    return tables;
  }

  /** Loads every table, before the range grows. The current entry must not have changed any. */
  public void loadAll() {
    loadRange(ALL_KEYS);
  }

  private void loadRange(KeyRange range) {
    for (var schema : TableRows.schemas(store).values()) {
      if (!sliceIds(schema, range).isEmpty()) {
        cache(schema, range);
      }
    }
    loadedRange = range;
  }

  private void cache(TableSchema schema, KeyRange range) {
    var shared = SCHEMAS.intern(schema);
    schemas.put(shared.tableId(), shared);
    if (shared.hasGlobalIndexes()) {
      indexed.add(shared.tableId());
    } else {
      indexed.remove(shared.tableId());
    }
    sliceIds(shared, range).forEach(id -> owners.put(id, shared));
  }

  private static List<Integer> sliceIds(TableSchema schema, KeyRange range) {
    var ids = new ArrayList<Integer>();
    for (var rows : schema.allRows()) {
      for (int slice = 0; slice < rows.count(); slice++) {
        int id = rows.idOf(slice);
        if (new KeyRange(Keyspace.tableStart(id), Keyspace.tableEnd(id)).overlaps(range)) {
          ids.add(id);
        }
      }
    }
    return ids;
  }

  /** Returns a table's definition, whether or not it is loaded; null if there is none. */
  public @Nullable TableSchema get(int tableId) {
    var schema = schemas.get(tableId);
    return schema != null || removedInEntry.contains(tableId)
        ? schema
        : TableRows.schema(store, tableId);
  }

  /** Returns the definition of a table that has keys in the partition, or null. Any thread. */
  public @Nullable TableSchema loaded(int tableId) {
    return schemas.get(tableId);
  }

  /**
   * Returns the table that owns a slice in the partition's range, of items or of an index; null if
   * there is none. Any thread.
   */
  public @Nullable TableSchema owner(int sliceId) {
    return owners.get(sliceId);
  }

  /** Returns false if an item's table, or the index that a row belongs to, is gone. Any thread. */
  public boolean mayHaveIndex(Bytes itemKey, Bytes indexRowKey) {
    if (!loadedRange.contains(itemKey)) {
      return true;
    }
    var table = owner(Keyspace.sliceId(itemKey));
    return table != null && globalIndex(table, Keyspace.sliceId(indexRowKey)) != null;
  }

  /** Returns whether a loaded table has a global index. Any thread. */
  public boolean hasGlobalIndexes() {
    return !indexed.isEmpty();
  }

  /** Any thread. */
  public boolean hasSeveralIndexedTables() {
    return indexed.size() > 1;
  }

  /** Returns the loaded tables in the order of their ids. See {@link #loadAll}. Any thread. */
  public List<TableSchema> all() {
    return schemas.values().stream().sorted(Comparator.comparingInt(TableSchema::tableId)).toList();
  }

  /** Returns the global index that owns a slice, or null. */
  public @Nullable IndexSchema globalIndex(int sliceId) {
    var table = owner(sliceId);
    return table == null ? null : globalIndex(table, sliceId);
  }

  private static @Nullable IndexSchema globalIndex(TableSchema table, int sliceId) {
    for (var index : table.indexes()) {
      if (!index.local() && table.rows(index).own(sliceId)) {
        return index;
      }
    }
    return null;
  }

  /**
   * Returns the item collection that a split at this key would divide, if its table has local
   * indexes and so needs whole collections. Otherwise returns null.
   */
  public @Nullable KeyRange collectionCutBy(Bytes border) {
    var table = border.length() < Integer.BYTES ? null : owner(Keyspace.sliceId(border));
    return table == null || !table.hasLocalIndexes() ? null : CollectionBounds.cutBy(table, border);
  }

  /** Returns the ID of the table that owns a slice, or {@link ValueCodec#NO_TABLE}. Any thread. */
  public int ownerId(int sliceId) {
    var table = owners.get(sliceId);
    return table == null ? ValueCodec.NO_TABLE : table.tableId();
  }

  /** Any thread. */
  public TableAccess access() {
    return access;
  }

  /** Whether a table with keys in a range has a barrier that a command has set. */
  public boolean hasRevokedTable(KeyRange range) {
    return access.inaccessible().stream()
        .filter(access::isRevoked)
        .map(this::loaded)
        .anyMatch(schema -> schema != null && !sliceIds(schema, range).isEmpty());
  }

  /** Returns the slices in a range whose tables are inaccessible. Any thread. */
  public Set<Integer> inaccessibleSlices(KeyRange range) {
    var slices = new HashSet<Integer>();
    for (int tableId : access.inaccessible()) {
      var schema = loaded(tableId);
      if (schema != null) {
        slices.addAll(sliceIds(schema, range));
      }
    }
    return slices;
  }

  public DroppedTables dropped() {
    return dropped;
  }

  public void set(TableSchema schema, StoreBatch batch) {
    var before = schemas.get(schema.tableId());
    cache(schema, loadedRange);
    if (before != null) {
      // Other threads read meanwhile, so the slices that remain are never absent.
      sliceIds(before, loadedRange).forEach(id -> owners.remove(id, before));
    }
    batch.put(
        CoreFamilies.TABLE, CoreFamilies.TABLE.key(schema.tableId()), StoredSchema.encode(schema));
  }

  public void remove(int tableId, StoreBatch batch) {
    var before = schemas.remove(tableId);
    indexed.remove(tableId);
    if (before != null) {
      sliceIds(before, loadedRange).forEach(owners::remove);
    }
    removedInEntry.add(tableId);
    access.remove(tableId, batch);
    batch.delete(CoreFamilies.TABLE, CoreFamilies.TABLE.key(tableId));
  }

  /** Ends the current entry. */
  public void finish() {
    removedInEntry.clear();
  }
}
