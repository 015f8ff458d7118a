package dev.stator.model.cluster;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The partitions of a cluster map, by start key and by ID. Immutable: a change takes logarithmic
 * time and returns a map that shares almost all of its memory with this one.
 */
public final class PartitionMap {
  public static final PartitionMap EMPTY = copyOf(new TreeMap<>());

  private final TreePMap<Bytes, PartitionRecord> byStart;

  /**
   * The records that have an ID, followed by those that adopted it. There can be several, because
   * {@link #overlay} divides records.
   */
  private final TreePMap<Long, List<PartitionRecord>> byId;

  /** Shared by consecutive versions until a key loses its record or its range epoch decreases. */
  private final Object lineage;

  private PartitionMap(
      TreePMap<Bytes, PartitionRecord> byStart,
      TreePMap<Long, List<PartitionRecord>> byId,
      Object lineage) {
    this.byStart = byStart;
    this.byId = byId;
    this.lineage = lineage;
  }

  static PartitionMap copyOf(NavigableMap<Bytes, PartitionRecord> byStart) {
    var byId = new TreeMap<Long, List<PartitionRecord>>();
    for (var record : byStart.values()) {
      for (var id : ids(record)) {
        byId.put(id, inserted(id, byId.get(id), record));
      }
    }
    return new PartitionMap(
        TreePMap.fromSortedMap(byStart), TreePMap.fromSortedMap(byId), new Object());
  }

  public NavigableMap<Bytes, PartitionRecord> byStart() {
    return byStart;
  }

  @Nullable PartitionRecord partitionOrSurvivor(long partitionId) {
    var records = byId.get(partitionId);
    return records == null ? null : records.getFirst();
  }

  /** Returns the partitions that hold keys of a range, in key order. */
  public List<PartitionRecord> overlapping(KeyRange range) {
    return range.overlapping(byStart, PartitionRecord::range);
  }

  /**
   * Whether no record of an earlier version of this map is newer than this version. Takes constant
   * time, and returns false if this version was not derived from the earlier one by deltas.
   */
  public boolean supersedes(PartitionMap earlier) {
    return lineage.equals(earlier.lineage);
  }

  /** Returns the next version. A changed record replaces those with its ID or its start key. */
  PartitionMap apply(Collection<PartitionRecord> changed, Collection<Long> removed) {
    var replacedIds = new ArrayList<>(removed);
    changed.forEach(record -> replacedIds.add(record.partitionId()));
    var replaced = new ArrayList<PartitionRecord>();
    var next = this;
    for (long id : replacedIds) {
      for (var record : next.byId.getOrDefault(id, List.of())) {
        if (record.partitionId() == id) {
          replaced.add(record);
          next = next.without(record);
        }
      }
    }
    for (var record : changed) {
      var sameStart = next.byStart.get(record.start());
      if (sameStart != null) {
        replaced.add(sameStart);
      }
      next = next.with(record);
    }
    return replaced.stream().anyMatch(next::isOlderThan)
        ? new PartitionMap(next.byStart, next.byId, new Object())
        : next;
  }

  /** Whether {@link #overlay} would assign any key to the record. */
  public boolean isOlderThan(PartitionRecord record) {
    return !record.equals(byStart.get(record.start())) && !rangesOlderThan(record).isEmpty();
  }

  /**
   * Assigns to a record those keys of its range that have no record with an equal or higher range
   * epoch.
   */
  public PartitionMap overlay(PartitionRecord record) {
    var next = this;
    for (var keys : rangesOlderThan(record)) {
      for (var older : next.overlapping(keys)) {
        next = next.without(older);
        for (var rest : older.range().minus(keys)) {
          next = next.with(older.within(rest));
        }
      }
      next = next.with(record.within(keys));
    }
    return new PartitionMap(next.byStart, next.byId, new Object());
  }

  private List<KeyRange> rangesOlderThan(PartitionRecord record) {
    var ranges = List.of(record.range());
    for (var other : overlapping(record.range())) {
      if (other.rangeEpoch() >= record.rangeEpoch()) {
        ranges = ranges.stream().flatMap(keys -> keys.minus(other.range()).stream()).toList();
      }
    }
    return ranges;
  }

  private PartitionMap with(PartitionRecord record) {
    var sameStart = byStart.get(record.start());
    var index = sameStart == null ? byId : without(sameStart).byId;
    for (var id : ids(record)) {
      index = index.plus(id, inserted(id, index.get(id), record));
    }
    return new PartitionMap(byStart.plus(record.start(), record), index, lineage);
  }

  private PartitionMap without(PartitionRecord record) {
    var index = byId;
    for (var id : ids(record)) {
      var others = new ArrayList<>(index.getOrDefault(id, List.of()));
      others.remove(record);
      index = others.isEmpty() ? index.minus(id) : index.plus(id, List.copyOf(others));
    }
    return new PartitionMap(byStart.minus(record.start()), index, lineage);
  }

  private static List<Long> ids(PartitionRecord record) {
    var ids = new ArrayList<>(record.adopted());
    ids.add(record.partitionId());
    return ids;
  }

  private static List<PartitionRecord> inserted(
      long id, @Nullable List<PartitionRecord> records, PartitionRecord record) {
    if (records == null) {
      return List.of(record);
    }
    return Stream.concat(records.stream(), Stream.of(record))
        .sorted(
            Comparator.comparing((PartitionRecord each) -> each.partitionId() != id)
                .thenComparing(PartitionRecord::start))
        .toList();
  }
}
