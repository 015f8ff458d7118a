package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.storage.vector.index.Segment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class MergePlannerTest {
  private final MergePlanner planner = new MergePlanner(128, Long.MAX_VALUE);
  private final List<Segment> segments = new ArrayList<>();
  private int names;
  private long inserted;

  private void add(int items, int deleted, boolean hasGraph) {
    segments.add(new Segment("s" + names++, items, deleted, hasGraph, false));
  }

  /** Runs merges until none is planned. Each one inserts what is not in its largest graph. */
  private void merge(Segment.Planner chosen, long itemsMax) {
    for (int round = 0; round < 100; round++) {
      var merge = chosen.plan(List.copyOf(segments));
      if (merge == null) {
        return;
      }
      assertTrue(merge.items() <= itemsMax || !merge.buildsGraph());
      if (merge.buildsGraph()) {
        var graphs = merge.segments().stream().filter(Segment::hasGraph);
        inserted += merge.items() - graphs.mapToInt(Segment::items).max().orElse(0);
      }
      merge.segments().forEach(segment -> assertTrue(segments.remove(segment)));
      add((int) merge.items(), 0, merge.buildsGraph());
    }
    throw new AssertionError("The merges do not end: " + segments);
  }

  private void writeAMillion(long itemsMax, int segmentsMax) {
    for (int i = 0; i < 10_000; i++) {
      add(100, 0, false);
      merge(planner::small, itemsMax);
      merge(all -> planner.large(all, itemsMax, false), itemsMax);
      assertTrue(segments.size() <= segmentsMax, segments::toString);
    }
    assertTrue(inserted < 3_000_000, "vectors inserted into graphs: " + inserted);
    merge(all -> planner.large(all, itemsMax, true), itemsMax);
  }

  @Test
  void steadyWritesLeaveFewSegmentsAndLittleRepeatedWork() {
    writeAMillion(Long.MAX_VALUE, 16);
    assertEquals(1, segments.size());
  }

  @Test
  void graphsStayWithinTheMemoryLimit() {
    writeAMillion(100_000, 30);
    assertTrue(segments.size() <= 12, segments::toString);
  }

  @Test
  void aBackfillLeavesNoFlatSegmentThatIsTooLargeForAGraph() {
    int itemsMax = 20_000;
    var limited = new MergePlanner(8, itemsMax);
    for (int i = 0; i < 30; i++) {
      add(4096, 0, false);
      merge(limited::small, itemsMax);
    }
    merge(all -> limited.large(all, itemsMax, false), itemsMax);
    assertTrue(segments.stream().allMatch(Segment::hasGraph), segments::toString);
  }

  @Test
  void deletedEntriesAreRemoved() {
    add(50_000, 20_000, true);
    add(10, 5_000, true);
    add(10, 500, false);
    merge(all -> planner.large(all, 50_000, true), 50_000);
    assertEquals(0, segments.stream().mapToInt(Segment::deleted).sum());
    assertEquals(50_020, segments.stream().mapToInt(Segment::items).sum());
  }

  @Test
  void uncheckedGraphsAreRebuiltWithinTheMemoryLimit() {
    for (int items : List.of(50_000, 40_000, 3_000)) {
      segments.add(new Segment("old" + items, items, 0, true, true));
    }
    merge(all -> planner.large(all, 50_000, false), 50_000);
    assertTrue(segments.stream().noneMatch(Segment::unchecked), segments::toString);
  }

  @Test
  void withoutMemoryNoGraphIsBuilt() {
    add(5_000, 0, false);
    assertNull(planner.large(segments, -1, true));
  }
}
