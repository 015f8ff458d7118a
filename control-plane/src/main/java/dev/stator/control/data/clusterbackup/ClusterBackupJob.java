package dev.stator.control.data.clusterbackup;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.data.capture.FeedRounds;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.pitr.chain.Cuts;
import dev.stator.control.data.tablebackup.BackupJob;
import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.LastMetadataBackup;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.encryption.KeyNames;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up all tables at one cut, with the metadata. The job and the backup have the same ID.
 *
 * <p><b>The cut.</b> The job registers a feed consumer with before images on every table, until the
 * map has no table without one. The cut is the end of the millisecond of the highest registration,
 * and that map is the metadata. From its registration on, each table's feed has the changes that
 * move a later copy to any version. All writes of a transaction share one commit version, so the
 * cut has all or none of them, whichever tables they are in.
 *
 * <p><b>The copy.</b> {@link TableCopies} copies a few tables at a time. A table that is deleted
 * before its turn, or whose key or feed is lost, fails alone, and so does one whose partition stays
 * without a leader ({@link LeaderWait}). The backup then names it.
 *
 * <p><b>Crashes.</b> The cut and each table's result are stored with the job, so a new leader
 * continues with the remaining tables. The manifest is written last.
 */
public final class ClusterBackupJob implements DataJobHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterBackupJob.class);
  private static final int PARALLEL_COMMANDS = 16;

  private final MetadataDiff diff;
  private final DurableFile.Content state;

  /**
   * @param failure why the table has no consumer, or empty
   */
  record Registered(
      String tableKey, String tableUuid, long version, ArchiveKey key, String failure) {
    static Registered failed(TableRecord table, String why) {
      return new Registered(
          ClusterCodec.tableKey(table), table.tableUuid(), 0, ArchiveKey.NONE, why);
    }
  }

  /** The contents of a backup, fixed before any table is copied. */
  record Cut(long version, long millis, MetadataPages metadata, List<Registered> tables) {}

  /**
   * @param state writes the control plane's current state
   */
  public ClusterBackupJob(Security security, DurableFile.Content state) {
    this.state = state;
    this.diff = new MetadataDiff(security);
  }

  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    var services = context.services();
    var objects = new ClusterObjects(services.stores().archive());
    String id = context.job().id();
    if (!objects.exists(id)) {
      var leaders = new LeaderWait(services);
      var cut = context.remember("cut", Cut.class, () -> fixCut(context, leaders));
      var manifest = prepare(context, cut, new TableCopies(context, cut, leaders).run());
      // A former leader stops here, and so cannot bring back a backup that has been deleted since.
      context.record(Map.of("commit", UUID.randomUUID().toString()));
      if (context.job().state() != DataJob.State.RUNNING) {
        return;
      }
      objects.commit(manifest);
    }
    var stored = objects.manifest(id);
    var changes =
        new ArrayList<>(List.of(ClusterBackupRecords.put(services.image(), stored.backup())));
    if (stored.state() != null) {
      changes.add(LastMetadataBackup.at(services.clock().millis()));
    }
    if (!context.end(null, changes)) {
      throw new IOException("The backup's record was not stored");
    }
  }

  /**
   * Returns a cut that includes all registrations. The counters within a millisecond do not order
   * the writes of different partitions, so the cut includes the whole millisecond.
   */
  static long cutVersion(LongStream registrations) {
    return Cuts.versionAt(Cuts.firstMillisAfter(registrations.max().orElse(0)));
  }

  private Cut fixCut(JobContext context, LeaderWait leaders)
      throws IOException, InterruptedException {
    var services = context.services();
    var registered = new ConcurrentHashMap<String, Registered>();
    var keys = new TableKeyCache(services.keys());
    while (true) {
      var metadata = services.metadata().get();
      var tables =
          metadata.image().tables().values().stream().filter(MetadataDiff::isSaved).toList();
      var missing =
          tables.stream().filter(table -> !registered.containsKey(table.tableUuid())).toList();
      if (missing.isEmpty()) {
        long millis = services.clock().millis();
        var included =
            tables.stream()
                .map(table -> Objects.requireNonNull(registered.get(table.tableUuid())))
                .toList();
        var pages =
            MetadataPages.empty(
                    prefix(context) + "metadata-" + UUID.randomUUID() + "/",
                    services.keys().create(KeyNames.MASTER))
                .append(
                    services.stores().archive(),
                    services.keys(),
                    diff.between(Metadata.EMPTY, metadata, 0));
        return new Cut(
            cutVersion(included.stream().mapToLong(Registered::version)), millis, pages, included);
      }
      var waitingFor = new AtomicReference<>("");
      context.progressFrom(() ->
          new JobProgress(
              "cut",
              Math.min(registered.size(), tables.size()),
              tables.size(),
              0,
              0,
              Objects.requireNonNull(waitingFor.get())));
      Parallel.<IOException>run(
          missing.size(),
          PARALLEL_COMMANDS,
          i -> {
            var table = missing.get(i);
            try {
              leaders.await(table, waitingFor::set);
            } catch (DataJobException e) {
              registered.put(table.tableUuid(), Registered.failed(table, e.failure().message()));
              return;
            }
            register(context, table, keys, registered);
          });
    }
  }

  private static void register(
      JobContext context, TableRecord table, TableKeyCache keys, Map<String, Registered> registered)
      throws IOException, InterruptedException {
    var services = context.services();
    String tableKey = ClusterCodec.tableKey(table);
    var key = keys.of(table);
    if (!key.failure().isEmpty()) {
      registered.put(table.tableUuid(), Registered.failed(table, key.failure()));
      return;
    }
    try {
      var subscription =
          new FeedRounds(services)
              .consumers()
              .register(
                  table, BackupRequests.consumerName(context.job().id()), /* beforeImages= */ true);
      BackupJob.requireAllItems(services.image(), table);
      registered.put(
          table.tableUuid(),
          new Registered(tableKey, table.tableUuid(), subscription.version(), key.key(), ""));
    } catch (DataJobException e) {
      registered.put(table.tableUuid(), Registered.failed(table, e.failure().message()));
    } catch (IOException e) {
      var current = LoadTarget.of(table).find(services.image());
      if (current != null && MetadataDiff.isSaved(current)) {
        throw e;
      }
    }
  }

  private ClusterObjects.Manifest prepare(
      JobContext context, Cut cut, Map<String, ClusterObjects.StoredTable> tables)
      throws IOException {
    var services = context.services();
    String name = prefix(context) + "tables-" + UUID.randomUUID() + ".json";
    ManifestFiles.write(
        services.stores().archive(),
        name,
        new ClusterObjects.StoredTables(tables),
        services.keys().open(cut.metadata().key()));
    var failures = new ArrayList<String>();
    var failedUuids = new ArrayList<String>();
    for (var table : cut.tables()) {
      var stored = Objects.requireNonNull(tables.get(table.tableUuid()));
      if (!stored.isCopied()) {
        failures.add(table.tableKey() + ": " + stored.failure());
        failedUuids.add(table.tableUuid());
        LOG.warn(
            "The cluster backup {} lacks the table {}", context.job().id(), failures.getLast());
      }
    }
    // A failed job is repeated by its schedule, and displaces no earlier backup.
    if (!failures.isEmpty() && failures.size() == tables.size()) {
      throw new DataJobException(
          "NoTableCopied", "No table could be copied. " + failures.getFirst());
    }
    var backup =
        new ClusterBackup(
            context.job().id(),
            services.image().clusterId(),
            context.job().attribute(ClusterBackupRecords.SCHEDULE),
            cut.millis(),
            tables.size() - failures.size(),
            tables.values().stream().mapToLong(ClusterObjects.StoredTable::items).sum(),
            tables.values().stream().mapToLong(ClusterObjects.StoredTable::bytes).sum(),
            failures.size(),
            failures.isEmpty() ? "" : failures.getFirst(),
            failedUuids,
            false,
            BackupRecord.Check.NONE);
    return new ClusterObjects.Manifest(backup, cut.metadata(), name, saveState(context, cut));
  }

  private @Nullable StatePages saveState(JobContext context, Cut cut) throws IOException {
    var services = context.services();
    if (services.image().clusterVersion() < StatePages.SINCE_VERSION) {
      return null;
    }
    var pages =
        new StatePages(prefix(context) + "state-" + UUID.randomUUID() + "/", cut.metadata().key());
    pages.write(services.stores().archive(), services.keys(), state);
    return pages;
  }

  static String prefix(JobContext context) {
    return ClusterObjects.dataPrefix(context.services().image().clusterId(), context.job().id());
  }

  /** The partitions and the {@link ClusterBackupCatalog} later remove any remainder. */
  @Override
  public void abort(JobContext context) throws InterruptedException {
    var services = context.services();
    String id = context.job().id();
    var tables = List.copyOf(services.image().tables().values());
    var consumers = new FeedRounds(services).consumers();
    try {
      Parallel.<IOException>run(
          tables.size(),
          PARALLEL_COMMANDS,
          i ->
              consumers.stopRecording(
                  FeedSubscription.of(tables.get(i).schema(), BackupRequests.consumerName(id), 0)));
    } catch (IOException e) {
      LOG.info(
          "The partitions will remove the consumers of cluster backup {}: {}", id, e.getMessage());
    }
    try {
      var objects = new ClusterObjects(services.stores().archive());
      // The manifest of a backup that was finished just before a cancellation stays, and is listed.
      if (!objects.exists(id)
          && !services.image().properties().containsKey(ClusterBackup.PREFIX + id)) {
        objects.store().deleteAll(prefix(context));
      }
    } catch (IOException e) {
      LOG.warn(
          "The remains of cluster backup {} will be removed later: {}",
          id,
          TaskFailures.describe(e));
    }
  }
}
