package dev.stator.client.operate.admin.clusterbackup;

import dev.stator.admin.tablebackup.ClusterBackupJson;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TerminalText;
import dev.stator.client.operate.admin.datajob.BackupOptions;
import dev.stator.client.operate.admin.datajob.JobFollower;
import dev.stator.model.clusterbackup.ChosenTable;
import dev.stator.model.clusterbackup.RestoreRequest;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stator cluster restore}. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Restores an empty cluster from the object store: tables, users, keys and settings.",
      "It needs --backup or --time, and --drill or --replace.",
      "With --backup and --table, it restores only those tables, into a cluster that is in use."
    },
    footer = {
      "",
      "The restore continues if this command or a server is killed. Repeat the command",
      "to follow it again, or to continue after a failure.",
      "",
      "Examples:",
      "  stator cluster restore --backup latest --table Orders --table Users=OldUsers",
      "  stator cluster restore --backup latest --drill",
      "  stator cluster restore --time latest --replace --dry-run",
      "  stator cluster restore --time 2026-11-22T06:00:00Z --replace"
    })
public final class ClusterRestoreCommand implements Callable<Integer> {
  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "A cluster backup's ID, or 'latest' for the newest that is not damaged.")
  private @Nullable String backup;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description = "A point in time such as 2026-11-22T06:00:00Z, or 'latest'.")
  private @Nullable String time;

  @Option(
      names = "--from-cluster",
      paramLabel = "ID",
      description = "The cluster to restore, if the object store has several.")
  private String cluster = "";

  @Option(
      names = "--table",
      paramLabel = "NAME[=NEW]",
      description =
          "Restore only this table, optionally under a new name. Can be repeated. NAME can be ACCOUNT/REGION/NAME.")
  private List<String> tables = new ArrayList<>();

  @Option(
      names = "--drill",
      description =
          "The old cluster is still in use. Leave out time to live, triggers, Kinesis destinations, schedules and point-in-time recovery.")
  private boolean drill;

  @Option(
      names = "--replace",
      description = "The old cluster is gone. Restore everything, and start its triggers.")
  private boolean replace;

  @Option(
      names = "--no-ttl",
      description = "With --replace, leave time to live off, so that expired items stay.")
  private boolean noTtl;

  @Option(
      names = "--allow-partial",
      description = "Accept that the listed tables are older than the others, or are left out.")
  private boolean allowPartial;

  @Option(
      names = "--start-over",
      description =
          "Delete the tables of a restore that has failed or was cancelled, and use this source instead.")
  private boolean startOver;

  @Option(names = "--dry-run", description = "Check the source and the keys, and show the plan.")
  private boolean dryRun;

  @Mixin private BackupOptions options;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var request = request();
      return options.run((admin, backups) -> {
        var job =
            JobFollower.awaitOutcome(
                backups, ClusterBackupCommand.admin(backups).restore(admin.image(), request).id());
        options.print(ClusterBackupJson.restore(job), ClusterBackupText.restore(job));
        JobFollower.requireSuccess(job, dryRun ? "The dry run" : "The restore");
        return 0;
      });
    });
  }

  RestoreRequest request() {
    if ((backup == null) == (time == null) || "".equals(backup)) {
      throw CommandFailure.usage(
          "The restore needs one source.", "Give either --backup or --time.");
    }
    if (!tables.isEmpty() && time != null) {
      throw CommandFailure.usage(
          "--table needs --backup.",
          "For a point in time, use 'stator backup restore TABLE NEW --time TIME'.");
    }
    if (!tables.isEmpty() && (drill || replace || startOver)) {
      throw CommandFailure.usage(
          "--drill, --replace and --start-over apply to a whole cluster.",
          "Leave them out with --table, which never changes an existing table.");
    }
    if (tables.isEmpty() && drill == replace) {
      throw CommandFailure.usage(
          "The restore needs one mode.",
          "Give --drill if the old cluster is still in use, so that its triggers do not run twice. Give --replace if it is gone, or --table for single tables.");
    }
    var source =
        new RestoreRequest.Source(
            cluster, backup == null ? "" : backup, time == null ? 0 : millis(time));
    return new RestoreRequest(
        source,
        drill,
        allowPartial,
        dryRun,
        startOver,
        noTtl && replace,
        tables.stream().map(ClusterRestoreCommand::table).toList());
  }

  private static ChosenTable table(String text) {
    var table = ChosenTable.parse(text);
    if (table == null) {
      throw CommandFailure.usage(
          "--table cannot be '" + TerminalText.escape(text) + "'.",
          "Give NAME or NAME=NEW. A name has 3 to 255 letters, digits, '_', '-' or '.'.");
    }
    return table;
  }

  private static long millis(String text) {
    try {
      return text.equals("latest")
          ? RestoreRequest.LATEST_MILLIS
          : OffsetDateTime.parse(text).toInstant().toEpochMilli();
    } catch (DateTimeParseException | ArithmeticException e) {
      throw CommandFailure.usage(
          "--time cannot be '" + text + "'.",
          "Give 'latest', or a time with its zone, such as 2026-11-22T06:00:00Z.");
    }
  }
}
