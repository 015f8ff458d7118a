package dev.stator.control.data.clusterbackup;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.FileBatches;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.clusterbackup.ClusterBackup;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a cluster backup, and records whether it is intact. */
public record ClusterBackupVerifier(DataServices services) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterBackupVerifier.class);

  /**
   * Verifies a backup up to its first damaged object. Tables whose key is unavailable are left out.
   * Any other failure that is not damage is thrown, and changes nothing.
   */
  public void verify(ClusterBackup backup, FileVerifier files)
      throws IOException, InterruptedException {
    var objects = new ClusterObjects(services.stores().archive());
    boolean skipped = false;
    String problem = null;
    try {
      var manifest = objects.manifest(backup.id());
      var _ = manifest.metadata().read(objects.store(), services.keys(), Long.MAX_VALUE);
      new SavedStates(objects.store(), services.keys()).verify(manifest);
      var tables = List.copyOf(new TreeMap<>(objects.tables(manifest, services.keys())).values());
      for (int part = 0; part < tables.size() && problem == null; part++) {
        try {
          problem = problem(objects, part, tables.get(part), files);
        } catch (ObjectStoreException | DataJobException e) {
          if (!FileVerifier.lacksKey(e)) {
            throw e;
          }
          LOG.warn("A table of cluster backup {} is not verified: {}", backup.id(), e.getMessage());
          skipped = true;
        }
      }
    } catch (MissingObjectException | CorruptObjectException e) {
      problem = e.getMessage();
    }
    new ClusterBackupChecks(services)
        .record(
            backup,
            problem == null && skipped && backup.damaged() ? backup.check().problem() : problem);
  }

  private @Nullable String problem(
      ClusterObjects objects, int part, ClusterObjects.StoredTable table, FileVerifier files)
      throws IOException, InterruptedException {
    if (!table.isCopied()) {
      return null;
    }
    var snapshot = objects.snapshot(table, services.keys());
    var damaged =
        files.firstDamaged(part, FileBatches.of(snapshot, objects.store(), services.keys()));
    return damaged == null ? null : damaged.problem();
  }
}
