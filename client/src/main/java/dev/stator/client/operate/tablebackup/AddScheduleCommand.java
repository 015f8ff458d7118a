package dev.stator.client.operate.tablebackup;

import dev.stator.admin.tablebackup.ScheduleLimits;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TableArgument;
import dev.stator.client.operate.admin.datajob.BackupOptions;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.Quantity;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
      "Retention deletes only this schedule's backups, and never the newest one of an existing table."
    },
    footer = {
      "",
      "Examples:",
      "  stator backup schedule add nightly --cluster --daily 03:00 --keep-for 30d",
      "  stator backup schedule add orders --every 6h --keep 8 --table Orders"
    })
final class AddScheduleCommand implements Callable<Integer> {
  private static final DateTimeFormatter TIME_OF_DAY =
      DateTimeFormatter.ofPattern("H:mm", Locale.ROOT);

  @Parameters(
      paramLabel = "NAME",
      description = "The schedule's name, which starts the names of its backups.")
  private String name = "";

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      description = "Run now, and then at this interval, such as 30m, 6h or 7d.")
  private @Nullable String every;

  @Option(
      names = "--daily",
      paramLabel = "HH:MM",
      description = "Run every day at this time in UTC.")
  private @Nullable String daily;

  @Option(
      names = "--keep",
      paramLabel = "COUNT",
      description = "Keep at most this many backups of each table.")
  private @Nullable Integer keepCount;

  @Option(
      names = "--keep-for",
      paramLabel = "DURATION",
      description = "Delete backups that are older than this, such as 30d.")
  private @Nullable String keepFor;

  @Option(
      names = "--table",
      split = ",",
      paramLabel = "TABLE",
      description = TableArgument.HELP + " Repeatable. Default: all tables.")
  private List<String> tables = new ArrayList<>();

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
        var keys =
            tables.stream()
                .map(table -> TableArgument.find(admin.image(), table))
                .map(table -> ClusterImage.tableKey(table.account(), table.region(), table.name()))
                .distinct()
                .toList();
        var added = backups.add(schedule(keys, System.currentTimeMillis()));
        String warning =
            capacityWarning(added, BackupSchedules.tables(admin.image(), added).size());
        if (warning != null) {
          System.err.println("stator: warning: " + warning);
        }
        return ScheduleCommand.print(options, admin.image(), List.of(added));
      });
    });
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
    if (cluster && !tables.isEmpty()) {
      throw CommandFailure.usage(
          "A cluster backup has all tables.", "Remove --table or --cluster.");
    }
    if ((every == null) == (daily == null)) {
      throw CommandFailure.usage("The schedule needs one time.", "Give either --every or --daily.");
    }
    if (keepCount == null && keepFor == null) {
      throw CommandFailure.usage(
          "The schedule needs a retention.", "Give --keep, --keep-for or both.");
    }
    if (keepCount != null && keepCount < 1) {
      throw CommandFailure.usage(
          "--keep must be at least 1.", "The newest backup of an existing table is always kept.");
    }
    return new BackupSchedule(
        name,
        tableKeys,
        daily == null ? nowMillis : BackupSchedule.nextTimeOfDay(timeOfDay(daily), nowMillis),
        every == null ? Duration.ofDays(1).toMillis() : millis("--every", every),
        keepCount == null ? 0 : keepCount,
        keepFor == null ? 0 : millis("--keep-for", keepFor),
        cluster);
  }

  private static LocalTime timeOfDay(String text) {
    try {
      return LocalTime.parse(text.strip(), TIME_OF_DAY);
    } catch (DateTimeParseException e) {
      throw CommandFailure.usage(
          "--daily cannot be '" + text + "'.", "Give a time in UTC, such as 03:00 or 22:30.");
    }
  }

  /** A number without a unit is rejected, because '--keep-for 30' is not meant as milliseconds. */
  private static long millis(String option, String text) {
    return Quantity.millis(text.strip())
        .filter(millis ->
            millis >= ScheduleLimits.DURATION_MILLIS_MIN
                && millis <= ScheduleLimits.DURATION_MILLIS_MAX)
        .filter(_ -> Character.isLetter(text.strip().charAt(text.strip().length() - 1)))
        .orElseThrow(() ->
            CommandFailure.usage(
                option + " cannot be '" + text + "'.",
                "Give at least one second with a unit, such as 30m, 6h or 7d."));
  }
}
