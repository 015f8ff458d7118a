package dev.stator.router.console.backups;

import dev.stator.admin.tablebackup.ScheduleLimits;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleInput;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and checks the schedule in a call. */
final class ScheduleInput {
  private record Timing(long firstMillis, long periodMillis) {}

  private ScheduleInput() {}

  /**
   * @param before null for a new schedule. Otherwise the call may omit both {@code everyMillis} and
   *     {@code daily}, which keeps the run times and the record of the last runs.
   */
  static BackupSchedule read(
      ConsoleInput body,
      @Nullable BackupSchedule before,
      ClusterImage image,
      TableLabels labels,
      long nowMillis) {
    String name = body.text("name");
    if (!ScheduleLimits.NAME.matcher(name).matches()) {
      throw ConsoleException.invalid(
          "A schedule's name has 1 to 64 letters, digits, underscores, hyphens or periods.");
    }
    boolean cluster = body.flag("cluster");
    if (before != null && before.cluster() != cluster) {
      throw ConsoleException.invalid(
          "A schedule cannot change between cluster and table backups. Create another one.");
    }
    var tables = body.texts("tables").stream().map(labels::key).distinct().toList();
    if (cluster && !tables.isEmpty()) {
      throw ConsoleException.invalid("A cluster backup has all tables. Do not name any.");
    }
    requireTables(tables, before == null ? List.of() : before.tables(), image, labels);
    int keepCount = body.integer("keepCount", 1, Integer.MAX_VALUE, 0);
    long keepMillis = body.has("keepMillis") ? duration(body, "keepMillis", "retention time") : 0;
    if (keepCount == 0 && keepMillis == 0) {
      throw ConsoleException.invalid("Enter how many backups to keep, for how long, or both.");
    }
    var timing = timing(body, before, nowMillis);
    return new BackupSchedule(
            name,
            tables,
            timing.firstMillis(),
            timing.periodMillis(),
            keepCount,
            keepMillis,
            cluster)
        .withExpiresDeletedTables(before != null && before.expiresDeletedTables());
  }

  /** A table that was deleted may stay in its schedule, because it can be created again. */
  private static void requireTables(
      List<String> keys, List<String> kept, ClusterImage image, TableLabels labels) {
    for (String key : keys) {
      if (!image.tables().containsKey(key) && !kept.contains(key)) {
        throw ConsoleException.notFound("Table " + labels.label(key) + " does not exist.");
      }
    }
  }

  private static Timing timing(ConsoleInput body, @Nullable BackupSchedule before, long nowMillis) {
    boolean daily = body.has("daily");
    boolean every = body.has("everyMillis");
    if (before != null && !daily && !every) {
      return new Timing(before.firstMillis(), before.periodMillis());
    }
    if (daily == every) {
      throw ConsoleException.invalid("Give either an interval or a time of day.");
    }
    if (every) {
      return new Timing(nowMillis, duration(body, "everyMillis", "interval"));
    }
    try {
      var time = LocalTime.parse(body.text("daily"));
      return new Timing(
          BackupSchedule.nextTimeOfDay(time, nowMillis), Duration.ofDays(1).toMillis());
    } catch (DateTimeParseException e) {
      throw ConsoleException.invalid("Enter a time in UTC, such as 03:00 or 22:30.");
    }
  }

  private static long duration(ConsoleInput body, String member, String description) {
    long millis = body.number(member);
    if (millis < ScheduleLimits.DURATION_MILLIS_MIN
        || millis > ScheduleLimits.DURATION_MILLIS_MAX) {
      throw ConsoleException.invalid("The " + description + " must be from 1 second to 100 years.");
    }
    return millis;
  }
}
