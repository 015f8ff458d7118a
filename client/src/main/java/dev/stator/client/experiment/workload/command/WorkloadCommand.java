package dev.stator.client.experiment.workload.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code stator workload}. */
@Command(
    name = "workload",
    mixinStandardHelpOptions = true,
    description = "Load-tests your own tables and access patterns for throttling and cost.",
    subcommands = {NewCommand.class, ValidateCommand.class, RunCommand.class},
    footer = {
      "",
      "Examples:",
      "  stator workload new shop.yaml --table Shop",
      "  stator workload validate shop.yaml",
      "  stator workload run shop.yaml --report shop.html"
    })
public final class WorkloadCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "Missing subcommand. Use new, validate or run.");
  }
}
