package dev.stator.client.experiment.result.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/** A chart axis: its range, and the values that get a label. */
record Axis(double min, double max, boolean logarithmic, List<Double> ticks) {
  private static final int[] STEPS = {1, 2, 5};

  /** Returns an axis from 0 to a round value of at least {@code highest}. */
  static Axis fromZero(double highest) {
    double top = Math.max(1, highest);
    double step = roundUp(top / 5);
    return linear(0, Math.ceil(top / step) * step, step);
  }

  static Axis between(double min, double max) {
    double span = Math.max(0.1, max - min);
    return linear(min, min + span, roundUp(span / 12));
  }

  private static Axis linear(double min, double max, double step) {
    var ticks =
        LongStream.rangeClosed(
                (long) Math.ceil(min / step - 0.05), (long) Math.floor(max / step + 0.05))
            .mapToObj(tick -> (double) tick * step)
            .toList();
    return new Axis(min, max, false, ticks);
  }

  /** Returns an axis of whole decades. Both bounds must be positive. */
  static Axis logarithmic(double lowest, double highest) {
    int first = (int) Math.floor(Math.log10(lowest));
    int last = Math.max(first + 1, (int) Math.ceil(Math.log10(highest)));
    var ticks = new ArrayList<Double>();
    for (int decade = first; decade < last; decade++) {
      for (int step : STEPS) {
        if (step == 1 || last - first <= 3) {
          ticks.add(step * Math.pow(10, decade));
        }
      }
    }
    ticks.add(Math.pow(10, last));
    return new Axis(ticks.getFirst(), ticks.getLast(), true, ticks);
  }

  /** Rounds up to 1, 2 or 5 times a power of ten. */
  private static double roundUp(double value) {
    double decade = Math.pow(10, Math.floor(Math.log10(value)));
    return decade
        * Arrays.stream(STEPS).filter(step -> step * decade >= value).findFirst().orElse(10);
  }

  /** Returns the position of a value, from 0 at the minimum to 1 at the maximum. */
  double fraction(double value) {
    double bounded = Math.clamp(value, min, max);
    return logarithmic
        ? Math.log(bounded / min) / Math.log(max / min)
        : (bounded - min) / (max - min);
  }

  static String label(double tick) {
    return String.format(Locale.ROOT, "%,.3f", tick).replaceFirst("\\.?0+$", "");
  }
}
