package dev.stator.runtime.admission;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue that is fair by cost and bounded in waiting time. It has no thread, clock or lock: the
 * owner passes monotonic time, synchronizes all calls, and bounds the bytes of the entries.
 *
 * <p><b>Order.</b> Control work is first. Small requests, large requests and background work each
 * have a {@link FairQueue}, which shares its turns among tenants. The fair queue that has received
 * the least cost for each of its tenants is next. So a small request waits for at most one large
 * one, however many tenants have queued large ones.
 *
 * <p><b>Waiting time.</b> A request is refused after one second. A short queue that moves slowly
 * indicates a cold or starved machine and not too many requests, so its limit is five seconds.
 */
public final class AdmissionQueue<T extends AdmissionQueue.Entry> {
  public static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  public static final long SHORT_QUEUE_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
  public static final int SHORT_QUEUE_MAX = 128;

  /** A tenant's further retries would expire. Their clients' backoff holds them at no cost. */
  static final int LARGE_RETRIES_MAX = 512;

  private static final int PROMPT_QUEUE_MAX = 4;
  private static final int REQUEST_TO_BACKGROUND_RATIO = 8;

  /**
   * Hedges are cancelled at any load. So many in a row, in a long queue, indicate client timeouts.
   */
  private static final int ABANDONED_RUN_MIN = 8;

  /** Queued work. Entries are compared by identity, and are in one queue at a time. */
  public static class Entry {
    final Object tenant;
    final Priority priority;
    final long cost;
    final boolean retry;
    long queuedNanos;

    /**
     * @param tenant what shares capacity with others, usually a table; compared with equals
     * @param cost see {@link Cost}
     */
    protected Entry(Object tenant, Priority priority, long cost) {
      this(tenant, priority, cost, /* retry= */ false);
    }

    Entry(Object tenant, Priority priority, long cost, boolean retry) {
      this.retry = retry;
      this.tenant = tenant;
      this.priority = priority;
      this.cost = Math.max(1, cost);
    }

    /**
     * Whether the result is no longer needed. Called when the entry is next or old; must not block.
     */
    public boolean isAbandoned(long nowNanos) {
      return false;
    }
  }

  private final BiConsumer<T, Refusal> onRefused;
  private final ArrayDeque<T> control = new ArrayDeque<>(0);

  /** Refusing a small request costs a large part of what serving it does. */
  private final FairQueue<T> small = new FairQueue<>(3 * WAIT_NANOS_MAX);

  private final FairQueue<T> large = new FairQueue<>(0);
  private final FairQueue<T> background = new FairQueue<>(0);
  private final LinkedHashSet<T> requestsByAge = new LinkedHashSet<>();

  /** The position of the fair queue that was served last. An idle fair queue saves up no turns. */
  private long position;

  private int size;
  private long queuedCost;

  /**
   * @param onRefused receives each dropped entry, and must not call this queue
   */
  public AdmissionQueue(BiConsumer<T, Refusal> onRefused) {
    this.onRefused = onRefused;
  }

  public void add(T entry, long nowNanos) {
    expire(nowNanos);
    if (isExcessRetry(entry)) {
      onRefused.accept(entry, Refusal.QUEUE_DELAY);
      return;
    }
    entry.queuedNanos = nowNanos;
    size++;
    queuedCost += entry.cost;
    if (entry.priority == Priority.CONTROL) {
      control.add(entry);
      return;
    }
    var queue = queueOf(entry);
    queue.position = Math.max(queue.position, position);
    queue.add(entry);
    if (entry.priority == Priority.REQUEST) {
      requestsByAge.add(entry);
    }
  }

  /**
   * A retry that is refused at once returns sooner. That shortens the recovery from a burst, but
   * takes CPU, so it is done only while first attempts are served promptly.
   */
  private boolean isExcessRetry(T entry) {
    return entry.retry
        && !Cost.isSmall(entry.cost)
        && large.retries(entry.tenant) >= LARGE_RETRIES_MAX
        && large.firstAttempts(entry.tenant) <= PROMPT_QUEUE_MAX;
  }

  /** Returns the entry that should run next, or null. Pass it to {@link #take} to run it. */
  public @Nullable T peek(long nowNanos) {
    return next(false, nowNanos);
  }

