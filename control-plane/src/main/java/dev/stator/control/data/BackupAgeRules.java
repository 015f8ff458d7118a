package dev.stator.control.data;

import static dev.stator.runtime.health.Finding.Check.BACKUPS;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Reports data that no recent backup protects, and backups that should be gone. The rules read only
 * the cluster map.
 */
public final class BackupAgeRules {
  private static final Duration PITR_LAG_WARNING = Duration.ofSeconds(30);

  /** The same as in the alert rules. */
  private static final Duration PITR_LAG_FAILURE = Duration.ofMinutes(2);

  private final BackupCleanupRules cleanup = new BackupCleanupRules();

  /** The archives of the last check by their text, so that only changed ones are decoded. */
  private Map<String, PitrArchive> decoded = Map.of();

  private List<PitrArchive> activeArchives(ClusterImage image) {
    var current = new LinkedHashMap<String, PitrArchive>();
    for (String text :
        ClusterProperties.withPrefix(image, PitrProperties.ARCHIVE_PREFIX).values()) {
      var known = decoded.get(text);
      current.put(text, known == null ? PitrProperties.decode(text) : known);
    }
    decoded = current;
    return current.values().stream()
        .filter(each -> each.state() == PitrArchive.State.ACTIVE)
        .toList();
  }

  public synchronized List<Finding> check(ClusterImage image, long nowMillis) {
    var findings = new ArrayList<Finding>();
    var archives = activeArchives(image);
    long watermarkMillis = PitrProperties.watermarkMillis(image);
    archives.forEach(archive -> pitr(archive, watermarkMillis, nowMillis).ifPresent(findings::add));
    var schedules = BackupSchedules.all(image);
    schedules.forEach(schedule -> findings.addAll(schedule(image, schedule, nowMillis)));
    findings.addAll(CoverageRules.check(image, schedules, nowMillis));
    findings.addAll(cleanup.check(image, schedules, nowMillis));
    return findings;
  }

  private static Optional<Finding> pitr(PitrArchive archive, long watermarkMillis, long nowMillis) {
    var subject = List.of("table " + archive.table().name());
    var windows = archive.stored(watermarkMillis);
    String advice =
        "Check that the leader and every storage node can write to the object store, and that the table's partitions have leaders. The leader's log names the error.";
    if (windows.isEmpty()) {
      return Optional.of(
          BACKUPS.warning(
              subject,
              "Point-in-time recovery has no restorable time yet.",
              "Wait for the first copy of the table. " + advice));
    }
    long latestMillis = windows.getLast().toMillis();
    if (nowMillis - latestMillis <= PITR_LAG_WARNING.toMillis()) {
      return Optional.empty();
    }
    String message =
        "Point-in-time recovery is behind: changes after %s cannot be restored."
            .formatted(Instant.ofEpochSecond(latestMillis / 1_000));
    return Optional.of(
        nowMillis - latestMillis > PITR_LAG_FAILURE.toMillis()
            ? BACKUPS.failure(subject, message, advice)
            : BACKUPS.warning(subject, message, advice));
  }

  private static List<Finding> schedule(
      ClusterImage image, BackupSchedule schedule, long nowMillis) {
    var subject = List.of("schedule " + schedule.name());
    var health = BackupSchedules.health(image, schedule, nowMillis);
    String advice =
        "Run 'stator backup schedule list' for the tables and errors, and check the object store.";
    IntFunction<String> covered =
        tables -> schedule.cluster() ? "the cluster" : Figures.count(tables, "table");
    var findings = new ArrayList<Finding>();
    if (!health.overdue().isEmpty()) {
      findings.add(
          BACKUPS.failure(
              subject,
              "The backup of %s is overdue.".formatted(covered.apply(health.overdue().size())),
              advice));
    }
    if (!health.failures().isEmpty()) {
      findings.add(
          BACKUPS.warning(
              subject,
              "The last backup of %s has failed."
                  .formatted(covered.apply(health.failures().size())),
              advice));
    }
    return findings;
  }
}
