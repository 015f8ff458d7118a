package dev.stator.control.data.clusterrestore;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.control.data.clusterbackup.ClusterBackupChecks;
import dev.stator.control.data.clusterbackup.ClusterObjects;
import dev.stator.control.data.clusterbackup.MetadataHistory;
import dev.stator.control.data.clusterbackup.MetadataPages;
import dev.stator.control.data.clusterbackup.SavedMetadata;
import dev.stator.control.data.clusterbackup.TableTally;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.model.clusterbackup.RestoreReport;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the metadata and each table's items for a source. It changes nothing but the records of
 * damage. Whatever cannot be restored exactly becomes a problem of the report, which the operator
 * must accept.
 */
final class SourcePlanner {
  private static final Logger LOG = LoggerFactory.getLogger(SourcePlanner.class);
  private static final int PARALLEL_READS = 16;

  /** An archive that trails the newest one by more does not hold the latest time back. */
  private static final Duration LAG_MAX = Duration.ofMinutes(2);

  /** How many backups are searched for a table that has no archive. */
  private static final int BACKUPS_SEARCHED = 5;

  private final JobContext context;
  private final DataServices services;
  private final RestoreRequest request;
  private final ClusterObjects objects;
  private final ClusterBackupChecks checks;
  private final SourceChoice choice;
  private final List<String> notes = new ArrayList<>();
  private final List<SourcePlan.TableSource> tables = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  SourcePlanner(JobContext context, RestoreRequest request) throws IOException {
    this.context = context;
    this.services = context.services();
    this.request = request;
    this.objects = new ClusterObjects(services.stores().archive());
    this.checks = new ClusterBackupChecks(services);
    this.choice = new SourceChoice(objects, checks, services.image().clusterId());
  }

  /**
   * @param earlier what an earlier job of this restore has resolved the source to, or null
   */
  SourcePlan plan(RestoreRequest.@Nullable Source earlier)
      throws IOException, InterruptedException {
    var source =
        earlier != null ? earlier : choice.resolve(request.source(), request.allowPartial(), notes);
    if (!source.isBackup()) {
      return ofTime(source);
    }
    try {
      return ofBackup(source);
    } catch (MissingObjectException | CorruptObjectException e) {
      checks.recordDamage(source.backupId(), String.valueOf(e.getMessage()));
      throw SourceChoice.refused(
          "The backup %s is damaged. %s Choose another source. '--backup latest' skips damaged backups."
              .formatted(source.backupId(), e.getMessage()));
    }
  }

  /** Plans from the backup that was fixed when the job was submitted. */
  SourcePlan planChosenTables() throws IOException, InterruptedException {
    String id = context.job().attribute(ClusterBackupRecords.BACKUP);
    var source =
        choice.resolve(
            new RestoreRequest.Source(request.source().clusterId(), id, 0),
            request.allowPartial(),
            notes);
    if (request.source().backupId().equals(RestoreRequest.LATEST_BACKUP)) {
      ClusterBackupRecords.available(services.image()).stream()
          .filter(each -> each.clusterId().equals(source.clusterId()))
          .filter(each -> each.damaged() && each.id().compareTo(id) > 0)
          .findFirst()
          .ifPresent(each -> notes.add("A newer backup was skipped. " + SourceChoice.damage(each)));
    }
    return plan(source);
  }

  private SourcePlan ofBackup(RestoreRequest.Source source) throws IOException {
    var manifest = objects.manifest(source.backupId());
    var all = read(manifest.metadata(), Long.MAX_VALUE);
    var metadata =
        request.wholeCluster()
            ? all
            : new TableSelection(services, source).select(all, request.tables());
    var copies = objects.tables(manifest, services.keys());
    var keys = new KeyCheck(services, metadata);
    var backup = checks.current(manifest.backup());
    long millis = backup.createdMillis();
    if (backup.damaged()) {
      notes.add(SourceChoice.damage(backup));
    }
    if (!backup.complete()) {
      notes.add(choice.newestComplete(source.clusterId()));
    }
    metadata
        .tables()
        .forEach(table -> {
          var copy = Objects.requireNonNull(copies.get(table.descriptor().tableUuid()));
          String problem =
              copy.isCopied() ? keys.problem(copy.key()) : "The backup lacks it. " + copy.failure();
          if (problem.isEmpty()) {
            tables.add(SourcePlan.TableSource.of(table.key(), backup, copy));
          } else {
            leaveOut(table.key(), problem);
          }
        });
    return result(source, millis, manifest.metadata(), Long.MAX_VALUE, metadata);
  }

