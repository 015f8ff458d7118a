package dev.stator.client.experiment.workload.value;

import java.util.Arrays;
import java.util.List;

/** Chooses among alternatives in proportion to their weights. Immutable. */
public final class Weights {
  private final double[] sums;

  public Weights(List<Double> weights) {
    sums = weights.stream().mapToDouble(Double::doubleValue).toArray();
    Arrays.parallelPrefix(sums, Double::sum);
  }

  /** Maps a number from [0, 1) to the index of an alternative. */
  public int pick(double uniform) {
    int found = Arrays.binarySearch(sums, uniform * sums[sums.length - 1]);
    return Math.min(sums.length - 1, found >= 0 ? found + 1 : -found - 1);
  }

  /** Returns the share of an alternative, from 0 to 1. */
  public double share(int index) {
    return (sums[index] - (index == 0 ? 0 : sums[index - 1])) / sums[sums.length - 1];
  }
}
