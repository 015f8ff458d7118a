package dev.stator.client.experiment.result;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Amounts over the course of a run.
 *
 * @param amounts the amount in each step, from the start of the measurement
 */
public record TimeSeries(int stepSeconds, List<Double> amounts) {
  public static final TimeSeries EMPTY = new TimeSeries(1, List.of());

  public TimeSeries {
    if (stepSeconds < 1) {
      throw new IllegalArgumentException("a step has at least one second");
    }
    amounts = List.copyOf(amounts);
  }

  public static TimeSeries sum(Stream<TimeSeries> series) {
    return series.reduce(EMPTY, TimeSeries::plus);
  }

  public double total() {
    return amounts.stream().mapToDouble(Double::doubleValue).sum();
  }

  public long count() {
    return Math.round(total());
  }

  /** Returns the amount in a period. A step that it covers in part counts in proportion. */
  public double between(double fromSeconds, double toSeconds) {
    double from = Math.max(0, fromSeconds / stepSeconds);
    double to = Math.min(amounts.size(), toSeconds / stepSeconds);
    double sum = 0;
    for (int step = (int) from; step < to; step++) {
      sum += amounts.get(step) * Math.max(0, Math.min(to, step + 1) - Math.max(from, step));
    }
    return sum;
  }

  public double rate(double fromSeconds, double toSeconds) {
    return between(fromSeconds, toSeconds) / (toSeconds - fromSeconds);
  }

  /** Returns the highest mean rate in any period of the given length. */
  public double peakRate(double periodSeconds) {
    return IntStream.range(0, amounts.size())
        .mapToDouble(step -> (double) step * stepSeconds)
        .map(from -> rate(from, from + periodSeconds))
        .max()
        .orElse(0);
  }

  /** Returns the start of each step that has an amount, in seconds. */
  public List<Integer> activeSeconds() {
    return IntStream.range(0, amounts.size())
        .filter(step -> amounts.get(step) > 0)
        .mapToObj(step -> step * stepSeconds)
        .toList();
  }

  TimeSeries plus(TimeSeries other) {
    int step = Math.max(stepSeconds, other.stepSeconds);
    var sums = new ArrayList<Double>();
    for (double from = 0; from < Math.max(seconds(), other.seconds()); from += step) {
      sums.add(between(from, from + step) + other.between(from, from + step));
    }
    return new TimeSeries(step, sums);
  }

  TimeSeries times(double factor) {
    return new TimeSeries(stepSeconds, amounts.stream().map(amount -> amount * factor).toList());
  }

  private double seconds() {
    return (double) amounts.size() * stepSeconds;
  }
}
