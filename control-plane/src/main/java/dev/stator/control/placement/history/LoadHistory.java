package dev.stator.control.placement.history;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.heat.ClusterHeat;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyLoad;
import dev.stator.model.heat.KeyPositions;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.history.ClusterEvent;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.HeatGrid;
import dev.stator.model.history.HistoryPage;
import dev.stator.model.history.HistoryRecord;
import dev.stator.model.history.HistoryRecord.BoundaryChange;
import dev.stator.model.history.HistoryRecord.Event;
import dev.stator.model.history.HistoryRecord.IndexAdded;
import dev.stator.model.history.HistoryRecord.KeyPeakStep;
import dev.stator.model.history.HistoryRecord.NodeStatus;
import dev.stator.model.history.HistoryRecord.NodeStep;
import dev.stator.model.history.HistoryRecord.RouterCursor;
import dev.stator.model.history.HistoryRecord.TableStep;
import dev.stator.model.history.HistoryRecord.TableStepsDropped;
import dev.stator.model.history.HistoryRecord.TrafficStep;
import dev.stator.model.history.HistoryRecord.UsageStep;
import dev.stator.model.history.LoadPeriod;
import dev.stator.model.history.NodeSeries;
import dev.stator.model.history.RangeLoad;
import dev.stator.model.history.RecentThrottles;
import dev.stator.model.history.TableSeries;
import dev.stator.model.history.TimeSeries;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.UsageKey;
import dev.stator.model.table.IndexSchema;
import dev.stator.proto.node.LatencyReport;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One member's copy of the last hour's load: traffic, usage by table and index, the nodes' load and
 * the heat map. It also has the timeline of events. It uses at most about a fifth of the heap.
 * Thread-safe.
 *
 * <p>Each router's position is a record like the others, so it is copied together with the counts
 * that it covers. A new leader therefore knows which reports it lacks, and counts none twice.
 */
public final class LoadHistory {
  static final long PERIOD_MILLIS = Duration.ofHours(1).toMillis();

  private static final long STEP_MILLIS = TrafficReport.STEP_MILLIS;
  private static final long USAGE_BYTES_MAX = 64 << 20;
  private static final long USAGE_STEP_BYTES_MAX = 32 << 20;
  private static final long KEY_PEAK_BYTES_MAX = 16 << 20;
  private static final long FRAME_BYTES_MAX = 48 << 20;
  private static final long TABLE_STEP_BYTES_MAX = 32 << 20;
  private static final long NODE_STEP_BYTES_MAX = 16 << 20;
  private static final long SMALL_RECORD_BYTES_MAX = 512 << 10;
  private static final long PAGE_BYTES_MAX = 1 << 20;
  private static final int USAGE_PAGE_SIZE_MAX = 10_000;
  private static final int RANGE_KEYS_PER_KIND_MAX = 10;
  private static final long RANGE_KEY_BYTES_MAX = 256 << 10;
  private static final long ROUTER_SILENCE_MILLIS = 3 * STEP_MILLIS;

  /** The frames of a key's peak end a second ago on average, so their middle is this old. */
  private static final long KEY_PEAK_AGE_MILLIS = 4_000;

  private final Supplier<ClusterImage> map;
  private final InstantSource clock;
  private final long source = ThreadLocalRandom.current().nextLong();
  private final ProvisionedCapacity provisioned = new ProvisionedCapacity();
  private final RecordLog log = new RecordLog();
  private final TrafficSteps traffic = new TrafficSteps(log);
  private final UsagePeriods usage;
  private final UsageSteps usageSteps;
  private final KeyPeaks keyPeaks;
  private final HeatFrames frames;
  private final TableSteps tableSteps;
  private final NodeSteps nodeSteps;
  private final Timeline timeline = new Timeline(log);
  private TableLookup lookup = TableLookup.of(ClusterImage.EMPTY);

  public LoadHistory(Supplier<ClusterImage> map, InstantSource clock, long heapBytes) {
    this.map = map;
    this.clock = clock;
    this.usage = new UsagePeriods(log, this::tables, Math.min(heapBytes / 16, USAGE_BYTES_MAX));
    this.usageSteps = new UsageSteps(log, Math.min(heapBytes / 48, USAGE_STEP_BYTES_MAX));
    this.keyPeaks = new KeyPeaks(log, Math.min(heapBytes / 48, KEY_PEAK_BYTES_MAX));
    this.frames = new HeatFrames(log, Math.min(heapBytes / 20, FRAME_BYTES_MAX));
    this.tableSteps = new TableSteps(log, traffic, Math.min(heapBytes / 32, TABLE_STEP_BYTES_MAX));
    this.nodeSteps = new NodeSteps(log, Math.min(heapBytes / 64, NODE_STEP_BYTES_MAX));
  }

