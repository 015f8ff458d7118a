package dev.stator.runtime.admission;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for a stream. Small ones take no lock. Large ones wait in an {@link
 * AdmissionQueue}, and a batch takes them after the small ones. Thread-safe. The owner bounds the
 * bytes.
 */
public final class SendQueue<T extends AdmissionQueue.Entry> {
  private static final long SMALL_BYTES_MAX = 8 << 10;
  private static final int BATCH_MESSAGES_MAX = 512;

  /** A batch has this many bytes of each size, and exceeds that by at most one message of each. */
  private static final long BATCH_BYTES = 256 << 10;

  private final Queue<T> small = new ConcurrentLinkedQueue<>();
  private final Queue<T> refused = new ConcurrentLinkedQueue<>();
  private final AdmissionQueue<T> large = new AdmissionQueue<>((entry, _) -> refused.add(entry));
  private final Consumer<T> onRefused;
  private volatile boolean hasLarge;

  /**
   * @param onRefused receives each large message that is dropped, and may call this queue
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
    synchronized (large) {
      large.add(message, System.nanoTime());
      hasLarge = true;
    }
    reportRefused();
  }

  /** Removes the messages to send together. */
  public List<T> nextBatch() {
    var batch = new ArrayList<T>();
    fill(batch, small::poll);
    if (hasLarge) {
      synchronized (large) {
        fill(batch, () -> large.poll(System.nanoTime()));
        hasLarge = !large.isEmpty();
      }
      reportRefused();
    }
    return batch;
  }

  private void fill(List<T> batch, Supplier<@Nullable T> source) {
    long bytes = 0;
    T next;
    for (int i = 0;
        i < BATCH_MESSAGES_MAX && bytes < BATCH_BYTES && (next = source.get()) != null;
        i++) {
      batch.add(next);
      bytes += next.cost;
    }
  }

  private void reportRefused() {
    T next;
    while ((next = refused.poll()) != null) {
      onRefused.accept(next);
    }
  }

  public boolean isEmpty() {
    return small.isEmpty() && !hasLarge;
  }
}
