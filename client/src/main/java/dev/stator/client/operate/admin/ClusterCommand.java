package dev.stator.client.operate.admin;

import dev.stator.client.operate.admin.balancer.BalancerCommand;
import dev.stator.client.operate.admin.clusterbackup.ClusterBackupCommand;
import dev.stator.client.operate.admin.clusterbackup.ClusterRestoreCommand;
import dev.stator.client.operate.admin.clusterbackup.ReinstateCommand;
import dev.stator.client.operate.admin.membership.MembersCommand;
import dev.stator.client.operate.admin.membership.RemoveNodeCommand;
import dev.stator.client.operate.admin.recovery.RecoverCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code stator cluster}: groups the cluster administration commands. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = "Starts, inspects and administers clusters.",
    subcommands = {
      StatusCommand.class,
      VerifyCommand.class,
      StartCommand.class,
      ClusterBackupCommand.class,
      ClusterRestoreCommand.class,
      ReinstateCommand.class,
      SplitCommand.class,
      MergeCommand.class,
      MoveCommand.class,
      TransferCommand.class,
      DrainCommand.class,
      RemoveNodeCommand.class,
      RecoverCommand.class,
      MembersCommand.class,
      BalancerCommand.class,
      SettingsCommand.class,
      RemovePolicyCommand.class,
      JobsCommand.class
    })
public final class ClusterCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(),
        "Missing subcommand. Use one of " + String.join(", ", spec.subcommands().keySet()) + ".");
  }
}
