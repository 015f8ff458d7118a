package dev.stator.client.operate.admin.clusterbackup;

import dev.stator.client.Guarded;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.rpc.control.ReplacementClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stator cluster reinstate}. */
@Command(
    name = "reinstate",
    mixinStandardHelpOptions = true,
    description = "Makes a cluster that a restore has replaced accept writes again.",
    footer = {
      "",
      "Stop the replacement first. Its writes are not copied back.",
      "Triggers, time to live, backups and retention resume too.",
      "A secure cluster requires the admin certificate.",
      "",
      "Example:",
      "  stator cluster reinstate"
    })
public final class ReinstateCommand implements Callable<Integer> {
  @Mixin private ClusterAddress cluster;

  @Option(
      names = "--force",
      description = "Do it even if the replacement still runs. Both clusters then run triggers.")
  private boolean force;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      try (var admin = cluster.connect()) {
        String clusterId = admin.image().clusterId();
        var _ =
            admin.ask(controlPlane -> {
              new ReplacementClient(controlPlane).reinstate(force);
              return true;
            });
        System.out.println("The cluster " + clusterId + " accepts writes.");
        return 0;
      }
    });
  }
}
