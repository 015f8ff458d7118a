package dev.stator.client.operate.trigger;

import dev.stator.admin.AdminClient;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TableArgument;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.trigger.AuthorizationValue;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator trigger add TABLE}. */
@Command(
    name = "add",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Adds a trigger that delivers a table's stream records.",
      "Delivery is at least once, and in order for each item. The table must have a stream.",
      "Each batch has the format of an AWS Lambda event: {\"Records\": [...]}."
    },
    footer = {
      "",
      "Examples:",
      "  stator trigger add Music --http http://127.0.0.1:9000/changes --batch-size 500"
          + " --batch-window 2",
      "  stator trigger add Music --command 'python3 handle.py' --retries 3 --bisect --dead-letter"
          + " /var/lib/dead",
      "  stator trigger add Music --file /var/lib/changes --start TRIM_HORIZON \\",
      "    --filter '{\"eventName\": [\"INSERT\"], \"dynamodb\": {\"NewImage\": {\"Year\": {\"N\":"
          + " [\"1959\"]}}}}'"
    })
final class AddCommand implements Callable<Integer> {
  @Parameters(paramLabel = "TABLE", description = TableArgument.HELP)
  private String table = "";

  @Mixin private AddOptions options;
  @Mixin private ClusterAddress cluster;

  @Option(
      names = "--no-wait",
      description =
          "Return once the starting position is fixed, without waiting for deliveries to start.")
  private boolean noWait;

  @Option(names = "--json", description = "Print the trigger as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    return Guarded.run(this::add);
  }

  private int add() throws InterruptedException {
    var delivery = options.read();
    try (var admin = cluster.connect()) {
      var record = TableArgument.find(admin.image(), table);
      var header = supportedHeader(admin, delivery.header());
      var spec =
          new TriggerSpec(
              record.account(),
              record.region(),
              record.name(),
              "",
              delivery.target(),
              delivery.options());
      var added =
          admin.ask(client ->
              client
                  .triggers()
                  .addPositioned(
                      spec, header, recorded -> approver(admin, recorded, spec).approve()));
      var shown =
          noWait
              ? TriggerText.shown(admin, added.triggerId())
              : approver(admin, added, spec).awaitStart();
      if (json) {
        System.out.print(TriggerText.json(shown));
      } else {
        System.out.printf(
            "Trigger %s delivers the changes of %s to %s%n",
            added.name(), record.name(), spec.target().displayText());
        System.out.println(
            TriggerText.begun(shown)
                ? "It runs in router " + shown.routerAddress() + "."
                : notBegun(spec));
      }
      return 0;
    }
  }

  private static TriggerApprover approver(
      AdminClient admin, TriggerRecord added, TriggerSpec entered) {
    return new TriggerApprover(
        admin, TriggerRecord.of(added.triggerId(), entered, added.createdMillis()));
  }

  /**
   * Version 1 cannot store a header. As in that release, credentials in a URL are then not sent.
   */
  private @Nullable AuthorizationValue supportedHeader(
      AdminClient admin, @Nullable AuthorizationValue header) {
    if (header == null || admin.image().clusterVersion() >= ClusterProperties.SINCE_VERSION) {
      return header;
    }
    if (options.hasAuthorizationFile()) {
      throw new CommandFailure(
          "--authorization-file needs cluster version 2.", "Run 'stator upgrade finalize' first.");
    }
    System.err.println(
        "stator: warning: the credentials in the URL are not sent. Run 'stator upgrade finalize' and add the trigger again.");
    return null;
  }

  private static String notBegun(TriggerSpec spec) {
    return "No router has started it yet. Check with 'stator trigger list'."
        + (spec.local()
            ? " Commands, files and dead letters need a router with --local-triggers."
            : "");
  }
}
