package dev.stator.control.data.tablebackup;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.tablebackup.BackupObjects;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.capture.FeedRounds;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates an on-demand backup. The job and the backup have the same ID.
 *
 * <p>Registering a feed consumer fixes the cut. Each chunk of the base is read later, so it can
 * contain writes after the cut, which a restore undoes with their before images. It can also lack
 * part of a transaction in the cut, which a restore adds from the after images. The backup is
 * complete once the feed has been read past the cut and past the clock of every chunk.
 */
public final class BackupJob implements DataJobHandler {
  private static final Logger LOG = LoggerFactory.getLogger(BackupJob.class);

  /** Unless the feed loses changes, an earlier attempt's registration stays valid. */
  record Start(FeedSubscription subscription, ArchiveKey key) {}

  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    var services = context.services();
    var objects = new BackupObjects(services.stores().archive());
    String id = context.job().id();
    var backup = require(services, id);
    if (backup.isBeingCreated()) {
      var size =
          objects.isComplete(id) ? objects.manifest(id).size() : capture(context, backup, objects);
      deleteUnreferenced(services, objects, backup);
      advance(services, id, each -> each.with(size).with(BackupRecord.Status.AVAILABLE));
    }
    removeConsumer(context);
  }

  private static BackupRecord.Size capture(
      JobContext context, BackupRecord backup, BackupObjects objects)
      throws IOException, InterruptedException {
    var services = context.services();
    var start = context.remember("start", Start.class, () -> start(services, backup));
    advance(services, backup.id(), each -> each.with(BackupRecord.Status.CREATING));

    var capture =
        new BackupCapture(
            services,
            backup.table(),
            start.subscription(),
            start.key(),
            BackupObjects.dataPrefix(backup),
            context::progress);
    var snapshot = capture.run(start.subscription().version());
    var manifest = objects.prepare(backup.with(capture.size()), snapshot, capture.key());
    // A former leader stops here, and so cannot bring back a backup that has been deleted since.
    advance(services, backup.id(), each -> each.with(manifest.size()));
    objects.commit(manifest);
    return manifest.size();
  }

  private static Start start(DataServices services, BackupRecord backup)
      throws IOException, InterruptedException {
    if (backup.status() != BackupRecord.Status.REQUESTED) {
      throw new DataJobException(
          DataJobException.INTERNAL,
          "The backup's cut is no longer in the object store. Create the backup again.");
    }
    var table = BackupCapture.sourceTable(services.image(), backup.table());
    var key = services.keys().create(table);
    var subscription =
        new FeedRounds(services)
            .consumers()
            .register(table, BackupRequests.consumerName(backup.id()), /* beforeImages= */ true);
    requireAllItems(services.image(), table);
    return new Start(subscription, key);
  }

  /**
   * Fails while a refill has left a global table without some of its items. Such a backup would
   * count as complete, and displace a complete one. Call it after the registration, which waits for
   * the refill.
   */
  public static void requireAllItems(ClusterImage image, TableRecord table) {
    if (CopyBack.lacksItems(image.propertySet(), table)) {
      throw new DataJobException(
          "ItemsMissing",
          "The table lacks items until its other regions have copied them back. See 'stator cluster status'.");
    }
  }

  @Override
  public void abort(JobContext context) throws IOException, InterruptedException {
    var services = context.services();
    while (true) {
      var image = services.image();
      var backup = BackupRecords.find(image, context.job().id());
      if (backup == null
          || !backup.isBeingCreated()
          || services.change(
              List.of(BackupRecords.put(image, backup.with(BackupRecord.Status.DELETING))))) {
        break;
      }
    }
    removeConsumer(context);
  }

  /** Changes the record of a backup that is being created. It always writes a log entry. */
  private static void advance(DataServices services, String id, UnaryOperator<BackupRecord> edit)
      throws IOException, InterruptedException {
    while (true) {
      var image = services.image();
      var backup = BackupRecords.find(image, id);
      if (backup == null || !backup.isBeingCreated()) {
        throw new IOException("The backup is no longer being created");
      }
      if (services.change(List.of(BackupRecords.put(image, edit.apply(backup))))) {
        return;
      }
    }
  }

  private static BackupRecord require(DataServices services, String id) {
    var backup = BackupRecords.find(services.image(), id);
    if (backup == null) {
      throw new DataJobException(ErrorCode.BACKUP_NOT_FOUND.wireName(), "The backup was deleted.");
    }
    return backup;
  }

  private static void removeConsumer(JobContext context) throws IOException, InterruptedException {
    var job = context.job();
    new FeedRounds(context.services())
        .consumers()
        .stopRecording(
            Integer.parseInt(job.attribute(BackupRequests.TABLE_ID)),
            BackupRequests.consumerName(job.id()));
  }

  /** Failures leave only some garbage, which is deleted with the backup. */
  private static void deleteUnreferenced(
      DataServices services, BackupObjects objects, BackupRecord backup) {
    try {
      objects.deleteUnreferenced(backup, services.keys());
    } catch (IOException e) {
      LOG.info(
          "The checkpoints of backup {} were not deleted: {}",
          new Shareable(backup.arn()),
          TaskFailures.describe(e));
    }
  }
}
