package dev.stator.control.cluster.scrub;

import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.settings.ScrubSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides when each partition, and the group of members, is scrubbed. Thread-safe.
 *
 * <p>A cluster property holds the time at which each was last found equal, so a new leader
 * continues where the last one stopped. A time far in the future counts as old: a wrong clock can
 * cause an extra scrub, but cannot suspend scrubbing.
 */
final class ScrubSchedule {
  static final String PARTITION_PREFIX = "scrub/partition/";

  /** Leaves the disks to replicas that catch up after a restart of the whole cluster. */
  private static final Duration START_DELAY = Duration.ofMinutes(5);

  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);
  private static final Duration MEMBER_INTERVAL = Duration.ofHours(1);

  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;
  private final long startNanos;
  private final Map<String, Long> attemptedNanos = new HashMap<>();
  private final Map<String, Long> dueSinceNanos = new HashMap<>();

  /** The keys of partitions that no longer existed at the last scan. */
  private List<String> obsolete = List.of();

  private record Candidate(String key, long sinceAttemptNanos, long ageMillis) {}

  ScrubSchedule(LongSupplier nanoTime, LongSupplier wallMillis) {
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
    this.startNanos = nanoTime.getAsLong();
  }

  static String key(PartitionRecord partition) {
    return PARTITION_PREFIX + partition.partitionId();
  }

  static long partitionId(String key) {
    return Long.parseLong(key.substring(PARTITION_PREFIX.length()));
  }

  static boolean isEnabled(ClusterImage image) {
    return image.clusterVersion() >= ScrubSettings.SINCE_VERSION
        && ScrubSettings.ENABLED.get(image);
  }

  /**
   * Returns the property keys that are due, oldest first. Retries come last, so they delay no other
   * scrub.
   *
   * @param isDueEarly tests whether a partition is due before its interval has passed
   */
  synchronized List<String> due(ClusterImage image, Predicate<PartitionRecord> isDueEarly) {
    long now = nanoTime.getAsLong();
    if (!isEnabled(image)
        || now - startNanos < ScrubSettings.intervalAtMost(image, START_DELAY).toNanos()) {
      dueSinceNanos.clear();
      return List.of();
    }
    long nowMillis = wallMillis.getAsLong();
    long intervalMillis = ScrubSettings.INTERVAL.get(image).toMillis();
    var due =
        image.partitions().values().stream()
            .filter(each ->
                ageMillis(image, key(each), nowMillis) >= intervalMillis || isDueEarly.test(each))
            .map(ScrubSchedule::key)
            .collect(Collectors.toCollection(HashSet::new));
    if (ageMillis(image, MetadataState.MEMBERS_EQUAL_KEY, nowMillis)
        >= Math.min(intervalMillis, MEMBER_INTERVAL.toMillis())) {
      due.add(MetadataState.MEMBERS_EQUAL_KEY);
    }
    attemptedNanos.keySet().retainAll(due);
    dueSinceNanos.keySet().retainAll(due);
    due.forEach(key -> dueSinceNanos.putIfAbsent(key, now));
    long retryNanos = ScrubSettings.intervalAtMost(image, RETRY_DELAY).toNanos();
    obsolete =
        ClusterProperties.withPrefix(image, PARTITION_PREFIX).keySet().stream()
            .filter(key -> image.partition(partitionId(key)) == null)
            .toList();
    return due.stream()
        .map(key ->
            new Candidate(
                key,
                now - attemptedNanos.getOrDefault(key, startNanos),
                ageMillis(image, key, nowMillis)))
        .filter(each -> each.sinceAttemptNanos() >= retryNanos)
        .sorted(
            Comparator.comparingLong(Candidate::sinceAttemptNanos)
                .thenComparingLong(Candidate::ageMillis)
                .reversed())
        .map(Candidate::key)
        .toList();
  }

  /** Returns the largest value if there was no scrub. */
  private static long ageMillis(ClusterImage image, String key, long nowMillis) {
    String millis = image.properties().get(key);
    return millis == null ? Long.MAX_VALUE : Math.abs(nowMillis - Long.parseLong(millis));
  }

  synchronized void attempted(String key) {
    attemptedNanos.put(key, nanoTime.getAsLong());
  }

  /**
   * Returns the changes that record a successful scrub and forget the partitions that were merged.
   */
  synchronized List<PropertyChange> completed(ClusterImage image, String key) {
    var changes = new ArrayList<PropertyChange>();
    changes.add(PropertyChange.put(key, Long.toString(wallMillis.getAsLong())));
    obsolete.stream()
        .filter(image.properties()::containsKey)
        .forEach(each -> changes.add(PropertyChange.remove(each)));
    return changes;
  }

  /** Counts the keys that have been due for a whole interval. */
  synchronized long overdue(ClusterImage image) {
    var interval = ScrubSettings.INTERVAL.get(image);
    return dueSinceNanos.entrySet().stream()
        .filter(each ->
            image.properties().containsKey(each.getKey())
                ? ageMillis(image, each.getKey(), wallMillis.getAsLong()) >= 2 * interval.toMillis()
                : nanoTime.getAsLong() - each.getValue() >= interval.toNanos())
        .count();
  }
}
