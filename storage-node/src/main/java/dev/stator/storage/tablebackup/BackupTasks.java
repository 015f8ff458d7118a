package dev.stator.storage.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.BackupSettings;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.replica.Replicas;
import java.util.List;

/** Creates the handlers of this package. */
public final class BackupTasks {
  private BackupTasks() {}

  public static List<DataTaskHandler<?, ?>> create(Replicas replicas) {
    return List.of(
        new CopyChunkHandler(replicas),
        new VerifyFilesHandler(replicas),
        new CountItemsHandler(replicas));
  }

  static BackgroundPacer.Work startWork(ClusterImage map, BackgroundPacer pacer) {
    long percent = BackupSettings.CPU_PERCENT.get(map);
    return percent == 0 ? pacer.start() : pacer.startWithShare((double) percent / 100);
  }
}
