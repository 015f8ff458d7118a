package dev.stator.router.support.timing;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.SlowRequestSettings;
import dev.stator.model.timing.SlowRequest;
import dev.stator.model.timing.SlowRequestPage;
import dev.stator.model.timing.SlowRequestQuery;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import java.util.ArrayDeque;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a router's most recent slow requests in memory, and writes each to the process's log.
 * Thread-safe.
 *
 * <p>In an outage every request is slow, so the rate of entries is limited. Half of the burst is
 * reserved for requests that take ten times the threshold, so that many slightly slow requests
 * cannot hide those.
 */
public final class SlowRequestLog {
  static final long BYTES_MAX = 2 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(SlowRequestLog.class);
  private static final int BURST_SECONDS = 20;
  private static final int VERY_SLOW_FACTOR = 10;
  private static final int UNWRITTEN_MAX = 256;

  /** Upper bounds on the heap of an entry and of a call, without the names that users choose. */
  private static final long ENTRY_BYTES = 1_280;

  private static final long CALL_BYTES = 64;

  private final ArrayDeque<SlowRequest> entries = new ArrayDeque<>();
  private final TokenBucket rate = new TokenBucket(BURST_SECONDS, System.nanoTime());
  private final Counter.Child recorded;
  private final Counter.Child dropped;

  /** A full pipe blocks this thread, and no request. It exists only while there are entries. */
  private final Executor writer =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(UNWRITTEN_MAX),
          Thread.ofPlatform().name("slow-requests").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  private volatile long thresholdNanos;
  private volatile long perSecond;
  private long bytes;

  public SlowRequestLog(CollectorRegistry registry) {
    var counter =
        Counter.build(
                "stator_router_slow_requests_total",
                "Requests that took at least slow-requests.threshold")
            .labelNames("result")
            .register(registry);
    recorded = counter.labels("recorded");
    dropped = counter.labels("dropped");
    configure(ClusterImage.EMPTY);
  }

  /** Takes the settings from a cluster map. */
  public void configure(ClusterImage image) {
    thresholdNanos = SlowRequestSettings.THRESHOLD.get(image).toNanos();
    perSecond = SlowRequestSettings.PER_SECOND.get(image);
  }

  /** Returns whether the caller must {@link #add} a request. A fast request takes no lock. */
  boolean admits(long durationNanos, long nowNanos) {
    long threshold = thresholdNanos;
    if (durationNanos < threshold) {
      return false;
    }
    double reserved = durationNanos / VERY_SLOW_FACTOR < threshold ? 0.5 : 0;
    boolean admitted = rate.tryTake(perSecond, reserved, nowNanos);
    (admitted ? recorded : dropped).inc();
    return admitted;
  }

  void add(SlowRequest request) {
    synchronized (this) {
      entries.addFirst(request);
      bytes += heapBytes(request);
      while (bytes > BYTES_MAX) {
        bytes -= heapBytes(entries.removeLast());
      }
    }
    if (LOG.isInfoEnabled()) {
      writer.execute(() -> LOG.info("{}", line(request)));
    }
  }

  private static long heapBytes(SlowRequest request) {
    long total =
        ENTRY_BYTES
            + request.table().length()
            + request.index().length()
            + request.caller().length()
            + request.sourceIp().length();
    for (var call : request.calls()) {
      total += CALL_BYTES + call.node().length();
    }
    return total;
  }

  static String line(SlowRequest request) {
    var line = new StringBuilder("Slow request ").append(request.requestId());
    field(line, "operation", request.operation());
    field(line, "table", request.table());
    field(line, "error", request.error());
    field(line, "throttled", request.throttleReason());
    field(line, "total", SlowRequest.formatMicros(request.durationMicros()));
    request
        .stageMicros()
        .forEach((stage, micros) -> field(line, stage, SlowRequest.formatMicros(micros)));
    field(line, "calls", String.valueOf(request.callCount()));
    field(line, "retries", String.valueOf(request.retryCount()));
    request
        .longestCall()
        .ifPresent(call -> {
          field(line, "partition", String.valueOf(call.partitionId()));
          field(line, "replica", call.node());
        });
    field(line, "index", request.index());
    field(line, "caller", request.caller());
    field(line, "source", request.sourceIp());
    field(line, "trace", request.traceId());
    return line.toString();
  }

  private static void field(StringBuilder line, String name, String value) {
    if (!value.isEmpty()) {
      line.append(' ').append(name).append('=').append(value);
    }
  }

  public synchronized SlowRequestPage read(SlowRequestQuery query) {
    return new SlowRequestPage(
        entries.stream().filter(query::matches).limit(query.limit()).toList(),
        TimeUnit.NANOSECONDS.toMillis(thresholdNanos),
        (long) dropped.get());
  }
}
