package dev.stator.control.placement.history;

import dev.stator.model.history.TimeSeries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The consecutive steps of a time series, which end with the latest complete one. */
record SeriesWindow(long startMillis, long endMillis, long stepMillis) {
  /** The normal delay between the end of a step and its last report. */
  static final long ARRIVAL_MILLIS = 1_000;

  private static final int POINTS_MAX = 180;

  /**
   * @param recordMillis the length of the recorded steps, of which the window's are a multiple
   */
  static SeriesWindow of(long periodMillis, long recordMillis, long nowMillis) {
    long step = recordMillis * Math.ceilDiv(periodMillis, recordMillis * POINTS_MAX);
    long end = (nowMillis - ARRIVAL_MILLIS) / step * step;
    return new SeriesWindow(end - Math.ceilDiv(periodMillis, step) * step, end, step);
  }

  LongStream stepStarts() {
    return LongStream.iterate(startMillis, at -> at < endMillis, at -> at + stepMillis);
  }

  /**
   * @param pointAt returns the measurements of the step with a start time, or null if there are
   *     none
   */
  <P> TimeSeries series(
      Map<String, ToDoubleFunction<P>> definitions, LongFunction<@Nullable P> pointAt) {
    var series = new HashMap<String, List<Double>>();
    stepStarts()
        .forEach(at -> {
          var point = pointAt.apply(at);
          definitions.forEach((name, value) ->
              series
                  .computeIfAbsent(name, _ -> new ArrayList<>())
                  .add(point == null ? Double.NaN : value.applyAsDouble(point)));
        });
    return new TimeSeries(startMillis, stepMillis, series);
  }
}
