package dev.stator.replication.transport;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** The address and deadline of one blocking call. Its waits end at the deadline or an interrupt. */
record PeerCall(String address, LongSupplier clock, long startedNanos, long timeoutNanos) {
  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /** Waits for a condition for a limited time, and returns whether it holds. */
  interface Wait {
    boolean atMost(long nanos) throws InterruptedException, IOException;
  }

  /** Returns the same call with its whole timeout ahead. */
  PeerCall restarted() {
    return new PeerCall(address, clock, clock.getAsLong(), timeoutNanos);
  }

  long deadlineNanos() {
    return startedNanos + timeoutNanos;
  }

  boolean isSlow() {
    return clock.getAsLong() - startedNanos > PeerClient.SLOW_NANOS;
  }

  boolean isOverdue() {
    return clock.getAsLong() - deadlineNanos() >= 0;
  }

  /** Whether a failed request may be sent again. */
  boolean mayRetry() {
    return !isOverdue() && !Thread.currentThread().isInterrupted();
  }

  static SocketTimeoutException timeout() {
    return new SocketTimeoutException("no reply in time");
  }

  void await(Wait wait) throws IOException {
    try {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      while (!wait.atMost(Math.min(WAIT_NANOS_MAX, deadlineNanos() - clock.getAsLong()))) {
        if (isOverdue()) {
          throw timeout();
        }
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the call to " + address + " was interrupted");
    }
  }

  <T> T result(CompletableFuture<T> future) throws IOException {
    await(nanos -> {
      try {
        var _ = future.get(nanos, TimeUnit.NANOSECONDS);
        return true;
      } catch (TimeoutException notYet) {
        return false;
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
      }
    });
    return future.resultNow();
  }
}
