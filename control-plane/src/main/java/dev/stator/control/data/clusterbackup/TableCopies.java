package dev.stator.control.data.clusterbackup;

import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.capture.FeedRounds;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.tablebackup.BackupCapture;
import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the tables of a cluster backup, a few at a time. Meanwhile it drains the feeds of the
 * tables that wait, so that their backlogs stay below the limit however long the backup takes.
 */
final class TableCopies {
  private static final Logger LOG = LoggerFactory.getLogger(TableCopies.class);
  private static final int PARALLEL_TABLES = 4;
  private static final Duration DRAIN_PAUSE = Duration.ofSeconds(10);

  private final JobContext context;
  private final DataServices services;
  private final ClusterBackupJob.Cut cut;
  private final Set<ClusterBackupJob.Registered> waiting = ConcurrentHashMap.newKeySet();

  /** The waiting tables that have had changes. A pass over all tables takes too long for them. */
  private final Set<ClusterBackupJob.Registered> written = ConcurrentHashMap.newKeySet();

  private final LeaderWait leaders;
  private final TableTally tally;
  private final CountDownLatch done = new CountDownLatch(1);

  TableCopies(JobContext context, ClusterBackupJob.Cut cut, LeaderWait leaders) {
    this.context = context;
    this.leaders = leaders;
    this.services = context.services();
    this.cut = cut;
    this.tally = new TableTally(context, "copy", cut.tables().size());
    cut.tables().stream().filter(table -> table.failure().isEmpty()).forEach(waiting::add);
  }

  /** Returns the results by table UUID. */
  Map<String, ClusterObjects.StoredTable> run() throws IOException, InterruptedException {
    var results = new ConcurrentHashMap<String, ClusterObjects.StoredTable>();
    Parallel.<IOException>run(
        3,
        3,
        thread -> {
          if (thread == 0) {
            Parallel.<IOException>run(
                cut.tables().size(),
                PARALLEL_TABLES,
                i -> results.put(cut.tables().get(i).tableUuid(), finish(cut.tables().get(i))));
            done.countDown();
          } else {
            while (!done.await(DRAIN_PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
              for (var table : thread == 1 ? waiting : written) {
                drain(table);
              }
            }
          }
        });
    return results;
  }

  private ClusterObjects.StoredTable finish(ClusterBackupJob.Registered table)
      throws IOException, InterruptedException {
    waiting.remove(table);
    var stored =
        context.remember(
            "tables/" + table.tableUuid(), ClusterObjects.StoredTable.class, () -> copy(table));
    var current = current(table);
    // The partitions remove any remaining consumer when the job has ended.
    if (current != null && leaders.hasLeaders(current)) {
      try {
        new FeedRounds(services).consumers().stopRecording(subscription(table, current));
      } catch (IOException e) {
        LOG.info(
            "The feed of {} stays open until the backup ends: {}",
            table.tableKey(),
            e.getMessage());
      }
    }
    tally.finish(table.tableUuid(), stored.items(), stored.bytes());
    return stored;
  }

  private ClusterObjects.StoredTable copy(ClusterBackupJob.Registered table)
      throws IOException, InterruptedException {
    if (!table.failure().isEmpty()) {
      return ClusterObjects.StoredTable.failed(table.failure());
    }
    try {
      var current = require(table);
      leaders.await(
          current,
          reason -> tally.follow(table.tableUuid(), () -> JobProgress.NONE.waitingFor(reason)));
      new FeedRounds(services).consumers().raiseClocks(subscription(table, current), cut.version());
      Consumer<JobProgress> report = progress -> tally.follow(table.tableUuid(), () -> progress);
      var capture = capture(table, current, report.andThen(leaders.guard(current)));
      var snapshot = capture.run(cut.version());
      // A drop that overlaps the copy could have removed rows.
      var _ = require(table);
      String name = prefix(table) + "snapshot-" + UUID.randomUUID() + ".json";
      ManifestFiles.write(services.stores().archive(), name, snapshot, capture.key());
      return new ClusterObjects.StoredTable(
          table.key(), name, capture.size().items(), capture.size().bytes(), "");
    } catch (IOException | DataJobException e) {
      var failure = TaskFailures.permanent(e);
      if (current(table) == null) {
        return ClusterObjects.StoredTable.failed("It was deleted before it was copied.");
      }
      if (failure == null
          || !Set.of(ObjectStoreException.KEY_UNAVAILABLE, "ChangesLost", LeaderWait.ERROR_CODE)
              .contains(failure.code())) {
        throw e;
      }
      return ClusterObjects.StoredTable.failed(failure.message());
    }
  }

  /** A failure is left to the table's copy, which meets it again if it matters. */
  private void drain(ClusterBackupJob.Registered table) throws InterruptedException {
    var current = current(table);
    try {
      if (current != null && waiting.contains(table) && capture(table, current, _ -> {}).drain()) {
        written.add(table);
      }
    } catch (IOException | DataJobException e) {
      LOG.debug("The feed of {} was not drained: {}", table.tableKey(), TaskFailures.describe(e));
    }
  }

  private BackupCapture capture(
      ClusterBackupJob.Registered table, TableRecord current, Consumer<JobProgress> progress)
      throws IOException {
    return new BackupCapture(
        services,
        TableDescriptor.of(current),
        subscription(table, current),
        table.key(),
        prefix(table),
        progress);
  }

  private FeedSubscription subscription(ClusterBackupJob.Registered table, TableRecord current) {
    return FeedSubscription.of(
        current.schema(), BackupRequests.consumerName(context.job().id()), table.version());
  }

  private String prefix(ClusterBackupJob.Registered table) {
    return ClusterBackupJob.prefix(context) + "tables/" + table.tableUuid() + "/";
  }

  private TableRecord require(ClusterBackupJob.Registered table) throws IOException {
    var current = current(table);
    if (current == null) {
      throw new IOException("The table " + table.tableKey() + " was deleted");
    }
    return current;
  }

  private @Nullable TableRecord current(ClusterBackupJob.Registered table) {
    var current = services.image().tables().get(table.tableKey());
    return current != null
            && current.tableUuid().equals(table.tableUuid())
            && current.status() != TableRecord.Status.DELETING
        ? current
        : null;
  }
}
