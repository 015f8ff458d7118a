package dev.stator.storage.vector.index;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.Directory;
import org.jspecify.annotations.Nullable;

/**
 * Makes Lucene merge only on request, and on the requesting thread. The node then controls the
 * threads and the memory of all its indexes' merges, and a small merge never waits for a large one.
 * Thread-safe.
 */
final class ExplicitMerges extends MergePolicy {
  /** Held from a request until its thread has taken the merge from Lucene's queue. */
  private final ReentrantLock requesting = new ReentrantLock();

  private Segment.Planner planner = _ -> null;
  private Runnable pace = () -> {};
  private AtomicBoolean merged = new AtomicBoolean();

  /** Runs the merge that the planner chooses. Returns false if it chooses none. */
  boolean run(IndexWriter writer, Segment.Planner chosen, Runnable chosenPace) throws IOException {
    var result = new AtomicBoolean();
    requesting.lock();
    try {
      planner = chosen;
      pace = chosenPace;
      merged = result;
      writer.maybeMerge();
      return result.get();
    } finally {
      if (requesting.isHeldByCurrentThread()) {
        requesting.unlock();
      }
    }
  }

  MergeScheduler scheduler() {
    return new MergeScheduler() {
      @Override
      public void merge(MergeSource source, MergeTrigger trigger) throws IOException {
        if (!requesting.isHeldByCurrentThread()) {
          return;
        }
        var merge = source.getNextMerge();
        merged.set(merge != null);
        requesting.unlock();
        if (merge != null) {
          source.merge(merge);
        }
      }

      @Override
      public Directory wrapForMerge(OneMerge merge, Directory directory) {
        return new AbortableDirectory(directory, merge);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public @Nullable MergeSpecification findMerges(
      MergeTrigger trigger, SegmentInfos infos, MergeContext context) throws IOException {
    if (!requesting.isHeldByCurrentThread()) {
      return null;
    }
    var idle = new LinkedHashMap<Segment, SegmentCommitInfo>();
    for (var info : infos) {
      if (!context.getMergingSegments().contains(info)) {
        int deleted = context.numDeletedDocs(info);
        boolean hasGraph = GraphFormat.hasGraph(info.info);
        boolean unchecked = GraphFormat.hasUncheckedGraph(info.info);
        int items = info.info.maxDoc() - deleted;
        idle.put(new Segment(info.info.name, items, deleted, hasGraph, unchecked), info);
      }
    }
    var plan = planner.plan(List.copyOf(idle.keySet()));
    if (plan == null) {
      return null;
    }
    var paceOfMerge = pace;
    var specification = new MergeSpecification();
    specification.add(
        new OneMerge(plan.segments().stream().map(idle::get).toList()) {
          @Override
          public void checkAborted() throws MergeAbortedException {
            super.checkAborted();
            paceOfMerge.run();
          }

          @Override
          public void setMergeInfo(SegmentCommitInfo result) {
            if (plan.buildsGraph()) {
              GraphFormat.requestGraph(result.info);
            }
            super.setMergeInfo(result);
          }
        });
    return specification;
  }

  /** Flat segments are many and small, so each gets one file. */
  @Override
  public boolean useCompoundFile(
      SegmentInfos infos, SegmentCommitInfo result, MergeContext context) {
    return !GraphFormat.hasGraph(result.info);
  }

  @Override
  public @Nullable MergeSpecification findForcedMerges(
      SegmentInfos infos,
      int segmentsMax,
      Map<SegmentCommitInfo, Boolean> segments,
      MergeContext context) {
    return null;
  }

  @Override
  public @Nullable MergeSpecification findForcedDeletesMerges(
      SegmentInfos infos, MergeContext context) {
    return null;
  }
}
