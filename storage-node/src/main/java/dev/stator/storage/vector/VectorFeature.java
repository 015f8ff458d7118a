package dev.stator.storage.vector;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.KeyUse;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link LocalIndex} for each vector index of the tables in a replica's range, and tells it
 * of each change once that is visible in the store. It has no rows and no commands. The package's
 * own methods are thread-safe.
 *
 * <p>Items reach a store in three ways. {@code MutationCommitter} reports every write, load and
 * refill as a changed row. A merge copies rows outside the range, and then extends the range. A
 * restart, snapshot, split or recovery opens another store.
 */
public final class VectorFeature implements PartitionFeature {
  private static final Logger LOG = LoggerFactory.getLogger(VectorFeature.class);

  private record Id(int tableId, long indexId) {}

  /** The open store, and what its last entry has left. */
  private record State(PartitionCore core, KeyRange range, List<TableSchema> tables) {}

  private final Path root;
  private final ValueCodec codec;
  private final Consumer<Throwable> onFault;
  private final Map<Id, LocalIndex> indexes = new ConcurrentHashMap<>();
  private final Map<Id, LocalIndex> dropping = new ConcurrentHashMap<>();
  private final Map<Integer, List<LocalIndex>> bySlice = new HashMap<>();
  private volatile @Nullable VectorResources resources;
  private volatile BooleanSupplier logCaughtUp = () -> false;

  /** Whether the keys of an old entry are not queued yet, although it may count as applied. */
  private volatile boolean appliesOldEntry;

  private @Nullable State state;

  // Used by the apply thread only.
  private final Set<Integer> loadedSlices = new HashSet<>();
  private long rangeEpoch;
  private boolean schemaChanged;
  private boolean hasIndexedTables;

  public VectorFeature(ReplicaEnvironment environment) {
    this.root = environment.folder().root().resolve("vectors");
    this.codec = environment.resources().codec();
    this.onFault = environment.onFault();
  }

  /**
   * Starts the indexes. A replica without a node, as in the simulator, has none.
   *
   * @param caughtUp whether the replica has applied all but the most recent entries
   */
  synchronized void attach(VectorResources attached, BooleanSupplier caughtUp) {
    resources = attached;
    logCaughtUp = caughtUp;
    startIndexes(null);
  }

  /**
   * Whether the replica is applying old entries, after a crash or an isolation. Those can hold
   * items that searches have long returned. Call this before asking whether such keys are queued.
   */
  boolean isReplaying() {
    return !logCaughtUp.getAsBoolean() || appliesOldEntry;
  }

  List<LocalIndex> indexes() {
    return List.copyOf(indexes.values());
  }

  @Nullable VectorResources resources() {
    return resources;
  }

  @Nullable LocalIndex index(int tableId, long indexId) {
    return indexes.get(new Id(tableId, indexId));
  }

  /** Returns the highest {@link LocalIndex#backpressureMillis} of some tables' indexes. */
  long backpressureMillis(IntPredicate tableIds) {
    long millis = 0;
    if (!indexes.isEmpty()) {
      for (var index : indexes.values()) {
        if (tableIds.test(index.source().table().tableId())) {
          millis = Math.max(millis, index.backpressureMillis());
        }
      }
    }
    return millis;
  }

  /**
   * Returns the data keys that the files of the indexes may need, including those of closed and
   * dropped indexes. The scope of a use is its table. Callable from any thread.
   *
   * @param isOutdated whether files should no longer have a key
   * @throws StoreException if the files cannot be read
   */
  public Set<KeyUse> keyUses(Predicate<KeyUse> isOutdated) {
    var uses = new HashSet<KeyUse>();
    var current = new HashSet<Path>();
    for (var index : indexes.values()) {
      var oldest = index.oldestKeyUse();
      if (oldest != null) {
        uses.add(oldest);
        if (!isOutdated.test(oldest)) {
          current.add(index.path());
        }
      }
    }
    if (Files.isDirectory(root)) {
      try (var folders = Files.newDirectoryStream(root, folder -> !current.contains(folder))) {
        for (var folder : folders) {
          uses.addAll(IndexFolder.readKeyUses(folder, codec));
        }
      } catch (IOException | DirectoryIteratorException e) {
        throw new StoreException("the vector indexes in " + root + " cannot be read: " + e);
      }
    }
    return uses;
  }

  @Override
  public synchronized void open(PartitionCore core, CommandTable commands) {
    var range = core.store().range();
    var parent = core.parent() == null ? null : core.parent().get(VectorFeature.class);
    if (parent != null && resources == null) {
      resources = parent.resources;
    }
    if (range != null) {
      deleteUnusedFiles(readState(core, range));
      startIndexes(parent);
    }
    commands.atEntryEnd(entry -> {
      if (hasIndexedTables || schemaChanged || entry.range().rangeEpoch() != rangeEpoch) {
        appliesOldEntry = !logCaughtUp.getAsBoolean();
        entry.afterCommit(() -> publish(core, entry));
      }
    });
  }

  private State readState(PartitionCore core, StoredRange range) {
    var tables =
        core.tables().all().stream()
            .filter(table -> !table.vectorIndexes().isEmpty())
            .filter(table -> Keyspace.tableRanges(table).stream().anyMatch(range.keys()::overlaps))
            .toList();
    rangeEpoch = range.rangeEpoch();
    schemaChanged = false;
    hasIndexedTables = !tables.isEmpty();
    state = new State(core, range.keys(), tables);
    return state;
  }

