package dev.stator.client.operate.admin.recovery;

import dev.stator.admin.recovery.AffectedTransactions;
import dev.stator.admin.recovery.RecoveryAdmin;
import dev.stator.admin.recovery.RecoveryJson;
import dev.stator.admin.recovery.RecoveryReport;
import dev.stator.client.CommandFailure;
import dev.stator.client.Confirmation;
import dev.stator.client.Guarded;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.model.recovery.RecoveryPlan.Verdict;
import dev.stator.proto.recovery.CopyBack;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator cluster recover}. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description =
        "Recovers partitions that have lost their majority for good, from one surviving replica or from the archive. This can lose acknowledged writes.",
    footer = {
      "",
      "Prints the plan and asks for confirmation. After that, the recovery continues",
      "even if the command ends, and repeating the command waits for it.",
      "Read docs/operate/recovery/partition.md and refill.md first.",
      "",
      "Examples:",
      "  stator cluster recover --all --dry-run",
      "  stator cluster recover 3 7 --from n1",
      "  stator cluster recover --all --refill --dry-run",
      "  stator cluster recover --all --accept-data-loss --json"
    })
public final class RecoverCommand implements Callable<Integer> {
  private static final String CONFIRMATION = "accept data loss";

  @Mixin private ClusterAddress cluster;

  @Parameters(
      paramLabel = "PARTITION",
      arity = "0..*",
      description = "Partition IDs, as shown by 'stator cluster status'.")
  private List<Long> partitionIds = new ArrayList<>();

  @Option(names = "--all", description = "Recover every partition that has lost its majority.")
  private boolean all;

  @Option(
      names = "--from",
      paramLabel = "NODE",
      description =
          "Node whose replica is kept. Default: the running replica with the most advanced log.")
  private String from = "";

  @Option(
      names = "--refill",
      description =
          "Create partitions without a usable survivor again, and load each table from point-in-time recovery or its newest backup.")
  private boolean refill;

  @Option(
      names = "--skip-table",
      paramLabel = "NAME",
      description = "With --refill: do not load this table. Can be repeated.")
  private List<String> skippedTables = new ArrayList<>();

  @Option(
      names = "--empty",
      description = "Create partitions without a usable survivor again, without their items.")
  private boolean empty;

  @Option(names = "--dry-run", description = "Print the plan and change nothing.")
  private boolean dryRun;

  @Option(names = "--accept-data-loss", description = "Confirm the plan without being asked.")
  private boolean accepted;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "300",
      description =
          "How long to wait for the partitions to serve, and then for the copies of global tables (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds;

  @Option(
      names = "--json",
      description = "Print the plan and the result as JSON. Other output goes to standard error.")
  private boolean json;

  @Override
  public Integer call() {
    return Guarded.run(this::run);
  }

  private int run() throws InterruptedException {
    if (all != partitionIds.isEmpty()) {
      throw CommandFailure.usage(
          "Name the partitions or pass --all, but not both.",
          "'stator cluster recover --all --dry-run' shows which need a recovery.");
    }
    if (timeoutSeconds < 0) {
      throw CommandFailure.usage(
          "--timeout must not be negative.", "Give a number of seconds, such as 300.");
    }
    var options = options();
    try (var admin = cluster.connect()) {
      var recoveries = new RecoveryAdmin(admin, options);
      var reports = recoveries.plan(partitionIds);
      var ranges =
          reports.stream().filter(RecoveryReport::starts).map(RecoveryReport::range).toList();
      var affected =
          ranges.isEmpty() ? AffectedTransactions.NONE : AffectedTransactions.list(admin, ranges);
      var recovered = new ArrayList<Long>();
      try {
        return recover(recoveries, reports, affected, recovered);
      } finally {
        if (json) {
          System.out.print(
              RecoveryJson.format(reports, recovered, affected, recoveries.copyBacks()));
        }
      }
    }
  }

  private RecoveryOptions options() {
    if ((refill && empty) || ((refill || empty) && !from.isEmpty())) {
      throw CommandFailure.usage(
          "--from, --refill and --empty exclude each other.", "Pass only one of them.");
    }
    if (!refill && !skippedTables.isEmpty()) {
      throw CommandFailure.usage("--skip-table applies only to --refill.", "Add --refill.");
    }
    if (refill || empty) {
      return new RecoveryOptions(
          "",
          refill ? RecoveryOptions.Fallback.REFILL : RecoveryOptions.Fallback.EMPTY,
          skippedTables);
    }
    return RecoveryOptions.from(from);
  }

