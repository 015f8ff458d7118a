package dev.stator.client.operate.admin;

import dev.stator.client.operate.admin.membership.ZoneRiskOption;
import dev.stator.model.cluster.JobSpec;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator cluster move}. */
@Command(
    name = "move",
    mixinStandardHelpOptions = true,
    description = "Moves a replica to another node while the partition stays online.",
    footer = {
      "",
      "The source node may be down: the data is copied from the partition's leader.",
      "",
      "Example:",
      "  stator cluster move 3 --from n1 --to n4"
    })
final class MoveCommand implements Callable<Integer> {
  @Mixin private JobRun job;
  @Mixin private ZoneRiskOption zoneRisk;

  @Parameters(
      paramLabel = "PARTITION",
      description = "Partition ID, as shown by 'stator cluster status'.")
  private long partitionId;

  @Option(
      names = "--from",
      required = true,
      paramLabel = "NODE",
      description = "Node that currently holds the replica.")
  private String from = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "NODE",
      description = "Node that receives the replica.")
  private String to = "";

  @Override
  public Integer call() {
    return job.run(new JobSpec.Move(partitionId, from, to), zoneRisk);
  }
}
