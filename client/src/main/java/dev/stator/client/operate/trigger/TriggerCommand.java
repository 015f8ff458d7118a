package dev.stator.client.operate.trigger;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code stator trigger}. */
@Command(
    name = "trigger",
    mixinStandardHelpOptions = true,
    description = "Manages triggers, which deliver stream records to a URL, a command or files.",
    subcommands = {
      AddCommand.class,
      ListCommand.class,
      ApproveCommand.class,
      PauseCommand.class,
      ResumeCommand.class,
      RemoveCommand.class
    })
public final class TriggerCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Missing subcommand: add, list, approve, pause, resume or remove.");
  }
}
