package dev.stator.client.experiment.traffic;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Counts the results of a load's operations, and finds out whether requests were in flight during
 * given periods. Times are {@link System#nanoTime}. Thread-safe.
 */
public final class TrafficLog {
  /** Further rows have no operation and table, which bounds the memory. */
  static final int ROWS_MAX = 1_000;

  private record Row(ApiCall call, CallResult result) {}

  private final Set<String> allowedErrors;
  private final Map<Row, LongAdder> counts = new ConcurrentHashMap<>();
  private final List<Period> periods = new CopyOnWriteArrayList<>();

  /** A period in which a request is expected. */
  public static final class Period {
    private final long fromNanos;
    private final Predicate<ApiCall> filter;
    private volatile long toNanos = Long.MAX_VALUE;
    private volatile boolean hadRequest;

    private Period(long fromNanos, Predicate<ApiCall> filter) {
      this.fromNanos = fromNanos;
      this.filter = filter;
    }

    /** The earliest end applies. */
    public synchronized void end(long nanos) {
      toNanos = Math.min(toNanos, nanos);
    }

    /** A request is reported when it ends, so ask after the load. */
    public boolean hadRequest() {
      return hadRequest;
    }
  }

  public TrafficLog(Set<String> allowedErrors) {
    this.allowedErrors = allowedErrors;
  }

  public Period watch(long fromNanos, Predicate<ApiCall> filter) {
    var period = new Period(fromNanos, filter);
    periods.add(period);
    return period;
  }

  /** Reports when a request was in flight, whatever its result. */
  public void requestEnded(ApiCall call, long startNanos, long endNanos) {
    for (var period : periods) {
      if (!period.hadRequest
          && startNanos <= period.toNanos
          && endNanos >= period.fromNanos
          && period.filter.test(call)) {
        period.hadRequest = true;
      }
    }
  }

  /** Counts the result of an operation's last attempt. */
  public void count(ApiCall call, CallResult result) {
    var row = new Row(call, result);
    if (counts.size() >= ROWS_MAX && !counts.containsKey(row)) {
      row = new Row(new ApiCall(ApiCall.UNKNOWN, List.of(ApiCall.UNKNOWN), call.access()), result);
    }
    counts.computeIfAbsent(row, _ -> new LongAdder()).increment();
  }

  public ResultCount.Status statusOf(CallResult result) {
    if (result.succeeded()) {
      return ResultCount.Status.SUCCEEDED;
    }
    return result.isAllowedBy(allowedErrors)
        ? ResultCount.Status.ALLOWED
        : ResultCount.Status.FAILED;
  }

  /** Returns the counts, with the failures first. */
  public List<ResultCount> results() {
    var results = new ArrayList<ResultCount>();
    counts.forEach((row, count) ->
        results.add(
            new ResultCount(row.call(), row.result(), statusOf(row.result()), count.sum())));
    results.sort(
        Comparator.comparing(ResultCount::status)
            .reversed()
            .thenComparing(each -> each.call().operation())
            .thenComparing(each -> each.call().tables().toString())
            .thenComparing(each -> each.result().text()));
    return results;
  }
}
