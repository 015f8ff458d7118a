package dev.stator.router.support.timing;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.timing.Stage;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The timestamps of one request, from its headers until its response is written. All are in {@link
 * System#nanoTime}.
 *
 * <p>Every request has a timeline, because it is not known in advance which will be slow. So
 * recording only stores numbers: the connection passes the timestamps that it takes for its
 * deadlines, and each call adds the {@link Attempt} that received its reply. The stages are
 * computed afterwards ({@link RequestBreakdown}), and only for a request that is logged or traced.
 *
 * <p>The parts of a batch may add calls and waits concurrently. All other methods belong to the
 * request's thread.
 */
public final class RequestTimeline {
  /** Records nothing. For work that no client's request waits for. */
  public static final RequestTimeline NONE = new RequestTimeline(0, false);

  /** The time of further calls and waits counts as {@link Stage#ROUTER}. */
  private static final int CALLS_MAX = 1_024;

  private static final int WAITS_MAX = 256;
  private static final long UNSET = -1;

  private static final AtomicReferenceFieldUpdater<RequestTimeline, Attempt> LAST_CALL =
      AtomicReferenceFieldUpdater.newUpdater(RequestTimeline.class, Attempt.class, "lastCall");

  record Wait(Stage stage, long startNanos, long endNanos) {}

  final long startNanos;
  private final boolean records;

  // Nanoseconds since the start.
  long bodyStart = UNSET;
  long bodyEnd = UNSET;
  long responseStart = UNSET;

  volatile @Nullable Attempt lastCall;
  private @Nullable List<Wait> waits;

  private @Nullable RequestReporter reporter;
  String requestId = "";
  String operation = "";
  String table = "";
  String index = "";
  String caller = "";
  String throttleReason = "";
  private @Nullable Supplier<@Nullable InetAddress> source;
  @Nullable ErrorCode error;
  RequestTracer.@Nullable Trace trace;

  public RequestTimeline(long startNanos) {
    this(startNanos, true);
  }

  private RequestTimeline(long startNanos, boolean records) {
    this.startNanos = startNanos;
    this.records = records;
  }

  public void bodyStarted(long nowNanos) {
    if (records && bodyStart == UNSET) {
      bodyStart = nowNanos - startNanos;
    }
  }

  public void bodyEnded(long nowNanos) {
    if (records && bodyStart != UNSET && bodyEnd == UNSET) {
      bodyEnd = nowNanos - startNanos;
    }
  }

  public void responseStarted(long nowNanos) {
    if (records && responseStart == UNSET) {
      responseStart = nowNanos - startNanos;
    }
  }

  /** Names the index that the request reads. */
  public void setIndex(String name) {
    if (records) {
      index = name;
    }
  }

  /** Says why the request was throttled. The parts of a batch may call this too. */
  public void setThrottleReason(String reason) {
    if (records) {
      throttleReason = reason;
    }
  }

  /**
   * Names the caller.
   *
   * @param address is called only for a slow request
   */
  public void setCaller(String arn, Supplier<@Nullable InetAddress> address) {
    if (records) {
      caller = arn;
      source = address;
    }
  }

  String sourceIp() {
    try {
      var address = source == null ? null : source.get();
      return address == null ? "" : address.getHostAddress();
    } catch (UncheckedIOException connectionClosed) {
      return "";
    }
  }

  /** Adds a call that has just returned or failed, given its last attempt. */
  public void addCall(Attempt last) {
    if (!records) {
      return;
    }
    var answer = last.answer();
    last.callEndNanos = answer != null ? answer.endNanos : System.nanoTime();
    Attempt previous;
    do {
      previous = lastCall;
      last.previousCall = previous;
      last.callNumber = previous == null ? 1 : previous.callNumber + 1;
    } while (last.callNumber <= CALLS_MAX && !LAST_CALL.compareAndSet(this, previous, last));
  }

  /** Adds a wait that has just ended. */
  public void addWait(Stage stage, long sinceNanos) {
    if (records) {
      addWait(new Wait(stage, sinceNanos, System.nanoTime()));
    }
  }

  synchronized void addWait(Wait wait) {
    if (waits == null) {
      waits = new ArrayList<>();
    }
    if (waits.size() < WAITS_MAX) {
      waits.add(wait);
    }
  }

  synchronized List<Wait> waits() {
    return waits == null ? List.of() : List.copyOf(waits);
  }

  boolean records() {
    return records;
  }

  void reportTo(RequestReporter target) {
    reporter = target;
  }

  /** Ends the request, and reports it if it was {@linkplain RequestReporter#describe described}. */
  public void finish(long nowNanos) {
    if (reporter != null) {
      reporter.report(this, nowNanos);
    }
    source = null; // It refers to the request, which an idle connection must not retain.
  }
}