  synchronized TableLookup tables() {
    lookup = lookup.updated(map.get());
    return lookup;
  }

  /** Adds the reports that are new, and returns the last sequence number that it now has, or 0. */
  public long accept(TrafficReport.Batch batch) {
    long now = clock.millis();
    long skewMillis = Math.round((double) (now - batch.sentMillis()) / STEP_MILLIS) * STEP_MILLIS;
    var units = provisioned.of(map.get());
    synchronized (this) {
      usage.begin(now);
      var cursor = log.cursor(batch.routerId());
      long sequence = cursor == null ? 0 : cursor.sequence();
      if (sequence < batch.after()) {
        return sequence;
      }
      for (var report : batch.reports()) {
        long start = report.startMillis() / STEP_MILLIS * STEP_MILLIS + skewMillis;
        if (report.sequence() <= sequence) {
          continue;
        }
        boolean inPeriod = start > now - PERIOD_MILLIS && start <= now;
        if (inPeriod) {
          traffic.add(start, report.traffic(), units);
          var moved = report.movedTo(start);
          usage.add(moved, start, now);
          usageSteps.add(moved.usage(), start);
          tableSteps.add(report, start, now);
        }
        if (!inPeriod || report.sequence() > sequence + 1) {
          usage.missingUntil(Math.min(start + STEP_MILLIS, now));
        }
        sequence = report.sequence();
      }
      log.put(new RouterCursor(batch.routerId(), sequence, now));
      limit(now);
      return sequence;
    }
  }

  /** Records the current load by key, unless the latest frame exists or there is no report. */
  synchronized void recordHeat(Supplier<@Nullable KeyLoad> current) {
    long now = clock.millis();
    usage.begin(now);
    var load = frames.isCurrent(now) ? null : current.get();
    if (load != null) {
      frames.add(load, tables(), now);
      keyPeaks.add(frames.latest(KeyPeaks.FRAMES, now), now - KEY_PEAK_AGE_MILLIS);
      limit(now);
    }
  }

  /** Records the splits, merges and new global indexes between two maps. */
  synchronized void recordChanges(ClusterImage before, ClusterImage after) {
    long now = clock.millis();
    MapDifference.boundaries(before, after, now).forEach(log::put);
    MapDifference.addedIndexes(before, after).forEach(key -> log.put(new IndexAdded(key, now)));
    limit(now);
  }

  /** Adds events to the timeline, except those that it has. */
  public synchronized void recordEvents(List<ClusterEvent> events) {
    events.forEach(event -> log.put(new Event(event)));
    timeline.limit();
  }

  /** See {@link RecordLog#timelineChanges}. */
  synchronized long timelineChanges() {
    return log.timelineChanges();
  }

  /** Returns the records that must survive a restart. */
  synchronized List<HistoryRecord> timelineRecords() {
    return Stream.<HistoryRecord>concat(log.all(Event.class), log.all(NodeStatus.class)).toList();
  }

  /** Adds records from this member's file, or another member's events. */
  synchronized void addTimelineRecords(List<HistoryRecord> records) {
    records.forEach(log::put);
    timeline.limit();
  }

  /** Records one measurement of the nodes' load. */
  public synchronized void recordNodeLoad(
      ClusterHeat heat, Function<String, LatencyReport> latencies) {
    nodeSteps.add(heat, latencies, clock.millis());
    nodeSteps.limit();
  }

  /** Records a node's status together with the events that explain its change. */
  public synchronized void recordNodeStatus(NodeStatus status, List<ClusterEvent> events) {
    recordEvents(events);
    log.put(status);
  }

  public synchronized @Nullable NodeStatus nodeStatus(String nodeId) {
    return log.nodeStatus(nodeId);
  }

  private void limit(long nowMillis) {
    tableSteps.limit(nowMillis);
    nodeSteps.limit();
    timeline.limit();
    log.limit(NodeStatus.class, SMALL_RECORD_BYTES_MAX);
    usage.limit(nowMillis);
    usageSteps.limit();
    keyPeaks.limit();
    frames.limit();
    log.limit(BoundaryChange.class, SMALL_RECORD_BYTES_MAX);
    log.limit(IndexAdded.class, SMALL_RECORD_BYTES_MAX);
    log.limit(RouterCursor.class, SMALL_RECORD_BYTES_MAX);
  }

  /** Removes the records of tables that are not in the map, which must be as new as the records. */
  synchronized void removeDeletedTables() {
    usage.removeDeleted();
    var tables = tables();
    log.removeIf(TableStep.class, step -> tables.table(step.key().tableId()) == null);
  }