  private SourcePlan ofTime(RestoreRequest.Source source) throws IOException, InterruptedException {
    // The latest time is that of the items. Later changes of the metadata, such as a revocation,
    // count too.
    long metadataMillis = request.source().millis();
    boolean latest = metadataMillis == RestoreRequest.LATEST_MILLIS;
    var head = historyHead(source.clusterId(), metadataMillis);
    var metadata = read(head.pages(), metadataMillis);
    var unreadable = new ConcurrentHashMap<String, String>();
    var archives = archives(source.clusterId(), metadata, unreadable);
    long newest =
        archives.values().stream().mapToLong(SourceArchives.Archive::latestMillis).max().orElse(0);
    long common =
        archives.values().stream()
            .mapToLong(SourceArchives.Archive::latestMillis)
            .filter(end -> end >= newest - LAG_MAX.toMillis())
            .min()
            .orElse(0);
    long millis = source.millis() == RestoreRequest.LATEST_MILLIS ? common : source.millis();
    if (newest == 0 || millis > newest) {
      throw SourceChoice.refused(
          newest == 0
              ? "No table of cluster %s has a readable point-in-time archive at that time. Use --backup instead. %s"
                  .formatted(
                      source.clusterId(), unreadable.values().stream().findFirst().orElse(""))
                  .strip()
              : "The archives end at "
                  + Instant.ofEpochMilli(common)
                  + ". Choose an earlier time, or --time latest.");
    }
    if (!head.covers(millis)) {
      problem(
          "Tables, settings and identities are as of %s, because later changes of the metadata were not archived."
              .formatted(Instant.ofEpochMilli(head.closedMillis())));
    }
    var keys = new KeyCheck(services, metadata);
    var behind = new ArrayList<Behind>();
    metadata
        .tables()
        .forEach(table -> {
          var archive = archives.get(table.key());
          String keyProblem = archive == null ? "" : keys.problem(archive.key());
          if (latest
              && table.descriptor().createdMillis() >= millis
              && metadata.property(table.propertyPrefix() + PitrSettings.SUFFIX) != null) {
            tables.add(SourcePlan.TableSource.empty(table.key(), millis));
          } else if (archive == null || !keyProblem.isEmpty()) {
            behind.add(
                new Behind(
                    table.key(),
                    table.descriptor().tableUuid(),
                    null,
                    archive != null
                        ? keyProblem
                        : unreadable.getOrDefault(
                            table.key(), "It has no intact point-in-time archive.")));
          } else if (archive.latestUpTo(millis) == millis) {
            tables.add(SourcePlan.TableSource.of(table.key(), archive, millis));
            if (latest && !archive.damageAtEnd().isEmpty()) {
              notes.add(
                  "Later times of "
                      + table.key()
                      + " cannot be restored. "
                      + archive.damageAtEnd());
            }
          } else {
            behind.add(
                new Behind(
                    table.key(),
                    table.descriptor().tableUuid(),
                    archive,
                    ("Its archive does not cover that time. " + archive.damageAtEnd()).strip()));
          }
        });
    addEarlierStates(source.clusterId(), millis, behind, keys);
    return result(
        new RestoreRequest.Source(source.clusterId(), "", millis),
        millis,
        head.pages(),
        metadataMillis,
        metadata);
  }

  private MetadataHistory.Head historyHead(String clusterId, long millis) throws IOException {
    var history = new MetadataHistory(objects.store(), clusterId);
    var head = history.before(millis);
    if (head == null) {
      long earliest = history.earliestMillis();
      throw SourceChoice.refused(
          earliest == 0 || earliest < millis
              ? "The metadata of cluster "
                  + clusterId
                  + " is not archived, which needs a table with point-in-time recovery. Use --backup instead."
              : "The archived metadata starts at "
                  + Instant.ofEpochMilli(earliest)
                  + ". Choose a later time, or use --backup.");
    }
    return head;
  }

