package dev.stator.deploy.metadata;

import dev.stator.client.CommandFailure;
import dev.stator.client.Confirmation;
import dev.stator.client.Guarded;
import dev.stator.client.HostPort;
import dev.stator.client.Terminals;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.control.cluster.metadatabackup.ClusterSurvey;
import dev.stator.control.cluster.metadatabackup.MetadataBackup;
import dev.stator.control.cluster.metadatabackup.RestorePlan;
import dev.stator.control.cluster.metadatabackup.RestorePlanner;
import dev.stator.control.cluster.metadatabackup.RestoreRefusedException;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.rpc.node.NodeSurveyClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator metadata restore}. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = "Restores the metadata into a new control plane, updated from the storage nodes.",
    footer = {
      "",
      "If the members' disks still exist, mount them instead. Otherwise stop the old members, move",
      "their directories aside, keep the storage nodes running, and start the new members with",
      "--await-restore. The command shows what changed since the backup and what is lost, and asks",
      "for confirmation. It is safe to interrupt and to repeat.",
      "",
      "Examples:",
      "  stator metadata restore metadata.backup --control-plane db1:7100 --dry-run",
      "  stator metadata restore - --control-plane db1:7100 --yes < metadata.backup",
      "  stator metadata restore --node db1:7200 --control-plane db1:7100    from the newest cluster backup"
    })