  /** Removes old records, and those from a clock that was ahead. */
  synchronized void expire() {
    long now = clock.millis();
    long oldest = now - PERIOD_MILLIS - Duration.ofMinutes(1).toMillis();
    long newest = now + Duration.ofMinutes(1).toMillis();
    log.removeIf(
        TrafficStep.class, step -> step.startMillis() < oldest || step.startMillis() > newest);
    log.removeIf(
        BoundaryChange.class, change -> change.millis() < oldest || change.millis() > newest);
    log.removeIf(
        UsageStep.class, step -> step.startMillis() < oldest || step.startMillis() > newest);
    log.removeIf(
        KeyPeakStep.class, step -> step.startMillis() < oldest || step.startMillis() > newest);
    log.removeIf(RouterCursor.class, cursor -> cursor.millis() < oldest);
    log.removeIf(
        NodeStep.class, step -> step.startMillis() < oldest || step.startMillis() > newest);
    log.removeIf(TableStepsDropped.class, dropped -> dropped.millis() > newest);
    tableSteps.expire(now);
    timeline.expire(now);
    frames.expire(now);
    usage.expire(now);
  }

  /** Returns the next records for a member that copies this history. */
  public synchronized HistoryPage changesAfter(HistoryPage.Cursor cursor) {
    usage.begin(clock.millis());
    return pageAfter(cursor, HistoryRecord.class);
  }

  /** Returns the next events for a leader that collects them. */
  public synchronized HistoryPage eventsAfter(HistoryPage.Cursor cursor) {
    return pageAfter(cursor, Event.class);
  }

  private HistoryPage pageAfter(HistoryPage.Cursor cursor, Class<? extends HistoryRecord> type) {
    long revision = cursor.source() == source ? cursor.revision() : 0;
    var changed = log.after(revision).iterator();
    var records = new ArrayList<HistoryRecord>();
    for (long bytes = 0; bytes < PAGE_BYTES_MAX && changed.hasNext(); ) {
      var entry = changed.next();
      if (type.isInstance(entry.record())) {
        records.add(entry.record());
        bytes += entry.bytes();
      }
      revision = entry.revision();
    }
    return new HistoryPage(
        records,
        new HistoryPage.Cursor(source, revision),
        changed.hasNext(),
        usage.sinceMillis(),
        usage.droppedMillis(),
        map.get().version());
  }

  /**
   * Returns false, and copies nothing, if the page is from this history. A member's call reaches
   * itself if it is elected while the call is retried.
   */
  synchronized boolean copy(HistoryPage page) {
    if (page.next().source() == source) {
      return false;
    }
    usage.follow(page);
    page.records().forEach(log::put);
    limit(clock.millis());
    return true;
  }

  public synchronized TimeSeries series(long periodMillis) {
    return traffic.series(Math.clamp(periodMillis, 1, PERIOD_MILLIS), clock.millis());
  }

  /** Returns the series of a table or index, and the totals of the table and all its indexes. */
  public synchronized TableSeries tableSeries(UsageKey key, long periodMillis) {
    var table = tables().table(key.tableId());
    var indexes =
        table == null
            ? List.<String>of()
            : table.schema().indexes().stream().map(IndexSchema::name).toList();
    return tableSteps.series(
        key, indexes, Math.clamp(periodMillis, 1, PERIOD_MILLIS), clock.millis());
  }

  public synchronized RecentThrottles recentThrottles() {
    return tableSteps.recentThrottles(clock.millis());
  }

  public synchronized NodeSeries nodeSeries(String nodeId, long periodMillis) {
    var status = log.nodeStatus(nodeId);
    return new NodeSeries(
        nodeSteps.series(nodeId, Math.clamp(periodMillis, 1, PERIOD_MILLIS), clock.millis()),
        status == null ? null : status.process());
  }

  /**
   * Returns the events of the timeline, newest first.
   *
   * @param nodeId the storage node that they must concern, or empty
   * @param tableId the table that they must concern, or 0
   */
  public synchronized List<ClusterEvent> events(String nodeId, int tableId) {
    return timeline.newestFirst(nodeId, tableId);
  }

