package dev.stator.router.support.timing;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.timing.SlowRequest;
import dev.stator.model.timing.Stage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each microsecond of a finished request to one {@link Stage}. Times are microseconds since
 * the request's start.
 *
 * <p>The calls of a batch or a transaction overlap, so their times cannot be added. Only the
 * critical path counts: the call that ended last, then the call that ended last before that one
 * started, and so on.
 *
 * <p>Nodes report durations, so clocks need not agree. A node's time is placed in the middle of its
 * attempt.
 */
public final class RequestBreakdown {
  private static final String NO_REPLY = "no reply";

  public record Period(Stage stage, long start, long end) {}

  /**
   * @param onNode the node's total, and then its parts; empty if the node has not reported it
   */
  public record TimedAttempt(SlowRequest.Call call, List<Period> onNode) {
    long end() {
      return call.offsetMicros() + call.durationMicros();
    }
  }

  private record Call(long start, long end, List<TimedAttempt> attempts) {}

  private final RequestTimeline timeline;
  private final Instant start;
  private final long duration;

  /** The stage that starts at each time. */
  private final TreeMap<Long, Stage> stages = new TreeMap<>(Map.of(0L, Stage.ROUTER));

  private final List<TimedAttempt> awaited = new ArrayList<>();
  private final List<TimedAttempt> concurrent = new ArrayList<>();
  private int callCount;
  private int retryCount;

  /**
   * @param end the wall clock time of {@code endNanos}
   */
  RequestBreakdown(RequestTimeline timeline, long endNanos, Instant end) {
    this.timeline = timeline;
    this.duration = Math.max(0, endNanos - timeline.startNanos) / 1_000;
    this.start = end.minusNanos(duration * 1_000);
    // Each assignment overrides the earlier ones.
    if (timeline.bodyStart >= 0) {
      long bodyEnd = timeline.bodyEnd >= 0 ? timeline.bodyEnd / 1_000 : duration;
      assign(Stage.RECEIVE, timeline.bodyStart / 1_000, bodyEnd);
    }
    if (timeline.responseStart >= 0) {
      assign(Stage.RESPOND, timeline.responseStart / 1_000, duration);
    }
    followCriticalPath();
    for (var wait : timeline.waits()) {
      assign(wait.stage(), offset(wait.startNanos()), offset(wait.endNanos()));
    }
    for (var attempt : awaited) {
      if (attempt.call.outcome().equals(SlowRequest.ANSWERED)) {
        assign(Stage.NETWORK, attempt.call.offsetMicros(), attempt.end());
        attempt.onNode.forEach(period -> assign(period.stage, period.start, period.end));
      }
    }
  }

  private void followCriticalPath() {
    var calls = new ArrayList<Call>();
    for (var last = timeline.lastCall; last != null; last = last.previousCall) {
      calls.add(call(last));
      retryCount += last.number - 1;
    }
    callCount = calls.size();
    calls.sort(Comparator.comparingLong(Call::end).reversed());
    long before = duration;
    for (var call : calls) {
      if (call.end <= before) {
        assign(Stage.ROUTING, call.start, call.end);
        awaited.addAll(0, call.attempts);
        before = call.start;
      } else {
        concurrent.addAll(call.attempts);
      }
    }
  }

  private Call call(Attempt last) {
    long end = offset(last.callEndNanos);
    var attempts = new ArrayList<TimedAttempt>();
    for (var attempt = last; attempt != null; attempt = attempt.previous) {
      attempts.addFirst(timed(attempt, end));
    }
    return new Call(attempts.getFirst().call.offsetMicros(), end, attempts);
  }

