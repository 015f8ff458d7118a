package dev.stator.router.delivery.global.link.copy;

import dev.stator.model.error.RequestException;
import dev.stator.model.global.ReplicatedChange;
import dev.stator.model.global.link.Link;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.RelativeKeys;
import dev.stator.router.delivery.global.storage.ReplicaStorage;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.security.connection.ThrottledWarning;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One copy of a table to a peer. It sends several segments in parallel, and retries each page until
 * it is closed. Thread-safe.
 */
public final class TableCopy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableCopy.class);
  private static final int SEGMENT_BITS = Integer.numberOfTrailingZeros(Link.SEGMENTS);

  /** The two ends of a copy. Called concurrently. */
  public interface Ends {
    /** Reads the first page of a range of relative keys. */
    ReplicaStorage.Page read(KeyRange range, int bytesMax);

    /** Returns once the peer has stored the changes. */
    void send(List<ReplicatedChange> changes) throws IOException, InterruptedException;
  }

  private final String name;
  private final Ends ends;
  private final CopyLimits limits;
  private final Runnable onComplete;
  private final AtomicLong copiedSegments;
  private final Queue<Integer> remaining = new ConcurrentLinkedQueue<>();
  private final List<Thread> workers = new ArrayList<>();
  private final ThrottledWarning warning = new ThrottledWarning(LOG);
  private final CopyWindow window = new CopyWindow();
  private volatile boolean closed;

  private TableCopy(
      String name, Ends ends, CopyLimits limits, long copiedSegments, Runnable onComplete) {
    this.name = name;
    this.ends = ends;
    this.limits = limits;
    this.copiedSegments = new AtomicLong(copiedSegments);
    this.onComplete = onComplete;
  }

  /**
   * Starts or resumes a copy.
   *
   * @param name names the table and the peer in the log
   * @param copiedSegments the segments to skip
   */
  public static TableCopy start(
      String name, Ends ends, CopyLimits limits, long copiedSegments, Runnable onComplete) {
    var copy = new TableCopy(name, ends, limits, copiedSegments, onComplete);
    for (int i = 0; i < Link.SEGMENTS; i++) {
      // In bit-reversed order, concurrent segments are far apart and so in different partitions.
      int segment = Integer.reverse(i) >>> (Integer.SIZE - SEGMENT_BITS);
      if ((copiedSegments & 1L << segment) == 0) {
        copy.remaining.add(segment);
      }
    }
    for (int i = 0; i < CopyLimits.PAGES_IN_FLIGHT_MAX; i++) {
      copy.workers.add(Thread.ofVirtual().name("global-copy").start(new EssentialTask(copy::work)));
    }
    return copy;
  }

  /** Returns one bit for each segment that the peer has stored. */
  public long copiedSegments() {
    return copiedSegments.get();
  }

  public boolean isComplete() {
    return copiedSegments() == Link.ALL_SEGMENTS;
  }

  private void work() {
    try {
      for (var segment = remaining.poll(); segment != null; segment = remaining.poll()) {
        copySegment(segment);
        long bit = 1L << segment;
        if (copiedSegments.updateAndGet(bits -> bits | bit) == Link.ALL_SEGMENTS) {
          onComplete.run();
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("The copy of {} was stopped", name);
    }
  }

  private void copySegment(int segment) throws InterruptedException {
    var backoff = Backoff.ofMillis(100, 5_000);
    KeyRange rest = range(segment);
    while (rest != null) {
      if (closed) {
        throw new InterruptedException();
      }
      try {
        rest = copyPage(rest);
        backoff.reset();
      } catch (IOException | RuntimeException e) {
        if (!closed) {
          UnexpectedExceptions.check("global-copy", e);
          boolean expected = e instanceof IOException || e instanceof RequestException;
          warning.warn(
              "The copy of {} is retrying: {}",
              new Shareable(name),
              expected ? String.valueOf(e.getMessage()) : e.toString());
          Thread.sleep(backoff.nextWithJitter());
        }
      }
    }
  }

  /** Returns the rest of the range, or null at its end. */
  private @Nullable KeyRange copyPage(KeyRange range) throws IOException, InterruptedException {
    int bytesMax = window.acquire();
    try {
      return copyPage(range, bytesMax);
    } finally {
      window.release();
    }
  }

  private @Nullable KeyRange copyPage(KeyRange range, int bytesMax)
      throws IOException, InterruptedException {
    limits.acquire();
    try {
      var page = ends.read(range, bytesMax);
      limits.charge(page.scannedBytes());
      send(page.changes());
      return page.resume() == null ? null : new KeyRange(page.resume(), range.end());
    } finally {
      limits.release();
    }
  }

  private void send(List<ReplicatedChange> changes) throws IOException, InterruptedException {
    try {
      ends.send(changes);
    } catch (IOException e) {
      window.shrink();
      throw e;
    }
    if (!changes.isEmpty()) {
      window.grow();
    }
  }

  private static KeyRange range(int segment) {
    int shift = Long.SIZE - SEGMENT_BITS;
    return new KeyRange(
        RelativeKeys.tokenStart((long) segment << shift),
        segment + 1 == Link.SEGMENTS ? null : RelativeKeys.tokenStart((segment + 1L) << shift));
  }

  @Override
  public void close() {
    closed = true;
    workers.forEach(Thread::interrupt);
  }
}
