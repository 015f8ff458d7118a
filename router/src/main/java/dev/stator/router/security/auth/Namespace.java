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

  /** The tables of a namespace. One thread calls it at a time. */
  public interface Contents {
    /** Restores the initial tables and items, or throws a {@link RequestException}. */
    void restore() throws InterruptedException;
  }

  Namespace(Namespaces all, String account, Contents contents, boolean ready) {
    this.all = all;
    this.account = account;
    this.contents = contents;
    this.ready = ready;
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

  void awaitReady() {
    if (!ready) {
      restore(/* evenIfReady= */ false);
    }
  }

  /** Restores the initial tables and items, and forgets transaction tokens. */
  public void reset() {
    restore(/* evenIfReady= */ true);
  }

  private void restore(boolean evenIfReady) {
    lock.lock();
    try {
      if (evenIfReady || !ready) {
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
