package dev.stator.control.data.clusterrestore;

import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.data.clusterbackup.ClusterObjects;
import dev.stator.control.data.clusterbackup.SavedMetadata;
import dev.stator.control.data.clusterbackup.TableTally;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.load.RestoreJob;
import dev.stator.control.data.load.TableLoads;
import dev.stator.control.data.pitr.PitrDefault;
import dev.stator.control.data.pitr.PitrResolver;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.load.TableLoad;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the tables of a restore and loads their items, a few tables at a time. The tables have no
 * stream and no time to live yet, so nothing acts on their items. A table that fails is deleted,
 * and does not stop the others.
 */
final class TableRestores {
  private static final Logger LOG = LoggerFactory.getLogger(TableRestores.class);

  /**
   * Small tables mostly wait for the control plane, which applies concurrent changes in batches.
   */
  private static final int PARALLEL_TABLES = 32;

  private static final int PARALLEL_LARGE_TABLES = 8;
  private static final long SMALL_TABLE_BYTES_MAX = 1 << 20;

  /** Planning holds the list of all of a table's files in memory. */
  private static final int PARALLEL_PLANS = 2;

  /** Names a table's stored answer to whether its cut is that of the other tables. */
  private static final String EXACT = "exact";

  private final JobContext context;
  private final DataServices services;
  private final RestoreActions actions;
  private final SavedMetadata metadata;
  private final List<String> jobIds;
  private final SourceArchives archives;
  private final SourceDamage damage;
  private final Semaphore planning = new Semaphore(PARALLEL_PLANS, /* fair= */ true);
  private final Map<String, String> failures = new ConcurrentSkipListMap<>();
  private final Set<String> inexact = ConcurrentHashMap.newKeySet();

  /**
   * @param failures names each table that is missing, with the reason
   * @param inexact names each table whose cut a wrong clock has moved
   */
  record Outcome(List<String> failures, List<String> inexact) {}

  /**
   * Stored for each finished table, so that a new leader does not bring back one that a user has
   * since deleted.
   */
  record Loaded(long items, long bytes, boolean exact) {}

  /**
   * @param jobIds all jobs of this restore, whose finished tables are kept
   */
  TableRestores(
      JobContext context,
      RestoreActions actions,
      SavedMetadata metadata,
      List<String> jobIds,
      SourceArchives archives) {
    this.context = context;
    this.services = context.services();
    this.actions = actions;
    this.metadata = metadata;
    this.jobIds = jobIds;
    this.archives = archives;
    this.damage = new SourceDamage(context);
  }

  /** Deletes the tables that earlier jobs have created, and waits until they are gone. */
  static void discard(JobContext context, List<String> jobIds) throws InterruptedException {
    var services = context.services();
    var image = services.image();
    var tableKeys = List.copyOf(image.tables().keySet());
    var tally = new TableTally(context, "delete", tableKeys.size());
    Parallel.<RuntimeException>run(
        tableKeys.size(),
        PARALLEL_TABLES,
        i -> {
          String key = tableKeys.get(i);
          for (var table = services.image().tables().get(key);
              table != null && isRestored(services.image(), table, jobIds);
              table = services.image().tables().get(key)) {
            // The AbandonedLoadReconciler deletes a table that is still being created.
            if (table.status() == TableRecord.Status.ACTIVE) {
              services
                  .reconcile()
                  .propose(
                      new MetadataCommand.DeleteTable(
                          key, table.revision(), table.schema().tableId()));
            }
            services.map().await(next -> !next.tables().containsKey(key), Duration.ofSeconds(1));
          }
          tally.finish(key, 0, 0);
        });
  }

  Outcome run(List<SourcePlan.TableSource> tables) throws IOException, InterruptedException {
    var tally = new TableTally(context, "load", tables.size());
    // The size of an archive is that of its base, so its changes can make it large.
    Predicate<SourcePlan.TableSource> isSmall =
        table -> table.archive() == null && table.bytes() <= SMALL_TABLE_BYTES_MAX;
    var small = tables.stream().filter(isSmall).toList();
    var large = tables.stream().filter(isSmall.negate()).toList();
    Parallel.<IOException>run(small.size(), PARALLEL_TABLES, i -> restore(small.get(i), tally));
    Parallel.<IOException>run(
        large.size(), PARALLEL_LARGE_TABLES, i -> restore(large.get(i), tally));
    return new Outcome(
        List.copyOf(failures.values()),
        inexact.stream()
            .sorted()
            .map(key ->
                key
                    + " was archived while a clock was wrong, so transactions with other tables can be incomplete.")
            .toList());
  }

  private void restore(SourcePlan.TableSource source, TableTally tally)
      throws IOException, InterruptedException {
    // A table key can be too long for a file name.
    String name =
        "loaded/" + UUID.nameUUIDFromBytes(source.tableKey().getBytes(StandardCharsets.UTF_8));
    var earlier = context.recall(name, Loaded.class);
    var loaded = earlier != null ? earlier : load(source, tally);
    if (loaded == null) {
      tally.finish(source.tableKey(), 0, 0);
      return;
    }
    var _ = context.remember(name, Loaded.class, () -> loaded);
    if (!loaded.exact()) {
      inexact.add(source.tableKey());
    }
    tally.finish(source.tableKey(), loaded.items(), loaded.bytes());
  }

