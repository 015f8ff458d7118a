package dev.stator.router.request.history;

import dev.stator.model.history.TrafficReport;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a router's traffic to the control plane's leader at the end of each step. Steps follow the
 * wall clock, so that those of all routers coincide.
 */
public final class TrafficReporter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TrafficReporter.class);
  private static final long STEP_MILLIS = TrafficReport.STEP_MILLIS;
  private static final long BACKLOG_BYTES_MAX = 16 << 20;

  /** Limits the time that a long backlog takes from one round. */
  private static final int BATCHES_PER_ROUND_MAX = 4;

  private final String routerId = Long.toHexString(ThreadLocalRandom.current().nextLong());
  private final BackgroundLoop loop = new BackgroundLoop("traffic-report", this::runRound);
  private final TrafficRecorder recorder;
  private final ToLongFunction<TrafficReport.Batch> leader;
  private final InstantSource clock;
  private final ReportBacklog backlog;
  private long sequence;
  private long step;

  /**
   * @param leader sends reports, and returns the last sequence number that the leader has
   */
  public TrafficReporter(
      TrafficRecorder recorder,
      ToLongFunction<TrafficReport.Batch> leader,
      InstantSource clock,
      long heapBytes) {
    this.recorder = recorder;
    this.leader = leader;
    this.clock = clock;
    this.backlog = new ReportBacklog(Math.min(heapBytes / 64, BACKLOG_BYTES_MAX));
    this.step = clock.millis() / STEP_MILLIS;
  }

  public void start() {
    loop.start();
  }

  /** Returns the delay until the end of the current step. */
  synchronized Duration runRound() {
    long current = clock.millis() / STEP_MILLIS;
    if (current != step) {
      step = current;
      backlog.add(recorder.drain(++sequence, (current - 1) * STEP_MILLIS));
      send();
    }
    return Duration.ofMillis(Math.clamp((step + 1) * STEP_MILLIS - clock.millis(), 1, STEP_MILLIS));
  }

  private void send() {
    try {
      for (int i = 0; i < BATCHES_PER_ROUND_MAX && backlog.delivered() < sequence; i++) {
        var batch =
            new TrafficReport.Batch(
                routerId, backlog.delivered(), clock.millis(), backlog.nextBatch());
        backlog.delivered(leader.applyAsLong(batch));
      }
    } catch (ControlPlaneUnavailableException | RefusedException e) {
      // A control plane of an earlier release refuses the call.
      LOG.debug("The traffic report was not delivered: {}", e.getMessage());
    }
  }

  /** Reports the unfinished step, so that a restart loses no usage. */
  private synchronized void flush() {
    var report = recorder.drain(sequence + 1, step * STEP_MILLIS);
    if (!report.usage().isEmpty()) {
      sequence++;
      backlog.add(report);
      send();
    }
  }

  @Override
  public void close() {
    loop.close();
    flush();
  }
}
