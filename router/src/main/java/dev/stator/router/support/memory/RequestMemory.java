package dev.stator.router.support.memory;

import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.RequestException;
import dev.stator.model.timing.Stage;
import dev.stator.router.support.admission.RequestPermit;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.runtime.memory.MemoryAccount;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one request, from its first byte until its response is written. Thread-safe: the
 * parts of a batch and the replies of storage nodes use it from other threads.
 *
 * <p>A request <em>uses</em> bytes that it holds, and may reserve more <em>ahead</em>. If every
 * upload reserved only what had arrived, many could fill the budget with half a body each, and none
 * would finish. So a request waits once for all that it expects, while it still holds almost
 * nothing. A slow client loses the unused part again ({@link #trim}).
 */
public final class RequestMemory implements AutoCloseable {
  /** The smallest reservation. It covers a typical small request completely. */
  private static final long STEP_BYTES = 4 << 10;

  /** Under overload, a full wait here and another for admission would outlast most clients. */
  private static final Duration OVERLOAD_WAIT = Duration.ofMillis(250);

  /** A larger reservation needs the full wait, because many others must finish first. */
  private static final long OVERLOAD_WAIT_BYTES_MAX = 4 << 20;

  private final MemoryAccount account;
  private final Duration wait;
  private final RequestTimeline timeline;
  private final @Nullable RequestPermit permit;
  private long reserved;
  private long used;
  private boolean closed;

  /** The request waits at most {@code wait} for each reservation before it is throttled. */
  public RequestMemory(MemoryAccount account, Duration wait) {
    this(account, wait, RequestTimeline.NONE);
  }

  public RequestMemory(MemoryAccount account, Duration wait, RequestTimeline timeline) {
    this(account, wait, timeline, null);
  }

  public RequestMemory(
      MemoryAccount account,
      Duration wait,
      RequestTimeline timeline,
      @Nullable RequestPermit permit) {
    this.permit = permit;
    this.timeline = timeline;
    this.account = account;
    this.wait = wait;
  }

  /** Returns the request's timeline, which has the same lifetime and the same users. */
  public RequestTimeline timeline() {
    return timeline;
  }

  /** Returns the permit of a client's request, or null for the router's own work. */
  public @Nullable RequestPermit permit() {
    return permit;
  }

  /** See {@link RequestPermit#isAbandoned}. */
  public boolean isAbandoned() {
    return permit != null && permit.isAbandoned();
  }

  /** Lets another request start, because this one waits for something other than CPU. */
  public void releaseAdmission() {
    if (permit != null) {
      permit.release();
    }
  }

  /** For a caller that counts the memory in another account. */
  public static RequestMemory unlimited() {
    return new RequestMemory(new MemoryAccount(Long.MAX_VALUE / 16), Duration.ZERO);
  }

  /**
   * Uses {@code bytes} more, and waits for them if necessary.
   *
   * @throws RequestException if they do not become free in time, or never can
   */
  public void use(long bytes) {
    while (!tryUse(bytes)) {
      if (usedBytes() + bytes > bytesMax()) {
        throw RequestException.validation(
            "The request needs more memory than this router allows for one request. Send smaller requests, or start the router with a larger --memory.");
      }
      reserveAhead(bytes);
    }
  }

  /** Uses {@code bytes} more if they are free now. */
  public synchronized boolean tryUse(long bytes) {
    if (used + bytes > bytesMax() || !tryGrow(bytes, true)) {
      return false;
    }
    used += bytes;
    return true;
  }

  /** Uses {@code bytes} more for an optimisation, but only while memory is plentiful. */
  public boolean tryUseSpare(long bytes) {
    return account.waiting() == 0
        && account.usedBytes() + bytes <= account.limitBytes() / 2
        && tryUse(bytes);
  }

  /** Uses bytes that cannot be refused, such as the result of a write that has been applied. */
  public synchronized void charge(long bytes) {
    if (!closed) {
      used += bytes;
      if (used > reserved) {
        account.charge(used - reserved);
        setReserved(used);
      }
    }
  }

  /**
   * Makes sure that {@code bytes} more can be used, and waits for them if necessary.
   *
   * @throws RequestException a throttling error if they do not become free in time
   */
  public void reserveAhead(long bytes) {
    long missing;
    long total;
    synchronized (this) {
      if (tryGrow(bytes, true)) {
        return;
      }
      missing = missing(bytes);
      total = reserved + missing;
    }
    long startNanos = System.nanoTime();
    boolean shortened =
        permit != null
            && permit.isPendingUnderOverload()
            && total <= OVERLOAD_WAIT_BYTES_MAX
            && wait.compareTo(OVERLOAD_WAIT) > 0;
    boolean granted = account.reserve(missing, total, shortened ? OVERLOAD_WAIT : wait);
    timeline.addWait(Stage.ADMISSION, startNanos);
    if (!granted || !keep(missing)) {
      throw throttled();
    }
  }

  /** Reserves for work that the request can do without, if the bytes are free and nothing waits. */
  public boolean tryReserveAhead(long bytes) {
    return tryGrow(bytes, false);
  }

  private synchronized boolean tryGrow(long bytes, boolean needed) {
    long missing = missing(bytes);
    if (missing == 0) {
      return !closed;
    }
    long total = reserved + missing;
    boolean granted =
        (needed && reserved > MemoryAccount.SMALL_BYTES_MAX)
            ? account.tryExtend(missing, total)
            : account.tryReserve(missing, total);
    return granted && keep(missing);
  }

  private synchronized long missing(long bytes) {
    long missing = Math.min(used + bytes, bytesMax()) - reserved;
    return missing <= 0 ? 0 : Math.max(missing, STEP_BYTES);
  }

  private synchronized boolean keep(long bytes) {
    if (closed) {
      account.release(bytes);
      return false;
    }
    setReserved(reserved + bytes);
    return true;
  }

  private synchronized void setReserved(long bytes) {
    account.holderResized(reserved, bytes);
    reserved = bytes;
  }

  /** Leaves room for other traffic, without which the reservation could never be granted. */
  private long bytesMax() {
    return account.largeLimitBytes() / 8 * 7;
  }

  private synchronized long usedBytes() {
    return used;
  }

  /** Whether results that could not be refused have pushed the router beyond its budget. */
  public boolean isOverBudget() {
    return account.usedBytes() > account.limitBytes();
  }

  /** Returns what was reserved ahead and is still unused. */
  public synchronized void trim() {
    if (reserved > used) {
      long unused = reserved - used;
      setReserved(used);
      account.release(unused);
    }
  }

  /** Stops using {@code bytes}. */
  public synchronized void release(long bytes) {
    resize(used - bytes);
  }

  /** Declares that the request now holds exactly {@code bytes}. */
  public synchronized void resize(long bytes) {
    used = 0;
    charge(bytes);
    if (reserved > STEP_BYTES) {
      trim();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    used = 0;
    trim();
  }

  public static RequestException throttled() {
    return RequestException.overloaded(
        OverloadCause.ROUTER_MEMORY,
        "The router has too many requests in flight. Try again later.");
  }
}
