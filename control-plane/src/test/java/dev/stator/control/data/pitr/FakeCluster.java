package dev.stator.control.data.pitr;

import dev.stator.archive.capture.MergeChanges;
import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.BaseBuilder;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.Change;
import dev.stator.archive.file.ChangeFileWriter;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.RowFileWriter;
import dev.stator.archive.store.ObjectStore;
import dev.stator.control.core.clock.ClusterClock;
import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.data.capture.Capture;
import dev.stator.control.data.capture.Round;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.feed.FeedLostException;
import dev.stator.model.feed.FeedReport;
import dev.stator.model.feed.FeedRound;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.feed.SkewPeriod;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tables, their change feeds, the map and a clock, all in memory. Background work runs at once. */
final class FakeCluster implements PitrCluster {
  static final long START_MILLIS = 1_800_000_000_000L;

  final MemoryStore store;
  final Map<String, FakeConsumer> consumers = new HashMap<>();

  /** The tables whose rounds are incomplete. */
  final Set<String> unavailable = new HashSet<>();

  final List<String> changedKeys = new ArrayList<>();
  long nowMillis = START_MILLIS;
  long leaderAheadMillis;

  /** The error of all clocks. */
  long allAheadMillis;

  /** The part of a jump that versions ignore. */
  long ignoredMillis;

  /** Whether the tables also have an idle partition whose clock is correct. */
  boolean hasSlowPartition;

  /** If not null, replaces the cluster's time. */
  @Nullable Supplier<ClusterTime> fixedTime;

  /** Whether rounds omit the clock of each partition, which release 07c08d4f did not check. */
  boolean hidesPartitionClocks;

  int clusterVersion = ClusterVersion.LATEST;
  boolean mergesFail;
  boolean pagedBases;
  boolean mergesHang;

  /** A small number stands for a table that is written in many partitions. */
  int changesPerFile = 1_000_000;

  /** Whether the map has no room for another property. */
  boolean full;

  BooleanSupplier proposalFails = () -> false;
  ArchiveKeys keys = new ArchiveKeys(Security.NONE, this::image);

  private final String clusterId;
  private final Map<String, TableRecord> tables = new HashMap<>();
  private final Map<Integer, List<Change>> histories = new HashMap<>();
  private final Map<FeedRound, Integer> roundEnds = new HashMap<>();
  private ClusterProperties properties = ClusterProperties.EMPTY;
  private @Nullable ClusterImage image;
  private long clock;
  private List<SkewPeriod> skewPeriods = List.of();
  private long tickedMillis = START_MILLIS;
  private final ClusterClock clusterClock =
      new ClusterClock(
          () -> nowMillis + allAheadMillis + leaderAheadMillis,
          () -> Collections.nCopies(3, nowMillis + allAheadMillis),
          RetentionClock.inMemory(() -> nowMillis * 1_000_000));

  /** The true time of each write, by version. */
  private final Map<Long, Long> writtenMillis = new HashMap<>();

  static final class FakeConsumer {
    int acknowledged;
    boolean overflowed;

    /** Like a partition's, it stops rising when the table is dropped. */
    long closedVersion;
  }

  private static final class EndlessWork implements BackgroundWork {
    @Override
    public boolean isRunning() {
      return true;
    }

    @Override
    public void interrupt() {}

    @Override
    public void await(Duration timeout) {}
  }

  FakeCluster(String clusterId, MemoryStore store) {
    this.clusterId = clusterId;
    this.store = store;
  }

  TableRecord createTable(String name) {
    int id = Keyspace.TABLE_ID_MIN + histories.size();
    histories.put(id, new ArrayList<>());
    var schema = new TableSchema(id, 1, name, new KeyAttribute("pk", KeyType.S), null);
    return store(
        new TableRecord(
            "000000000000",
            "r",
            schema,
            TableRecord.Status.ACTIVE,
            nowMillis,
            clusterId + "-uuid-" + id,
            TableDefinitionCodec.encode(new TableDefinitionBuilder().build())));
  }

  TableRecord store(TableRecord table) {
    tables.put(key(table), table);
    image = null;
    return table;
  }

  void finalizeUpgrade() {
    clusterVersion = 3;
    image = null;
  }

