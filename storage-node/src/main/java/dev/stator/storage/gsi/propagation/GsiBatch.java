package dev.stator.storage.gsi.propagation;

import dev.stator.model.Bytes;
import dev.stator.model.key.Keyspace;
import dev.stator.proto.log.LogCommand.IndexRowChange;
import dev.stator.storage.gsi.GsiChange;
import dev.stator.storage.gsi.GsiQueueKey;
import dev.stator.storage.read.PartitionReader;
import dev.stator.storage.row.StoredRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queued index changes that are sent together, in log order. */
public final class GsiBatch {

  private static final int BYTES_MAX = 512 << 10;

  private final List<GsiChange> changes = new ArrayList<>();
  private GsiQueueKey last = GsiQueueKey.NONE;
  private int bytes;
  private final Set<Integer> deferredSlices;

  private final int changesMax;

  /**
   * @param deferredSlices the slices whose changes count as part of the batch, but are not sent
   */
  public GsiBatch(Set<Integer> deferredSlices, int changesMax) {
    this.changesMax = changesMax;
    this.deferredSlices = deferredSlices;
  }

  /**
   * A change of one index row.
   *
   * @param baseRow the key of the item
   */
  public record Row(Bytes baseRow, IndexRowChange change) {
    public static final Comparator<Row> LOG_ORDER =
        Comparator.comparingLong(row -> row.change().stamp());
  }

  /** Whether the batch has reached a limit, so that the queue may have more changes. */
  boolean isFull() {
    return changes.size() >= changesMax || bytes >= BYTES_MAX;
  }

  /** Adds a change. Returns false if the batch is now full. */
  public boolean take(GsiQueueKey key, byte[] change) {
    changes.add(GsiChange.decode(change));
    last = key;
    bytes += change.length;
    return !isFull();
  }

  int bytes() {
    return bytes;
  }

  public boolean isEmpty() {
    return changes.isEmpty();
  }

  public GsiQueueKey last() {
    return last;
  }

  /** Returns the oldest change that is sent, or null if there is none. */
  @Nullable GsiChange firstSent() {
    return sent().findFirst().orElse(null);
  }

  /** Returns the changes outside the deferred slices. */
  Stream<GsiChange> sent() {
    return changes.stream().filter(change -> !deferredSlices.contains(change.sliceId()));
  }

  /** Returns the changes of the deferred slices and of those with unacknowledged rows, by slice. */
  public NavigableMap<Integer, List<GsiChange>> toDefer(List<Row> unacknowledged) {
    var bySlice = new TreeMap<Integer, List<GsiChange>>();
    if (deferredSlices.isEmpty() && unacknowledged.isEmpty()) {
      return bySlice;
    }
    var stalled =
        unacknowledged.stream()
            .map(row -> Keyspace.sliceId(row.baseRow()))
            .collect(Collectors.toSet());
    for (var change : changes) {
      if (deferredSlices.contains(change.sliceId()) || stalled.contains(change.sliceId())) {
        bySlice.computeIfAbsent(change.sliceId(), _ -> new ArrayList<>()).add(change);
      }
    }
    return bySlice;
  }

  public long lastStamp() {
    return changes.getLast().stamp();
  }

  /** Returns the partition's clock at each change outside the given slices. */
  LongStream stampsExcept(Set<Integer> slices) {
    return changes.stream()
        .filter(change -> !slices.contains(change.sliceId()))
        .mapToLong(GsiChange::stamp);
  }

  /** Returns the rows that a partition must send: those of its own items, in indexes that exist. */
  public static List<Row> toSend(List<Row> rows, StoredRange range, PartitionReader reader) {
    return rows.stream()
        .filter(row ->
            range.contains(row.baseRow()) && reader.knowsIndexOf(row.baseRow(), row.change().key()))
        .toList();
  }

  public List<Row> rows() {
    var rows = new ArrayList<Row>();
    for (var change : changes) {
      if (deferredSlices.contains(change.sliceId())) {
        continue;
      }
      for (var row : change.rows()) {
        var kept = row.kept();
        rows.add(
            new Row(
                change.baseRow(),
                new IndexRowChange(
                    row.key(),
                    change.stamp(),
                    change.version(),
                    kept == null ? null : kept.item(),
                    kept == null ? 0 : kept.size())));
      }
    }
    return rows;
  }
}
