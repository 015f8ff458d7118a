package dev.stator.control.placement.history;

import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyLoad;
import dev.stator.model.history.HistoryRecord.KeyPeakStep;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.TrafficReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the peak rates of the hottest keys in steps of five seconds for an hour. Each step gets an
 * equal share of the memory. Not thread-safe.
 *
 * <p>A rate is the median of three consecutive frames. One frame can lack a key during a split, or
 * count it twice when the old and the new leader of a partition both report it. A burst that is in
 * only one frame counts as its mean over the three.
 */
final class KeyPeaks {

  static final int FRAMES = 3;

  private static final long STEP_MILLIS = TrafficReport.STEP_MILLIS;
  private static final int KEYS_PER_RANKING_MAX = 10;

  private final RecordLog log;
  private final long bytesMax;

  KeyPeaks(RecordLog log, long bytesMax) {
    this.log = log;
    this.bytesMax = bytesMax;
  }

  /**
   * @param frames at most {@link #FRAMES}
   * @param millis the middle of the time that the frames measured
   */
  void add(List<KeyLoad> frames, long millis) {
    var rates = new HashMap<HotKey, double[]>();
    for (int i = 0; i < frames.size(); i++) {
      for (var key : frames.get(i).hotKeys()) {
        rates.computeIfAbsent(key.withRate(0), _ -> new double[FRAMES])[i] += key.perSecond();
      }
    }
    if (rates.isEmpty()) {
      return;
    }
    long start = millis / STEP_MILLIS * STEP_MILLIS;
    var known = log.keyPeakStep(start);
    var keys = new ArrayList<>(known == null ? List.<HotKey>of() : known.keys());
    rates.forEach((key, byFrame) -> {
      Arrays.sort(byFrame);
      keys.add(key.withRate(Math.max(byFrame[FRAMES / 2], byFrame[FRAMES - 1] / FRAMES)));
    });
    long stepBytesMax = bytesMax / UsageSteps.STEPS_MAX - RecordLog.ENTRY_BYTES;
    log.put(
        new KeyPeakStep(
            start, HotKey.bounded(highest(keys.stream()), KEYS_PER_RANKING_MAX, stepBytesMax)));
  }

  /** Needed for steps that were copied from a member with more memory. */
  void limit() {
    log.limit(KeyPeakStep.class, bytesMax);
  }

  /** Returns the peaks in the steps that overlap a span, hottest first. */
  List<HotKey> during(TimeSpan span, Predicate<HotKey> wanted, long replyBytesMax) {
    var keys =
        log.all(KeyPeakStep.class)
            .filter(step ->
                span.shareIn(new TimeSpan(step.startMillis(), step.startMillis() + STEP_MILLIS))
                    > 0)
            .flatMap(step -> step.keys().stream())
            .filter(wanted);
    return HotKey.bounded(highest(keys), KEYS_PER_RANKING_MAX, replyBytesMax);
  }

  private static List<HotKey> highest(Stream<HotKey> keys) {
    return keys
        .collect(Collectors.toMap(key -> key.withRate(0), HotKey::perSecond, Math::max))
        .entrySet()
        .stream()
        .map(each -> each.getKey().withRate(each.getValue()))
        .toList();
  }
}