  void remove(TableRecord table) {
    tables.remove(key(table));
    set(PitrSettings.key(table), null);
  }

  static String key(TableRecord table) {
    return ClusterImage.tableKey(table.account(), table.region(), table.name());
  }

  void set(String key, @Nullable String value) {
    properties = properties.with(key, value);
    image = null;
  }

  /** A null value deletes the item. */
  void write(TableRecord table, String key, @Nullable String value) {
    long version = tick();
    writtenMillis.put(version, nowMillis);
    history(table.schema().tableId())
        .add(new Change(bytes(key), version, version, null, value == null ? null : bytes(value)));
  }

  /** Returns the items that a restore to an instant must have. */
  Map<Bytes, Bytes> itemsBefore(TableRecord table, long millis) {
    var items = new TreeMap<Bytes, Bytes>();
    for (var change : history(table.schema().tableId())) {
      if (writtenMillis.getOrDefault(change.version(), 0L) < millis) {
        items.compute(change.key(), (_, _) -> change.after());
      }
    }
    return items;
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private List<Change> history(int tableId) {
    return Objects.requireNonNull(histories.get(tableId));
  }

  void movePartitionClockAhead(Duration lead) {
    clock = tick() + (lead.toMillis() << 18);
  }

  long partitionMillis() {
    return clock >>> 18;
  }

  /** A clock that is ahead runs at half speed. */
  private long tick() {
    clock =
        Math.max(
            clock + 1 + ((nowMillis - tickedMillis) << 17),
            (nowMillis + allAheadMillis - ignoredMillis) << 18);
    tickedMillis = nowMillis;
    long wallMillis = nowMillis + allAheadMillis;
    if (clusterVersion >= 3
        && Math.abs(partitionMillis() - wallMillis) > SkewPeriod.SKEW_MILLIS_MIN) {
      skewPeriods = SkewPeriod.extend(skewPeriods, wallMillis, clock);
    }
    return clock;
  }

  @Override
  public ClusterImage image() {
    if (image == null) {
      image =
          new ClusterImage(clusterId, 1, Map.of(), new TreeMap<>(), tables)
              .withClusterVersion(clusterVersion)
              .withProperties(properties);
    }
    return image;
  }

  @Override
  public boolean change(List<PropertyChange> changes) throws IOException {
    if (proposalFails.getAsBoolean()) {
      throw new IOException("no leader");
    }
    if (full
        && changes.stream().anyMatch(change -> !properties.values().containsKey(change.key()))) {
      throw new IOException("the map is full");
    }
    if (changes.stream()
        .anyMatch(change ->
            change.conditional()
                && !Objects.equals(change.expected(), properties.values().get(change.key())))) {
      return false;
    }
    for (var change : changes) {
      set(change.key(), change.value());
      changedKeys.add(change.key());
    }
    return true;
  }

  @Override
  public ObjectStore store() {
    return store;
  }

  @Override
  public ArchiveKeys keys() {
    return keys;
  }

  @Override
  public ClusterTime time() {
    return fixedTime == null ? clusterClock.time() : fixedTime.get();
  }

  @Override
  public long monotonicMillis() {
    return nowMillis;
  }

  @Override
  public long currentVersion(FeedSubscription subscription) {
    hasSlowPartition = false;
    return closeTime(subscription);
  }

  private long closeTime(FeedSubscription subscription) {
    long version = tick();
    var consumer = consumers.get(subscription.name());
    if (consumer == null) {
      return version;
    }
    if (tables.values().stream()
        .anyMatch(table ->
            table.schema().tableId() == subscription.tableId()
                && !unavailable.contains(table.name()))) {
      consumer.closedVersion = version;
    }
    return consumer.closedVersion;
  }

  @Override
  public long register(TableRecord table, String name) {
    var consumer = new FakeConsumer();
    consumer.acknowledged = history(table.schema().tableId()).size();
    consumers.putIfAbsent(name, consumer);
    return tick();
  }

  @Override
  public void unregister(int tableId, String name) {
    consumers.remove(name);
  }

  @Override
  public Base copy(TableRecord table, ArchiveKey key, String prefix) throws IOException {
    long asOf = tick();
    if (pagedBases) {
      return copyInPages(table, keys.open(key), prefix, asOf);
    }
    try (var writer = new RowFileWriter(store, prefix, keys.open(key))) {
      for (var item : itemsBefore(table, Long.MAX_VALUE).entrySet()) {
        writer.add(item.getKey(), asOf, item.getValue());
      }
      return new Base(List.of(new Base.Chunk(KeyRange.ALL, asOf, writer.finish())));
    }
  }

  /** Writes five chunks, of which four are in two levels of pages. */
  private Base copyInPages(TableRecord table, FileKey key, String prefix, long asOf)
      throws IOException {
    var builder = new BaseBuilder(store, key, prefix, 1_100);
    var bounds = Stream.of("", "e", "j", "o", "t").map(Bytes::utf8).toList();
    for (int i = 0; i < bounds.size(); i++) {
      var range = new KeyRange(bounds.get(i), i + 1 < bounds.size() ? bounds.get(i + 1) : null);
      try (var writer = new RowFileWriter(store, prefix, key)) {
        for (var item : itemsBefore(table, Long.MAX_VALUE).entrySet()) {
          if (range.contains(item.getKey())) {
            writer.add(item.getKey(), asOf, item.getValue());
          }
        }
        builder.add(new Base.Chunk(range, asOf, writer.finish()), 0);
        builder.writePages();
      }
    }
    return builder.base();
  }

  @Override
  public Round capture(Capture capture) {
    var subscription = capture.subscription();
    var feed = new FeedRound(image(), subscription);
    var consumer = consumers.get(subscription.name());
    if (consumer == null || consumer.overflowed) {
      return new Round(List.of(), 0, new FeedLostException("The feed has a gap."), feed, List.of());
    }
    var history = history(subscription.tableId());
    var unread =
        history.stream()
            .skip(consumer.acknowledged)
            .sorted(Comparator.comparing(Change::key))
            .toList();
    try {
      if (tables.values().stream()
          .anyMatch(table ->
              table.schema().tableId() == subscription.tableId()
                  && unavailable.contains(table.name()))) {
        throw new IOException("a partition has no leader");
      }
      var files = new ArrayList<FileRef>();
      for (int from = 0; from < unread.size(); from += changesPerFile) {
        files.add(
            upload(unread.subList(from, Math.min(unread.size(), from + changesPerFile)), capture));
      }
      roundEnds.put(feed, history.size());
      long closed = closeTime(subscription);
      feed.add(
          new FeedReport(
              1,
              KeyRange.ALL,
              null,
              hidesPartitionClocks ? 0 : closed,
              SequenceNumber.FIRST,
              List.of(),
              List.of(),
              false));
      return new Round(files, hasSlowPartition ? nowMillis << 18 : closed, null, feed, skewPeriods);
    } catch (IOException e) {
      return new Round(List.of(), 0, e, feed, List.of());
    }
  }

  private FileRef upload(List<Change> changes, Capture capture) throws IOException {
    try (var writer = new ChangeFileWriter(store, capture.prefix(), keys.open(capture.key()))) {
      for (var change : changes) {
        writer.add(change);
      }
      return writer.finish();
    }
  }

  @Override
  public void acknowledge(Round round) {
    var consumer = consumers.get(round.feed().subscription().name());
    Integer end = roundEnds.remove(round.feed());
    if (consumer != null && end != null) {
      consumer.acknowledged = Math.max(consumer.acknowledged, end);
    }
  }

  @Override
  public List<FileRef> merge(List<MergeChanges> tasks) throws IOException, InterruptedException {
    if (mergesFail) {
      throw new IOException("no node is alive");
    }
    var files = new ArrayList<FileRef>();
    for (var task : tasks) {
      files.addAll(task.run(store, keys, new MemoryStore(), () -> {}).files());
    }
    return files;
  }

  @Override
  public BackgroundWork startMerge(BackgroundWork.Task task) {
    return mergesHang ? new EndlessWork() : start(task);
  }

  @Override
  public BackgroundWork start(BackgroundWork.Task task) {
    try {
      task.run();
      return BackgroundWork.NONE;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
