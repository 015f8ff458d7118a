package dev.stator.coordination.transaction;

import dev.stator.model.transaction.Observation;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides whether two rounds of observations are a serializable snapshot. The second round must
 * start after all of the first has ended.
 *
 * <p>If no item changed between the rounds, all had these values at one moment. A transaction that
 * was partly finished at that moment held a lock on one of the items. The second round sees either
 * that lock or the change that released it.
 */
public final class ReadValidation {
  private ReadValidation() {}

  /**
   * Whether one round of observations from one partition needs no second round. They share a clock,
   * so if no item changed after the earliest observation, all had these values at that moment.
   */
  public static boolean isSnapshotOfOnePartition(List<Observation> round) {
    long earliest = round.stream().mapToLong(Observation::asOf).min().orElse(0);
    return round.stream().allMatch(seen -> !seen.locked() && seen.changedAt() <= earliest);
  }

  /**
   * Returns the positions of the items that conflict with a write. For a single item or a snapshot
   * of one partition, both lists can be the same round.
   */
  public static List<Integer> conflicts(List<Observation> first, List<Observation> second) {
    return IntStream.range(0, first.size())
        .filter(i ->
            second.get(i).locked() || (first.size() > 1 && !second.get(i).confirms(first.get(i))))
        .boxed()
        .toList();
  }
}
