package dev.stator.client.operate.admin;

import dev.stator.admin.status.StatusJson;
import dev.stator.admin.status.StatusReport;
import dev.stator.client.Guarded;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stator cluster status}. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description =
        "Shows nodes, partitions, replica lag, running jobs, index backfills and problems.",
    footer = {
      "",
      "Exits with 1 if a server does not respond or cannot connect to another, a",
      "member or replica is stopped, stuck or isolated, a partition has no leader,",
      "a clock is wrong, or a disk is full or has stalled.",
      "Problems of outside services, such as the object store or another region,",
      "are warnings and do not change the exit code. Nor does a dead router.",
      "",
      "Examples:",
      "  stator cluster status --control-plane 127.0.0.1:7100",
      "  stator cluster status --dir ./cluster --json"
    })
final class StatusCommand implements Callable<Integer> {
  @Mixin private ClusterAddress cluster;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      try (var admin = cluster.connect()) {
        var report = StatusReport.collect(admin);
        if (json) {
          StatusJson.print(report, System.out);
        } else {
          System.out.print(StatusText.columns(report));
        }
        return report.healthy() ? 0 : 1;
      }
    });
  }
}
