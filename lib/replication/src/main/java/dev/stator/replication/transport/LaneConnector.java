package dev.stator.replication.transport;

import dev.stator.runtime.health.UnexpectedExceptions;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens one {@link Lane} to a peer, and replaces it if it is dead. At most one connection is in
 * setup, and all callers wait for that one. Thread-safe.
 *
 * <p>A lane that does not answer its probe is dead, or its peer is slow. A new connection tells
 * which. The lane is closed only if it is still silent when that connection has been answered, or
 * when the peer has proved unreachable. If the new connection times out too, or the lane answers
 * first, the lane is kept.
 *
 * <p>Each such check costs the peer a handshake. The silence that starts one therefore doubles with
 * every check, from a tenth of the call timeout to four fifths, until a minute passes without any.
 */
final class LaneConnector {
  private static final Logger LOG = LoggerFactory.getLogger(LaneConnector.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long RESET_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int FIRST_SILENCE_DIVISOR = 10;
  private static final int DOUBLINGS_MAX = 3;

  interface Opener {
    Lane open() throws IOException;
  }

  private final Opener opener;
  private final Executor threads;
  private final LongSupplier clock;
  private final long firstSilenceNanos;
  private final Runnable onDead;
  private volatile @Nullable Lane lane;
  private @Nullable CompletableFuture<Lane> setup;
  private long retryAtNanos;
  private long checkedNanos;
  private int doublings;
  private boolean closed;

  LaneConnector(
      Opener opener, Executor threads, LongSupplier clock, long timeoutNanos, Runnable onDead) {
    this.opener = opener;
    this.threads = threads;
    this.clock = clock;
    this.firstSilenceNanos = timeoutNanos / FIRST_SILENCE_DIVISOR;
    this.onDead = onDead;
    retryAtNanos = clock.getAsLong();
    checkedNanos = retryAtNanos;
  }

  /** Returns null unless a lane is open. */
  @Nullable Lane current() {
    var last = lane;
    return last == null || last.hasEnded() ? null : last;
  }

  synchronized boolean isOpenOrInSetup() {
    return current() != null || setup != null;
  }

  /** Returns the open lane, or the attempt to open one. */
  synchronized CompletableFuture<Lane> connect() {
    var open = current();
    if (open != null) {
      return CompletableFuture.completedFuture(open);
    }
    return setup != null ? setup : startSetup(0);
  }

  /** Connects in the background, unless an attempt has just failed. */
  synchronized void connectIfDue() {
    if (clock.getAsLong() - retryAtNanos >= 0) {
      var _ = connect();
    }
  }

  /**
   * @param replies how many replies the open lane has received, if there is one
   */
  private CompletableFuture<Lane> startSetup(long replies) {
    var result = new CompletableFuture<Lane>();
    try {
      threads.execute(() -> runSetup(result, replies));
      setup = result;
    } catch (RejectedExecutionException shutDown) {
      result.completeExceptionally(PeerSockets.shuttingDown());
    }
    return result;
  }

  private void runSetup(CompletableFuture<Lane> result, long replies) {
    try {
      result.complete(opened(opener.open(), replies));
    } catch (IOException | RuntimeException failure) {
      UnexpectedExceptions.check("lane-setup", failure);
      LOG.debug("No lane: {}", failure.toString());
      failed(failure, replies);
      result.completeExceptionally(failure);
    }
  }

  /** Returns the lane to use. */
  private synchronized Lane opened(Lane opened, long replies) {
    setup = null;
    closeIfSilent(replies);
    var kept = current();
    if (kept != null || closed) {
      opened.close();
    } else {
      lane = opened;
    }
    return kept != null ? kept : opened;
  }

  private synchronized void failed(Exception failure, long replies) {
    setup = null;
    retryAtNanos = clock.getAsLong() + RETRY_NANOS;
    if (!(failure instanceof SocketTimeoutException)) {
      closeIfSilent(replies);
    }
  }

  private void closeIfSilent(long replies) {
    var open = current();
    if (open != null && open.replies() == replies) {
      open.close();
      onDead.run();
    }
  }

  void sweep() {
    var open = current();
    if (open != null) {
      open.sweep();
      checkIfSilent(open);
    }
  }

  private synchronized void checkIfSilent(Lane open) {
    long now = clock.getAsLong();
    if (now - checkedNanos > RESET_NANOS) {
      doublings = 0;
    }
    long replies = open.replies();
    if (setup == null && !open.hasEnded() && open.silenceNanos() > firstSilenceNanos << doublings) {
      doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
      checkedNanos = now;
      var _ = startSetup(replies);
    }
  }

  synchronized void close() {
    closed = true;
    var open = current();
    if (open != null) {
      open.close();
    }
  }
}
