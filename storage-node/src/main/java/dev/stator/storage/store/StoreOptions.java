package dev.stator.storage.store;

import dev.stator.model.key.Keyspace;
import dev.stator.storage.store.resources.StoreSizes;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksObject;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.TablePropertiesCollectorFactory;

/**
 * The RocksDB options of one store. A node can have hundreds of stores, so each is kept small, and
 * large resources are shared ({@link StoreResources}).
 */
final class StoreOptions implements AutoCloseable {
  /** RocksDB's 64 shards would each hold only one or two of a store's open files. */
  private static final int TABLE_CACHE_SHARD_BITS = 2;

  /**
   * Flushed files are merged into a level of at most this many memtables. With RocksDB's 256 MB,
   * every two small files could rewrite that much.
   */
  private static final int MEMTABLES_IN_BASE_LEVEL = 4;

  /** Files double in size at each further level, so a large store needs few file descriptors. */
  private static final long BASE_FILE_BYTES = 64L << 20;

  /** Writes files back gradually, so that their final fsync does not delay those of the log. */
  private static final long BYTES_PER_SYNC = 1L << 20;

  /**
   * RocksDB would start 16 threads to open a few files, which takes 5 of the 10 ms needed to open a
   * store.
   */
  private static final int OPENING_THREADS = 1;

  /** RocksDB would reserve 4 MB of disk for each store's manifest. */
  private static final long MANIFEST_PREALLOCATION_BYTES = 64L << 10;

  /**
   * A manifest records every flush and compaction, and RocksDB would rewrite it only at 1 GiB. Each
   * open replays it, and each split copies it. RocksDB raises this limit for a store with many
   * files.
   */
  private static final long MANIFEST_BYTES_MAX = 2L << 20;

  /**
   * Acknowledgements of queues and feeds each add a range tombstone, and the next read processes
   * all that the memtable has. A quiet store would not flush them for hours.
   */
  static final int RANGE_TOMBSTONES_IN_MEMTABLE = 1_000;

  private static final int BLOOM_BITS_PER_KEY = 10;

  /**
   * A Query must skip every tombstone in its way, so files with dense runs of tombstones are
   * compacted.
   */
  private static final int TOMBSTONE_WINDOW = 10_000;

  private static final int TOMBSTONES_IN_WINDOW = 5_000;
  private static final double TOMBSTONE_RATIO = 0.5;

  /**
   * A memtable is flushed at the next write if one scan step had to skip this many deleted rows in
   * it. A lower number would repeatedly rewrite large files for a few rows. {@link DeletedRows}
   * covers idle stores.
   */
  private static final int TOMBSTONES_IN_MEMTABLE = 10_000;

  /**
   * A Query reads every level-0 file. Each costs 7 to 9 us of CPU for ten rows, a third of the
   * whole cost of a GetItem on its node.
   */
  static final int FLUSHED_FILES_MAX = 2;

  /**
   * Compactions start a new file where the first byte of the keys changes. That separates the
   * metadata, which every entry changes, and most tables, so that a busy table's files do not
   * overlap those of idle ones. Whole table IDs would create thousands of small files; this adds at
   * most 255 to a level.
   */
  private static final int FILE_PREFIX_BYTES = 1;

  /**
   * Before RocksDB 11.18, overlapping atomic flushes can commit out of order, so that a crash
   * leaves one column family ahead of the other. Different stores still flush in parallel.
   */
  private static final int PARALLEL_FLUSHES = 1;

