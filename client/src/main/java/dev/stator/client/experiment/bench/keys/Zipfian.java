package dev.stator.client.experiment.bench.keys;

/**
 * Draws rank r in proportion to 1 / (r + 1)^0.99. The method is that of Gray et al., "Quickly
 * generating billion-record synthetic databases" (SIGMOD 1994), which YCSB uses too.
 */
public final class Zipfian {
  private static final double SKEW = 0.99;
  private static final int EXACT_TERMS = 1_000;
  private static final double[] PARTIAL_SUMS = partialSums();

  private final long ranks;
  private final double zeta;
  private final double eta;

  public Zipfian(long ranks) {
    this.ranks = ranks;
    this.zeta = zeta(ranks);
    this.eta = (1 - Math.pow(2.0 / (double) ranks, 1 - SKEW)) / (1 - zeta(2) / zeta);
  }

  private static double[] partialSums() {
    var sums = new double[EXACT_TERMS + 1];
    for (int term = 1; term < sums.length; term++) {
      sums[term] = sums[term - 1] + Math.pow(term, -SKEW);
    }
    return sums;
  }

  /** Sums 1 / r^skew from 1 to {@code count} in constant time. The tail is an integral. */
  static double zeta(long count) {
    if (count <= EXACT_TERMS) {
      return PARTIAL_SUMS[(int) count];
    }
    double tail = Math.pow((double) count + 0.5, 1 - SKEW) - Math.pow(EXACT_TERMS + 0.5, 1 - SKEW);
    return PARTIAL_SUMS[EXACT_TERMS] + tail / (1 - SKEW);
  }

  /** Maps a number from [0, 1) to a rank, starting at 0. */
  public long rank(double uniform) {
    double scaled = uniform * zeta;
    if (scaled < 1) {
      return 0;
    }
    if (scaled < PARTIAL_SUMS[2]) {
      return Math.min(1, ranks - 1);
    }
    return Math.min(
        ranks - 1, (long) ((double) ranks * Math.pow(eta * uniform - eta + 1, 1 / (1 - SKEW))));
  }
}
