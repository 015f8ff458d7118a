package dev.stator.client.experiment.bench.check;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** The outcomes of numbered inserts, in two bits each. Not thread-safe. */
final class InsertOutcomes {
  private final BitSet acknowledged = new BitSet();
  private final BitSet throttled = new BitSet();

  void add(long number, WorkerOperation operation, Result result) {
    if (result == Result.OK) {
      acknowledged.set(Math.toIntExact(number));
    } else if (operation.wasRejected(result)) {
      throttled.set(Math.toIntExact(number));
    }
  }

  boolean isAcknowledged(long number) {
    return acknowledged.get(Math.toIntExact(number));
  }

  boolean isKnown(long number) {
    return isAcknowledged(number) || throttled.get(Math.toIntExact(number));
  }

  long acknowledgedCount() {
    return acknowledged.cardinality();
  }

  /** Returns a bound above all numbers whose outcome is known. */
  long end() {
    return Math.max(acknowledged.length(), throttled.length());
  }

  /**
   * Checks the item of an insert whose outcome is known.
   *
   * @param sequence the sequence number that the insert wrote
   */
  void check(
      long number, long key, long sequence, @Nullable StoredItem item, AckViolations findings) {
    if (!isAcknowledged(number)) {
      if (item != null && item.sequence() == sequence) {
        findings.throttledApplied("k" + key + " exists");
      }
    } else if (item == null) {
      findings.lost("k" + key + " is missing");
    } else if (item.sequence() != sequence) {
      findings.lost("k" + key + " holds write " + item.sequence() + ", not " + sequence);
    }
  }
}
