package dev.stator.control.placement.history;

import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.history.HistoryRecord;
import dev.stator.model.history.HistoryRecord.BoundaryChange;
import dev.stator.model.history.HistoryRecord.Event;
import dev.stator.model.history.HistoryRecord.HeatFrame;
import dev.stator.model.history.HistoryRecord.IndexAdded;
import dev.stator.model.history.HistoryRecord.KeyPeakStep;
import dev.stator.model.history.HistoryRecord.NodeStatus;
import dev.stator.model.history.HistoryRecord.NodeStep;
import dev.stator.model.history.HistoryRecord.RouterCursor;
import dev.stator.model.history.HistoryRecord.TableStep;
import dev.stator.model.history.HistoryRecord.TableStepsDropped;
import dev.stator.model.history.HistoryRecord.TrafficStep;
import dev.stator.model.history.HistoryRecord.UsagePeriod;
import dev.stator.model.history.HistoryRecord.UsageStep;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.UsageKey;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the latest version of each record, in the order of their last change, and counts their
 * memory. A member that copies it needs only the last revision that it has seen. Removals are not
 * copied: each member applies the limits itself. Not thread-safe.
 */
final class RecordLog {
  static final int ENTRY_BYTES = 144;

  private record Id(Class<?> type, Object subject, long number) {}

  record Entry(long revision, HistoryRecord record, long bytes) {}

  private final LinkedHashMap<Id, Entry> entries = new LinkedHashMap<>();
  private final Map<Class<?>, Long> bytesByType = new HashMap<>();
  private long revision;
  private long timelineChanges;

  private static Id idOf(HistoryRecord record) {
    var type = record.getClass();
    return switch (record) {
      case TrafficStep step -> new Id(type, "", step.startMillis());
      case HeatFrame frame -> new Id(type, frame.lengthMillis(), frame.startMillis());
      case BoundaryChange change -> new Id(type, change.split(), change.rightId());
      case UsagePeriod period -> new Id(type, period.key(), period.startMillis());
      case UsageStep step -> new Id(type, "", step.startMillis());
      case KeyPeakStep step -> new Id(type, "", step.startMillis());
      case IndexAdded added -> new Id(type, added.key(), 0);
      case RouterCursor cursor -> new Id(type, cursor.routerId(), 0);
      case TableStep step ->
          new Id(type, List.of(step.key(), step.lengthMillis()), step.startMillis());
      case TableStepsDropped _ -> new Id(type, "", 0);
      case NodeStep step -> new Id(type, step.nodeId(), step.startMillis());
      case NodeStatus status -> new Id(type, status.nodeId(), 0);
      case Event(var event) -> new Id(type, event, 0);
    };
  }

  static long heapBytes(HistoryRecord record) {
    return ENTRY_BYTES
        + switch (record) {
          case TrafficStep _ -> Traffic.HEAP_BYTES;
          case HeatFrame(_, _, var load) ->
              (long) KeyBand.HEAP_BYTES * load.bands().size()
                  + load.hotKeys().stream().mapToLong(HotKey::heapBytes).sum();
          case BoundaryChange change -> 64 + change.key().length();
          case UsagePeriod period -> period.key().heapBytes() + period.usage().heapBytes();
          case UsageStep step ->
              step.byKey().entrySet().stream().mapToLong(UsageSteps::heapBytes).sum();
          case KeyPeakStep step -> step.keys().stream().mapToLong(HotKey::heapBytes).sum();
          case IndexAdded added -> added.key().heapBytes();
          case RouterCursor cursor -> 48 + cursor.routerId().length();
          case TableStep step -> step.key().heapBytes() + step.traffic().heapBytes();
          case TableStepsDropped _ -> 0;
          case NodeStep step -> 112 + 32L * step.sums().size();
          case NodeStatus _ -> 256;
          case Event(var event) -> event.heapBytes();
        };
  }

  /** Adds a record, or replaces the one about the same subject and time. */
  void put(HistoryRecord record) {
    if (record instanceof Event && entries.containsKey(idOf(record))) {
      return; // With a new revision, members would copy it from each other forever.
    }
    if (record instanceof Event || (record instanceof NodeStatus status && isNewProcess(status))) {
      timelineChanges++;
    }
    var entry = new Entry(++revision, record, heapBytes(record));
    var replaced = entries.putLast(idOf(record), entry);
    bytesByType.merge(
        record.getClass(), entry.bytes - (replaced == null ? 0 : replaced.bytes), Long::sum);
  }

  private boolean isNewProcess(NodeStatus status) {
    var known = nodeStatus(status.nodeId());
    var before = known == null ? null : known.process();
    var process = status.process();
    return process != null && (before == null || before.startedMillis() != process.startedMillis());
  }

  /** Counts the new events and node processes. */
  long timelineChanges() {
    return timelineChanges;
  }

  @Nullable TrafficStep step(long startMillis) {
    return get(TrafficStep.class, "", startMillis);
  }

  @Nullable HeatFrame frame(long startMillis, long lengthMillis) {
    return get(HeatFrame.class, lengthMillis, startMillis);
  }

  @Nullable UsagePeriod usage(UsageKey key, long startMillis) {
    return get(UsagePeriod.class, key, startMillis);
  }

  @Nullable UsageStep usageStep(long startMillis) {
    return get(UsageStep.class, "", startMillis);
  }

  @Nullable KeyPeakStep keyPeakStep(long startMillis) {
    return get(KeyPeakStep.class, "", startMillis);
  }

  @Nullable RouterCursor cursor(String routerId) {
    return get(RouterCursor.class, routerId, 0);
  }

  @Nullable TableStep tableStep(UsageKey key, long startMillis, long lengthMillis) {
    return get(TableStep.class, List.of(key, lengthMillis), startMillis);
  }

  @Nullable TableStepsDropped tableStepsDropped() {
    return get(TableStepsDropped.class, "", 0);
  }

  @Nullable NodeStep nodeStep(String nodeId, long startMillis) {
    return get(NodeStep.class, nodeId, startMillis);
  }

  @Nullable NodeStatus nodeStatus(String nodeId) {
    return get(NodeStatus.class, nodeId, 0);
  }

  private <T extends HistoryRecord> @Nullable T get(Class<T> type, Object subject, long number) {
    var entry = entries.get(new Id(type, subject, number));
    return entry == null ? null : type.cast(entry.record);
  }

  <T extends HistoryRecord> Stream<T> all(Class<T> type) {
    return entries.values().stream().map(Entry::record).filter(type::isInstance).map(type::cast);
  }

  long bytes(Class<? extends HistoryRecord> type) {
    return bytesByType.getOrDefault(type, 0L);
  }

  long bytes() {
    return bytesByType.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Tests the records of one type, least recently changed first. */
  <T extends HistoryRecord> void removeIf(Class<T> type, Predicate<T> test) {
    for (var each = entries.values().iterator(); each.hasNext(); ) {
      var entry = each.next();
      if (type.isInstance(entry.record) && test.test(type.cast(entry.record))) {
        each.remove();
        bytesByType.merge(type, -entry.bytes, Long::sum);
      }
    }
  }

  /** Removes the least recently changed records of one type until the rest fit. */
  void limit(Class<? extends HistoryRecord> type, long bytesMax) {
    if (bytes(type) > bytesMax) {
      removeIf(type, _ -> bytes(type) > bytesMax);
    }
  }

  /** Returns the entries that changed after a revision, oldest first. */
  List<Entry> after(long seen) {
    return entries.sequencedValues().reversed().stream()
        .takeWhile(entry -> entry.revision > seen)
        .toList()
        .reversed();
  }
}
