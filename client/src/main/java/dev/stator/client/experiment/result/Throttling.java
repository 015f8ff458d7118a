package dev.stator.client.experiment.result;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The throttled attempts that had one cause.
 *
 * @param sampled the number of operations whose requests were examined
 * @param keyed those of them that contained a key
 * @param keys the most frequent partition keys among them, in descending order
 */
public record Throttling(
    Cause cause, TimeSeries attempts, long sampled, long keyed, List<KeyCount> keys) {
  private static final int KEYS_KEPT = 20;

  /**
   * @param reason one of DynamoDB's, such as IndexWriteKeyRangeThroughputExceeded. Empty if the
   *     response has none, as for a cancelled transaction or unprocessed batch items.
   */
  public record Cause(String reason, Resource resource) {}

  /**
   * A partition key value of a table or index.
   *
   * @param value as JSON, so a string has quotes
   */
  public record Key(Resource resource, String attribute, String value) {
    public String text() {
      return attribute + " = " + value;
    }
  }

  /**
   * @param operations a lower bound
   */
  public record KeyCount(Key key, long operations) {}

  /** Of equally frequent keys, a table's come first: an index can only repeat its load. */
  public Throttling {
    keys =
        keys.stream()
            .sorted(
                Comparator.comparingLong(KeyCount::operations)
                    .reversed()
                    .thenComparing(each -> each.key().resource().index())
                    .thenComparing(each -> each.key().value()))
            .limit(KEYS_KEPT)
            .toList();
  }

  static List<Throttling> sum(Stream<Throttling> all) {
    return Sums.byKey(all, Throttling::cause, Throttling::plus);
  }

  private Throttling plus(Throttling other) {
    return new Throttling(
        cause,
        attempts.plus(other.attempts),
        sampled + other.sampled,
        keyed + other.keyed,
        Sums.byKey(
            Stream.concat(keys.stream(), other.keys.stream()),
            KeyCount::key,
            (a, b) -> new KeyCount(a.key(), a.operations() + b.operations())));
  }
}
