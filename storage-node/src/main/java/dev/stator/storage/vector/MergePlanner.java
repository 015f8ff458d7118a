package dev.stator.storage.vector;

import dev.stator.storage.vector.index.Segment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the segments of an index to merge. Immutable.
 *
 * <p>A search costs about the same for every graph, whatever its size, so there should be few. To
 * copy a node of an existing graph costs a small fraction of inserting one. New vectors are
 * therefore merged into graphs that are up to 16 times as large, which leaves two or three graphs.
 */
final class MergePlanner {
  private static final int SMALL_SEGMENTS_MIN = 6;
  private static final long FLAT_MERGE_BYTES_MAX = 16 << 20;
  private static final int GROWTH = 16;

  /** Without writes, a merge is worth more copying. */
  private static final int IDLE_GROWTH = 128;

  private static final int IDLE_FLAT_ITEMS_MIN = 128;
  private static final Comparator<Segment> SMALLEST_FIRST = Comparator.comparingInt(Segment::items);

  private final int dimensions;
  private final long flatItemsMax;

  /**
   * @param flatItemsMax a larger flat segment might never get a graph, for lack of memory
   */
  MergePlanner(int dimensions, long flatItemsMax) {
    this.dimensions = dimensions;
    this.flatItemsMax = flatItemsMax;
  }

  /** Returns the size from which a graph is searched faster than a flat segment. */
  int graphItemsMin() {
    return Math.clamp((1 << 19) / dimensions, 2048, 4096);
  }

  /** Whether the flat segments have enough entries for a graph. */
  boolean needsGraph(List<Segment> segments) {
    return items(sorted(segments, false)) >= graphItemsMin();
  }

  /** Estimates the size of an entry on disk. */
  long itemBytes() {
    return (long) dimensions * Float.BYTES + 200;
  }

  /** Plans a short merge of flat segments of similar size. */
  Segment.@Nullable Merge small(List<Segment> segments) {
    var flat = sorted(segments, false);
    int count = 0;
    long items = 0;
    for (int i = 0; i < flat.size(); i++) {
      int next = flat.get(i).items();
      if (items + next > flatItemsMax || (items + next) * itemBytes() > FLAT_MERGE_BYTES_MAX) {
        break;
      }
      if (next <= items) {
        count = i + 1;
      }
      items += next;
    }
    return count < SMALL_SEGMENTS_MIN ? null : new Segment.Merge(flat.subList(0, count), false);
  }

  /**
   * Plans a merge that may build a graph.
   *
   * @param itemsMax the largest graph for which there is memory and disk space
   * @param idle whether the index has not changed for some time
   */
  Segment.@Nullable Merge large(List<Segment> segments, long itemsMax, boolean idle) {
    var flat = sorted(segments, false);
    var graphs = sorted(segments, true);
    var chosen = new ArrayList<Segment>();
    long flatItems = items(flat);
    if (flatItems >= (idle && !graphs.isEmpty() ? IDLE_FLAT_ITEMS_MIN : graphItemsMin())) {
      addWhileFitting(chosen, flat.reversed(), itemsMax);
    }
    addWhileFitting(chosen, graphs.stream().filter(MergePlanner::needsRewrite).toList(), itemsMax);
    if (chosen.isEmpty() && idle && graphs.size() > 1) {
      chosen.add(graphs.getFirst());
    }
    for (var graph : graphs) {
      if (!chosen.contains(graph)
          && graph.items() <= items(chosen) * (idle ? IDLE_GROWTH : GROWTH)) {
        addWhileFitting(chosen, List.of(graph), itemsMax);
      }
    }
    boolean buildsGraph = items(chosen) >= graphItemsMin();
    boolean useful =
        chosen.stream().anyMatch(MergePlanner::needsRewrite)
            || (buildsGraph && (chosen.size() > 1 || !chosen.getFirst().hasGraph()));
    if (useful) {
      return new Segment.Merge(chosen, buildsGraph);
    }
    boolean fragmented = flat.size() > 1 || flat.stream().anyMatch(MergePlanner::isSparse);
    return idle && fragmented && flatItems < graphItemsMin()
        ? new Segment.Merge(flat, false)
        : null;
  }

  private static void addWhileFitting(List<Segment> chosen, List<Segment> more, long itemsMax) {
    long items = items(chosen);
    for (var segment : more) {
      if (items + segment.items() <= itemsMax) {
        chosen.add(segment);
        items += segment.items();
      }
    }
  }

  private static boolean needsRewrite(Segment segment) {
    return segment.unchecked() || isSparse(segment);
  }

  /** Whether over a quarter of a segment is deleted. */
  private static boolean isSparse(Segment segment) {
    return segment.deleted() * 3L > segment.items();
  }

  private static List<Segment> sorted(List<Segment> segments, boolean hasGraph) {
    return segments.stream()
        .filter(segment -> segment.hasGraph() == hasGraph)
        .sorted(SMALLEST_FIRST)
        .toList();
  }

  private static long items(List<Segment> segments) {
    return segments.stream().mapToLong(Segment::items).sum();
  }
}