  /** Returns the archives by table key, and adds the reason for each one that is damaged. */
  private Map<String, SourceArchives.Archive> archives(
      String clusterId, SavedMetadata metadata, Map<String, String> unreadable)
      throws IOException, InterruptedException {
    var layouts = new ArrayList<ArchiveLayout>();
    metadata
        .tables()
        .forEach(table -> {
          var settings = metadata.property(table.propertyPrefix() + PitrSettings.SUFFIX);
          if (settings != null) {
            layouts.add(
                new ArchiveLayout(
                    clusterId, PitrSettings.decode(settings.text()).archiveId(), table.key()));
          }
        });
    var stored = new SourceArchives(services, clusterId);
    var archives = new ConcurrentHashMap<String, SourceArchives.Archive>();
    var tally = new TableTally(context, "plan", layouts.size());
    Parallel.<IOException>run(
        layouts.size(),
        PARALLEL_READS,
        i -> {
          String tableKey = layouts.get(i).tableKey();
          try {
            var archive = stored.find(layouts.get(i));
            if (archive != null) {
              archives.put(tableKey, archive);
            }
          } catch (MissingObjectException | CorruptObjectException e) {
            unreadable.put(tableKey, e.getMessage());
          }
          tally.finish(tableKey, 0, 0);
        });
    return archives;
  }

  /** A table that cannot reach the time. */
  private record Behind(
      String tableKey, String tableUuid, SourceArchives.@Nullable Archive archive, String reason) {}

  /** Gives each table its latest state before the time, from its archive or from a backup. */
  private void addEarlierStates(String clusterId, long millis, List<Behind> behind, KeyCheck keys)
      throws IOException {
    var copies =
        behind.isEmpty()
            ? Map.<String, SourcePlan.TableSource>of()
            : newestCopies(clusterId, millis, behind, keys);
    for (var table : behind) {
      var best = copies.get(table.tableKey());
      var archive = table.archive();
      if (archive != null && archive.latestUpTo(millis) > (best == null ? 0 : best.millis())) {
        best = SourcePlan.TableSource.of(table.tableKey(), archive, archive.latestUpTo(millis));
      }
      if (best == null) {
        leaveOut(table.tableKey(), table.reason());
      } else {
        tables.add(best);
        problem(
            "%s has its items of %s, from %s. %s"
                .formatted(
                    table.tableKey(),
                    Instant.ofEpochMilli(best.millis()),
                    best.copy() == null ? "its archive" : "a backup",
                    table.reason()));
      }
    }
  }

  private Map<String, SourcePlan.TableSource> newestCopies(
      String clusterId, long millis, List<Behind> behind, KeyCheck keys) throws IOException {
    var found = new HashMap<String, SourcePlan.TableSource>();
    var ids =
        objects.ids(clusterId).reversed().stream()
            .filter(id -> BackupArn.createdMillis(id) <= millis)
            .limit(BACKUPS_SEARCHED)
            .toList();
    for (int i = 0; i < ids.size() && found.size() < behind.size(); i++) {
      try {
        var manifest = objects.find(ids.get(i));
        if (manifest != null
            && manifest.backup().createdMillis() <= millis
            && !checks.current(manifest.backup()).damaged()) {
          var copies = objects.tables(manifest, services.keys());
          for (var table : behind) {
            var copy = copies.get(table.tableUuid());
            if (copy != null && copy.isCopied() && keys.problem(copy.key()).isEmpty()) {
              found.putIfAbsent(
                  table.tableKey(),
                  SourcePlan.TableSource.of(table.tableKey(), manifest.backup(), copy));
            }
          }
        }
      } catch (ObjectStoreException e) {
        LOG.warn("The restore cannot use the cluster backup {}: {}", ids.get(i), e.getMessage());
      }
    }
    return found;
  }

  private SavedMetadata read(MetadataPages pages, long millis) throws IOException {
    return pages.read(objects.store(), services.keys(), millis);
  }

  private void leaveOut(String tableKey, String reason) {
    problem(tableKey + " is left out. " + reason);
  }

  /** The report has only the first problems, so the log gets all. */
  private void problem(String text) {
    LOG.warn("Plan of cluster restore {}: {}", context.job().id(), text);
    problems.add(text);
  }

  private SourcePlan result(
      RestoreRequest.Source source,
      long millis,
      MetadataPages pages,
      long metadataMillis,
      SavedMetadata metadata) {
    var summary =
        new RestoreOverview(
            metadata,
            tables.stream().map(SourcePlan.TableSource::tableKey).collect(Collectors.toSet()),
            request);
    var report =
        new RestoreReport(
            source.clusterId(),
            source.backupId(),
            millis,
            summary.locations(),
            summary.counts(),
            problems.size(),
            problems,
            Stream.concat(summary.notes().stream(), notes.stream()).toList());
    return new SourcePlan(source, pages, metadataMillis, tables, report);
  }
}
