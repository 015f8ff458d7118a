package dev.stator.client.experiment.result.report;

import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.result.TimeSeries;
import dev.stator.client.experiment.timeline.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * One line of a chart.
 *
 * @param style the CSS class of the line
 */
record Series(String label, String style, List<Point> points) {
  /**
   * @param value NaN for a gap
   */
  record Point(double seconds, double value) {}

  static Series of(
      String label, String style, Timeline timeline, ToDoubleFunction<Timeline.Sample> value) {
    return new Series(
        label,
        style,
        timeline.samples().stream()
            .map(each ->
                new Point((each.fromSeconds() + each.toSeconds()) / 2, value.applyAsDouble(each)))
            .toList());
  }

  /** Returns the rates of a run's counts, at full scale. It leaves out an incomplete last step. */
  static Series of(String label, String style, RunResult run, TimeSeries counts) {
    double end = run.load().seconds();
    double step = Math.max(counts.stepSeconds(), Math.ceil(end / 2_048));
    var points = new ArrayList<Point>();
    for (double from = 0; from == 0 || from + 0.95 * step <= end; from += step) {
      points.add(new Point(from + step / 2, counts.rate(from, from + step) * run.info().scale()));
    }
    return new Series(label, style, points);
  }
}
