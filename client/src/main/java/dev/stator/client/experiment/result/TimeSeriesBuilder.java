package dev.stator.client.experiment.result;

import java.util.Arrays;

/** Adds up amounts for each second. In a long run the steps widen, which bounds the memory. */
final class TimeSeriesBuilder {
  static final int STEPS_MAX = 1_024;

  private double[] amounts = new double[16];
  private int stepSeconds = 1;
  private int used;

  /**
   * @param elapsedNanos since the start of the measurement; not negative
   */
  void add(long elapsedNanos, double amount) {
    long second = elapsedNanos / 1_000_000_000;
    while (second / stepSeconds >= amounts.length) {
      grow();
    }
    int step = (int) (second / stepSeconds);
    amounts[step] += amount;
    used = Math.max(used, step + 1);
  }

  private void grow() {
    if (amounts.length < STEPS_MAX) {
      amounts = Arrays.copyOf(amounts, amounts.length * 2);
      return;
    }
    var wider = new double[STEPS_MAX];
    for (int step = 0; step < used; step++) {
      wider[step / 2] += amounts[step];
    }
    amounts = wider;
    used = Math.ceilDiv(used, 2);
    stepSeconds *= 2;
  }

  TimeSeries build() {
    return new TimeSeries(stepSeconds, Arrays.stream(amounts, 0, used).boxed().toList());
  }
}
