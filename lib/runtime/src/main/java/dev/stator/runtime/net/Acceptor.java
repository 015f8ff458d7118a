package dev.stator.runtime.net;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts a listener's connections, and retries after an error such as a lack of open files. The
 * port stays open meanwhile, so clients wait in its backlog. One thread accepts; any may check.
 */
public final class Acceptor {
  private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);

  /** The pause after a failure. */
  public static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A call that has not failed for this long is waiting for a client. */
  private static final long RECOVERED_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int FAILURES_PER_LOG_LINE = 300;

  /** A blocking call that accepts one connection. */
  public interface Call<T> {
    T accept() throws IOException;
  }

  private final int port;
  private final BooleanSupplier closed;
  private volatile long failedNanos = System.nanoTime() - RECOVERED_NANOS;
  private volatile long failuresInARow;
  private long recentFailures;

  public Acceptor(int port, BooleanSupplier closed) {
    startSocketPoller();
    this.port = port;
    this.closed = closed;
  }

  /**
   * The JDK opens its poller when a virtual thread first waits for a socket. If no file descriptor
   * is free at that moment, every later wait fails too.
   */
  private static void startSocketPoller() {
    try {
      Class.forName("sun.nio.ch.Poller");
    } catch (ClassNotFoundException e) {
      LOG.debug("This JDK has no socket poller to start", e);
    }
  }

  /** Passes each connection to a handler, and returns when the listener is closed. */
  public static void acceptAll(ServerSocket listener, Consumer<Socket> handler) {
    var acceptor = new Acceptor(listener.getLocalPort(), listener::isClosed);
    try {
      while (true) {
        handler.accept(acceptor.accept(listener::accept));
      }
    } catch (IOException e) {
      LOG.debug("Port {} is closed", acceptor.port);
    }
  }

  /**
   * Returns the next connection.
   *
   * @throws IOException only if the listener is closed
   */
  public <T> T accept(Call<T> call) throws IOException {
    while (true) {
      try {
        T connection = call.accept();
        recordSuccess();
        return connection;
      } catch (IOException e) {
        if (closed.getAsBoolean()) {
          throw e;
        }
        recordFailure(e);
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  /** Records a connection that was accepted without {@link #accept}. */
  public void recordSuccess() {
    failuresInARow = 0;
  }

  /** Records a failure. The caller tries again after {@link #RETRY_NANOS}. */
  public void recordFailure(Throwable failure) {
    long failures = failuresInARow + 1;
    if (hasRecovered()) {
      failures = 1;
      recentFailures = 0;
    }
    failuresInARow = failures;
    failedNanos = System.nanoTime();
    if (recentFailures++ % FAILURES_PER_LOG_LINE == 0) {
      LOG.warn(
          "Cannot accept a connection on port {}, and will try again. Check the open file limit: {}",
          port,
          failure.toString());
    }
  }

  private boolean hasRecovered() {
    return System.nanoTime() - failedNanos >= RECOVERED_NANOS;
  }

  /**
   * Returns how long every attempt has failed, without the time in which the process was paused.
   */
  public Duration failingFor() {
    return Duration.ofNanos(hasRecovered() ? 0 : failuresInARow * RETRY_NANOS);
  }
}
