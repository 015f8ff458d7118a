package dev.stator.client.operate.tablebackup;

import dev.stator.admin.tablebackup.BackupJson;
import dev.stator.client.operate.admin.datajob.BackupOptions;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupSchedules;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stator backup schedule}. */
@Command(
    name = "schedule",
    mixinStandardHelpOptions = true,
    description = "Manages schedules, which make backups regularly and delete old ones.",
    subcommands = {
      AddScheduleCommand.class,
      ChangeScheduleCommand.class,
      ScheduleCommand.ListSchedules.class,
      ScheduleCommand.RemoveSchedule.class
    })
final class ScheduleCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Missing subcommand: add, change, list or remove.");
  }

  static int print(BackupOptions options, ClusterImage image, List<BackupSchedule> schedules) {
    long now = System.currentTimeMillis();
    return options.print(
        BackupJson.schedules(image, schedules, now), BackupText.schedules(image, schedules, now));
  }

  /** {@code stator backup schedule list}. */
  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the schedules, and the tables whose backup has failed or is overdue.",
      footer = {"", "Example:", "  stator backup schedule list --json"})
  static final class ListSchedules implements Callable<Integer> {
    @Mixin private BackupOptions options;

    @Override
    public Integer call() {
      return options.run(
          (admin, _) -> print(options, admin.image(), BackupSchedules.all(admin.image())));
    }
  }

  /** {@code stator backup schedule remove}. */
  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description =
          "Removes a schedule. Its backups stay, and no longer expire, even if you use the name again.",
      footer = {"", "Example:", "  stator backup schedule remove nightly"})
  static final class RemoveSchedule implements Callable<Integer> {
    @Parameters(paramLabel = "NAME", description = "The schedule's name.")
    private String name = "";

    @Mixin private BackupOptions options;

    @Override
    public Integer call() {
      return options.run((admin, backups) -> {
        var removed = backups.removeSchedule(name);
        return options.print(
            BackupJson.schedules(admin.image(), List.of(removed), System.currentTimeMillis()),
            "Removed the schedule " + name + ". Its backups stay.\n");
      });
    }
  }
}
