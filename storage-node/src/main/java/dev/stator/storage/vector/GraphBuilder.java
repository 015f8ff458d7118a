package dev.stator.storage.vector;

import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.vector.graph.CheckedGraph;
import dev.stator.storage.vector.graph.GraphSearch;
import dev.stator.storage.vector.index.IndexFiles;
import dev.stator.storage.vector.index.IndexSnapshot;
import dev.stator.storage.vector.index.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The long background work on one index: merges that build graphs, and checksum verification. It
 * runs on the node's build threads, one task at a time. Thread-safe.
 */
final class GraphBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(GraphBuilder.class);

  /**
   * The most heap that a node takes while its graph is built. Earlier releases reserved 400 bytes,
   * so their largest graphs can be rebuilt.
   */
  private static final int NODE_BYTES = 300;

  private static final long SEGMENT_BYTES_MAX = 8L << 30;
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long VERIFY_PERIOD_NANOS = TimeUnit.HOURS.toNanos(24);

  private final LocalIndex index;
  private final MergePlanner planner;
  private final VectorResources resources;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile boolean running;
  private volatile long changedNanos = System.nanoTime();
  private volatile long nextVerifyNanos = System.nanoTime() + VERIFY_PERIOD_NANOS;

  /** The entries that the index had when it was first complete, or -1. */
  private volatile long initialItems = -1;

  /** Whether the last plan found too little memory or disk space for a graph that is needed. */
  private volatile boolean lacksSpace;

  private long reservedBytes;
  private int loggedWidth = GraphSearch.CANDIDATES_MIN;

  GraphBuilder(LocalIndex index, MergePlanner planner, VectorResources resources) {
    this.index = index;
    this.planner = planner;
    this.resources = resources;
  }

  /** Returns the size of a graph that a memory account can always build, possibly after waiting. */
  static long guaranteedItems(MemoryAccount memory) {
    return memory.limitBytes() / 4 / NODE_BYTES;
  }

  void changed() {
    changedNanos = System.nanoTime();
  }

  /** Requests a verification, because a search has failed. */
  void suspectDamage() {
    nextVerifyNanos = System.nanoTime();
    schedule();
  }

  boolean isRunning() {
    return running;
  }

  /**
   * Whether most of the first entries are in a graph, or no more graphs can be built. Later writes
   * cannot delay this.
   */
  boolean hasInitialGraph(IndexSnapshot complete) {
    if (initialItems < 0) {
      initialItems = complete.items();
    }
    long flat = complete.itemsWithoutGraph();
    return lacksSpace || flat < planner.graphItemsMin() || complete.items() - flat >= initialItems;
  }

  void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      resources.build(this::run);
    }
  }

  private void run() {
    var files = index.files();
    boolean merged = false;
    running = true;
    try {
      if (files != null) {
        verifyIfDue(files);
        merged = isSettled() && merge(files);
      }
    } catch (IOException | RuntimeException | Error e) {
      index.failed(Objects.requireNonNull(files), e);
    } finally {
      running = false;
      scheduled.set(false);
    }
    if (merged) {
      schedule();
    }
  }

  /** A graph that is built during a backfill or a purge would soon be built again. */
  private boolean isSettled() {
    return index.backlog().nextUnverified() == null && index.backlog().nextForeign() == null;
  }

  private void verifyIfDue(IndexFiles files) throws IOException {
    if (System.nanoTime() - nextVerifyNanos >= 0) {
      nextVerifyNanos = System.nanoTime() + VERIFY_PERIOD_NANOS;
      try (var snapshot = files.snapshot()) {
        if (snapshot != null) {
          snapshot.verifyChecksums();
        }
      }
    }
  }

  private boolean merge(IndexFiles files) throws IOException {
    try {
      boolean merged = files.merge(this::plan, resources.pacer.startUrgent()::pace);
      if (reservedBytes > 0) {
        files.commit();
        logWiderSearches(files);
      }
      return merged;
    } finally {
      resources.memory.release(reservedBytes);
      reservedBytes = 0;
    }
  }

  private void logWiderSearches(IndexFiles files) throws IOException {
    try (var snapshot = files.snapshot()) {
      int width = snapshot == null ? 0 : snapshot.searchWidthMax();
      if (width > loggedWidth) {
        loggedWidth = width;
        LOG.warn(
            "A graph of vector index {} of table {} has a low recall with {} candidates, so its"
                + " searches {} and are slower. See docs/develop/vector-search.md#recall",
            index.source().definition().name(),
            index.source().table().name(),
            GraphSearch.CANDIDATES_MIN,
            width == CheckedGraph.FAILED ? "compare all vectors" : "keep " + width);
      }
    }
  }

  private Segment.@Nullable Merge plan(List<Segment> segments) {
    var memory = resources.memory;
    long diskBytes = Math.min(SEGMENT_BYTES_MAX, resources.spareDiskBytes() / 2);
    boolean idle = System.nanoTime() - changedNanos >= IDLE_NANOS;
    synchronized (memory) { // All builders of the process share the account.
      long free = memory.limitBytes() - memory.limitBytes() / 4 - memory.usedBytes();
      // Waiting for other builds to end costs less than many small graphs.
      long heapItems = Math.max(free / NODE_BYTES, guaranteedItems(memory));
      long itemsMax = Math.min(heapItems, diskBytes / planner.itemBytes());
      var merge = planner.large(segments, itemsMax, idle);
      lacksSpace = merge == null && planner.needsGraph(segments);
      if (merge != null && merge.buildsGraph()) {
        if (merge.items() * NODE_BYTES > free) {
          return null;
        }
        reservedBytes = merge.items() * NODE_BYTES;
        memory.charge(reservedBytes);
      }
      return merge;
    }
  }
}
