package dev.stator.deploy.local;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.runtime.retry.Poll;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a start for as long as it takes. Meanwhile the log gives the reason. One thread waits, and
 * any may read the reason.
 */
public final class StartupWait {
  /** No log level hides this logger's warnings. */
  private static final Logger LOG = LoggerFactory.getLogger("settings");

  private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);
  private static final Duration USUAL_STEP_MAX = Duration.ofSeconds(10);
  private static final Duration FAST_POLL_INTERVAL = Duration.ofMillis(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** Returns what the start still waits for, or null. An exception ends the wait. */
  public interface Problem {
    @Nullable String get() throws IOException;
  }

  private final Duration quietPeriod;
  private volatile @Nullable String reason;

  /** Creates a wait for a step that every start takes, so it is logged only if it is slow. */
  public StartupWait() {
    this(USUAL_STEP_MAX);
  }

  public StartupWait(Duration quietPeriod) {
    this.quietPeriod = quietPeriod;
  }

  /** Returns what the process is waiting for, or null. */
  public @Nullable String reason() {
    return reason;
  }

  /** Blocks until {@code problem} returns null. */
  public void until(Problem problem) throws IOException {
    var quiet = Poll.of(quietPeriod, FAST_POLL_INTERVAL);
    var poll = Poll.of(Poll.NO_TIMEOUT, _ -> quiet.expired() ? POLL_INTERVAL : FAST_POLL_INTERVAL);
    String logged = null;
    for (String current; (current = problem.get()) != null; ) {
      reason = current;
      if (quiet.expired() && (poll.isReportDue(LOG_INTERVAL) || !current.equals(logged))) {
        LOG.warn("Waiting to start: {}", new Shareable(current));
        logged = current;
      }
      try {
        var _ = poll.pause();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("stopped while waiting: " + current);
      }
    }
    reason = null;
  }

  /**
   * Repeats an idempotent step until the control plane has answered it, but not while there is an
   * obstacle.
   */
  void untilAnswered(String purpose, Runnable step, Problem obstacle) throws IOException {
    until(() -> {
      String blocked = obstacle.get();
      if (blocked != null) {
        return blocked;
      }
      try {
        step.run();
        return null;
      } catch (ControlPlaneUnavailableException e) {
        return "the control plane has not answered yet, and is needed to " + purpose;
      } catch (RequestException e) {
        if (e.code() != ErrorCode.CONCURRENT_UPDATE) {
          throw e;
        }
        return "the router needs the current cluster map to " + purpose;
      }
    });
  }
}
