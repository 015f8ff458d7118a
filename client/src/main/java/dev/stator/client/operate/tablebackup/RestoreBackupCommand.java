package dev.stator.client.operate.tablebackup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.admin.AdminClient;
import dev.stator.admin.tablebackup.ArchiveListing;
import dev.stator.admin.tablebackup.BackupAdmin;
import dev.stator.admin.tablebackup.BackupJson;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TerminalText;
import dev.stator.client.operate.admin.datajob.JobFollower;
import dev.stator.client.support.discovery.EndpointOptions;
import dev.stator.client.support.discovery.Routers;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.encryption.KeyNames;
import dev.stator.model.pitr.ArchiveSummary;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.proto.json.JsonMappers;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.runtime.retry.Poll;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stator backup restore}. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Restores a backup, or a table as of a point in time, into a new table.",
      "It waits until the table is active.",
      "For a table in a cluster backup, use 'stator cluster restore --table'.",
      "To change indexes, capacity or encryption, use the restore commands of 'aws dynamodb'."
    },
    footer = {
      "",
      "Examples:",
      "  stator backup restore before-migration MusicRestored",
      "  stator backup restore Music MusicRestored --time 2026-11-22T06:00:00Z",
      "  stator backup restore Music MusicRestored --time latest --source-cluster 5f0c"
    })
final class RestoreBackupCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Only the router knows its region, so its error tells that the key must be named. */
  private static final String OTHER_REGION = "sseSpecificationOverride must be provided";

  @Parameters(
      index = "0",
      paramLabel = "BACKUP",
      description = BackupCommand.BACKUP_HELP + " With --time, the name or ARN of a table.")
  private String reference = "";

  @Parameters(index = "1", paramLabel = "TABLE", description = "The name of the new table.")
  private String table = "";

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description =
          "Restore a point-in-time archive to this time, such as 2026-11-22T06:00:00Z, or to 'latest'.")
  private @Nullable String time;

  @Option(
      names = "--source-cluster",
      paramLabel = "ID",
      description =
          "With --time, the cluster that wrote the archive. The start of its ID is enough.")
  private String sourceCluster = "";

  @Spec private CommandSpec spec;

  @Option(names = "--no-wait", description = "Return once the restore has started.")
  private boolean noWait;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Mixin private final EndpointOptions endpoints = new EndpointOptions();

  @Override
  public Integer call() {
    var request = request();
    return Guarded.run(() -> {
      var routers = endpoints.routers();
      try (var admin = routers.connectAdmin()) {

        var earlier =
            DataJob.all(admin.image()).stream().map(DataJob::id).collect(Collectors.toSet());
        if (time == null) {
          var backup = BackupAdmin.find(admin.image(), reference);
          start(
              routers,
              "RestoreTableFromBackup",
              request.put("BackupArn", backup.arn().toString()),
              backup::table);
        } else {
          var listing =
              ArchiveListing.read(
                  admin, ArchiveChoice.tableName(reference), System.currentTimeMillis());
          var source =
              ArchiveChoice.choose(listing, reference, sourceCluster, admin.image().clusterId())
                  .getLast();
          request.put("SourceTableArn", source.sourceArn());
          start(
              routers, "RestoreTableToPointInTime", request, () -> tableOf(admin, source, request));
        }
        var job = awaitJob(admin, earlier);
        if (!noWait) {
          job = JobFollower.awaitOutcome(new BackupAdmin(admin, InstantSource.system()), job.id());
        }
        if (json) {
          System.out.print(BackupJson.job(job));
        }
        JobFollower.requireSuccess(job, "The restore");
        if (!json) {
          System.out.println(
              noWait
                  ? "Started the job " + job.id() + "."
                  : "Restored "
                      + BackupText.items(job.progress().items())
                      + " into "
                      + table
                      + ".");
        }
        return 0;
      }
    });
  }

  /** Returns the request without its source. */
  private ObjectNode request() {
    var request = JsonMappers.standard().createObjectNode().put("TargetTableName", table);
    if (time == null) {
      if (!sourceCluster.isEmpty()) {
        throw new CommandLine.ParameterException(
            spec.commandLine(), "--source-cluster needs --time.");
      }
      return request;
    }
    try {
      return time.equals("latest")
          ? request.put("UseLatestRestorableTime", true)
          : request.put(
              "RestoreDateTime", BigDecimal.valueOf(Instant.parse(time).toEpochMilli(), 3));
    } catch (DateTimeParseException | ArithmeticException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "--time must be 'latest', or a time with an offset such as 2026-11-22T06:00:00Z.");
    }
  }

  /** Returns the table that existed at the request's time. The router has recorded its archive. */
  private static TableDescriptor tableOf(
      AdminClient admin, ArchiveSummary source, ObjectNode request) throws InterruptedException {
    long millis =
        request.has("RestoreDateTime")
            ? request.path("RestoreDateTime").decimalValue().movePointRight(3).longValue()
            : Long.MAX_VALUE;
    var poll = Poll.of(TIMEOUT, POLL_INTERVAL);
    do {
      var table =
          PitrProperties.named(admin.image(), source.tableKey()).stream()
              .filter(archive -> archive.clusterId().equals(source.clusterId()))
              .map(PitrArchive::table)
              .filter(each -> each.createdMillis() <= millis)
              .max(Comparator.comparingLong(TableDescriptor::createdMillis));
      if (table.isPresent()) {
        return table.get();
      }
    } while (poll.pause());
    throw new CommandFailure("The control plane does not show the archive yet.", "Try again.");
  }

  /** Finds the definition of the source table. */
  private interface SourceTable {
    TableDescriptor get() throws InterruptedException;
  }

  private static void start(
      Routers routers, String operation, ObjectNode request, SourceTable source)
      throws JsonProcessingException, InterruptedException {
    var client = routers.client(TIMEOUT, TIMEOUT);
    var reply = client.call(operation, request.toString());
    if (!reply.ok()
        && JsonMappers.standard().readTree(reply.body()).toString().contains(OTHER_REGION)) {
      request.set("SSESpecificationOverride", sameKey(source.get()));
      reply = client.call(operation, request.toString());
    }
    if (!reply.ok()) {
      var error = JsonMappers.standard().readTree(reply.body());
      String message = error.path(error.has("Message") ? "Message" : "message").asText("");
      throw new CommandFailure(
          "The restore was refused with " + reply.errorCode() + ":", TerminalText.escape(message));
    }
  }

  /** Names the source's encryption key without its region. */
  private static ObjectNode sameKey(TableDescriptor source) {
    String keyArn = TableDefinitionCodec.decode(source.definition()).keyArn();
    var specification = JsonMappers.standard().createObjectNode().put("Enabled", keyArn != null);
    String name = KeyNames.of(keyArn, source.account(), source.region());
    return name.equals(KeyNames.MASTER)
        ? specification
        : specification.put("SSEType", "KMS").put("KMSMasterKeyId", name);
  }

  /** The reply does not name the job, and this client's map can be behind the router's. */
  private DataJob awaitJob(AdminClient admin, Set<String> earlierJobs) throws InterruptedException {
    var poll = Poll.of(TIMEOUT, POLL_INTERVAL);
    do {
      for (var job : DataJob.all(admin.image())) {
        if (job.kind() == DataJob.Kind.RESTORE
            && job.tableName().equals(table)
            && !earlierJobs.contains(job.id())) {
          return job;
        }
      }
    } while (poll.pause());
    throw new CommandFailure(
        "The restore has started, but the control plane does not show its job yet.",
        "Follow it with 'stator backup jobs'.");
  }
}
