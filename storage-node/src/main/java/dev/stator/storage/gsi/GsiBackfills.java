package dev.stator.storage.gsi;

import dev.stator.model.Bytes;
import dev.stator.model.index.IndexDelta;
import dev.stator.model.index.SecondaryIndex;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.row.RowFormat;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.table.IndexCache;
import dev.stator.storage.table.PartitionTables;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Backfills new global indexes through the log. Used by the apply thread only.
 *
 * <p>Each command queues index changes for the next few items, as if they had just been written, in
 * order with the changes of concurrent writes. A write and the backfill therefore cannot overtake
 * each other. The position is replicated state, so a new leader and both sides of a split resume
 * from it.
 */
final class GsiBackfills {
  /** The most bytes of rows that one command scans. */
  private static final int BYTES_MAX = 256 << 10;

  private final PartitionStore store;
  private final PartitionTables tables;
  private final IndexCache indexes;
  private final GsiFeature feature;
  private final TreeMap<Integer, StoredBackfill> byIndex;
  private boolean changed;

  GsiBackfills(
      PartitionStore store, PartitionTables tables, IndexCache indexes, GsiFeature feature) {
    this.store = store;
    this.tables = tables;
    this.indexes = indexes;
    this.feature = feature;
    this.byIndex = new TreeMap<>(GsiRows.backfills(store));
  }

  /** Returns the backfills by index ID. */
  Map<Integer, StoredBackfill> all() {
    return Collections.unmodifiableMap(new TreeMap<>(byIndex));
  }

  /** Returns whether a backfill has changed since the last call. */
  boolean takeChanged() {
    boolean result = changed;
    changed = false;
    return result;
  }

  /** Starts the backfills that the new schema requests, and removes those that it has ended. */
  void schemaChanged(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {
    if (after != null) {
      for (var index : after.globalIndexes()) {
        if (index.backfilling() && !byIndex.containsKey(index.id())) {
          save(StoredBackfill.begun(index.id(), after.tableId()), entry);
        } else if (!index.backfilling()) {
          remove(index.id(), entry);
        }
      }
    }
    if (before != null) {
      for (var index : before.globalIndexes()) {
        if (after == null || after.globalIndex(index.id()) == null) {
          remove(index.id(), entry);
        }
      }
    }
  }

  /** Reopens finished backfills at {@code from}, where a merge has added items. */
  void merged(Bytes from, ApplyContext entry) {
    for (var backfill : List.copyOf(byIndex.values())) {
      if (!backfill.open()) {
        save(backfill.at(from, 0), entry);
      }
    }
  }

  private void save(StoredBackfill backfill, ApplyContext entry) {
    byIndex.put(backfill.indexId(), backfill);
    GsiRows.put(entry.batch(), backfill);
    changed = true;
  }

  private void remove(int indexId, ApplyContext entry) {
    if (byIndex.remove(indexId) != null) {
      entry.batch().delete(GsiRows.BACKFILL, GsiRows.BACKFILL.key(indexId));
      changed = true;
    }
  }

  /**
   * Queues changes for the next items. The command must be alone in its entry, because it reads the
   * store.
   */
  Outcome reindex(LogCommand.Reindex command, ApplyContext entry) {
    // A command that is not alone has no effect. Each row of a scan has at least one byte.
    entry.reserveVersions(entry.alone() ? Math.clamp(command.itemsMax(), 1, BYTES_MAX) : 0);
    var backfill = byIndex.get(command.indexId());
    var table = backfill == null ? null : tables.get(backfill.tableId());
    var index =
        table == null
            ? null
            : indexes.of(table).stream()
                .filter(each -> each.schema().id() == command.indexId())
                .findFirst()
                .orElse(null);
    if (!entry.alone() || backfill == null || !backfill.open() || table == null || index == null) {
      return new Outcome.Stale("There is nothing to be brought into the index.");
    }
    if (!tables.access().isAccessible(table.tableId())) {
      return Refusals.TABLE_INACCESSIBLE;
    }
    var scan = new Scan(table, index, command.itemsMax(), entry);
    for (var part : remainingRanges(table, backfill, entry.range())) {
      scan.take(part);
      if (scan.full()) {
        break;
      }
    }
    var last = scan.last;

    save(
        scan.full() && last != null
            ? backfill.at(ItemCollection.behind(last), scan.items)
            : backfill.done(entry.position().index(), scan.items),
        entry);
    return new Outcome.Done();
  }

  /** Returns the table's key ranges in this partition that are not backfilled yet, in order. */
  private static List<KeyRange> remainingRanges(
      TableSchema table, StoredBackfill backfill, StoredRange range) {
    var rest =
        new KeyRange(range.start(), range.end()).intersection(new KeyRange(backfill.next(), null));
    return rest == null
        ? List.of()
        : Keyspace.tableRanges(table).stream()
            .filter(rest::overlaps)
            .map(slice -> Objects.requireNonNull(slice.intersection(rest)))
            .sorted(Comparator.comparing(KeyRange::start))
            .toList();
  }

  /** Queues index changes for items until it reaches the command's limits. */
  private final class Scan {
    private final TableSchema table;
    private final SecondaryIndex index;
    private final int itemsMax;
    private final ApplyContext entry;
    private int items;
    private int bytes;
    private @Nullable Bytes last;

    Scan(TableSchema table, SecondaryIndex index, int itemsMax, ApplyContext entry) {
      this.table = table;
      this.index = index;
      this.itemsMax = itemsMax;
      this.entry = entry;
    }

    boolean full() {
      return items >= itemsMax || bytes >= BYTES_MAX;
    }

    void take(KeyRange part) {
      try (var view = store.view()) {
        view.take(new StoredRange(part.start(), part.end(), 0), this::take);
      }
    }

    private boolean take(byte[] key, byte[] value) {
      bytes += value.length;
      if (!table.hasLocalIndexes() || Keyspace.family(table, key) == Keyspace.FAMILY_BASE) {
        item(Bytes.wrap(key), RowFormat.decode(value));
      }
      last = Bytes.wrap(key);
      return !full();
    }

    private void item(Bytes key, RowFormat.Row row) {
      items++;
      var delta = IndexDelta.of(index, key, null, row.item());
      var change = GsiChange.of(key, entry.tick(), row.version(), List.of(delta));
      if (change != null) {
        feature.enqueue(change, entry);
      }
    }
  }
}
