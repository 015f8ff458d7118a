package dev.stator.runtime.health;

import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the exceptions that indicate a defect, as a metric, a finding and a log line. Code that
 * catches any exception and continues must pass it to {@link #check}. Thread-safe.
 *
 * <p>Like the handler of uncaught exceptions, one instance serves the whole process.
 */
public final class UnexpectedExceptions extends Collector {
  /** Cluster tests and chaos runs fail if a server's log has this text. */
  static final String LOG_MARKER = "Unexpected exception in the task ";

  /** The same as in the alert rules. */
  static final Duration REPORTED_FOR = Duration.ofHours(1);

  /** Further kinds are only counted. */
  static final int KINDS_MAX = 64;

  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(UnexpectedExceptions.class);
  private static final AtomicReference<@Nullable UnexpectedExceptions> INSTALLED =
      new AtomicReference<>();

  /** Omits the exception's message, which could contain item data. */
  private record Kind(String task, String exceptionClass) {}

  private final LongSupplier nanoTime;
  private final Map<Kind, Long> loggedNanos = new LinkedHashMap<>();
  private long count;

  public UnexpectedExceptions(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Makes this the handler of the process. */
  public void install() {
    INSTALLED.set(this);
  }

  /** Call this before the process closes its parts, which makes running tasks fail in any way. */
  public void uninstall() {
    INSTALLED.compareAndSet(this, null);
  }

  /**
   * Reports a failure unless it is one of the {@link ExpectedFailures}. The caller still logs its
   * own context, and retries.
   *
   * @param task a short name without item data or secrets
   */
  public static void check(String task, Throwable failure) {
    var handler = INSTALLED.get();
    if (handler != null) {
      handler.handle(task, failure);
    }
  }

  /** Wraps a task whose executor would store a failure in a future that is never read. */
  public static Runnable checking(String name, Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        check(name, e);
        throw e;
      }
    };
  }

  static List<Finding> processFindings() {
    var handler = INSTALLED.get();
    return handler == null ? List.of() : handler.findings();
  }

  void handle(String task, Throwable failure) {
    if (!ExpectedFailures.includes(failure) && add(new Kind(task, failure.getClass().getName()))) {
      LOG.error(LOG_MARKER + "{}. Report this as a defect.", task, failure);
    }
  }

  /** Counts an exception, and returns whether to log it. */
  private synchronized boolean add(Kind kind) {
    count++;
    removeExpired();
    long now = nanoTime.getAsLong();
    var logged = loggedNanos.get(kind);
    if (logged == null ? loggedNanos.size() == KINDS_MAX : now - logged < LOG_INTERVAL.toNanos()) {
      return false;
    }
    loggedNanos.put(kind, now);
    return true;
  }

  private void removeExpired() {
    long now = nanoTime.getAsLong();
    loggedNanos.values().removeIf(logged -> now - logged >= REPORTED_FOR.toNanos());
  }

  synchronized List<Finding> findings() {
    removeExpired();
    return loggedNanos.keySet().stream()
        .map(kind ->
            Finding.Check.EXCEPTIONS.warning(
                List.of(),
                "The task %s failed with an unexpected %s in the last hour."
                    .formatted(kind.task(), kind.exceptionClass()),
                "Run 'stator support-bundle', and report this as a defect. Restart the process if its log shows that the task keeps failing."))
        .toList();
  }

  @Override
  public synchronized List<MetricFamilySamples> collect() {
    return List.of(
        new CounterMetricFamily(
            "stator_unexpected_exceptions_total",
            "Exceptions in background work and internal calls that indicate a defect",
            (double) count));
  }
}