  /** Deletes the files of indexes that were removed while they were not running. */
  private void deleteUnusedFiles(State opened) {
    if (!Files.isDirectory(root)) {
      return;
    }
    var used = new HashSet<Path>();
    for (var table : opened.tables) {
      for (var index : table.vectorIndexes()) {
        used.add(root.resolve(IndexFolder.name(table, index, codec)));
      }
    }
    try (var folders = Files.newDirectoryStream(root, folder -> !used.contains(folder))) {
      for (var folder : folders) {
        DurableFile.delete(folder);
      }
    } catch (IOException e) {
      LOG.warn("Unused vector indexes in {} cannot be deleted", root, e);
    }
  }

  private synchronized void publish(PartitionCore core, ApplyContext entry) {
    boolean reshaped = entry.range().rangeEpoch() != rangeEpoch;
    if (reshaped || schemaChanged) {
      var changed = readState(core, entry.range());
      if (reshaped) {
        indexes.values().forEach(index -> index.rangeChanged(changed.range));
      }
      if (resources == null) { // The replica is replaying its log.
        deleteUnusedFiles(changed);
      }
      dropIndexes(changed);
      startIndexes(null);
    }
    for (var change : entry.changedRows()) {
      for (var index : bySlice.getOrDefault(Keyspace.sliceId(change.key()), List.of())) {
        index.changed(change.key());
        if (appliesOldEntry) {
          index.backlog().markLoaded();
        }
      }
    }
    for (int slice : loadedSlices) {
      bySlice.getOrDefault(slice, List.of()).forEach(index -> index.backlog().markLoaded());
    }
    loadedSlices.clear();
    appliesOldEntry = false;
  }

  private void startIndexes(@Nullable VectorFeature parent) {
    var open = state;
    var shared = resources;
    if (open == null || shared == null) {
      return;
    }
    bySlice.clear();
    for (var table : open.tables) {
      var ofTable = new ArrayList<LocalIndex>();
      for (var definition : table.vectorIndexes()) {
        var id = new Id(table.tableId(), definition.id());
        var index = indexes.get(id);
        if (index == null) {
          var former = dropping.remove(id);
          if (former != null) {
            former.drop(); // A merge has brought the table back, and the directory is the same.
          }
          index = create(open, table, definition, shared);
          index.start(parent == null ? null : parent.handoff(id, open));
          indexes.put(id, index);
        }
        ofTable.add(index);
      }
      for (int slice = 0; slice < table.rows().count(); slice++) {
        bySlice.put(table.rows().idOf(slice), ofTable);
      }
    }
  }

  private @Nullable SplitHandoff handoff(Id id, State child) {
    var index = indexes.get(id);
    if (index == null) {
      index = dropping.get(id);
    }
    return index == null ? null : index.handoff(child.range, child.core.store().baseIndex());
  }

  private LocalIndex create(
      State open, TableSchema table, VectorIndex definition, VectorResources shared) {
    var store = open.core.store();
    var access = open.core.tables().access();
    int tableId = table.tableId();
    return new LocalIndex(
        root,
        new IndexSource(store, table, definition),
        open.range,
        shared,
        () -> access.isAccessible(tableId) && store.codec().hasKeyOf(tableId),
        onFault);
  }

  /** An index that a split has taken away entirely stays until the child has copied it. */
  private void dropIndexes(State changed) {
    var kept = new HashSet<Id>();
    for (var table : changed.tables) {
      table.vectorIndexes().forEach(index -> kept.add(new Id(table.tableId(), index.id())));
    }
    for (var id : List.copyOf(indexes.keySet())) {
      if (!kept.contains(id)) {
        var index = Objects.requireNonNull(indexes.get(id));
        dropping.put(id, index);
        indexes.remove(id);
        dropLater(id, index, 0);
      }
    }
  }

  private void dropLater(Id id, LocalIndex index, long delayNanos) {
    Objects.requireNonNull(resources)
        .update(
            () -> {
              if (index.hasHandoff()) {
                dropLater(id, index, TimeUnit.SECONDS.toNanos(1));
              } else {
                index.drop();
                dropping.remove(id, index);
              }
            },
            delayNanos);
  }

  @Override
  public void onSchemaChange(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {
    schemaChanged |=
        (before != null && !before.vectorIndexes().isEmpty())
            || (after != null && !after.vectorIndexes().isEmpty());
  }

  /** A drop also removes the schema. */
  @Override
  public void onTableDrop(int tableId, ApplyContext entry) {}

  /** Notes loads and refills. Their keys arrive through {@link ApplyContext#changedRows}. */
  @Override
  public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {
    if ((mutation.cause() == Mutation.Cause.LOAD || mutation.cause() == Mutation.Cause.REFILL)
        && !mutation.table().vectorIndexes().isEmpty()) {
      loadedSlices.add(Keyspace.sliceId(mutation.key()));
    }
  }

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of();
  }

  @Override
  public SplitHooks splitHooks() {
    return new SplitHooks() {
      @Override
      public void onSplit(Bytes at, ApplyContext entry) {
        var child = new KeyRange(at, entry.range().end());
        for (var index : indexes.values()) {
          if (Keyspace.tableRanges(index.source().table()).stream().anyMatch(child::overlaps)) {
            index.prepareSplit(child, entry.position().index());
          }
        }
      }

      @Override
      public void onChildBootstrap(PartitionStore base, StoredChild child, StoreBatch batch) {}

      @Override
      public void onSplitDone() {}
    };
  }

  /** A merge shows as a larger range, whose new part is unverified. */
  @Override
  public MergeHooks mergeHooks() {
    return MergeHooks.NONE;
  }

  @Override
  public synchronized void close() {
    state = null;
    hasIndexedTables = false;
    indexes.values().forEach(LocalIndex::close);
    dropping.values().forEach(LocalIndex::drop);
    indexes.clear();
    dropping.clear();
    bySlice.clear();
  }
}
