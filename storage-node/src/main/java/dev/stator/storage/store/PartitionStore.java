package dev.stator.storage.store;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.TemporaryDirectory;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamilies;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.StoredLong;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.StoredVoters;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.deletion.DeletedRows;
import dev.stator.storage.store.deletion.EmptyRanges;
import dev.stator.storage.store.file.StoreFiles;
import dev.stator.storage.store.prefetch.RowPrefetcher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteOptions;

/**
 * The rows of one replica, in its own RocksDB instance.
 *
 * <p>The Raft log is the write-ahead log, and RocksDB's is disabled. Each log entry is one batch
 * that includes the applied position, and both column families are flushed atomically. A crash
 * therefore leaves the state after some entry, and the log is replayed from the stored position. An
 * fsync per batch would only duplicate the log's durability.
 *
 * <p>One thread at a time writes and flushes. Any thread may read, and reads can start flushes
 * ({@link DeletedRows}), as can the node's {@link MemtableBudget}.
 */
public final class PartitionStore implements AutoCloseable {

  private static final long NO_DROP = -1;

  private final StoreOptions options;
  private final RocksDB database;
  private final List<ColumnFamilyHandle> families;
  private final ColumnFamilyHandle rows;
  private final ColumnFamilyHandle changes;
  private final Database handles;
  private final PointReads pointReads;
  private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
  private final StoreBatch batch;
  private final DeletedRows deleted;
  private final CompactionPause compactionPause;
  private final LoadCompactions loadCompactions;
  private final MemtableBudget budget;
  private final StoreMemtables memtables;
  private final StoredKeys keys;
  private final LiveStoreFiles files;
  private final ManualCompaction compaction;
  private final RefCount gate = new RefCount();
  private final EmptyRanges emptyRanges = new EmptyRanges();

  /** The sequence number of the last drop that {@link #pollDrop} has not reported. */
  private final AtomicLong dropSequence = new AtomicLong();

  /** Counts a batch once it is visible. */
  private final AtomicLong writes = new AtomicLong();

  private final Map<StoreQuery<?>, StoreQuery.Result> queryResults = new ConcurrentHashMap<>();

  private PartitionStore(
      StoreOptions options,
      StoreResources resources,
      RocksDB database,
      List<ColumnFamilyHandle> families) {
    this.options = options;
    this.database = database;
    this.families = families;
    this.rows = families.get(1);
    this.changes = families.get(2);
    this.handles = new Database(database, rows, changes, resources.codec(), gate);
    this.pointReads = new PointReads(handles, resources.prefetchPool());
    this.keys = new StoredKeys(handles, unlogged);
    this.compaction = new ManualCompaction(handles);
    this.batch = new StoreBatch(handles, keys);
    var compactionOptions = new CompactionOptions(database, rows, gate);
    this.compactionPause = new CompactionPause(compactionOptions);
    this.loadCompactions = new LoadCompactions(compactionOptions);
    this.deleted = new DeletedRows(database, rows, changes);
    this.budget = resources.memtables();
    this.memtables = new StoreMemtables(database, List.of(rows, changes), gate);
    this.files = new LiveStoreFiles(database, gate);
    budget.add(memtables);
  }

  /** Opens the store in {@code folder}, or creates an empty one. */
  public static PartitionStore open(Path folder, StoreResources resources) throws IOException {
    DurableFile.createDirectories(folder, /* fsync= */ true);
    return open(
        folder, new StoreOptions(resources, TemporaryDirectory.contains(folder)), resources);
  }

  /** Opens the copy of a base in {@code folder}, with a {@link CompactionPause}. */
  public static PartitionStore openChild(Path folder, StoreResources resources) throws IOException {
    var options = new StoreOptions(resources, TemporaryDirectory.contains(folder));
    options.rows.setDisableAutoCompactions(true);
    var store = open(folder, options, resources);
    store.compactionPause.endSoon();
    store.dropSequence.set(NO_DROP);
    return store;
  }

