package dev.stator.client.operate.tablebackup;

import dev.stator.admin.tablebackup.ScheduleLimits;
import dev.stator.client.CommandFailure;
import dev.stator.client.TableArgument;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.Quantity;
import dev.stator.model.tablebackup.BackupSchedule;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code stator backup schedule add} and {@code change} share. */
final class ScheduleOptions {
  private static final String NO_LIMIT = "none";
  private static final DateTimeFormatter TIME_OF_DAY =
      DateTimeFormatter.ofPattern("H:mm", Locale.ROOT);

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
      description = "Keep at most this many backups of each table, or none for no limit.")
  private @Nullable String keep;

  @Option(
      names = "--keep-for",
      paramLabel = "DURATION",
      description = "Delete backups that are older than this, such as 30d, or none for no limit.")
  private @Nullable String keepFor;

  @Option(
      names = "--table",
      split = ",",
      paramLabel = "TABLE",
      description = TableArgument.HELP + " Repeatable. A new schedule has all tables by default.")
  private List<String> tables = new ArrayList<>();

  boolean hasTiming() {
    return every != null || daily != null;
  }

  boolean hasTables() {
    return !tables.isEmpty();
  }

  boolean isEmpty() {
    return !hasTiming() && !hasTables() && keep == null && keepFor == null;
  }

  List<String> tableKeys(ClusterImage image) {
    return tables.stream()
        .map(table -> TableArgument.find(image, table))
        .map(table -> ClusterImage.tableKey(table.account(), table.region(), table.name()))
        .distinct()
        .toList();
  }

  /**
   * Returns a schedule with these tables and the given options, and otherwise like {@code basis}.
   */
  BackupSchedule applyTo(BackupSchedule basis, List<String> tableKeys, long nowMillis) {
    if (basis.cluster() && hasTables()) {
      throw CommandFailure.usage("A cluster backup has all tables.", "Remove --table.");
    }
    if (every != null && daily != null) {
      throw CommandFailure.usage("The schedule needs one time.", "Give either --every or --daily.");
    }
    int keepCount = keep == null ? basis.keepCount() : count(keep);
    long keepMillis =
        keepFor == null
            ? basis.keepMillis()
            : keepFor.equals(NO_LIMIT) ? 0 : millis("--keep-for", keepFor);
    if (keepCount == 0 && keepMillis == 0) {
      throw CommandFailure.usage(
          "The schedule needs a retention.", "Give --keep, --keep-for or both.");
    }
    long first = basis.firstMillis();
    long period = basis.periodMillis();
    // Repeating the present times starts no further run.
    if (every != null) {
      period = millis("--every", every);
      first = period == basis.periodMillis() ? first : nowMillis;
    } else if (daily != null) {
      period = Duration.ofDays(1).toMillis();
      long next = BackupSchedule.nextTimeOfDay(timeOfDay(daily), nowMillis);
      first = period == basis.periodMillis() && (next - first) % period == 0 ? first : next;
    }
    return new BackupSchedule(
            basis.name(), tableKeys, first, period, keepCount, keepMillis, basis.cluster())
        .withExpiresDeletedTables(basis.expiresDeletedTables());
  }

  private static int count(String text) {
    if (text.equals(NO_LIMIT)) {
      return 0;
    }
    if (!text.matches("0*[1-9][0-9]{0,8}")) {
      throw CommandFailure.usage(
          "--keep must be at least 1.", "The newest backup of an existing table is always kept.");
    }
    return Integer.parseInt(text);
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
