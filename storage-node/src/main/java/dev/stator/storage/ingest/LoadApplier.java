package dev.stator.storage.ingest;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.key.Keyspace;
import dev.stator.model.load.TableLoad;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LoadRows.Row;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.row.CoreFamilies;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Inserts the rows of a batch that the table does not have. A repeated batch therefore changes
 * nothing, and needs no deduplication record. Used by the apply thread only.
 */
final class LoadApplier {
  static final Outcome LOAD_ENDED =
      new Outcome.Rejected(ErrorCode.RESOURCE_IN_USE, "The load of the table has ended.");
  static final Outcome MALFORMED =
      new Outcome.Rejected(
          ErrorCode.INTERNAL_SERVER_ERROR, "The batch is not a sorted list of the table's rows.");

  private static final int LARGE_BATCH_BYTES = 32 << 10;

  private final PartitionCore core;
  private final KeyFilters filters;

  /** The keys that earlier commands of the entry have loaded. The store does not show them yet. */
  private @Nullable Set<Bytes> entryKeys;

  LoadApplier(PartitionCore core, KeyFilters filters) {
    this.filters = filters;
    this.core = core;
  }

  Outcome apply(LoadRows load, ApplyContext entry) {
    List<Row> rows;
    try {
      rows = load.unpack();
    } catch (IndexOutOfBoundsException e) {
      return MALFORMED;
    }
    if (rows.isEmpty()) {
      return MALFORMED;
    }
    if (!entry.range().contains(rows.getFirst().key())
        || !entry.range().contains(rows.getLast().key())) {
      return entry.moved();
    }
    entry.reserveVersions(rows.size());
    var table = core.tables().get(load.tableId());
    if (table == null) {
      return Refusals.NO_SUCH_TABLE;
    }
    if (load.isRefill()
        ? entry.position().term() >= load.refillBeforeTerm()
        : !TableLoad.isOpen(table)) {
      return LOAD_ENDED;
    }
    if (!core.tables().access().isAccessible(table.tableId())) {
      return Refusals.TABLE_INACCESSIBLE;
    }
    if (!areSortedRowsOf(table, rows)) {
      return MALFORMED;
    }
    var cause = load.isRefill() ? Mutation.Cause.REFILL : Mutation.Cause.LOAD;
    int from = 0;
    for (int to = 1; to <= rows.size(); to++) {
      if (to == rows.size() || sliceId(rows.get(to)) != sliceId(rows.get(from))) {
        insert(table, rows.subList(from, to), cause, entry);
        from = to;
      }
    }
    if (load.rows().length() >= LARGE_BATCH_BYTES) {
      core.store().noteBulkLoad();
    }
    return new Outcome.Done();
  }

  void endEntry() {
    entryKeys = null;
  }

  private static int sliceId(Row row) {
    return Keyspace.sliceId(row.key());
  }

  private static boolean areSortedRowsOf(TableSchema table, List<Row> rows) {
    var previous = Bytes.EMPTY;
    for (var row : rows) {
      if (row.key().compareTo(previous) <= 0 || !Keyspace.isOf(table, row.key())) {
        return false;
      }
      previous = row.key();
    }
    return true;
  }

  /**
   * Inserts rows of one slice. A key is looked up only if the range has rows and the filter may
   * have the key.
   */
  private void insert(TableSchema table, List<Row> rows, Mutation.Cause cause, ApplyContext entry) {
    boolean empty = isEmpty(rows.getFirst().key(), rows.getLast().key());
    var filter = filters.of(table.tableId(), core.store());
    var mayExist = new BitSet(rows.size());
    for (int i = 0; i < rows.size(); i++) {
      boolean unseen = filter.add(rows.get(i).key());
      mayExist.set(i, !empty && !unseen);
    }
    if (core.store().prefetcher().isActive()) {
      prefetch(rows, mayExist);
    }
    var reads = core.store().pointReads();
    for (int i = 0; i < rows.size(); i++) {
      var row = rows.get(i);
      if (isFirstInEntry(row.key(), entry)
          && (!mayExist.get(i) || reads.length(row.key(), false) == 0)) {
        core.mutations().load(table, row.key(), row.item(), cause, entry);
      }
    }
  }

  private void prefetch(List<Row> rows, BitSet mayExist) {
    var keys = new LinkedHashSet<Bytes>();
    mayExist.stream().forEach(i -> keys.add(rows.get(i).key()));
    rows.forEach(row -> core.prefetchKeys().addRelated(row.key(), keys));
    core.store().prefetcher().prefetch(keys);
  }

  private boolean isEmpty(Bytes first, Bytes last) {
    byte[] from = first.toArray();
    byte[] afterLast = Arrays.copyOf(last.toArray(), last.length() + 1);
    try (var cursor = core.store().cursor(CoreFamilies.ITEM, from, afterLast)) {
      return !cursor.seek(from);
    }
  }

  private boolean isFirstInEntry(Bytes key, ApplyContext entry) {
    if (entry.alone()) {
      return true;
    }
    if (entryKeys == null) {
      entryKeys = new HashSet<>();
    }
    return entryKeys.add(key);
  }
}
