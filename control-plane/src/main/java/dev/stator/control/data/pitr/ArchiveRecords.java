package dev.stator.control.data.pitr;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.SnapshotSource;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.pitr.Damage;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrArchive.State;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupRecords;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the archives' records in step with the tables and their settings. It needs no object store.
 * Thread-safe.
 */
final class ArchiveRecords {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveRecords.class);

  /** The partitions keep the unread changes of a deleted table for this long. */
  private static final long DRAIN_MILLIS_MAX = Duration.ofDays(7).toMillis();

  private final PitrCluster cluster;
  private ClusterProperties decodedFrom = ClusterProperties.EMPTY;
  private Map<String, PitrArchive> byText = Map.of();

  /** The definitions without tags, by the definition with them. Used by the loop only. */
  private Map<String, String> untagged = Map.of();

  ArchiveRecords(PitrCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns all records of a map. It decodes only those that have changed. */
  synchronized List<PitrArchive> all(ClusterImage image) {
    if (image.propertySet() != decodedFrom) {
      var next = new LinkedHashMap<String, PitrArchive>();
      for (String text :
          ClusterProperties.withPrefix(image, PitrProperties.ARCHIVE_PREFIX).values()) {
        next.put(
            text,
            Objects.requireNonNullElseGet(byText.get(text), () -> PitrProperties.decode(text)));
      }
      byText = next;
      decodedFrom = image.propertySet();
    }
    return List.copyOf(byText.values());
  }

  List<PitrArchive> active(ClusterImage image) {
    return all(image).stream().filter(archive -> archive.state() == State.ACTIVE).toList();
  }

  /** Returns the archive's table, or null if it no longer exists. */
  static @Nullable TableRecord tableOf(ClusterImage image, PitrArchive archive) {
    var table = image.tables().get(archive.tableKey());
    return table != null && table.tableUuid().equals(archive.table().tableUuid()) ? table : null;
  }

  /**
   * Records the archives that were enabled, changed or disabled, and those whose table is gone.
   * Returns false after a failure, such as a full map, which must not stop the existing archives.
   */
  boolean tryReconcile(FailureLog failures) throws InterruptedException {
    try {
      reconcile();
      return true;
    } catch (IOException e) {
      failures.add("Cannot record a change of PITR settings", e);
      return false;
    }
  }

  private void reconcile() throws IOException, InterruptedException {
    var image = cluster.image();
    var changes = new ArrayList<PropertyChange>();
    var definitions = new HashMap<String, String>();
    for (var archive : active(image)) {
      var table = tableOf(image, archive);
      var settings = table == null ? null : PitrSettings.of(image, table);
      if (table == null) {
        changes.addAll(withoutTable(image, archive));
      } else if (settings == null || !settings.archiveId().equals(archive.id())) {
        changes.add(
            PitrProperties.put(
                image,
                archive.ended(
                    State.DISABLED, PitrProperties.watermarkMillis(image), cluster.nowMillis())));
      } else {
        var latest = archive.with(describe(table, definitions), settings.recoveryDays());
        if (!latest.equals(archive)) {
          changes.add(PitrProperties.put(image, latest));
        }
      }
    }
    var added = new ArrayList<PropertyChange>();
    var known = all(image).stream().map(PitrArchive::id).collect(Collectors.toSet());
    for (var table : PitrSettings.tables(image)) {
      var settings = PitrSettings.of(image, table);
      // The rows that a restore or import loads bypass the change feed, so the base must follow
      // them.
      boolean usable =
          table.status() == TableRecord.Status.ACTIVE
              || table.status() == TableRecord.Status.UPDATING;
      if (usable && settings != null && !known.contains(settings.archiveId())) {
        added.add(
            PitrProperties.put(
                image,
                PitrArchive.started(settings, image.clusterId(), describe(table, definitions))));
      }
    }
    untagged = definitions;
    // Separately, so that archives can end while the map has no room for new ones.
    apply(changes);
    apply(added);
  }

  /** Ends the archive of a table that is gone, unless its last changes can still be read. */
  private List<PropertyChange> withoutTable(ClusterImage image, PitrArchive archive) {
    // The archive's retention period starts now, so a slow clock would shorten it.
    var time = cluster.time();
    if (!time.isConfirmed()) {
      return List.of();
    }
    var deleting = archive.finalMillis() == 0 ? archive.withFinalMillis(time.nowMillis()) : archive;
    if (archive.feed() == null
        || time.earliestMillis() - deleting.finalMillis() > DRAIN_MILLIS_MAX) {
      return deletion(
          image, deleting, BackupRecord.Size.NONE, /* complete= */ false, time.latestMillis());
    }
    return deleting.equals(archive) ? List.of() : List.of(PitrProperties.put(image, deleting));
  }

  /**
   * Changes a record by compare-and-set, together with the status of its SYSTEM backup. Returns the
   * new record, or null if there is none.
   */
  static @Nullable PitrArchive update(
      PitrCluster cluster, PitrArchive archive, UnaryOperator<PitrArchive> edit)
      throws IOException, InterruptedException {
    while (true) {
      var image = cluster.image();
      var current = PitrProperties.find(image, archive.tableKey(), archive.id());
      if (current == null) {
        return null;
      }
      var changed = edit.apply(current);
      var changes = new ArrayList<>(List.of(PitrProperties.put(image, changed)));
      if (changed.state() == State.DELETED && recordsDamage(image)) {
        var wanted = systemBackup(changed, BackupRecord.Size.NONE);
        var backup = BackupRecords.find(image, wanted.id());
        // An incomplete backup has no record if its table was deleted before version 3.
        changes.add(
            BackupRecords.put(
                image, backup == null ? wanted : backup.with(wanted.status(), wanted.check())));
      }
      if (changed.equals(current) || cluster.change(changes)) {
        return changed;
      }
    }
  }

  private static boolean recordsDamage(ClusterImage image) {
    return image.clusterVersion() >= BackupSettings.VERIFY_SINCE_VERSION;
  }

  private void apply(List<PropertyChange> changes) throws IOException, InterruptedException {
    if (!changes.isEmpty() && !cluster.change(changes)) {
      throw new IOException("The records of PITR archives were changed concurrently");
    }
  }

  /** A restore does not copy tags, and they could make the record too large. */
  private TableDescriptor describe(TableRecord table, Map<String, String> definitions) {
    String definition = untagged.get(table.definition());
    if (definition == null) {
      var builder = new TableDefinitionBuilder(TableDefinitionCodec.current(table));
      builder.tags = new TreeMap<>();
      builder.streamTags = new TreeMap<>();
      builder.replica = null;
      definition = TableDefinitionCodec.encode(builder.build());
    }
    definitions.put(table.definition(), definition);
    return new TableDescriptor(
        table.name(),
        table.account(),
        table.region(),
        table.tableUuid(),
        table.createdMillis(),
        table.schema().partitionKey(),
        table.schema().sortKey(),
        definition);
  }

  /**
   * Returns the changes that end the archive of a deleted table, and list it as a SYSTEM backup.
   *
   * @param complete whether the archive has the table's last changes
   */
  static List<PropertyChange> deletion(
      ClusterImage image,
      PitrArchive archive,
      BackupRecord.Size size,
      boolean complete,
      long nowMillis) {
    var last = archive.windows().isEmpty() ? State.DISABLED : State.DELETED;
    var ended = archive.ended(last, PitrProperties.watermarkMillis(image), nowMillis);
    if (last == State.DISABLED) {
      return List.of(PitrProperties.put(image, ended));
    }
    if (complete) {
      LOG.info("The archive of the deleted table {} is complete", archive.table().name());
    } else {
      long end = ended.windows().getLast().toMillis();
      String problem =
          "The table was deleted, and its changes after %s could not be archived."
              .formatted(Instant.ofEpochMilli(end));
      LOG.error("The archive of table {} is incomplete. {}", archive.table().name(), problem);
      var period = new Window(end + 1, Math.max(end + 1, archive.finalMillis()));
      ended =
          ended.with(ended.integrity().plus(new Damage(period, problem, nowMillis, Damage.LOST)));
    }
    var backup = systemBackup(ended, size);
    // An earlier release would not know the status, and the backup must not appear as AVAILABLE.
    return backup.status() == BackupRecord.Status.AVAILABLE || recordsDamage(image)
        ? List.of(PitrProperties.put(image, ended), BackupRecords.put(image, backup))
        : List.of(PitrProperties.put(image, ended));
  }

  /** The backup's time is the archive's last instant. */
  static BackupRecord systemBackup(PitrArchive deleted, BackupRecord.Size size) {
    long millis = deleted.windows().getLast().toMillis();
    var backup =
        BackupRecord.ofDeletedTable(
            deleted.table(), millis, deleted.expiryMillis(), deleted.clusterId(), size);
    long verifiedMillis = deleted.integrity().verifiedMillis();
    var damage = deleted.damageAtEnd();
    if (damage == null) {
      return backup.with(backup.status(), new BackupRecord.Check(verifiedMillis, "", 0));
    }
    return backup.with(
        damage.period().contains(millis)
            ? BackupRecord.Status.DAMAGED
            : BackupRecord.Status.INCOMPLETE,
        new BackupRecord.Check(verifiedMillis, damage.problem(), damage.foundMillis()));
  }

  /** Returns when the latest running export of each table was started, by the table's UUID. */
  static Map<String, Long> exports(ClusterImage image) {
    var started = new HashMap<String, Long>();
    for (var job : DataJob.active(image)) {
      if (job.kind() == DataJob.Kind.EXPORT
          && SnapshotSource.of(job) instanceof SnapshotSource.PointInTime source) {
        started.merge(source.tableUuid(), job.startedMillis(), Math::max);
      }
    }
    return started;
  }

  /** Returns a test of whether a running job reads an archive. */
  static Predicate<PitrArchive> inUse(ClusterImage image, long nowMillis) {
    var tableUuids = new HashSet<String>();
    var backupIds = new HashSet<String>();
    for (var source : SnapshotSource.inUse(image)) {
      switch (source) {
        case SnapshotSource.PointInTime(var tableUuid, _) -> tableUuids.add(tableUuid);
        case SnapshotSource.Backup(var id) -> backupIds.add(id);
      }
    }
    return archive -> {
      var backup =
          archive.state() == State.DELETED
              ? BackupRecords.find(image, systemBackup(archive, BackupRecord.Size.NONE).id())
              : null;
      return tableUuids.contains(archive.table().tableUuid())
          || (backup != null
              && (backupIds.contains(backup.id()) || backup.pins().isHeld(nowMillis)));
    };
  }
}