  /** Removes a queued entry that will run, and charges its cost to its tenant. */
  public void take(T entry) {
    if (entry.priority != Priority.CONTROL) {
      var queue = queueOf(entry);
      position = Math.max(position, queue.position);
      queue.position +=
          entry.priority == Priority.REQUEST
              ? Math.ceilDiv(entry.cost, queue.tenants())
              : Math.ceilDiv(
                  entry.cost * REQUEST_TO_BACKGROUND_RATIO,
                  Math.max(1, small.tenants() + large.tenants()));
    }
    unlink(entry, true);
  }

  public @Nullable T poll(long nowNanos) {
    var entry = peek(nowNanos);
    if (entry != null) {
      take(entry);
    }
    return entry;
  }

  /** Polls control work or a small request, for capacity that the other fair queues cannot use. */
  public @Nullable T pollSmall(long nowNanos) {
    var entry = next(true, nowNanos);
    if (entry != null) {
      unlink(entry, true);
    }
    return entry;
  }

  /** Removes an entry without charging or refusing it. Returns whether it was queued. */
  public boolean remove(T entry) {
    return unlink(entry, false);
  }

  /** Refuses the requests that have waited too long. */
  public void expire(long nowNanos) {
    while (true) {
      var entry = olderThan(WAIT_NANOS_MAX, nowNanos);
      if (entry == null) {
        return;
      }
      if (requestsByAge.size() <= SHORT_QUEUE_MAX
          && nowNanos - entry.queuedNanos < SHORT_QUEUE_WAIT_NANOS_MAX) {
        if (!entry.isAbandoned(nowNanos)) {
          return;
        }
        refuse(entry, Refusal.ABANDONED); // Its caller needs the reply before its own deadline.
        continue;
      }
      refuse(entry, Refusal.QUEUE_DELAY);
      recordLate(entry, Refusal.QUEUE_DELAY, nowNanos);
    }
  }

  /** Removes and returns all entries, without refusing them. */
  public List<T> drain() {
    var all = new ArrayList<>(control);
    all.addAll(requestsByAge);
    all.addAll(background.entries());
    all.forEach(this::remove);
    return all;
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public long queuedCost() {
    return queuedCost;
  }

  /** Returns the oldest request if it has waited at least {@code nanos}, or else null. */
  @Nullable T olderThan(long nanos, long nowNanos) {
    var oldest = requestsByAge.isEmpty() ? null : requestsByAge.getFirst();
    return oldest != null && nowNanos - oldest.queuedNanos >= nanos ? oldest : null;
  }

  /** Records that an entry, which has left the queue, waited too long to be useful. */
  void recordLate(T entry, Refusal reason, long nowNanos) {
    if (entry.priority == Priority.REQUEST) {
      queueOf(entry).recordLate(entry, reason, nowNanos);
    }
  }

  private @Nullable T next(boolean smallOnly, long nowNanos) {
    expire(nowNanos);
    if (!control.isEmpty()) {
      return control.peek();
    }
    for (int run = 1; ; run++) {
      var queue = smallOnly ? small : earlier(earlier(small, large), background);
      var entry = queue.peek(nowNanos);
      if (entry == null || !entry.isAbandoned(nowNanos)) {
        return entry;
      }
      refuse(entry, Refusal.ABANDONED);
      if (run >= ABANDONED_RUN_MIN && requestsByAge.size() > SHORT_QUEUE_MAX) {
        recordLate(entry, Refusal.ABANDONED, nowNanos);
      }
    }
  }

  private FairQueue<T> earlier(FairQueue<T> first, FairQueue<T> second) {
    return first.tenants() == 0 || (second.tenants() > 0 && second.position < first.position)
        ? second
        : first;
  }

  private void refuse(T entry, Refusal refusal) {
    remove(entry);
    onRefused.accept(entry, refusal);
  }

  private boolean unlink(T entry, boolean served) {
    boolean found =
        switch (entry.priority) {
          case CONTROL -> control.remove(entry);
          case REQUEST -> requestsByAge.remove(entry) && queueOf(entry).remove(entry, served);
          case BACKGROUND -> background.remove(entry, served);
        };
    if (found) {
      size--;
      queuedCost -= entry.cost;
    }
    return found;
  }

  private FairQueue<T> queueOf(T entry) {
    if (entry.priority == Priority.BACKGROUND) {
      return background;
    }
    return Cost.isSmall(entry.cost) ? small : large;
  }
}
