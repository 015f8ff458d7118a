package dev.stator.control.placement.history;

import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyBands;
import dev.stator.model.heat.KeyLoad;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.history.HistoryRecord.HeatFrame;
import dev.stator.model.key.ItemOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * Keeps the load by key in frames of two seconds for five minutes, and in frames of ten seconds for
 * an hour. Each frame gets an equal share of the memory. Not thread-safe.
 */
final class HeatFrames {
  static final long FINE_MILLIS = 2_000;
  private static final long COARSE_MILLIS = 10_000;
  private static final long FINE_PERIOD_MILLIS = Duration.ofMinutes(5).toMillis();
  private static final int COLUMNS_MAX = 180;
  private static final int KEYS_PER_RANKING_MAX = 50;

  /** Both kinds of frames, with those that have expired but are not yet removed. */
  private static final int FRAMES_MAX = 560;

  /** The frames of consecutive columns of the heat map. A column can have none. */
  record Columns(long startMillis, long stepMillis, List<List<KeyLoad>> frames) {}

  private final RecordLog log;
  private final long bytesMax;

  HeatFrames(RecordLog log, long bytesMax) {
    this.log = log;
    this.bytesMax = bytesMax;
  }

  /** Whether the latest complete frame has been recorded. */
  boolean isCurrent(long nowMillis) {
    return log.frame(previous(nowMillis, FINE_MILLIS), FINE_MILLIS) != null;
  }

  private static long previous(long nowMillis, long lengthMillis) {
    return (nowMillis / lengthMillis - 1) * lengthMillis;
  }

  /** Records the load as the latest complete frame. */
  void add(KeyLoad load, TableLookup tables, long nowMillis) {
    var keys = load.hotKeys().stream().filter(key -> !repeatsPartitionKey(key, tables)).toList();
    put(previous(nowMillis, FINE_MILLIS), FINE_MILLIS, List.of(new KeyLoad(load.bands(), keys)));
    long start = previous(nowMillis, COARSE_MILLIS);
    var fine = between(start, start + COARSE_MILLIS, FINE_MILLIS);
    if (!fine.isEmpty() && log.frame(start, COARSE_MILLIS) == null) {
      put(start, COARSE_MILLIS, fine);
    }
  }

  /** Returns those of the last {@code count} fine frames that exist. */
  List<KeyLoad> latest(int count, long nowMillis) {
    long end = previous(nowMillis, FINE_MILLIS) + FINE_MILLIS;
    return between(end - count * FINE_MILLIS, end, FINE_MILLIS);
  }

  private static boolean repeatsPartitionKey(HotKey key, TableLookup tables) {
    var table = tables.table(key.id());
    return table != null
        && !key.kind().partitionKeyOnly()
        && ItemOrder.of(table.schema(), key.indexId()).sortKeys().isEmpty();
  }

  private void put(long startMillis, long lengthMillis, List<KeyLoad> loads) {
    long half = bytesMax / FRAMES_MAX / 2;
    var bands =
        loads.stream()
            .flatMap(load -> load.bands().stream())
            .map(band -> band.times(1.0 / loads.size()))
            .toList();
    var load =
        new KeyLoad(
            KeyBands.bounded(bands, (int) (half / KeyBand.HEAP_BYTES)),
            HotKey.bounded(meanKeys(loads), KEYS_PER_RANKING_MAX, half));
    log.put(new HeatFrame(startMillis, lengthMillis, load));
  }

  static List<HotKey> meanKeys(List<KeyLoad> loads) {
    var rates = new HashMap<HotKey, Double>();
    for (var load : loads) {
      load.hotKeys()
          .forEach(
              key -> rates.merge(key.withRate(0), key.perSecond() / loads.size(), Double::sum));
    }
    return rates.entrySet().stream().map(each -> each.getKey().withRate(each.getValue())).toList();
  }

  /** Needed for frames that were copied from a member with more memory. */
  void limit() {
    log.limit(HeatFrame.class, bytesMax);
  }

  void expire(long nowMillis) {
    log.removeIf(
        HeatFrame.class,
        frame -> {
          long keptMillis =
              frame.lengthMillis() == FINE_MILLIS ? FINE_PERIOD_MILLIS : LoadHistory.PERIOD_MILLIS;
          return frame.startMillis() < nowMillis - keptMillis - 3 * frame.lengthMillis()
              || frame.startMillis() > nowMillis + keptMillis;
        });
  }

  Columns columns(long periodMillis, long nowMillis) {
    long length = periodMillis <= FINE_PERIOD_MILLIS ? FINE_MILLIS : COARSE_MILLIS;
    long step = length * Math.ceilDiv(periodMillis, length * COLUMNS_MAX);
    long latest = previous(nowMillis, length);
    long end = (log.frame(latest, length) == null ? latest : latest + length) / step * step;
    long start = end - Math.ceilDiv(periodMillis, step) * step;
    var frames = new ArrayList<List<KeyLoad>>();
    for (long at = start; at < end; at += step) {
      frames.add(between(at, at + step, length));
    }
    return new Columns(start, step, frames);
  }

  /**
   * Returns the frames that overlap a period: the fine ones if it is short and they still exist.
   */
  List<KeyLoad> during(long startMillis, long endMillis) {
    var fine =
        endMillis - startMillis < COARSE_MILLIS
            ? between(startMillis, endMillis, FINE_MILLIS)
            : List.<KeyLoad>of();
    return fine.isEmpty() ? between(startMillis, endMillis, COARSE_MILLIS) : fine;
  }

  private List<KeyLoad> between(long startMillis, long endMillis, long lengthMillis) {
    var loads = new ArrayList<KeyLoad>();
    for (long at = startMillis / lengthMillis * lengthMillis; at < endMillis; at += lengthMillis) {
      var frame = log.frame(at, lengthMillis);
      if (frame != null) {
        loads.add(frame.load());
      }
    }
    return loads;
  }
}
