package dev.stator.chaos.sim.model;

import dev.stator.model.Bytes;
import dev.stator.model.write.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The reference model of a partition's deduplication records. */
public final class DedupModel {
  /**
   * The result of a request that took effect.
   *
   * @param index the entry that stored it in this partition
   */
  record Result(Bytes requestId, long index, long untilMillis, Bytes rowKey, Outcome outcome) {}

  /** The records of one entry. They expire together, after those of earlier entries. */
  private record Segment(long untilMillis, List<Result> results) {}

  private final Map<Bytes, Result> byRequest = new HashMap<>();
  private final Deque<Segment> segments = new ArrayDeque<>();
  private final List<Result> ofCurrentEntry = new ArrayList<>();
  private final Set<Bytes> expired = new HashSet<>();
  private long heldUntilMillis = -1;

  /** From version 3, records that end before this time are ignored, even if they are stored. */
  private long expiredBeforeMillis = Long.MIN_VALUE;

  void copyFrom(DedupModel parent) {
    byRequest.putAll(parent.byRequest);
    segments.addAll(parent.segments);
    addExpiredOf(parent);
    heldUntilMillis = parent.heldUntilMillis;
    expiredBeforeMillis = parent.expiredBeforeMillis;
  }

  void addExpiredOf(DedupModel other) {
    expired.addAll(other.expired);
  }

  @Nullable Result get(Bytes requestId) {
    var result = byRequest.get(requestId);
    if (result != null && result.untilMillis < expiredBeforeMillis) {
      expired.add(requestId);
      return null;
    }
    return result;
  }

  /** Starts an entry of version 3 or later, given the clock after the previous entry. */
  void beginEntry(long previousMillis) {
    if (previousMillis > heldUntilMillis) {
      expiredBeforeMillis = previousMillis;
    }
  }

  /** Adds a record of a merged neighbour, unless it is known and not newer. */
  void importResult(Result theirs, long index, int semanticsVersion) {
    var own =
        all().reversed().stream()
            .filter(each -> each.requestId.equals(theirs.requestId))
            .findFirst()
            .orElse(null);
    if (own == null
        || own.untilMillis < expiredBeforeMillis
        || isNewer(theirs, own, semanticsVersion)) {
      long untilMillis = Math.max(theirs.untilMillis, expiredBeforeMillis);
      add(new Result(theirs.requestId, index, untilMillis, theirs.rowKey, theirs.outcome));
    }
  }

  private boolean isNewer(Result theirs, Result own, int semanticsVersion) {
    long theirVersion = ((Outcome.Applied) theirs.outcome).version();
    long ownVersion = ((Outcome.Applied) own.outcome).version();
    if (semanticsVersion >= 4
        && (theirVersion == ownVersion || theirVersion == 0 || ownVersion == 0)) {
      return theirs.untilMillis > own.untilMillis;
    }
    return expiredBeforeMillis != Long.MIN_VALUE && theirVersion > ownVersion;
  }

  void add(Result result) {
    byRequest.put(result.requestId, result);
    ofCurrentEntry.add(result);
  }

  /** Returns the records of all completed entries, oldest first. */
  List<Result> all() {
    return segments.stream().flatMap(segment -> segment.results.stream()).toList();
  }

  /** Whether the request's record has ever expired, in which case a retry may take effect again. */
  public boolean hasExpired(Bytes requestId) {
    return expired.contains(requestId);
  }

  /** Lets nothing expire until this time. */
  void holdUntil(long millis) {
    heldUntilMillis = millis;
  }

  void endEntry(long clockMillis) {
    if (!ofCurrentEntry.isEmpty()) {
      long until = ofCurrentEntry.stream().mapToLong(Result::untilMillis).max().orElseThrow();
      segments.add(new Segment(until, List.copyOf(ofCurrentEntry)));
      ofCurrentEntry.clear();
    }
    while (clockMillis > heldUntilMillis
        && !segments.isEmpty()
        && segments.getFirst().untilMillis < clockMillis) {
      for (var result : segments.remove().results) {
        byRequest.computeIfPresent(
            result.requestId, (_, last) -> last.index == result.index ? null : last);
        expired.add(result.requestId);
      }
    }
  }
}
