package dev.stator.archive.cut;

import dev.stator.archive.file.FileRef;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the key ranges of a snapshot's parts.
 *
 * <p>A file that spans the boundary between two parts is read by both, and a change file usually
 * spans a whole partition. With fixed-size parts, the work would grow with the square of the data.
 * A boundary is therefore placed only where the files that span it cost at most twice as much as
 * the files that ended since the previous boundary. Each file ends once, so all parts together read
 * at most three times the snapshot.
 */
final class PartPlanner {
  /** The cost of opening an object, as a number of bytes. */
  static final long OPEN_COST = 32 << 10;

  private static final int SHARED_COST_RATIO_MAX = 2;

  /** No boundary is placed where the entries of the files that span it exceed this much memory. */
  private static final long OPEN_HEAP_BYTES_MAX = 24 << 20;

  private static final Comparator<Input> BY_END =
      Comparator.comparing(
          (Input input) -> input.range().end(), Comparator.nullsLast(Comparator.naturalOrder()));

  private PartPlanner() {}

  /**
   * @param chunk null for a change file
   */
  private record Input(KeyRange range, FileRef file, Base.@Nullable Chunk chunk) {
    void addTo(PartWriter parts) throws IOException {
      if (chunk == null) {
        parts.add(file);
      } else {
        parts.add(chunk);
      }
    }
  }

  static long cost(Snapshot snapshot) {
    return snapshot.bytes() + OPEN_COST * snapshot.fileCount();
  }

  private static long cost(Input input) {
    return input.file().bytes() + OPEN_COST;
  }

  /** Holds only the files that span the current key. */
  static void divide(
      ChunkCursor chunks, ChangeListCursor changes, KeyRange range, long partCost, PartWriter parts)
      throws IOException {
    var inputs = new Inputs(chunks, changes, range);
    var open = new PriorityQueue<>(BY_END);
    var partStart = range.start();
    var previousStart = Bytes.EMPTY;
    // Of the files that have left the queue, the one that ends last. A boundary must be after it.
    Input removed = null;
    long openCost = 0;
    long openHeapBytes = 0;
    long endedCost = 0;
    for (var input = inputs.next(); input != null; input = inputs.next()) {
      var start = input.range().start();
      while (!open.isEmpty()
          && (!open.element().range().contains(start) || openHeapBytes > OPEN_HEAP_BYTES_MAX)) {
        var first = open.remove();
        openCost -= cost(first);
        openHeapBytes -= first.file().heapBytes();
        endedCost += cost(first);
        removed = removed == null || BY_END.compare(first, removed) > 0 ? first : removed;
      }
      if (!start.equals(previousStart)
          && (removed == null || !removed.range().contains(start))
          && endedCost >= partCost
          && openCost <= SHARED_COST_RATIO_MAX * endedCost) {
        parts.endPart(new KeyRange(partStart, start));
        for (var shared : open) {
          shared.addTo(parts);
        }
        partStart = start;
        endedCost = 0;
      }
      input.addTo(parts);
      open.add(input);
      openCost += cost(input);
      openHeapBytes += input.file().heapBytes();
      previousStart = start;
    }
    parts.endPart(new KeyRange(partStart, range.end()));
  }

  /** Merges the chunks and the change files by their first keys. */
  private static final class Inputs {
    private final ChunkCursor chunks;
    private final ChangeListCursor changes;
    private final KeyRange range;
    private Base.@Nullable Chunk nextChunk;
    private @Nullable Input nextChange;

    Inputs(ChunkCursor chunks, ChangeListCursor changes, KeyRange range) throws IOException {
      this.chunks = chunks;
      this.changes = changes;
      this.range = range;
      this.nextChunk = chunks.next();
      this.nextChange = readChange();
    }

    @Nullable Input next() throws IOException {
      var chunk = nextChunk;
      var change = nextChange;
      if (chunk == null
          || (change != null && change.range().start().compareTo(chunk.range().start()) < 0)) {
        nextChange = readChange();
        return change;
      }
      nextChunk = chunks.next();
      return new Input(chunk.range(), chunk.file(), chunk);
    }

    private @Nullable Input readChange() throws IOException {
      for (var file = changes.next(); file != null; file = changes.next()) {
        var afterLast =
            Bytes.wrap(Arrays.copyOf(file.lastKey().toArray(), file.lastKey().length() + 1));
        var keys = new KeyRange(file.firstKey(), afterLast);
        if (keys.overlaps(range)) {
          return new Input(keys, file, null);
        }
      }
      return null;
    }
  }
}
