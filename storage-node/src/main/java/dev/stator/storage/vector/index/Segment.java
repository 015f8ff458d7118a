package dev.stator.storage.vector.index;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable part of an index.
 *
 * @param items its entries that have not been deleted or replaced
 * @param deleted its other entries
 * @param hasGraph false for a flat segment, which is always searched exactly
 * @param unchecked whether it has a graph of an earlier release, whose recall is unknown
 */
public record Segment(String name, int items, int deleted, boolean hasGraph, boolean unchecked) {
  /** Segments to be rewritten as one, which gets a graph if {@code buildsGraph}. */
  public record Merge(List<Segment> segments, boolean buildsGraph) {
    public long items() {
      return segments.stream().mapToLong(Segment::items).sum();
    }
  }

  /** Chooses a merge. */
  public interface Planner {
    /**
     * Returns null if no merge is needed. Must not block.
     *
     * @param segments those that are not being merged
     */
    @Nullable Merge plan(List<Segment> segments);
  }
}
