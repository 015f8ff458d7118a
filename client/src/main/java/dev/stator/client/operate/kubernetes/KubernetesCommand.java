package dev.stator.client.operate.kubernetes;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code stator kubernetes}. */
@Command(
    name = "kubernetes",
    mixinStandardHelpOptions = true,
    description = "Runs a step of the Helm chart. The chart calls these commands in a pod.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      CheckCommand.class,
      SecretsCommand.class,
      ScaleInCommand.class,
      RolloutCommand.class,
      ReplaceVolumesCommand.class
    })
public final class KubernetesCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().usage(System.out);
  }
}
