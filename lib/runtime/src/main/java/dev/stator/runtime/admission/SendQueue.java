package dev.stator.runtime.admission;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for a stream. Small ones take no lock, and are first in the next batch.
 * Large ones, and small ones that did not fit into their batch, wait in an {@link AdmissionQueue}.
 * Thread-safe. The owner bounds the bytes.
 */
public final class SendQueue<T extends AdmissionQueue.Entry> {
  private static final long SMALL_BYTES_MAX = 8 << 10;
  private static final int BATCH_MESSAGES_MAX = 512;

  /** A batch has this many bytes from each queue, and exceeds that by at most one message each. */
  public static final long BATCH_BYTES = 256 << 10;

  private final Queue<T> small = new ConcurrentLinkedQueue<>();
  private final Queue<T> refused = new ConcurrentLinkedQueue<>();
  private final AdmissionQueue<T> backlog = new AdmissionQueue<>((entry, _) -> refused.add(entry));
  private final Consumer<T> onRefused;
  private volatile boolean hasBacklog;

  /**
   * @param onRefused receives each message that is dropped, and may call this queue
   */
  public SendQueue(Consumer<T> onRefused) {
    this.onRefused = onRefused;
  }

  public static boolean isSmall(long bytes) {
    return bytes <= SMALL_BYTES_MAX;
  }

  /** Adds a message whose cost is its size in bytes. */
  public void add(T message) {
    if (isSmall(message.cost)) {
      small.add(message);
      return;
    }
    synchronized (backlog) {
      backlog.add(message, System.nanoTime());
      hasBacklog = true;
    }
    reportRefused();
  }

  /** Removes the messages to send together. */
  public List<T> nextBatch() {
    var batch = new ArrayList<T>();
    boolean full = fill(batch, small::poll);
    if (full || hasBacklog) {
      synchronized (backlog) {
        hasBacklog = true;
        long nowNanos = System.nanoTime();
        T next;
        while (full && (next = small.poll()) != null) {
          backlog.add(next, nowNanos);
        }
        fill(batch, () -> backlog.poll(nowNanos));
        hasBacklog = !backlog.isEmpty();
      }
      reportRefused();
    }
    return batch;
  }

  /** Returns whether a limit was reached before the source was empty. */
  private boolean fill(List<T> batch, Supplier<@Nullable T> source) {
    long bytes = 0;
    for (int i = 0; i < BATCH_MESSAGES_MAX && bytes < BATCH_BYTES; i++) {
      var next = source.get();
      if (next == null) {
        return false;
      }
      batch.add(next);
      bytes += next.cost;
    }
    return true;
  }

  private void reportRefused() {
    T next;
    while ((next = refused.poll()) != null) {
      onRefused.accept(next);
    }
  }

  public boolean isEmpty() {
    return small.isEmpty() && !hasBacklog;
  }
}
