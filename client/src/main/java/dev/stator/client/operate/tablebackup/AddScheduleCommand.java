package dev.stator.client.operate.tablebackup;

import dev.stator.admin.tablebackup.ScheduleLimits;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.operate.admin.datajob.BackupOptions;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.runtime.text.Figures;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator backup schedule add}. */
@Command(
    name = "add",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Adds a schedule. It needs --every or --daily, and --keep or --keep-for.",
      "Retention deletes only the backups that this schedule makes, and never the newest one of an existing table."
    },
    footer = {
      "",
      "Examples:",
      "  stator backup schedule add nightly --cluster --daily 03:00 --keep-for 30d",
      "  stator backup schedule add orders --every 6h --keep 8 --table Orders"
    })
final class AddScheduleCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "NAME",
      description = "The schedule's name, which starts the names of its backups.")
  private String name = "";

  @Mixin private ScheduleOptions settings = new ScheduleOptions();

  @Option(
      names = "--cluster",
      description =
          "Make one cluster backup in each run, with all tables at one cut and the metadata.")
  private boolean cluster;

  @Mixin private BackupOptions options;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      // Usage errors come before any connection.
      var _ = schedule(List.of(), System.currentTimeMillis());
      return options.run((admin, backups) -> {
        var keys = settings.tableKeys(admin.image());
        return printSaved(
            options, admin.image(), backups.add(schedule(keys, System.currentTimeMillis())));
      });
    });
  }

  static int printSaved(BackupOptions options, ClusterImage image, BackupSchedule schedule) {
    String warning = capacityWarning(schedule, BackupSchedules.tables(image, schedule).size());
    if (warning != null) {
      System.err.println("stator: warning: " + warning);
    }
    return ScheduleCommand.print(options, image, List.of(schedule));
  }

  /** Returns null if the records of the backups that a schedule keeps fit into the cluster map. */
  static @Nullable String capacityWarning(BackupSchedule schedule, int tables) {
    if (schedule.cluster()) {
      return ScheduleLimits.fits(schedule, tables)
          ? null
          : "This schedule keeps %s, but there is room for about %s. Later runs can fail. Keep fewer."
              .formatted(
                  Figures.count(schedule.keptRuns(), "cluster backup"),
                  Figures.count(ScheduleLimits.CLUSTER_BACKUPS_MAX));
    }
    return ScheduleLimits.fits(schedule, tables)
        ? null
        : "This schedule keeps %s of each of %s, but there is room for about %s table backups. Later runs will fail. Replace it by a schedule with --cluster, which needs one record for each run."
            .formatted(
                Figures.count(schedule.keptRuns(), "backup"),
                Figures.count(tables, "table"),
                Figures.count(ScheduleLimits.TABLE_BACKUPS_MAX));
  }

  BackupSchedule schedule(List<String> tableKeys, long nowMillis) {
    if (!ScheduleLimits.NAME.matcher(name).matches()) {
      throw CommandFailure.usage(
          "The name '" + name + "' is not valid.", "Use 1 to 64 letters, digits, '_', '-' or '.'.");
    }
    if (!settings.hasTiming()) {
      throw CommandFailure.usage("The schedule needs one time.", "Give either --every or --daily.");
    }
    var blank = new BackupSchedule(name, List.of(), nowMillis, 1, 0, 0, cluster);
    return settings.applyTo(blank, tableKeys, nowMillis);
  }
}
