package dev.stator.router.delivery.feed;

import dev.stator.model.Bytes;
import dev.stator.model.feed.FeedCursor;
import dev.stator.model.feed.FeedPage;
import dev.stator.model.feed.FeedRecord;
import dev.stator.proto.feed.FeedRead;
import dev.stator.router.support.memory.FairMemory;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.retry.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one partition's changes on a virtual thread, and delivers each page on another.
 *
 * <p>A reader that has caught up waits at the leader for a few small records, and reserves their
 * memory when they arrive. If there are more, the reply has only their size, and the reader
 * reserves memory before it asks again. A failed page is dropped and read again later, so a sink
 * that is down holds almost no memory.
 */
final class PartitionFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFollower.class);
  private static final int WAIT_MILLIS = 2_000;
  private static final int SMALL_PAGE_BYTES = 16 << 10;
  private static final int RECORD_BYTES_MIN = 32;
  private static final int RECORD_HEAP_BYTES = 256;
  private static final Duration GAP_REPORT_INTERVAL = Duration.ofSeconds(3);

  private final FollowerParts parts;
  private final long partitionId;
  private final DeliveryWindow window;
  private final Acknowledger acknowledger;
  private final Thread reader;
  private final Set<Thread> deliveries = ConcurrentHashMap.newKeySet();
  private final Backoff readBackoff = Backoff.ofMillis(10, 1_000);
  private final Backoff deliveryBackoff = Backoff.ofMillis(50, 2_000);
  private volatile boolean closed;
  private List<FeedCursor> positions = List.of();

  /** The size of the records after {@link #positions} at the last read. */
  private long unreadBytes;

  /** The first read does not wait, so that the partition's references are known at once. */
  private int waitMillis = 1;

  private PartitionFollower(FollowerParts parts, long partitionId) {
    this.parts = parts;
    this.partitionId = partitionId;
    this.window = new DeliveryWindow(parts.options().batchesInFlightMax());
    this.acknowledger = new Acknowledger(parts.client(), parts.subscription(), partitionId);
    this.reader =
        Thread.ofVirtual().name("feed-" + partitionId).unstarted(new EssentialTask(this::run));
  }

  static PartitionFollower start(FollowerParts parts, long partitionId) {
    var follower = new PartitionFollower(parts, partitionId);
    parts.metrics().partitions.inc();
    follower.reader.start();
    return follower;
  }

  private void run() {
    try {
      while (!closed) {
        try {
          step();
          readBackoff.reset();
        } catch (IOException e) {
          LOG.debug("The change feed of partition {} will be read again", partitionId, e);
          Thread.sleep(readBackoff.nextWithJitter());
        } catch (RuntimeException e) {
          UnexpectedExceptions.check("feed-follower", e);
          LOG.warn("Following the change feed of partition {} failed", partitionId, e);
          Thread.sleep(readBackoff.nextWithJitter());
        }
      }
    } catch (InterruptedException e) {
      // The follower was closed.
    } finally {
      deliveries.forEach(Thread::interrupt);
    }
  }

  private void step() throws IOException, InterruptedException {
    if (!window.awaitRoom()) {
      positions = window.delivered();
      unreadBytes = 0;
      Thread.sleep(deliveryBackoff.nextWithJitter());
      parts.health().awaitRetry();
      return;
    }
    if (!window.isRetrying()) {
      deliveryBackoff.reset();
    }
    long startNanos = System.nanoTime();
    var memory = parts.memory().open();
    boolean delivering = false;
    try {
      var page = read(memory);
      acknowledger.setReferences(page.report().elsewhere());
      var gap = page.report().gap();
      if (gap != null) {
        memory.close();
        parts.sink().gap(gap);
        Thread.sleep(GAP_REPORT_INTERVAL);
      } else if (!window.hasFailed() && !closed) {
        delivering = dispatch(page, memory);
      }
    } finally {
      if (!delivering) {
        memory.close();
      }
    }
    if (unreadBytes == 0) {
      Thread.sleep(parts.options().readInterval().minusNanos(System.nanoTime() - startNanos));
    }
  }

  /** Reads the next page, and leaves its size in the empty reservation. */
  private FeedPage read(FairMemory.Reservation memory) throws IOException, InterruptedException {
    int recordsMax = parts.options().batchRecordsMax();
    boolean waits = unreadBytes == 0;
    int limit = waits ? SMALL_PAGE_BYTES : window.pageBytesLimit();
    limit = Math.min(limit, parts.options().batchBytesMax());
    int bytesMax = waits ? limit : (int) Math.min(limit, unreadBytes);
    long reserved = 0;
    if (!waits) {
      long bytes = Math.min(unreadBytes, bytesMax + FeedRead.RECORD_BYTES_MAX);
      reserved = heapBytes(bytes, Math.min(recordsMax, bytes / RECORD_BYTES_MIN + 1));
      var _ = memory.grow(reserved);
    }
    var request =
        new FeedRead(
            positions,
            recordsMax,
            bytesMax,
            waits ? waitMillis : 0,
            parts.sink().skipsReplicated());
    var page = parts.client().read(partitionId, parts.subscription(), request);
    waitMillis = WAIT_MILLIS;
    long bytes = page.records().stream().mapToLong(PartitionFollower::size).sum();
    long needed = heapBytes(bytes, page.records().size());
    if (needed > reserved) {
      memory.close();
      var _ = memory.grow(needed);
    } else {
      memory.shrink(reserved - needed);
    }
    return page;
  }

  /** Counts the data twice, because a sink makes an encoded copy. */
  private static long heapBytes(long bytes, long records) {
    return 2 * bytes + records * RECORD_HEAP_BYTES;
  }

  private static long size(FeedRecord record) {
    return record.rowKey().length() + length(record.before()) + length(record.after());
  }

  private static long length(@Nullable Bytes image) {
    return image == null ? 0 : image.length();
  }

  /** Starts a page's delivery. Returns true if that now owns the reservation. */
  private boolean dispatch(FeedPage page, FairMemory.Reservation memory) {
    positions = page.report().read();
    unreadBytes = page.unreadBytes();
    if (page.records().isEmpty()) {
      window.skipTo(positions);
      return false;
    }
    var slot = window.add(positions);
    var batch = new FeedBatch(partitionId, page.records());
    var delivery =
        Thread.ofVirtual().name("feed-delivery").unstarted(() -> deliver(batch, slot, memory));
    deliveries.add(delivery);
    delivery.start();
    return true;
  }

  private void deliver(FeedBatch batch, DeliveryWindow.Page slot, FairMemory.Reservation memory) {
    boolean accepted = false;
    try {
      parts.sink().deliver(batch);
      accepted = true;
      parts.health().succeeded();
      parts.metrics().delivered.inc(batch.records().size());
    } catch (IOException | InterruptedException | RuntimeException e) {
      if (!closed) {
        UnexpectedExceptions.check("feed-delivery", e);
        parts.health().failed(e);
        parts.metrics().failures.inc();
      }
    } finally {
      memory.close();
      deliveries.remove(Thread.currentThread());
      window.finish(slot, accepted);
    }
  }

  /** Sends the delivered position to the partition in the background. */
  void acknowledge() {
    acknowledger.start(window.delivered());
  }

  /** Returns the ends of the closed shards in other partitions with changes of this one's keys. */
  List<FeedCursor> references() {
    return acknowledger.references();
  }

  @Override
  public void close() {
    closed = true;
    reader.interrupt();
    parts.metrics().partitions.dec();
    acknowledge();
  }
}
