package dev.stator.client.operate.admin;

import dev.stator.client.operate.admin.membership.ZoneRiskOption;
import dev.stator.model.cluster.JobSpec;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator cluster drain}. */
@Command(
    name = "drain",
    mixinStandardHelpOptions = true,
    description = "Moves all replicas off a storage node so that no partition depends on it.",
    footer = {
      "",
      "A drain needs confirmation if one zone could then stop a partition.",
      "Draining a dead node rebuilds its replicas from the surviving replicas.",
      "A drained node receives no new replicas until you run drain with --undo.",
      "",
      "Examples:",
      "  stator cluster drain n2",
      "  stator cluster drain n2 --undo"
    })
final class DrainCommand implements Callable<Integer> {
  @Mixin private JobRun job;
  @Mixin private ZoneRiskOption zoneRisk;

  @Parameters(paramLabel = "NODE", description = "Node ID, as shown by 'stator cluster status'.")
  private String nodeId = "";

  @Option(
      names = "--undo",
      description = "Cancel a running drain and allow the node to receive replicas again.")
  private boolean undo;

  @Override
  public Integer call() {
    return job.run(undo ? new JobSpec.Undrain(nodeId) : new JobSpec.Drain(nodeId), zoneRisk);
  }
}
