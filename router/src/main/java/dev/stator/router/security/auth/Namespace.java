package dev.stator.router.security.auth;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The account of one access key on a test server. It gets the initial tables before its first
 * request. Requests that arrive during a reset wait for it, and repeat it if it failed, so none
 * starts on partly restored tables. Thread-safe.
 */
public final class Namespace {
  private final Namespaces all;
  private final String account;
  private final Contents contents;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicLong resets = new AtomicLong();
  private volatile boolean ready;
  private volatile long usedNanos;
  private volatile boolean evicted;

  /** The tables of a namespace. One thread calls it at a time. */
  public interface Contents {
    /** Restores the initial tables and items, or throws a {@link RequestException}. */
    void restore() throws InterruptedException;

    /** Deletes all tables, or throws a {@link RequestException}. */
    void clear() throws InterruptedException;
  }

  Namespace(Namespaces all, String account, Contents contents, boolean ready, long nowNanos) {
    this.all = all;
    this.account = account;
    this.contents = contents;
    this.ready = ready;
    this.usedNanos = nowNanos;
  }

  public String account() {
    return account;
  }

  /** Returns the server's namespaces. */
  public Namespaces all() {
    return all;
  }

  /** Changes with each reset, so that a test can use an earlier test's ClientRequestToken. */
  String tokenScope() {
    return account + ":" + resets.get();
  }

  long usedNanos() {
    return usedNanos;
  }

  /** Records a request, and waits for the tables. Returns false if the namespace was evicted. */
  boolean use(long nowNanos) {
    usedNanos = nowNanos;
    if (!ready) {
      restore(/* evenIfReady= */ false);
    }
    return !evicted;
  }

  /**
   * Deletes the tables, unless a request has arrived since an instant. Returns whether it did.
   * After a failure, the next request restores the initial tables.
   */
  boolean evict(long idleSinceNanos) throws InterruptedException {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      // A request writes usedNanos and then reads ready, so one side sees the other.
      boolean wasReady = ready;
      ready = false;
      if (evicted || usedNanos - idleSinceNanos > 0) {
        ready = wasReady;
        return false;
      }
      contents.clear();
      evicted = true;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Restores the initial tables and items, and forgets transaction tokens. */
  public void reset() {
    restore(/* evenIfReady= */ true);
  }

  private void restore(boolean evenIfReady) {
    lock.lock();
    try {
      if (!evicted && (evenIfReady || !ready)) {
        ready = false;
        resets.incrementAndGet();
        contents.restore();
        ready = true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RequestException(ErrorCode.SERVICE_UNAVAILABLE, "The router is shutting down.");
    } finally {
      lock.unlock();
    }
  }
}
