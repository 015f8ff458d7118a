package dev.stator.control.data.pitr;

import dev.stator.archive.task.TaskFailures;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts failures, and logs few enough of them that an outage with hundreds of tables stays
 * readable. Thread-safe.
 */
final class FailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
  private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int WARNINGS_PER_PERIOD = 5;

  private long count;
  private long periodStartedNanos = System.nanoTime();
  private int warnings;

  void add(String what, Exception cause) {
    UnexpectedExceptions.check("pitr", cause);
    add(what, TaskFailures.describe(cause));
    LOG.debug("Cause", cause);
  }

  synchronized void add(String what, String why) {
    count++;
    if (System.nanoTime() - periodStartedNanos > PERIOD_NANOS) {
      periodStartedNanos = System.nanoTime();
      warnings = 0;
    }
    if (warnings++ < WARNINGS_PER_PERIOD) {
      LOG.warn("{}: {}", what, why);
    }
  }

  synchronized long count() {
    return count;
  }
}
