package dev.stator.runtime.security.connection;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Logs a recurring problem at most once in 30 seconds. Thread-safe. */
public final class ThrottledWarning {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Logger log;
  private long nextNanos = System.nanoTime();
  private long suppressed;

  public ThrottledWarning(Logger log) {
    this.log = log;
  }

  public void warn(String message) {
    warn("{}", message);
  }

  /** Keeps the template separate, so that a support bundle can show it. */
  public synchronized void warn(String template, Object... arguments) {
    long nowNanos = System.nanoTime();
    if (nowNanos - nextNanos < 0) {
      suppressed++;
      return;
    }
    log.warn(template, arguments);
    if (suppressed > 0) {
      log.warn("{} more warnings like the previous one were not logged", suppressed);
    }
    nextNanos = nowNanos + INTERVAL_NANOS;
    suppressed = 0;
  }
}
