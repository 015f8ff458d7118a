package dev.stator.client.operate.admin.membership;

import dev.stator.admin.membership.MembershipJson;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stator cluster remove-node}. */
@Command(
    name = "remove-node",
    mixinStandardHelpOptions = true,
    description = "Drains a storage node and removes it from the cluster permanently.",
    footer = {
      "",
      "The node may be running or dead. If it runs, it exits. Its ID is never reused.",
      "It needs confirmation if one zone could then stop a partition.",
      "After Ctrl-C the drain continues; repeat the command to finish the removal.",
      "",
      "Example:",
      "  stator cluster remove-node n2"
    })
public final class RemoveNodeCommand implements Callable<Integer> {
  @Mixin private RemovalOptions options;
  @Mixin private ZoneRiskOption zoneRisk;

  @Parameters(paramLabel = "NODE", description = "Node ID, as shown by 'stator cluster status'.")
  private String nodeId = "";

  @Override
  public Integer call() {
    return Guarded.run(this::run);
  }

  private int run() throws InterruptedException {
    try (var admin = options.connect()) {
      var result = zoneRisk.confirm(accept -> options.removals(admin).removeNode(nodeId, accept));
      options.printJson(MembershipJson.nodeRemoval(nodeId, result));
      if (!result.removed()) {
        throw new CommandFailure(
            nodeId + " was not removed. " + result.why(),
            "Check 'stator cluster status' and repeat the command.");
      }
      options.say(
          "Node "
              + nodeId
              + " is removed. Keep its data directory until 'stator cluster status' reports no failure.");
      return 0;
    }
  }
}
