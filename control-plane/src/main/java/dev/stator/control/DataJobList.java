package dev.stator.control;

import dev.stator.control.data.bulkput.BulkPutJob;
import dev.stator.control.data.clusterbackup.ClusterBackupCatalog;
import dev.stator.control.data.clusterbackup.ClusterBackupJob;
import dev.stator.control.data.clusterbackup.ClusterScheduler;
import dev.stator.control.data.clusterbackup.ClusterVerifyJob;
import dev.stator.control.data.clusterbackup.HeartbeatWriter;
import dev.stator.control.data.clusterbackup.MetadataArchiver;
import dev.stator.control.data.clusterrestore.ClusterRestoreJob;
import dev.stator.control.data.clusterrestore.RestoreActions;
import dev.stator.control.data.datajob.ControlService;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.EndedJobCollector;
import dev.stator.control.data.export.ExportJob;
import dev.stator.control.data.load.RestoreJob;
import dev.stator.control.data.pitr.PitrService;
import dev.stator.control.data.repair.IndexRepairJob;
import dev.stator.control.data.repair.RefillJob;
import dev.stator.control.data.tablebackup.BackupCatalog;
import dev.stator.control.data.tablebackup.BackupJob;
import dev.stator.control.data.tablebackup.BackupMetrics;
import dev.stator.control.data.tablebackup.BackupScheduler;
import dev.stator.control.data.tablebackup.SystemBackupCounter;
import dev.stator.control.data.tableimport.ImportJobHandler;
import dev.stator.control.data.verification.DamageAfterFailure;
import dev.stator.control.data.verification.VerificationService;
import dev.stator.control.data.verification.VerifyJob;
import dev.stator.model.datajob.DataJob;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.security.Security;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Creates the handlers of data jobs, and the standing loops that use the object store. */
final class DataJobList {
  private final Map<DataJob.Kind, DataJobHandler> handlers = new EnumMap<>(DataJob.Kind.class);
  private final List<ControlService> loops = new ArrayList<>();

  DataJobList(
      String memberId,
      Security security,
      RestoreActions restoreActions,
      DurableFile.Content state) {
    handlers.put(DataJob.Kind.RESTORE, new DamageAfterFailure(new RestoreJob()));
    handlers.put(DataJob.Kind.IMPORT, new ImportJobHandler());
    handlers.put(DataJob.Kind.BULK_PUT, new BulkPutJob());
    handlers.put(DataJob.Kind.EXPORT, new DamageAfterFailure(new ExportJob()));
    handlers.put(DataJob.Kind.REFILL, new RefillJob());
    handlers.put(DataJob.Kind.INDEX_REPAIR, new IndexRepairJob());
    loops.add(new EndedJobCollector());
    loops.add(new PitrService(memberId));

    var backupMetrics = new BackupMetrics();
    handlers.put(DataJob.Kind.BACKUP, new BackupJob());
    handlers.put(DataJob.Kind.VERIFY, new VerifyJob());
    loops.add(new BackupCatalog(backupMetrics));
    loops.add(new SystemBackupCounter());
    loops.add(new BackupScheduler(backupMetrics));
    loops.add(new VerificationService());

    handlers.put(DataJob.Kind.CLUSTER_BACKUP, new ClusterBackupJob(security, state));
    handlers.put(DataJob.Kind.CLUSTER_VERIFY, new ClusterVerifyJob());
    handlers.put(DataJob.Kind.CLUSTER_RESTORE, new ClusterRestoreJob(security, restoreActions));
    loops.add(new ClusterBackupCatalog());
    loops.add(new ClusterScheduler());
    loops.add(new MetadataArchiver(security));
    loops.add(new HeartbeatWriter(System::nanoTime));
  }

  Map<DataJob.Kind, DataJobHandler> handlers() {
    return handlers;
  }

  List<ControlService> loops() {
    return loops;
  }
}
