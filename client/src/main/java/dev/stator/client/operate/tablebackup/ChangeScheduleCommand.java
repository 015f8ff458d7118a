package dev.stator.client.operate.tablebackup;

import dev.stator.admin.tablebackup.BackupAdmin;
import dev.stator.client.CommandFailure;
import dev.stator.client.Confirmation;
import dev.stator.client.Guarded;
import dev.stator.client.operate.admin.datajob.BackupOptions;
import dev.stator.coordination.tablebackup.ScheduleChange;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.runtime.text.Figures;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator backup schedule change}. */
@Command(
    name = "change",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Changes the given settings of a schedule, and keeps the others. --table replaces its list of tables.",
      "If backups would be deleted earlier than before, it lists them and asks for confirmation."
    },
    footer = {
      "",
      "Examples:",
      "  stator backup schedule change nightly --keep-for 60d",
      "  stator backup schedule change orders --every 1h --keep 48"
    })
final class ChangeScheduleCommand implements Callable<Integer> {
  @Parameters(paramLabel = "NAME", description = "The schedule's name.")
  private String name = "";

  @Mixin private ScheduleOptions settings = new ScheduleOptions();

  @Option(names = "--all-tables", description = "Back up all tables instead of a list.")
  private boolean allTables;

  @Option(
      names = "--expire-deleted-tables",
      description =
          "Let a schedule from before 0.5.0 delete the last backups of deleted tables too.")
  private boolean expireDeletedTables;

  @Option(names = "--accept-data-loss", description = "Delete the listed backups without asking.")
  private boolean accepted;

  @Mixin private BackupOptions options;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      if (settings.isEmpty() && !allTables && !expireDeletedTables) {
        throw CommandFailure.usage(
            "There is nothing to change.", "Give an option such as --every or --keep.");
      }
      if (allTables && settings.hasTables()) {
        throw CommandFailure.usage(
            "The schedule needs one set of tables.", "Give either --table or --all-tables.");
      }
      return options.run((admin, backups) -> {
        var before = BackupAdmin.schedule(admin.image(), name);
        var changed = changed(admin.image(), before, System.currentTimeMillis());
        var change = backups.preview(before, changed);
        confirm(change);
        var saved = backups.replace(before, changed, change.confirmation());
        return AddScheduleCommand.printSaved(options, admin.image(), saved);
      });
    });
  }

  BackupSchedule changed(ClusterImage image, BackupSchedule before, long nowMillis) {
    List<String> tables =
        allTables ? List.of() : settings.hasTables() ? settings.tableKeys(image) : before.tables();
    return settings
        .applyTo(before, tables, nowMillis)
        .withExpiresDeletedTables(
            before.expiresDeletedTables() || (expireDeletedTables && !before.cluster()));
  }

  private void confirm(ScheduleChange change) {
    var expiries = change.earlyExpiries();
    if (expiries.isEmpty()) {
      return;
    }
    String backups = Figures.count(expiries.size(), "backup");
    System.err.println(
        "This change deletes " + backups + " earlier than the present settings would:");
    System.err.print(BackupText.earlyExpiries(expiries));
    if (!accepted) {
      Confirmation.require("Deleting " + backups, "--accept-data-loss", "", "delete");
    }
  }
}
