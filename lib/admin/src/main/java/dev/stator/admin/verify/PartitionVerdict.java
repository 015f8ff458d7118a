package dev.stator.admin.verify;

import dev.stator.admin.ShortHex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of comparing a partition's replicas at one log index.
 *
 * @param replicas each replica's answer, in the map's order
 * @param error why no digests could be requested, or null
 */
public record PartitionVerdict(
    long partitionId, long index, List<ReplicaAnswer> replicas, @Nullable String error) {
  public PartitionVerdict {
    replicas = List.copyOf(replicas);
  }

  /** One replica's digest, or the reason why there is none. */
  public sealed interface ReplicaAnswer {
    String nodeId();

    /**
     * @param unconfirmedCopy whether the rows may only repeat another replica's, and so do not vote
     */
    record Digest(String nodeId, long index, long digest, long rows, boolean unconfirmedCopy)
        implements ReplicaAnswer {
      public Digest(String nodeId, long index, long digest, long rows) {
        this(nodeId, index, digest, rows, false);
      }
    }

    /** The replica's store is unreadable. */
    record Broken(String nodeId, String reason) implements ReplicaAnswer {}

    /** The replica is down, or did not catch up in time. */
    record Unavailable(String nodeId, String reason) implements ReplicaAnswer {}
  }

  /** Returns whether at least one partition was verified and all are equal. */
  public static boolean allEqual(List<PartitionVerdict> verdicts) {
    return !verdicts.isEmpty() && verdicts.stream().allMatch(PartitionVerdict::equal);
  }

  /** Whether every replica returned the same digest for the same log entry. */
  public boolean equal() {
    return error == null && !replicas.isEmpty() && different().isEmpty() && unavailable().isEmpty();
  }

  /**
   * Returns the nodes whose rows differ from the majority's or whose store is broken. Without a
   * majority, all nodes that answered are returned, because the correct rows are unknown.
   */
  public List<String> different() {
    var counts = new HashMap<List<Long>, Integer>();
    for (var replica : replicas) {
      if (replica instanceof ReplicaAnswer.Digest digest) {
        counts.merge(content(digest), digest.unconfirmedCopy() ? 0 : 1, Integer::sum);
      }
    }
    List<Long> right = majority(counts);
    var different = new ArrayList<String>();
    for (var replica : replicas) {
      boolean differs =
          switch (replica) {
            case ReplicaAnswer.Digest digest -> !content(digest).equals(right);
            case ReplicaAnswer.Broken broken -> true;
            case ReplicaAnswer.Unavailable unavailable -> false;
          };
      if (differs) {
        different.add(replica.nodeId());
      }
    }
    return different;
  }

  /** Node ids of the replicas whose rows differ from those of a majority of all replicas. */
  public List<String> outvoted() {
    var different = different();
    var differing = new ArrayList<String>();
    long right = 0;
    for (var replica : replicas) {
      if (replica instanceof ReplicaAnswer.Digest && different.contains(replica.nodeId())) {
        differing.add(replica.nodeId());
      } else if (replica instanceof ReplicaAnswer.Digest digest && !digest.unconfirmedCopy()) {
        right++;
      }
    }
    return right * 2 > replicas.size() ? List.copyOf(differing) : List.of();
  }

  private static List<Long> content(ReplicaAnswer.Digest digest) {
    return List.of(digest.index(), digest.digest());
  }

  /** Returns the digest shared by all that answered, or by a majority of all replicas. */
  private @Nullable List<Long> majority(Map<List<Long>, Integer> counts) {
    if (counts.size() == 1) {
      return counts.keySet().iterator().next();
    }
    for (var entry : counts.entrySet()) {
      if (entry.getValue() * 2 > replicas.size()) {
        return entry.getKey();
      }
    }
    return null;
  }

  private List<String> unavailable() {
    return replicas.stream()
        .filter(ReplicaAnswer.Unavailable.class::isInstance)
        .map(ReplicaAnswer::nodeId)
        .toList();
  }

  /** One line: {@code partition 3 index 18234 digest 5f0c 5f0c 5f0c equal}. */
  public String line() {
    return line("partition " + partitionId);
  }

  String line(String subject) {
    if (error != null) {
      return subject + " NOT VERIFIED: " + error;
    }
    return subject + " index " + index + " digest " + String.join(" ", words()) + " " + outcome();
  }

  private List<String> words() {
    var digests = new ArrayList<Long>();
    for (var replica : replicas) {
      if (replica instanceof ReplicaAnswer.Digest digest) {
        digests.add(digest.digest());
      }
    }
    var texts = ShortHex.digests(digests).iterator();
    var words = new ArrayList<String>();
    for (var replica : replicas) {
      words.add(
          switch (replica) {
            case ReplicaAnswer.Digest digest -> texts.next();
            case ReplicaAnswer.Broken broken -> "broken";
            case ReplicaAnswer.Unavailable unavailable -> "none";
          });
    }
    return words;
  }

  private String outcome() {
    if (equal()) {
      return "equal";
    }
    var parts = new ArrayList<String>();
    if (!different().isEmpty()) {
      parts.add("DIFFERENT " + String.join(" ", different()));
    }
    if (!unavailable().isEmpty()) {
      parts.add("NO ANSWER " + String.join(" ", unavailable()));
    }
    return String.join(", ", parts) + reasons();
  }

  private String reasons() {
    var reasons = new StringBuilder();
    for (var replica : replicas) {
      switch (replica) {
        case ReplicaAnswer.Digest digest -> {}
        case ReplicaAnswer.Broken(String node, String reason) ->
            reasons.append(" (").append(node).append(": ").append(reason).append(')');
        case ReplicaAnswer.Unavailable(String node, String reason) ->
            reasons.append(" (").append(node).append(": ").append(reason).append(')');
      }
    }
    return reasons.toString();
  }
}
