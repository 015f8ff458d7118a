package dev.stator.control.core.reconcile.replica;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The digests of a group's replicas or members at one log index.
 *
 * @param size the size of the group, including those that have no digest
 * @param digests by node or member ID
 * @param copies the IDs whose rows are an unconfirmed copy. They can be outvoted, but do not vote
 */
public record DigestTally(int size, Map<String, Long> digests, Set<String> copies) {
  public DigestTally(int size, Map<String, Long> digests) {
    this(size, digests, Set.of());
  }

  public enum Result {
    EQUAL,
    DIFFERENT,
    INCOMPLETE
  }

  public static final DigestTally NONE = new DigestTally(1, Map.of());

  public Result result() {
    if (Set.copyOf(digests.values()).size() > 1) {
      return Result.DIFFERENT;
    }
    return digests.size() == size ? Result.EQUAL : Result.INCOMPLETE;
  }

  /** Returns the IDs whose digest more than half of the whole group has. */
  public List<String> majority() {
    var votes =
        digests.keySet().stream().filter(id -> !copies.contains(id)).map(digests::get).toList();
    return digests.keySet().stream()
        .filter(id -> 2 * Collections.frequency(votes, digests.get(id)) > size)
        .sorted()
        .toList();
  }

  /** Returns the IDs that differ from the majority, or none if there is no majority. */
  public List<String> outvoted() {
    var majority = majority();
    return digests.keySet().stream()
        .filter(id -> !majority.isEmpty() && !majority.contains(id))
        .toList();
  }
}
