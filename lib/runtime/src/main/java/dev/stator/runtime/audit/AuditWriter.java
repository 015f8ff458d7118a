package dev.stator.runtime.audit;

import dev.stator.runtime.audit.AuditEvent.Category;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.EssentialTask;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes audit records on its own thread, so that requests never wait for the log. Thread-safe.
 *
 * <p>A failed write is repeated until it succeeds. Meanwhile records wait in the {@link
 * AuditQueue}, which drops those that do not fit. The log itself reports how many were dropped.
 */
public final class AuditWriter extends Collector implements AuditLog, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditWriter.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LINGER = Duration.ofMillis(10);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
  private static final long DROP_REPORT_INTERVAL_MILLIS = 1_000;

  private final InstantSource clock;
  private final AuditQueue queue = new AuditQueue();
  private final LongAdder writeErrors = new LongAdder();
  private volatile @Nullable Thread thread;
  private volatile boolean closed;

  // These belong to the thread that writes.
  private final Map<Category, Long> reportedDrops = new EnumMap<>(Category.class);
  private long dropsReportedMillis;
  private AuditQueue.@Nullable Batch unwritten;
  private boolean failing;

  /** Creates a writer that queues records until {@link #start}. */
  public AuditWriter(InstantSource clock) {
    this.clock = clock;
  }

  /** Starts writing. The writer closes the output. */
  public void start(AuditOutput output) {
    var writer =
        Thread.ofPlatform()
            .name("audit-log")
            .daemon()
            .unstarted(new EssentialTask(() -> run(output)));
    thread = writer;
    writer.start();
  }

  @Override
  public void record(AuditEvent event) {
    var now = clock.instant();
    if (queue.admit(event.category(), now.toEpochMilli())
        && queue.offer(event.category(), AuditJson.line(now, event))) {
      LockSupport.unpark(thread);
    }
  }

  private void run(AuditOutput output) {
    try (output) {
      while (!closed) {
        writeQueued(output);
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        Thread.sleep(LINGER); // Collects the records of concurrent requests into one write.
      }
      writeQueued(output);
    } catch (IOException | InterruptedException e) {
      LOG.warn("The audit log was not closed properly", e);
    }
  }

  /** Writes until the queue is empty or a write fails. */
  void writeQueued(AuditOutput output) {
    try {
      for (var batch = next(); batch != null; batch = next()) {
        unwritten = batch;
        output.write(batch.lines(), batch.hasChange());
        unwritten = null;
      }
      if (failing) {
        LOG.info("The audit log is being written again");
      }
      failing = false;
    } catch (IOException | RuntimeException e) {
      UnexpectedExceptions.check("audit-log", e);
      writeErrors.increment();
      if (!failing) {
        LOG.error(
            "Cannot write the audit log: {}. Requests continue, and records are dropped once the queue is full."
                + " Free disk space or correct --audit-log.",
            e.toString());
      }
      failing = true;
    }
  }

  private AuditQueue.@Nullable Batch next() {
    if (unwritten != null) {
      return unwritten;
    }
    var drops = dropReport();
    return drops != null ? drops : queue.poll();
  }

  private AuditQueue.@Nullable Batch dropReport() {
    var now = clock.instant();
    if (!closed
        && Math.abs(now.toEpochMilli() - dropsReportedMillis) < DROP_REPORT_INTERVAL_MILLIS) {
      return null;
    }
    var lines = new ByteArrayOutputStream();
    for (var category : Category.values()) {
      long count = queue.dropped(category) - reportedDrops.getOrDefault(category, 0L);
      if (count > 0) {
        reportedDrops.merge(category, count, Long::sum);
        lines.writeBytes(AuditJson.dropped(now, category, count));
      }
    }
    if (lines.size() == 0) {
      return null;
    }
    dropsReportedMillis = now.toEpochMilli();
    return new AuditQueue.Batch(ByteBuffer.wrap(lines.toByteArray()), false);
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var accepted =
        new CounterMetricFamily(
            "stator_audit_records_total", "Audit records queued for writing", List.of("category"));
    var dropped =
        new CounterMetricFamily(
            "stator_audit_records_dropped_total",
            "Audit records dropped because of the rate limit or a full queue",
            List.of("category"));
    for (var category : Category.values()) {
      accepted.addMetric(List.of(category.label()), (double) queue.accepted(category));
      dropped.addMetric(List.of(category.label()), (double) queue.dropped(category));
    }
    return List.of(
        accepted,
        dropped,
        new CounterMetricFamily(
            "stator_audit_write_errors_total",
            "Failed writes of the audit log",
            writeErrors.doubleValue()));
  }

  /** Writes the queued records, and waits a limited time for that. */
  @Override
  public void close() {
    closed = true;
    var writer = thread;
    if (writer == null) {
      return;
    }
    LockSupport.unpark(writer);
    try {
      if (!writer.join(CLOSE_TIMEOUT)) {
        LOG.warn(
            "The last audit records could not be written within {} s", CLOSE_TIMEOUT.toSeconds());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
