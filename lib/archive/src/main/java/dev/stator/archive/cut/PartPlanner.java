package dev.stator.archive.cut;

import dev.stator.archive.file.FileRef;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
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

  private PartPlanner() {}

  /** A range and the files that can have keys in it. */
  record Group(KeyRange range, List<Base.Chunk> chunks, List<FileRef> changes) {}

  /**
   * @param chunk null for a change file
   */
  private record Input(KeyRange range, FileRef file, Base.@Nullable Chunk chunk) {}

  static long cost(Snapshot snapshot) {
    return snapshot.bytes()
        + OPEN_COST * (snapshot.base().chunkCount() + snapshot.changes().size());
  }

  private static long cost(Input input) {
    return input.file().bytes() + OPEN_COST;
  }

  /** Receives the groups in key order. */
  interface GroupSink {
    void accept(Group group) throws IOException;
  }

  /** Holds the chunks of only one group at a time. */
  static void divide(
      ChunkCursor chunks, List<FileRef> changes, KeyRange range, long partCost, GroupSink groups)
      throws IOException {
    var inputs = new Inputs(chunks, changes, range);
    var members = new ArrayList<Input>();
    var open =
        new PriorityQueue<Input>(
            Comparator.comparing(
                (Input input) -> input.range().end(),
                Comparator.nullsLast(Comparator.naturalOrder())));
    var groupStart = range.start();
    var previousStart = Bytes.EMPTY;
    long openCost = 0;
    long endedCost = 0;
    for (var input = inputs.next(); input != null; input = inputs.next()) {
      var start = input.range().start();
      while (!open.isEmpty() && !open.element().range().contains(start)) {
        long cost = cost(open.remove());
        openCost -= cost;
        endedCost += cost;
      }
      if (!start.equals(previousStart)
          && endedCost >= partCost
          && openCost <= SHARED_COST_RATIO_MAX * endedCost) {
        groups.accept(group(new KeyRange(groupStart, start), members));
        members = new ArrayList<>(open);
        groupStart = start;
        endedCost = 0;
      }
      members.add(input);
      open.add(input);
      openCost += cost(input);
      previousStart = start;
    }
    groups.accept(group(new KeyRange(groupStart, range.end()), members));
  }

  /** Merges the chunks and the change files by their first keys. */
  private static final class Inputs {
    private final ChunkCursor chunks;
    private final Deque<Input> changes = new ArrayDeque<>();
    private Base.@Nullable Chunk nextChunk;

    Inputs(ChunkCursor chunks, List<FileRef> files, KeyRange range) throws IOException {
      this.chunks = chunks;
      this.nextChunk = chunks.next();
      for (var file : files.stream().sorted(Comparator.comparing(FileRef::firstKey)).toList()) {
        var afterLast =
            Bytes.wrap(Arrays.copyOf(file.lastKey().toArray(), file.lastKey().length() + 1));
        var keys = new KeyRange(file.firstKey(), afterLast);
        if (keys.overlaps(range)) {
          changes.add(new Input(keys, file, null));
        }
      }
    }

    @Nullable Input next() throws IOException {
      var chunk = nextChunk;
      var change = changes.peek();
      if (chunk == null
          || (change != null && change.range().start().compareTo(chunk.range().start()) < 0)) {
        return changes.poll();
      }
      nextChunk = chunks.next();
      return new Input(chunk.range(), chunk.file(), chunk);
    }
  }

  private static Group group(KeyRange range, List<Input> members) {
    return new Group(
        range,
        members.stream().map(Input::chunk).filter(Objects::nonNull).toList(),
        members.stream().filter(input -> input.chunk() == null).map(Input::file).toList());
  }
}