  private final SstPartitionerFixedPrefixFactory partitioner =
      new SstPartitionerFixedPrefixFactory(FILE_PREFIX_BYTES);
  private final BloomFilter bloom = new BloomFilter(BLOOM_BITS_PER_KEY, false);
  private final TablePropertiesCollectorFactory compactOnDeletion =
      TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
          TOMBSTONE_WINDOW, TOMBSTONES_IN_WINDOW, TOMBSTONE_RATIO);
  final DBOptions database;
  final ColumnFamilyOptions rows;
  final ColumnFamilyOptions changes;

  /**
   * @param temporary whether the store ends with the process. RocksDB has no option against the
   *     fsyncs of its manifest, options and table files, so only the others are avoided.
   */
  @SuppressWarnings("deprecation") // The replacement cannot limit flushes separately.
  StoreOptions(StoreResources resources, boolean temporary) {
    var sizes = resources.sizes();
    database =
        (temporary ? withoutIdentityFile() : new DBOptions())
            // A failed write or fsync stops the replica, which then replays its log.
            .setMaxBgErrorResumeCount(0)
            .setAtomicFlush(true)
            .setEnv(resources.env())
            .setRateLimiter(resources.rateLimiter())
            .setWriteBufferManager(resources.writeBuffers())
            .setMaxOpenFiles(sizes.openFilesPerStore())
            .setTableCacheNumshardbits(TABLE_CACHE_SHARD_BITS)
            .setBytesPerSync(temporary ? 0 : BYTES_PER_SYNC)
            .setMaxFileOpeningThreads(OPENING_THREADS)
            .setManifestPreallocationSize(MANIFEST_PREALLOCATION_BYTES)
            .setMaxManifestFileSize(MANIFEST_BYTES_MAX)
            .setMaxBackgroundFlushes(PARALLEL_FLUSHES)
            .setMaxBackgroundCompactions(sizes.compactionThreads())
            .setKeepLogFileNum(1)
            .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
            .setStatsDumpPeriodSec(0)
            .setStatsPersistPeriodSec(0);
    rows =
        tuned(compactingOnDeletion(), resources)
            .setSstPartitionerFactory(partitioner)
            .useFixedLengthPrefixExtractor(Keyspace.FIXED_PREFIX)
            .setMemtablePrefixBloomSizeRatio(memtableBloomRatio(sizes))
            .setMemtableWholeKeyFiltering(true);
    changes = tuned(new ColumnFamilyOptions(), resources);
  }

  /** The manifest also has the store's ID. The Java binding accepts this setting only by name. */
  private static DBOptions withoutIdentityFile() {
    var settings = new Properties();
    settings.setProperty("write_identity_file", "false");
    return Objects.requireNonNull(
        DBOptions.getDBOptionsFromProps(settings), "a RocksDB option is unknown");
  }

  /** Even an empty memtable has its filter. All filters together take a quarter of the budget. */
  private static double memtableBloomRatio(StoreSizes sizes) {
    return Math.min(
        0.02, sizes.memtablesBytes() / 4.0 / sizes.replicasMax() / sizes.memtableBytes());
  }

  /** Memtables grow by whole blocks, so blocks must be small beside a store's share. */
  private static long arenaBlockBytes(StoreSizes sizes) {
    return Math.clamp(sizes.memtablesBytes() / sizes.replicasMax() / 16, 32L << 10, 256L << 10);
  }

  /**
   * The Java binding accepts collectors only on whole-database options, so the column family's
   * options are derived from those.
   */
  private ColumnFamilyOptions compactingOnDeletion() {
    try (var plain = new DBOptions();
        var flushing = flushingTombstones();
        var whole = new Options(plain, flushing)) {
      whole.setTablePropertiesCollectorFactory(List.of(compactOnDeletion));
      return new ColumnFamilyOptions(whole);
    }
  }

  /** The Java binding accepts this setting only by name. */
  private static ColumnFamilyOptions flushingTombstones() {
    var settings = new Properties();
    settings.setProperty(
        "memtable_op_scan_flush_trigger", Integer.toString(TOMBSTONES_IN_MEMTABLE));
    return Objects.requireNonNull(
        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(settings),
        "a RocksDB option is unknown");
  }

  private ColumnFamilyOptions tuned(ColumnFamilyOptions options, StoreResources resources) {
    var sizes = resources.sizes();
    return options
        .setWriteBufferSize(sizes.memtableBytes())
        .setArenaBlockSize(arenaBlockBytes(sizes))
        .setMaxWriteBufferNumber(3)
        .setMemtableMaxRangeDeletions(RANGE_TOMBSTONES_IN_MEMTABLE)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setLevelCompactionDynamicLevelBytes(true)
        .setLevel0FileNumCompactionTrigger(FLUSHED_FILES_MAX)
        .setMaxBytesForLevelBase(MEMTABLES_IN_BASE_LEVEL * sizes.memtableBytes())
        .setTargetFileSizeBase(BASE_FILE_BYTES)
        .setTargetFileSizeMultiplier(2)
        .setTableFormatConfig(tableFormat(resources));
  }

  /**
   * Indexes and filters are partitioned: a cache miss then reads 4 KB of them, not those of a whole
   * file. Each file records its own format, so files with whole indexes stay readable.
   */
  private BlockBasedTableConfig tableFormat(StoreResources resources) {
    return new BlockBasedTableConfig()
        .setFormatVersion(7) // the newest that the last release can read after a rollback
        .setBlockCache(resources.blockCache())
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setPartitionFilters(true)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinTopLevelIndexAndFilter(true)
        .setPinL0FilterAndIndexBlocksInCache(true)
        .setFilterPolicy(bloom)
        .setWholeKeyFiltering(true)
        .setBlockSize(8 << 10);
  }

  @Override
  public void close() {
    List.<RocksObject>of(database, rows, changes, compactOnDeletion, bloom, partitioner)
        .forEach(RocksObject::close);
  }
}
