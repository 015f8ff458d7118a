package dev.stator.client.experiment.result.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code stator results}. */
@Command(
    name = "results",
    mixinStandardHelpOptions = true,
    description = "Shows, merges and compares the results of load tests.",
    subcommands = {ShowCommand.class, MergeCommand.class, CompareCommand.class},
    footer = {
      "",
      "'stator workload run' and 'stator bench' write a results file with --results. An experiment writes results.json.",
      "",
      "Examples:",
      "  stator results show run.json --report run.html",
      "  stator results merge host1.json host2.json --results run.json",
      "  stator results compare before.json after.json"
    })
public final class ResultsCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "Missing subcommand. Use show, merge or compare.");
  }
}
