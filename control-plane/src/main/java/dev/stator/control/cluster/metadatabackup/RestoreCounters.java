package dev.stator.control.cluster.metadatabackup;

import dev.stator.control.core.metadata.PlacedMetadata;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.membership.RemovedNodes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Chooses where the counters of a restored control plane start. Each skips a gap, because the lost
 * control plane may have assigned values that no surveyed node has seen.
 */
final class RestoreCounters {
  static final long INDEX_GAP = 1_000_000_000;
  static final long TRIGGER_TOKEN_GAP = 1_000_000;
  static final int KEY_GAP = 100_000;

  private static final long TERM_GAP = 1_000_000;
  private static final long JOB_GAP = 1_000_000;
  private static final long PARTITION_GAP = 10_000;
  private static final long TRIGGER_GAP = 10_000;
  private static final long NODE_GAP = 100;

  private RestoreCounters() {}

  static RestorePoint next(PlacedMetadata state, ClusterSurvey survey, long nowMillis) {
    var backup = state.metadata();
    var previous = RestorePoint.of(survey.newestMap());
    long term =
        Math.max(
            previous.termBase(),
            RestorePoint.of(backup.image()).termBase() + state.position().term());
    for (var node : survey.nodes().values()) {
      term = Math.max(term, node.highestTokenTerm());
    }
    // Job IDs are in no map, but each job takes log entries. Earlier restores skipped indexes
    // without any.
    long entriesSince =
        Math.max(0, survey.newestMap().version() - state.position().index()) % INDEX_GAP;
    return new RestorePoint(
        // The time separates two restores even if no node has seen the first.
        Math.max(previous.generation() + 1, nowMillis),
        term + TERM_GAP,
        skip(NODE_GAP, previous.nextNode(), backup.nextNode(), highestNode(survey)),
        skip(
            PARTITION_GAP,
            previous.nextPartition(),
            backup.nextPartition(),
            highestPartition(survey)),
        skip(JOB_GAP, previous.nextJob() + entriesSince, backup.nextJob() + entriesSince),
        skip(TRIGGER_GAP, previous.nextTrigger(), backup.nextTrigger()));
  }

  /** Returns the first ID of a round block that starts at least one gap above all used values. */
  private static long skip(long gap, long... used) {
    return (Arrays.stream(used).max().orElse(0) / gap + 2) * gap + 1;
  }

  private static long highestNode(ClusterSurvey survey) {
    var map = survey.newestMap();
    var ids = new HashSet<>(map.nodes().keySet());
    ids.addAll(survey.nodes().keySet());
    survey.replicas().forEach(replica -> ids.addAll(replica.allVoters()));
    String removed = RemovedNodes.key("");
    map.propertySet()
        .withPrefix(removed)
        .keySet()
        .forEach(key -> ids.add(key.substring(removed.length())));
    return ids.stream()
        .filter(id -> id.matches("n[0-9]{1,18}"))
        .mapToLong(id -> Long.parseLong(id.substring(1)))
        .max()
        .orElse(0);
  }

  private static long highestPartition(ClusterSurvey survey) {
    var ids = new TreeSet<>(Set.of(0L));
    survey.replicas().forEach(replica -> ids.add(replica.partitionId()));
    for (var partition : survey.newestMap().partitions().values()) {
      ids.add(partition.partitionId());
      ids.addAll(partition.adopted());
    }
    return ids.last();
  }
}
