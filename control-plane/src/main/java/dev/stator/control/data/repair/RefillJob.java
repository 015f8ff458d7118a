package dev.stator.control.data.repair;

import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.load.PartRefill;
import dev.stator.archive.load.PartRestore;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.clusterbackup.ClusterObjects;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.load.RestoreJob;
import dev.stator.control.data.pitr.PitrResolver;
import dev.stator.control.data.tablebackup.BackupResolver;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.key.RelativeKeys;
import dev.stator.model.recovery.IndexRepair;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.PartitionRecovery.Phase;
import dev.stator.model.recovery.Refill;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.proto.recovery.RefillSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a recreated partition from the archive, and lets its recovery continue once the global
 * indexes are repaired. The partition rejects clients until then, and also if the job fails.
 */
public final class RefillJob implements DataJobHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RefillJob.class);
  private static final Duration WAIT_INTERVAL = Duration.ofMinutes(1);

  /** Stored, so that a new leader loads each table from the same source. */
  public record Sources(List<RefillSource> tables) {}

  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    var services = context.services();
    var refill = Refill.of(context.job());
    await(
        services,
        image -> !isIn(image, refill, Phase.CLEARING) && !isIn(image, refill, Phase.CREATING));
    if (isIn(services.image(), refill, Phase.REFILLING)) {
      if (refill.archivedTables() > 0) {
        var sources =
            context
                .remember("sources", Sources.class, () -> sources(services.image(), refill))
                .tables();
        for (int i = 0; i < sources.size(); i++) {
          load(context, refill, sources.get(i), "table-" + (i + 1) + "-of-" + sources.size());
        }
      }
      recordCopyBacks(services, refill);
      advance(services, refill, recovery -> recovery.withPhase(Phase.INDEXING));
    }
    if (isIn(services.image(), refill, Phase.INDEXING)) {
      repairIndexes(context, refill);
      advance(services, refill, PartitionRecovery::refilled);
    }
  }

  @Override
  public void abort(JobContext context) {}

  private static void recordCopyBacks(DataServices services, Refill refill)
      throws IOException, InterruptedException {
    var image = services.image();
    for (var source : RefillSource.all(image, refill.range(), _ -> true)) {
      var table = source.table().find(image);
      if (table != null && source.kind() == RefillSource.Kind.OTHER_REGIONS) {
        var _ = services.change(List.of(CopyBack.of(table, refill).put()));
      }
    }
  }

  private static Sources sources(ClusterImage image, Refill refill) {
    // The job's record pins one source, and a backup's ID takes precedence there once it is set.
    var sources =
        RefillSource.all(image, refill.range(), name -> !refill.skippedTables().contains(name))
            .stream()
            .filter(RefillSource::usesArchive)
            .sorted(Comparator.comparing(source -> source.kind() == RefillSource.Kind.BACKUP))
            .toList();
    if (sources.size() < refill.archivedTables()) {
      throw new DataJobException(
          DataJobException.INTERNAL,
          "A table, backup or archive of the confirmed plan has been deleted.");
    }
    return new Sources(sources);
  }

  private static void load(JobContext context, Refill refill, RefillSource source, String stage)
      throws IOException, InterruptedException {
    var image = context.services().image();
    var table = source.table().find(image);
    var recovery = refill.recovery(image);
    if (table == null || recovery == null || table.status() == TableRecord.Status.DELETING) {
      return;
    }
    context.record(source.pin());
    var lost = RelativeKeys.relativeRanges(table.schema(), refill.range());
    try {
      var tasks =
          context
              .remember(stage + "/plan", RestoreJob.Plan.class, () -> plan(context, source))
              .parts()
              .stream()
              .filter(part -> lost.stream().anyMatch(part.range()::overlaps))
              .map(part ->
                  new PartRefill(
                      source.table(),
                      part,
                      refill.range(),
                      recovery.refilled().term(),
                      image.version()))
              .toList();
      long items =
          context.runTasks(stage, PartRefill.TASK, tasks).stream()
              .mapToLong(PartRestore.Result::items)
              .sum();
      LOG.warn(
          "Refilled partition {} with {} items of table {} as of {}",
          refill.partitionId(),
          items,
          table.name(),
          Instant.ofEpochMilli(source.millis()));
    } catch (DataJobException | ObjectStoreException e) {
      var failure = Objects.requireNonNull(TaskFailures.permanent(e));
      throw new DataJobException(
          failure.code(), "Table " + table.name() + " cannot be loaded: " + failure.message());
    }
  }

  private static RestoreJob.Plan plan(JobContext context, RefillSource source)
      throws IOException, InterruptedException {
    var services = context.services();
    var snapshot =
        switch (source.kind()) {
          case PITR ->
              new PitrResolver(services, context.workPrefix())
                  .resolve(source.table().tableUuid(), source.millis());
          case BACKUP ->
              new BackupResolver(services, context.workPrefix()).resolve(source.backupId());
          case CLUSTER_BACKUP -> fromClusterBackup(services, source);
          case OTHER_REGIONS, SKIPPED, NONE ->
              throw new IllegalArgumentException("No archive: " + source);
        };
    return new RestoreJob.Plan(
        snapshot.parts(services.stores().archive(), services.keys(), context.workPrefix()));
  }

  private static Snapshot fromClusterBackup(DataServices services, RefillSource source)
      throws IOException {
    var objects = new ClusterObjects(services.stores().archive());
    var copy =
        objects
            .tables(objects.manifest(source.backupId()), services.keys())
            .get(source.table().tableUuid());
    if (copy == null || !copy.isCopied()) {
      throw new DataJobException(
          DataJobException.INTERNAL,
          ("The cluster backup "
                  + source.backupId()
                  + " lacks it. "
                  + (copy == null ? "" : copy.failure()))
              .strip());
    }
    return objects.snapshot(copy, services.keys());
  }

  /** The partitions of one recovery share a repair. If that fails, each needs its own. */
  private static void repairIndexes(JobContext context, Refill refill) throws InterruptedException {
    var services = context.services();
    await(
        services,
        image -> {
          var shared = DataJob.find(image, refill.repairJobId());
          return shared == null || shared.ended() || refill.recovery(image) == null;
        });
    var shared = DataJob.find(services.image(), refill.repairJobId());
    if ((shared == null || shared.state() != DataJob.State.SUCCEEDED)
        && refill.recovery(services.image()) != null) {
      new IndexRepairRun(context, new IndexRepair(List.of(refill.range()))).run();
    }
  }

  private static boolean isIn(ClusterImage image, Refill refill, Phase phase) {
    var recovery = refill.recovery(image);
    return recovery != null && recovery.phase() == phase;
  }

  private static void await(DataServices services, Predicate<ClusterImage> done)
      throws InterruptedException {
    while (!services.map().await(done, WAIT_INTERVAL)) {
      LOG.debug("A refill is still waiting");
    }
  }

  /** Does nothing if another recovery has replaced this one. */
  private static void advance(
      DataServices services, Refill refill, UnaryOperator<PartitionRecovery> next)
      throws IOException, InterruptedException {
    var recovery = refill.recovery(services.image());
    if (recovery != null && !services.change(List.of(next.apply(recovery).replacing(recovery)))) {
      throw new IOException("The recovery of partition " + refill.partitionId() + " has changed");
    }
  }
}