  private int recover(
      RecoveryAdmin recoveries,
      List<RecoveryReport> reports,
      AffectedTransactions affected,
      List<Long> recovered)
      throws InterruptedException {
    if (reports.isEmpty()) {
      return finishWithoutPlans(recoveries);
    }
    sayWaitingReplicas(recoveries);
    reports.forEach(report -> say(RecoveryText.plan(report)));
    var plans = reports.stream().filter(RecoveryReport::starts).map(RecoveryReport::plan).toList();
    var awaited =
        reports.stream()
            .filter(report -> report.starts() || report.is(Verdict.IN_PROGRESS))
            .map(report -> report.plan().partitionId())
            .toList();
    int refused = reports.size() - awaited.size();
    if (awaited.isEmpty() || (refused > 0 && !all)) {
      sayCopyBacks(recoveries.copyBacks());
      throw new CommandFailure(
          "The recovery is refused, for the reasons above.", "Nothing was changed.");
    }
    if (!plans.isEmpty()) {
      say(RecoveryText.transactions(affected));
      say(RecoveryText.WARNING);
    }
    if (plans.stream().anyMatch(plan -> plan.refill() != null)) {
      say(RecoveryText.REFILL_WARNING);
    }
    if (dryRun) {
      say("This was a dry run. Nothing was changed.");
      return refused == 0 ? 0 : 1;
    }
    if (!plans.isEmpty()) {
      confirm();
      recoveries.start(plans);
      say("The recovery is recorded, and continues if this command ends.");
    }
    await(recoveries, awaited, recovered);
    if (refused > 0) {
      throw new CommandFailure(
          refused + " of the partitions could not be recovered.", "See the reasons above.");
    }
    return 0;
  }

  private int finishWithoutPlans(RecoveryAdmin recoveries) throws InterruptedException {
    if (sayWaitingReplicas(recoveries)) {
      throw new CommandFailure(
          "These partitions do not serve, but are not recovered while a majority of their replicas runs.",
          "Nothing was changed.");
    }
    say("Every partition has a majority. There is nothing to recover.");
    awaitCopyBacks(recoveries);
    return 0;
  }

  /** Returns whether there are any. */
  private boolean sayWaitingReplicas(RecoveryAdmin recoveries) {
    var waiting = recoveries.waitingReplicas(partitionIds);
    waiting.forEach(finding -> say(finding.text() + "\n" + finding.advice()));
    return !waiting.isEmpty();
  }

  private void awaitCopyBacks(RecoveryAdmin recoveries) throws InterruptedException {
    var pending = recoveries.copyBacks();
    sayCopyBacks(pending);
    if (pending.isEmpty() || dryRun) {
      return;
    }
    if (!recoveries.awaitCopyBacks(Duration.ofSeconds(timeoutSeconds), this::sayCopyBacks)) {
      throw new CommandFailure(
          pending.stream().allMatch(CopyBack::floorsOnly)
              ? "The partitions serve, but global tables still refuse writes."
              : "The partitions serve, but global tables still lack items.",
          "The copies continue. Repeat the command with --all to wait for them, or see 'stator cluster status'.");
    }
    say("The global tables serve all requests again.");
  }

  private void sayCopyBacks(List<CopyBack> pending) {
    RecoveryText.copyBacks(pending).forEach(this::say);
  }

  private void await(RecoveryAdmin recoveries, List<Long> awaited, List<Long> recovered)
      throws InterruptedException {
    recovered.addAll(recoveries.await(awaited, Duration.ofSeconds(timeoutSeconds), this::say));
    if (recovered.size() < awaited.size()) {
      throw new CommandFailure(
          "Not all partitions serve yet.",
          "Repeat the command to wait for them, or to start a failed refill again.");
    }
    say(
        "The partitions regain their replicas as storage nodes become available. Follow that with\n'stator cluster status', and the repair of global indexes with 'stator backup jobs'. Then run\n'stator cluster verify --indexes'.");
    awaitCopyBacks(recoveries);
  }

  private void confirm() {
    if (!accepted) {
      Confirmation.require("The recovery", "--accept-data-loss", "", CONFIRMATION);
    }
  }

  private void say(String line) {
    (json ? System.err : System.out).println(line);
  }
}