  /** Finds the period that a query selects. */
  public synchronized LoadPeriod loadPeriod(LoadPeriod.Query query) {
    long now = clock.millis();
    usage.begin(now);
    long reported = (now - SeriesWindow.ARRIVAL_MILLIS) / STEP_MILLIS * STEP_MILLIS;
    var kept = new TimeSpan(usage.keptSinceMillis(now), reported);
    var tables = tables();
    IntPredicate selected = tableId -> query.tableId() == 0 || query.tableId() == tableId;
    var steps =
        usageSteps.loads(
            key -> selected.test(key.tableId()) && UsagePeriods.exists(tables, key), kept);
    var span = PeriodFinder.find(query, steps, kept);
    long wanted = query.toMillis() == 0 ? now : Math.min(query.toMillis(), now);
    long complete = Math.ceilDiv(wanted, STEP_MILLIS) * STEP_MILLIS + SeriesWindow.ARRIVAL_MILLIS;
    return new LoadPeriod(
        span,
        kept,
        Math.max(0, complete - now),
        PeriodFinder.shareOutside(steps, span),
        log.all(RouterCursor.class)
            .anyMatch(cursor ->
                cursor.millis() < now - ROUTER_SILENCE_MILLIS
                    && cursor.millis() > span.startMillis() - STEP_MILLIS
                    && cursor.millis() < span.endMillis() + STEP_MILLIS),
        keyPeaks.during(
            span,
            key -> selected.test(key.tableId()) && tables.table(key.id()) != null,
            PAGE_BYTES_MAX));
  }

  /**
   * Returns the usage of the first {@code limit} tables and indexes after a key.
   *
   * @param recent the recent period, or null for the last hour
   */
  public synchronized ClusterUsage usage(
      @Nullable TimeSpan recent, @Nullable UsageKey after, int limit) {
    long now = clock.millis();
    usage.begin(now);
    return usage.page(
        recent == null ? usage.lastHour(now) : usageSteps.during(recent),
        recent == null ? usage.keptSinceMillis(now) : recent.startMillis(),
        after,
        Math.clamp(limit, 1, USAGE_PAGE_SIZE_MAX),
        now);
  }

  /**
   * Returns the heat map of a recent period.
   *
   * @param tableId the table to show with its global indexes, or 0 for the busiest ones
   */
  public HeatGrid heatGrid(long periodMillis, HeatGrid.Metric metric, int tableId, int rows) {
    HeatFrames.Columns columns;
    synchronized (this) {
      columns = frames.columns(Math.clamp(periodMillis, 1, PERIOD_MILLIS), clock.millis());
    }
    var tables = tables();
    var only = tables.table(tableId);
    if (tableId != 0 && only == null) {
      throw new IllegalArgumentException("The table no longer exists.");
    }
    var raster = new HeatRaster(columns, tables, only, rows);
    return new HeatGrid(
        columns.startMillis(),
        columns.stepMillis(),
        raster.sections(),
        columns.frames().stream().map(each -> raster.column(each, metric)).toList(),
        changesSince(columns.startMillis()),
        hottestKeys(columns, raster.sections(), metric));
  }

  private synchronized List<HotKey> hottestKeys(
      HeatFrames.Columns columns, List<HeatGrid.Section> sections, HeatGrid.Metric metric) {
    var kind = HotKey.Kind.of(metric == HeatGrid.Metric.THROTTLED, true);
    var ids = sections.stream().map(HeatGrid.Section::id).collect(Collectors.toSet());
    long end = columns.startMillis() + columns.frames().size() * columns.stepMillis();
    return keyPeaks.during(
        new TimeSpan(columns.startMillis(), end),
        key -> key.kind() == kind && ids.contains(key.id()),
        RANGE_KEY_BYTES_MAX);
  }

  /** Returns the load of a range of positions in a table or global index during a period. */
  public synchronized RangeLoad rangeLoad(
      int id, int from, int to, long startMillis, long endMillis) {
    long now = clock.millis();
    var loads =
        frames.during(
            Math.clamp(startMillis, now - 2 * PERIOD_MILLIS, now), Math.clamp(endMillis, 0, now));
    var sum = new KeyBand(id, from, to, 0, 0, 0);
    for (var load : loads) {
      for (var band : load.bands()) {
        sum = band.id() == id ? sum.plus(band, band.shareIn(from, to) / loads.size()) : sum;
      }
    }
    var keys =
        HeatFrames.meanKeys(loads).stream()
            .filter(key ->
                key.id() == id
                    && KeyPositions.of(key.key()) >= from
                    && KeyPositions.of(key.key()) < to)
            .toList();
    return new RangeLoad(
        !loads.isEmpty(),
        sum,
        HotKey.bounded(keys, RANGE_KEYS_PER_KIND_MAX, RANGE_KEY_BYTES_MAX),
        changesSince(endMillis));
  }

  private synchronized List<BoundaryChange> changesSince(long millis) {
    return log.all(BoundaryChange.class)
        .filter(change -> change.millis() >= millis)
        .sorted(Comparator.comparingLong(BoundaryChange::millis))
        .toList();
  }

  /** Returns the estimated heap of all records. */
  synchronized long heapBytes() {
    return log.bytes();
  }
}
