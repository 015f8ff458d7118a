package dev.stator.control.data.clusterrestore;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.clusterbackup.ClusterBackupChecks;
import dev.stator.control.data.clusterbackup.ClusterObjects;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which cluster and which backup a restore reads. It never guesses between clusters. */
record SourceChoice(ClusterObjects objects, ClusterBackupChecks checks, String ownClusterId) {
  private static final int CANDIDATES_SHOWN = 5;
  private static final String DAMAGE_ADVICE =
      "Choose another source, or put the object back and run 'stator cluster backup verify ID'. To restore the intact tables, give the backup's ID with --allow-partial.";

  /**
   * Returns the source with its cluster, and with an ID in place of the latest backup.
   *
   * @param notes receives the newer backups that were skipped
   */
  RestoreRequest.Source resolve(
      RestoreRequest.Source asked, boolean allowDamaged, List<String> notes) throws IOException {
    if (asked.isBackup() && !asked.backupId().equals(RestoreRequest.LATEST_BACKUP)) {
      var backup = checks.current(objects.manifest(asked.backupId()).backup());
      if (!asked.clusterId().isEmpty() && !asked.clusterId().equals(backup.clusterId())) {
        throw refused(
            "The backup %s is of cluster %s, not of %s."
                .formatted(backup.id(), backup.clusterId(), asked.clusterId()));
      }
      if (backup.damaged() && !allowDamaged) {
        throw refused(damage(backup) + " " + DAMAGE_ADVICE);
      }
      return new RestoreRequest.Source(backup.clusterId(), backup.id(), 0);
    }
    String clusterId = cluster(asked.clusterId());
    if (!asked.isBackup()) {
      return new RestoreRequest.Source(clusterId, "", asked.millis());
    }
    var skipped = new ArrayList<String>();
    var backup = newest(clusterId, _ -> true, skipped);
    if (backup == null) {
      throw refused(
          skipped.isEmpty()
              ? "The cluster " + clusterId + " has no cluster backup. Use --time instead."
              : "The cluster %s has no intact backup. %s %s"
                  .formatted(clusterId, skipped.getFirst(), DAMAGE_ADVICE));
    }
    skipped.forEach(problem -> notes.add("A newer backup was skipped. " + problem));
    return new RestoreRequest.Source(clusterId, backup.id(), 0);
  }

  /**
   * Returns a sentence that names the alternative to an incomplete backup. The operator must
   * choose, because all tables of the alternative are older.
   */
  String newestComplete(String clusterId) throws IOException {
    var backup = newest(clusterId, ClusterBackup::complete, new ArrayList<>());
    return backup == null
        ? "No intact backup has all tables."
        : "The newest intact backup with all tables is %s, of %s."
            .formatted(backup.id(), Instant.ofEpochSecond(backup.createdMillis() / 1_000));
  }

  private @Nullable ClusterBackup newest(
      String clusterId, Predicate<ClusterBackup> wanted, List<String> damaged) throws IOException {
    for (String id : objects.ids(clusterId).reversed()) {
      try {
        var manifest = objects.find(id);
        var backup = manifest == null ? null : checks.current(manifest.backup());
        if (backup != null && backup.damaged()) {
          damaged.add(damage(backup));
        } else if (backup != null && wanted.test(backup)) {
          return backup;
        }
      } catch (CorruptObjectException e) {
        damaged.add(String.valueOf(e.getMessage()));
      }
    }
    return null;
  }

  static String damage(ClusterBackup backup) {
    return "The backup " + backup.id() + " is damaged. " + backup.check().problem();
  }

  private String cluster(String asked) throws IOException {
    var all = objects.clusterIds();
    if (all.contains(asked)) {
      return asked;
    }
    // An empty cluster's own scheduled backups are not what its operator means.
    var others = all.stream().filter(id -> !id.equals(ownClusterId)).toList();
    var candidates = others.isEmpty() ? all : others;
    if (candidates.isEmpty()) {
      throw refused(
          "%s has no cluster backup and no archived metadata. Start the servers with the old cluster's --object-store."
              .formatted(objects.store().describe("cluster-backups/")));
    }
    if (asked.isEmpty() && candidates.size() == 1) {
      return candidates.getFirst();
    }
    throw refused(
        (asked.isEmpty()
                ? "The object store has " + candidates.size() + " clusters."
                : "The object store has nothing of cluster " + asked + ".")
            + " Choose one with --from-cluster: "
            + describe(candidates));
  }

  private String describe(List<String> clusterIds) throws IOException {
    var lines = new ArrayList<Map.Entry<Long, String>>();
    for (String id : clusterIds) {
      var heartbeat = objects.heartbeat(id);
      String backups = Figures.count(objects.ids(id).size(), "backup");
      lines.add(
          heartbeat == null
              ? Map.entry(0L, id + " (" + backups + ")")
              : Map.entry(
                  heartbeat.millis(),
                  "%s (%s, %s in %s, last running at %s)"
                      .formatted(
                          id,
                          backups,
                          Figures.count(heartbeat.tables(), "table"),
                          heartbeat.locations().stream().findFirst().orElse("no region"),
                          Instant.ofEpochSecond(heartbeat.millis() / 1_000))));
    }
    lines.sort(Map.Entry.<Long, String>comparingByKey().reversed());
    return lines.stream()
        .limit(CANDIDATES_SHOWN)
        .map(Map.Entry::getValue)
        .collect(
            Collectors.joining(
                "; ", "", lines.size() > CANDIDATES_SHOWN ? "; and older ones." : "."));
  }

  static DataJobException refused(String message) {
    return new DataJobException("RestoreRefused", message);
  }
}
