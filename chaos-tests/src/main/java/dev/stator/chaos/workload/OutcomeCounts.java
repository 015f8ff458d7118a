package dev.stator.chaos.workload;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts call outcomes. Thread-safe. */
public final class OutcomeCounts {
  private static final int REASONS_MAX = 20;
  private static final int REASON_LENGTH_MAX = 100;

  private final LongAdder known = new LongAdder();
  private final LongAdder throttled = new LongAdder();
  private final LongAdder unknown = new LongAdder();
  private final Map<String, LongAdder> reasons = new ConcurrentHashMap<>();

  public <T> Answer<T> count(Answer<T> answer) {
    switch (answer) {
      case Answer.Known<T> _ -> known.increment();
      case Answer.NotApplied<T>(var reason, _) ->
          (reason == Answer.Reason.THROTTLED ? throttled : known).increment();
      case Answer.Unknown<T> lost -> {
        unknown.increment();
        var reason = lost.why().substring(0, Math.min(REASON_LENGTH_MAX, lost.why().length()));
        if (reasons.size() < REASONS_MAX || reasons.containsKey(reason)) {
          reasons.computeIfAbsent(reason, r -> new LongAdder()).increment();
        }
      }
    }
    return answer;
  }

  public long known() {
    return known.sum();
  }

  public long throttled() {
    return throttled.sum();
  }

  @Override
  public String toString() {
    return known.sum()
        + " calls with known outcome, "
        + throttled.sum()
        + " throttled, "
        + unknown.sum()
        + " unknown"
        + (reasons.isEmpty() ? "" : " " + reasons);
  }
}