  private static PartitionStore open(Path folder, StoreOptions options, StoreResources resources)
      throws IOException {
    var families = new ArrayList<ColumnFamilyHandle>();
    try {
      ManifestPrefix.verifyRecorded(folder);
      boolean isNew = !StoreFiles.wasFlushed(folder);
      options.database.setCreateIfMissing(isNew).setCreateMissingColumnFamilies(isNew);
      var database =
          RocksDB.open(
              options.database,
              folder.toString(),
              List.of(
                  // This family is unused. With default options it would allocate its own cache.
                  new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.changes),
                  new ColumnFamilyDescriptor("rows".getBytes(StandardCharsets.UTF_8), options.rows),
                  new ColumnFamilyDescriptor(
                      "changes".getBytes(StandardCharsets.UTF_8), options.changes)),
              families);
      return new PartitionStore(options, resources, database, families).loadKeys();
    } catch (IOException | RocksDBException e) {
      options.close();
      throw new IOException("the store in " + folder + " cannot be opened: " + e.getMessage(), e);
    }
  }

  private PartitionStore loadKeys() {
    try {
      if (handles.codec().encrypts()) {
        keys.load(get(Bytes.wrap(CoreFamilies.POSITION.key())) == null);
      }
      return this;
    } catch (RocksDBException | StoreException e) {
      close();
      throw new StoreException("the keys in use cannot be read", e);
    }
  }

  /** Reads a row outside the queues. Returns null if there is none. */
  public byte @Nullable [] get(Bytes key) {
    return pointReads.value(key, false);
  }

  /** Reads and decodes a row outside the queues. Returns null if there is none. */
  public <T> @Nullable T get(byte[] key, Function<byte[], T> decoder) {
    byte[] value = get(Bytes.wrap(key));
    return value == null ? null : decoder.apply(value);
  }

  /** Reads a single row that holds a number. */
  public long getLong(RowFamily family, long absent) {
    return StoredLong.decode(get(Bytes.wrap(family.key())), absent);
  }

  /** Reads all rows of a family outside the keyspace, for state that a feature keeps in memory. */
  public <K extends Comparable<K>, V> NavigableMap<K, V> load(
      RowFamily family, Function<byte[], K> keyDecoder, BiFunction<K, byte[], V> valueDecoder) {
    var loaded = new TreeMap<K, V>();
    try (var view = view()) {
      view.visit(
          family,
          (key, value) -> {
            var decodedKey = keyDecoder.apply(key);
            loaded.put(decodedKey, valueDecoder.apply(decodedKey, value));
          });
    }
    return loaded;
  }

  /** Whether a family outside the keyspace has no rows. */
  public boolean isEmpty(RowFamily family) {
    try (var cursor = cursor(family, family.key(), family.end())) {
      return !cursor.seekToLast();
    }
  }

  public RowPrefetcher prefetcher() {
    return pointReads.prefetcher();
  }

  public PointReads pointReads() {
    return pointReads;
  }

  /** Takes a snapshot. The caller must close it. */
  public StoreView view() {
    return view(_ -> false);
  }

  /**
   * Takes a snapshot that needs no data key for some slices of the keyspace. See {@link
   * ValueCodec#decodeHeader}.
   */
  public StoreView view(IntPredicate headersOnly) {
    gate.enter();
    return new StoreView(handles, headersOnly);
  }

  public ValueCodec codec() {
    return handles.codec();
  }

  /** Returns the data keys in use. Only meaningful if the codec encrypts. */
  public StoredKeys keys() {
    return keys;
  }

  /** Starts a pass that encrypts values again. The caller must close it. */
  public ValueRewriter rewriter(ValueRewriter.Policy policy) {
    return new ValueRewriter(this, handles, keys, policy);
  }

  ManualCompaction compaction() {
    return compaction;
  }

  long writes() {
    return writes.get();
  }

  Map<StoreQuery<?>, StoreQuery.Result> queryResults() {
    return queryResults;
  }

  void written(long bytes) {
    budget.written(bytes);
  }

  /** Sets how batches find the table of a slice, which decides the data key of its rows. */
  public void resolveTablesWith(IntUnaryOperator tableOfSlice) {
    batch.resolveTablesWith(tableOfSlice);
  }

  /**
   * Opens a cursor on a range of the keyspace. The caller must close it.
   *
   * @param brief whether few rows are needed, which may stay in the cache
   * @param withPointReads whether the caller also reads other rows from the same snapshot
   */
  public RowCursor cursor(
      KeyRange range, boolean backwards, boolean brief, boolean withPointReads) {
    gate.enter();
    return new RowCursor(handles, deleted, emptyRanges, range, backwards, brief, withPointReads);
  }

  /**
   * Opens a cursor on the rows of a family with {@code from <= key < to}. The caller must close it.
   */
  public SeekCursor cursor(RowFamily family, byte[] from, byte[] to) {
    gate.enter();
    return new SeekCursor(handles, deleted, family, from, to);
  }

  /** Estimates the stored size of a family outside the keyspace. */
  public long approximateBytes(RowFamily family) {
    return approximateBytes(
        family, new KeyRange(Bytes.wrap(family.key()), Bytes.wrap(family.end())));
  }

  /** Estimates the size of a range of a family, with deleted rows that are still stored. */
  public long approximateBytes(RowFamily family, KeyRange range) {
    return approximateBytes(family, range, SizeApproximationFlag.INCLUDE_MEMTABLES);
  }

  /** Like {@link #approximateBytes(RowFamily, KeyRange)}, without the memtables. */
  public long approximateFileBytes(RowFamily family, KeyRange range) {
    return approximateBytes(family, range, SizeApproximationFlag.NONE);
  }

  private long approximateBytes(RowFamily family, KeyRange range, SizeApproximationFlag extra) {
    gate.enter();
    try (var from = new Slice(range.start().toArray());
        var to = new Slice(endOf(range))) {
      return database
          .getApproximateSizes(
              handles.column(family),
              List.of(new Range(from, to)),
              SizeApproximationFlag.INCLUDE_FILES,
              extra)[0];
    } finally {
      gate.leave();
    }
  }

  /**
   * Returns true once after a table or index was dropped, as soon as no snapshot keeps a compaction
   * from freeing its rows. Also returns true once after {@link #open}, for drops before a restart.
   */
  public boolean pollDrop() {
    long sequence = dropSequence.get();
    return sequence != NO_DROP
        && !handles.hasSnapshotBefore(sequence)
        && dropSequence.compareAndSet(sequence, NO_DROP);
  }

  /** Rewrites the files that overlap the ranges, which frees the space of deleted rows. Blocks. */
  public void compact(RowFamily family, List<KeyRange> ranges) {
    flush();
    ranges.forEach(
        range -> compaction.run(handles.column(family), range.start().toArray(), endOf(range)));
  }

  private static byte[] endOf(KeyRange range) {
    return Objects.requireNonNullElse(range.end(), RowFamily.END_OF_KEYSPACE).toArray();
  }

  public StoredPosition position() {
    return Objects.requireNonNullElse(
        get(CoreFamilies.POSITION.key(), StoredPosition::decode), StoredPosition.NONE);
  }

  /** Returns the partition's range, or null while the store is empty. */
  public @Nullable StoredRange range() {
    return get(CoreFamilies.RANGE.key(), StoredRange::decode);
  }

  /** Returns the voters of the last configuration entry, or null if there was none. */
  public @Nullable StoredVoters voters() {
    return get(CoreFamilies.VOTERS.key(), StoredVoters::decode);
  }

  public int semanticsVersion() {
    return (int) getLong(CoreFamilies.SEMANTICS_VERSION, 1);
  }

  /** Whether a split created this store and no entry has been applied to it since. */
  public boolean isBase() {
    return baseIndex() >= 0 && baseIndex() == position().index();
  }

  /** Returns the log index of the split that created the partition, or -1. */
  public long baseIndex() {
    return getLong(CoreFamilies.BASE, -1);
  }

  /** Starts the batch of one entry, and discards an earlier batch that was not committed. */
  public StoreBatch begin(long digestBefore, RowFamilies writable) {
    return batch.begin(digestBefore, writable);
  }

  /** Starts a batch that writes only the core's families. */
  public StoreBatch begin(long digestBefore) {
    return begin(digestBefore, RowFamilies.CORE);
  }

  /** Writes the batch together with the position that it leads to. */
  public void commit(StoreBatch entry, StoredPosition position) {
    entry.putOutsideDigest(CoreFamilies.POSITION, CoreFamilies.POSITION.key(), position.encode());
    write(entry);
  }

  /** Durably makes an empty store the start of a partition. The digest starts after this. */
  public void initialise(StoredRange range) {
    var first = begin(0);
    first.putOutsideDigest(CoreFamilies.RANGE, CoreFamilies.RANGE.key(), range.encode());
    commit(first, StoredPosition.NONE);
    flush();
  }

  /** Records the voters of a configuration entry. Such entries are not part of the digest. */
  public void configure(StoredVoters voters, StoredPosition position) {
    var entry = begin(position.digest());
    entry.putOutsideDigest(CoreFamilies.VOTERS, CoreFamilies.VOTERS.key(), voters.encode());
    commit(entry, position);
  }

  private void write(StoreBatch entry) {
    gate.enter();
    try {
      emptyRanges.beginWrite(entry.putKeys());
      if (handles.codec().encrypts()) {
        keys.writePending(entry.rocks());
      } else {
        database.write(unlogged, entry.rocks());
      }
      budget.written(entry.rocks().getDataSize());
      if (entry.dropsRows()) {
        dropSequence.set(database.getLatestSequenceNumber());
      }
    } catch (RocksDBException e) {
      throw new StoreException("a batch cannot be written", e);
    } finally {
      writes.incrementAndGet();
      emptyRanges.endWrite();
      entry.putKeys().clear();
      gate.leave();
    }
  }

  /** Records a position whose entry changed no rows. */
  public void pass(StoredPosition position) {
    commit(begin(position.digest()), position);
  }

  /** Compacts less often for the next few seconds, because rows are being bulk loaded. */
  public void noteBulkLoad() {
    loadCompactions.noteLoad();
  }

  /** Makes all committed batches durable. */
  public void flush() {
    memtables.flush();
    files.recordManifest();
  }

  /**
   * Checks the MANIFEST, CURRENT and the presence of every SST file, without reading any rows.
   *
   * @throws StoreException if the store could not be opened again
   */
  public void checkFiles() {
    files.check();
    files.recordManifest();
  }

  /** Starts a flush, unless the memtables are empty or a flush is running. Does not wait. */
  public void startFlush() {
    if (memtables.usage().flushable()) {
      memtables.startFlush();
    }
  }

  /**
   * Starts a flush if rows were deleted since the last one, so that compaction frees their space.
   */
  public void flushDeletions() {
    gate.enter();
    try {
      deleted.flushIfAtLeast(1);
    } finally {
      gate.leave();
    }
  }

  /** Flushes in advance, so that the checkpoint of a split is fast. */
  public void prepareSplit() {
    compactionPause.begin();
    memtables.flush();
    memtables.flush(); // flushes what was written during the first flush
  }

  /**
   * Writes a complete, durable copy of the committed state to {@code folder}, which must not exist.
   */
  public void checkpoint(Path folder) {
    memtables.flush();
    files.checkpoint(folder);
  }

  /**
   * Returns a RocksDB property, such as rocksdb.total-sst-files-size, summed over both column
   * families.
   */
  public long property(String name) {
    gate.enter();
    try {
      return database.getLongProperty(rows, name) + database.getLongProperty(changes, name);
    } catch (RocksDBException e) {
      return 0;
    } finally {
      gate.leave();
    }
  }

  /** Closes the store without flushing it, as a crash would. */
  public void abandon() {
    try {
      database.setDBOptions(MutableDBOptions.builder().setAvoidFlushDuringShutdown(true).build());
    } catch (RocksDBException e) {
      throw new StoreException("the store cannot be abandoned", e);
    }
    close();
  }

  /** Waits for readers to finish, flushes and closes the store. */
  @Override
  public void close() {
    compaction.cancel();
    if (!gate.close()) {
      return;
    }
    writes.incrementAndGet(); // A query then reads the store, and finds it closed.
    budget.remove(memtables);
    batch.close();
    families.forEach(ColumnFamilyHandle::close);
    database.close();
    unlogged.close();
    options.close();
  }
}