  /** Returns null if the table has failed. */
  private @Nullable Loaded load(SourcePlan.TableSource source, TableTally tally)
      throws IOException, InterruptedException {
    JobContext ofTable = null;
    try {
      var table = create(source);
      ofTable = context.forTable(TableDescriptor.of(table));
      tally.follow(source.tableKey(), ofTable::progress);
      if (table.status() == TableRecord.Status.CREATING) {
        var loading = ofTable;
        RestoreJob.load(loading, () -> plan(source, loading));
      }
      boolean exact =
          source.archive() == null || ofTable.remember(EXACT, Boolean.class, () -> true);
      await(source, current -> current == null || current.status() != TableRecord.Status.CREATING);
      return new Loaded(ofTable.progress().items(), ofTable.progress().bytes(), exact);
    } catch (IOException | DataJobException e) {
      var failure = TaskFailures.permanent(e);
      if (failure == null) {
        throw e;
      }
      LOG.error("The table {} was not restored: {}", source.tableKey(), failure.message());
      failures.put(source.tableKey(), source.tableKey() + " is left out. " + failure.message());
      if (ofTable != null) {
        new TableLoads(ofTable).abort();
      }
      damage.record(source, FileVerifier.damageIn(failure));
      return null;
    }
  }

  /** Returns the table, which an earlier attempt may have created or loaded. */
  private TableRecord create(SourcePlan.TableSource source) throws InterruptedException {
    String jobId = context.job().id();
    // A table that an earlier job left unfinished is deleted by the AbandonedLoadReconciler.
    await(
        source,
        table ->
            table == null
                || (table.status() != TableRecord.Status.DELETING
                    && (!TableLoad.isUnfinished(services.image().propertySet(), table)
                        || jobId.equals(TableLoad.jobId(services.image(), table)))));
    if (!services.image().tables().containsKey(source.tableKey())) {
      try {
        var created =
            newTable(metadata.table(source.tableKey()), source.bytes())
                .withProperties(Map.of(TableLoad.JOB, jobId));
        // The tables of a whole cluster get their saved PITR settings later.
        boolean wholeCluster = ClusterBackupRecords.request(context.job()).wholeCluster();
        actions.createTable(
            services.reconcile().term(),
            wholeCluster ? created : PitrDefault.applyTo(created, services.image()));
      } catch (IllegalArgumentException e) {
        throw SourceChoice.refused(String.valueOf(e.getMessage()));
      }
    }
    var image = services.image();
    var table = image.tables().get(source.tableKey());
    if (table == null || !isRestored(image, table, jobIds)) {
      throw SourceChoice.refused(
          "Someone else has created a table with its name. Delete that table.");
    }
    return table;
  }

  static boolean isRestored(ClusterImage image, @Nullable TableRecord table, List<String> jobIds) {
    String jobId = table == null ? null : TableLoad.jobId(image, table);
    return jobId != null && jobIds.contains(jobId);
  }

  private static NewTable newTable(SavedMetadata.Table saved, long bytes) {
    var definition = new TableDefinitionBuilder(saved.definition());
    definition.stream = null;
    definition.streamTags.clear();
    definition.timeToLive = null;
    definition.replica = null;
    definition.deletionProtected = false;
    var table = saved.descriptor();
    return NewTable.of(
        table.account(),
        table.region(),
        table.name(),
        table.partitionKey(),
        table.sortKey(),
        definition.build(),
        Math.max(saved.partitions(), TableLoad.partitionsFor(bytes)));
  }

  private RestoreJob.Plan plan(SourcePlan.TableSource source, JobContext ofTable)
      throws IOException, InterruptedException {
    var store = services.stores().archive();
    var copy = source.copy();
    var archive = source.archive();
    planning.acquire();
    try {
      var snapshot =
          copy != null
              ? new ClusterObjects(store).snapshot(copy, services.keys())
              : archive != null
                  ? archives.snapshot(archive, source.millis(), ofTable.workPrefix())
                  : null;
      if (archive != null
          && snapshot != null
          && snapshot.cut() != PitrResolver.cut(source.millis())) {
        var _ = ofTable.remember(EXACT, Boolean.class, () -> false);
      }
      return new RestoreJob.Plan(
          snapshot == null
              ? List.of()
              : snapshot.parts(store, services.keys(), ofTable.workPrefix()));
    } finally {
      planning.release();
    }
  }

  private void await(SourcePlan.TableSource source, Predicate<@Nullable TableRecord> done)
      throws InterruptedException {
    while (!services
        .map()
        .await(image -> done.test(image.tables().get(source.tableKey())), Duration.ofMinutes(1))) {
      LOG.info("The cluster restore waits for the table {}", source.tableKey());
    }
  }
}
