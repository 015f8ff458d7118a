package dev.stator.client.operate.tablebackup;

import dev.stator.admin.tablebackup.ArchiveListing;
import dev.stator.admin.tablebackup.BackupAdmin;
import dev.stator.admin.tablebackup.BackupJson;
import dev.stator.client.TerminalText;
import dev.stator.client.operate.admin.clusterbackup.ClusterBackupText;
import dev.stator.client.operate.admin.datajob.BackupOptions;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stator backup list}. */
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    description =
        "Lists the table backups, cluster backups and point-in-time archives in the object store, whichever cluster made them.",
    footer = {"", "Example:", "  stator backup list Music --json"})
final class ListBackupsCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "TABLE",
      arity = "0..1",
      description =
          "List only the backups and archives of tables with this name, and all cluster backups.")
  private @Nullable String table;

  @Mixin private BackupOptions options;

  @Override
  public Integer call() {
    return options.run((admin, _) -> {
      var shown =
          BackupAdmin.list(admin.image()).stream()
              .filter(backup -> table == null || backup.table().name().equals(table))
              .toList();
      var listing =
          ArchiveListing.read(admin, table == null ? "" : table, System.currentTimeMillis());
      var clusterBackups = ClusterBackupRecords.available(admin.image());
      String text = BackupText.backups(shown);
      if (!clusterBackups.isEmpty()) {
        text =
            (shown.isEmpty() ? "" : text + "\n")
                + "Cluster backups:\n"
                + ClusterBackupText.backups(clusterBackups, admin.image().clusterId());
      }
      if (!listing.archives().isEmpty()) {
        text +=
            "\nPoint-in-time archives:\n"
                + ArchiveText.archives(listing.archives(), admin.image().clusterId());
      }
      String error = listing.error();
      if (error != null) {
        text +=
            "\nThe archives of other clusters may be missing: " + TerminalText.escape(error) + "\n";
      }
      return options.print(BackupJson.backups(shown, clusterBackups, listing), text);
    });
  }
}
