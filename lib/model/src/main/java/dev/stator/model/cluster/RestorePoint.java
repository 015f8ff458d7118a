package dev.stator.model.cluster;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The last restore of the control plane's metadata, stored in a cluster property. The counters are
 * the first IDs that the restored control plane assigns. A later restore starts above them, even
 * from an older backup.
 *
 * @param generation rises with every restore, and is 0 before the first. Processes reject a control
 *     plane of an earlier generation
 * @param termBase is added to the Raft term in fencing tokens, because a restored control plane
 *     starts a new log
 */
public record RestorePoint(
    long generation,
    long termBase,
    long nextNode,
    long nextPartition,
    long nextJob,
    long nextTrigger) {
  public static final String KEY = "control-plane/restore";
  public static final RestorePoint NONE = new RestorePoint(0, 0, 0, 0, 0, 0);

  private static final Pattern TEXT = Pattern.compile("\\d{1,18}( \\d{1,18}){5,}");

  /** Returns {@link #NONE} for a malformed property, which must not stop every process. */
  public static RestorePoint of(ClusterImage image) {
    String text = image.properties().getOrDefault(KEY, "");
    if (!TEXT.matcher(text).matches()) {
      return NONE;
    }
    long[] values = Arrays.stream(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    return new RestorePoint(values[0], values[1], values[2], values[3], values[4], values[5]);
  }

  /** Returns the term in the fencing tokens of the control plane's leader of a Raft term. */
  public long fencingTerm(long raftTerm) {
    return termBase + raftTerm;
  }

  /** Returns the stored form. */
  public String format() {
    return Stream.of(generation, termBase, nextNode, nextPartition, nextJob, nextTrigger)
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }
}