final class RestoreCommand implements Callable<Integer> {
  /**
   * Covers the election of partition leaders, and the expiry of the old leader's last heartbeat.
   */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration SURVEY_INTERVAL = Duration.ofMillis(500);
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  @Mixin private ClusterAddress cluster;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description =
          "Backup file, or - for standard input. Default: the newest cluster backup, if there is one.")
  private @Nullable String file;

  @Option(
      names = "--node",
      paramLabel = "HOST:PORT[,..]",
      description =
          "Service addresses of storage nodes, if those in the backup are outdated or there is no FILE.")
  private List<String> nodes = new ArrayList<>();

  @Option(
      names = "--dry-run",
      description = "Check everything and show the plan, but change nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Confirm what is listed as lost, without a prompt.")
  private boolean yes;

  @Option(
      names = "--accept-data-loss",
      description =
          "With --yes, also confirm the listed risks to table data. Also continue if the cluster backups are unreadable.")
  private boolean acceptDataLoss;

  private record Surveyed(ClusterSurvey survey, RestorePlan plan) {}

  @Override
  public Integer call() {
    return Guarded.run(this::run);
  }

  private int run() throws IOException, InterruptedException {
    if (file == null && nodes.isEmpty()) {
      throw CommandFailure.usage(
          "There is nothing to restore from.",
          "Name a backup file, or a storage node with --node.");
    }
    var addresses =
        nodes.stream()
            .flatMap(list -> HostPort.parseAll(list).stream())
            .map(HostPort::toString)
            .toList();
    var backup = file == null ? null : BackupFiles.read(file);
    try (var admin = cluster.connect()) {
      var target = new NewControlPlane(admin);
      if (target.isRestored()
          && (backup == null
              || target.clusterId().isEmpty()
              || target.clusterId().equals(backup.metadata().image().clusterId()))) {
        System.out.println("This control plane has already been restored. Nothing was changed.");
        target.awaitRunning(Set.of(), START_TIMEOUT);
        return 0;
      }
      target.requireWaiting();
      var client = new NodeSurveyClient(admin::channel);
      if (backup == null) {
        backup = savedBackup(target, addresses, client);
      }
      var backupMap = backup == null ? ClusterImage.EMPTY : backup.metadata().image();
      restore(backup, () -> ClusterSurvey.collect(backupMap, addresses, client), target);
    }
    return 0;
  }

  /** An object store can have the backups of several clusters, so a storage node selects one. */
  private @Nullable MetadataBackup savedBackup(
      NewControlPlane target, List<String> addresses, NodeSurveyClient client) {
    String clusterId = clusterOf(addresses, client);
    try {
      return target.savedBackup(clusterId);
    } catch (IOException e) {
      String problem = "The cluster backups cannot be read: " + e.getMessage();
      if (!acceptDataLoss) {
        throw new CommandFailure(
            problem,
            "Nothing was changed. Check the members' object store and master key, name a backup file, or add --accept-data-loss to restore without a backup.");
      }
      System.err.println("stator: warning: " + problem);
      return null;
    }
  }

  private static String clusterOf(List<String> addresses, NodeSurveyClient client) {
    var message = new StringBuilder("No storage node answers.");
    for (String address : addresses) {
      try {
        return client.survey(address).clusterId();
      } catch (IOException e) {
        message.append("\n  ").append(address).append(' ').append(e.getMessage());
      }
    }
    throw new CommandFailure(
        message.toString(), "Nothing was changed. Start the nodes, or name another with --node.");
  }

  private void restore(
      @Nullable MetadataBackup backup, Supplier<ClusterSurvey> surveys, NewControlPlane target)
      throws IOException, InterruptedException {
    var surveyed = plan(backup, surveys);
    byte[] state = surveyed.plan.encodeState();
    target.send(state, /* checkOnly= */ true);
    print(backup, surveyed);
    if (dryRun) {
      System.out.println("Dry run: nothing was changed.");
      return;
    }
    confirm(surveyed.plan);
    if (!yes) {
      // A node or the old control plane may have returned while the prompt was waiting.
      try {
        surveyed.survey.requireStillCurrent(surveys.get());
      } catch (RestoreRefusedException e) {
        throw refused(e);
      }
    }
    target.send(state, /* checkOnly= */ false);
    var nodeIds = new TreeSet<>(surveyed.survey.nodes().keySet());
    nodeIds.retainAll(surveyed.plan.state().metadata().image().nodes().keySet());
    target.awaitRunning(nodeIds, START_TIMEOUT);
    System.out.println(
        "The metadata is restored. Run 'stator cluster verify', check 'stator trigger list', and take a new backup.");
  }

  private static Surveyed plan(@Nullable MetadataBackup backup, Supplier<ClusterSurvey> surveys)
      throws InterruptedException {
    System.out.println("Asking the storage nodes ...");
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    while (true) {
      boolean last = System.nanoTime() - deadline > 0;
      try {
        var survey = surveys.get();
        var plan = RestorePlanner.plan(backup, survey, System.currentTimeMillis());
        if (plan.settled() || last) {
          return new Surveyed(survey, plan);
        }
      } catch (RestoreRefusedException e) {
        if (last || !e.isTemporary()) {
          throw refused(e);
        }
      }
      Thread.sleep(SURVEY_INTERVAL);
    }
  }

  private static CommandFailure refused(RestoreRefusedException e) {
    return new CommandFailure(String.valueOf(e.getMessage()), "Nothing was changed.");
  }

  private static void print(@Nullable MetadataBackup backup, Surveyed surveyed) {
    System.out.println("Cluster: " + surveyed.survey.newestMap().clusterId());
    System.out.println(
        "Backup:  "
            + (backup == null
                ? "none"
                : "%s, map version %d"
                    .formatted(
                        InspectCommand.created(backup), backup.metadata().image().version())));
    System.out.println(
        "Nodes:   "
            + surveyed.survey.nodes().values().stream()
                .map(node ->
                    "%s (map version %d)".formatted(node.node().nodeId(), node.mapVersion()))
                .collect(Collectors.joining(", ")));
    printSection("Recovered from the storage nodes", surveyed.plan.recovered());
    printSection("Lost", surveyed.plan.lost());
    printSection("Risks to table data", surveyed.plan.risks());
    System.out.println();
  }

  private static void printSection(String title, List<String> lines) {
    System.out.println("\n" + title + (lines.isEmpty() ? ": none" : ":"));
    lines.forEach(line -> System.out.println("  " + line.replaceAll("\\p{Cc}", "?")));
  }

  private void confirm(RestorePlan plan) {
    boolean risky = !plan.risks().isEmpty();
    if (yes && (!risky || acceptDataLoss)) {
      return;
    }
    if (yes || !Terminals.isInteractive() || BackupFiles.STANDARD_STREAM.equals(file)) {
      throw new CommandFailure(
          "The restore needs confirmation. Nothing was changed.",
          risky
              ? "Resolve the risks above, or repeat the command with --yes --accept-data-loss."
              : "Repeat the command with --yes.");
    }
    Confirmation.require("The restore", "--yes", "", risky ? "accept data loss" : "restore");
  }
}
