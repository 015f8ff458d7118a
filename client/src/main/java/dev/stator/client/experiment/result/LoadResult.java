package dev.stator.client.experiment.result;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The measured part of a load.
 *
 * @param paced whether operations started on a schedule; otherwise offered equals sent
 * @param infrequentAccessTables the tables of that class, which has its own prices
 */
public record LoadResult(
    double seconds,
    boolean paced,
    List<PatternResult> patterns,
    List<String> infrequentAccessTables) {
  public static final LoadResult NONE = new LoadResult(1, false, List.of(), List.of());

  public LoadResult {
    if (!(seconds > 0 && Double.isFinite(seconds))) {
      throw new IllegalArgumentException("a load lasts more than 0 seconds");
    }
    patterns = List.copyOf(patterns);
    infrequentAccessTables = List.copyOf(infrequentAccessTables);
  }

  /** Returns the sum of all patterns. */
  public PatternResult total() {
    return patterns.stream().reduce(PatternResult.empty("all"), PatternResult::plus);
  }

  public Optional<PatternResult> pattern(String name) {
    return patterns.stream().filter(pattern -> pattern.name().equals(name)).findFirst();
  }

  /** Returns the share of the offered operations that were sent. */
  public double sentShare() {
    long offered = TimeSeries.sum(patterns.stream().map(PatternResult::offered)).count();
    long sent = TimeSeries.sum(patterns.stream().map(PatternResult::sent)).count();
    return offered == 0 ? 1 : (double) sent / offered;
  }

  /** Adds a load that ran at the same time. */
  LoadResult plus(LoadResult other) {
    return new LoadResult(
        Math.max(seconds, other.seconds),
        paced || other.paced,
        Sums.byKey(
            Stream.concat(patterns.stream(), other.patterns.stream()),
            PatternResult::name,
            PatternResult::plus),
        Stream.concat(infrequentAccessTables.stream(), other.infrequentAccessTables.stream())
            .distinct()
            .toList());
  }
}