  /** A reply that arrived after its call had ended does not count. */
  private TimedAttempt timed(Attempt attempt, long callEnd) {
    String outcome = attempt.outcome;
    boolean replied = outcome != null && offset(attempt.endNanos) <= callEnd;
    long sent = Math.min(offset(attempt.sentNanos), callEnd);
    long length = (replied ? offset(attempt.endNanos) : callEnd) - sent;
    return new TimedAttempt(
        new SlowRequest.Call(
            attempt.partitionId,
            attempt.node,
            replied ? Objects.requireNonNull(outcome) : NO_REPLY,
            sent,
            length),
        replied ? onNode(attempt, sent, length) : List.of());
  }

  private static List<Period> onNode(Attempt attempt, long sent, long length) {
    var times = attempt.times;
    if (times == null) {
      return List.of();
    }
    long total = Math.clamp(times.totalMicros(), 0, length);
    long received = sent + (length - total) / 2;
    long end = received + total;
    long appended = Math.clamp(received + times.queueMicros(), received, end);
    long committed = Math.clamp(appended + times.raftMicros(), appended, end);
    long applied = Math.clamp(committed + times.applyMicros(), committed, end);
    var all = new Period(Stage.NODE, received, end);
    return applied == received
        ? List.of(all)
        : List.of(
            all,
            new Period(Stage.QUEUE, received, appended),
            new Period(Stage.RAFT, appended, committed),
            new Period(Stage.APPLY, committed, applied));
  }

  private long offset(long nanos) {
    return Math.clamp((nanos - timeline.startNanos) / 1_000, 0, duration);
  }

  private void assign(Stage stage, long from, long to) {
    if (from < to) {
      stages.put(to, stages.floorEntry(to).getValue());
      stages.subMap(from, to).clear();
      stages.put(from, stage);
    }
  }

  /** Returns consecutive periods that cover the request. */
  public List<Period> periods() {
    var periods = new ArrayList<Period>();
    stages
        .headMap(duration)
        .forEach((from, stage) -> {
          Long next = stages.higherKey(from);
          periods.add(new Period(stage, from, next == null ? duration : Math.min(next, duration)));
        });
    return periods;
  }

  /** Returns the time of each stage that has any, by its label. */
  public Map<String, Long> stageMicros() {
    var totals = new EnumMap<Stage, Long>(Stage.class);
    periods().forEach(period -> totals.merge(period.stage, period.end - period.start, Long::sum));
    var labelled = new LinkedHashMap<String, Long>();
    totals.forEach((stage, micros) -> labelled.put(stage.label(), micros));
    return labelled;
  }

  /** Returns at most {@code limit} attempts: the longest of the critical path, and then others. */
  public List<TimedAttempt> attempts(int limit) {
    var attempts = new ArrayList<>(longest(awaited, limit));
    attempts.addAll(longest(concurrent, limit - attempts.size()));
    return attempts;
  }

  private static List<TimedAttempt> longest(List<TimedAttempt> attempts, int limit) {
    return attempts.stream()
        .sorted(Comparator.comparingLong(attempt -> -attempt.call.durationMicros()))
        .limit(limit)
        .sorted(Comparator.comparingLong(attempt -> attempt.call.offsetMicros()))
        .toList();
  }

  SlowRequest toEntry(String router, String traceId) {
    return new SlowRequest(
        requestId(),
        start.toEpochMilli(),
        duration,
        router,
        operation(),
        table(),
        timeline.index,
        timeline.caller,
        timeline.sourceIp(),
        timeline.error == null ? "" : timeline.error.wireName(),
        timeline.throttleReason,
        traceId,
        stageMicros(),
        callCount,
        retryCount,
        longest(awaited, SlowRequest.CALLS_MAX).stream().map(TimedAttempt::call).toList());
  }

  public Instant start() {
    return start;
  }

  public long durationMicros() {
    return duration;
  }

  public String requestId() {
    return timeline.requestId;
  }

  public String operation() {
    return timeline.operation;
  }

  /** Returns the request's first table, or an empty string. */
  public String table() {
    return timeline.table;
  }

  public @Nullable ErrorCode error() {
    return timeline.error;
  }

  public int callCount() {
    return callCount;
  }

  public int retryCount() {
    return retryCount;
  }
}
