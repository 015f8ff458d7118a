package dev.stator.client.operate.doctor;

import dev.stator.admin.AdminException;
import dev.stator.admin.doctor.Doctor;
import dev.stator.admin.doctor.HealthJson;
import dev.stator.admin.doctor.MachineCheck;
import dev.stator.client.CommandFailure;
import dev.stator.client.FindingsText;
import dev.stator.client.Guarded;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.rpc.health.HealthReport;
import dev.stator.runtime.pki.HostNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stator doctor}. */
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description = {
      "Checks the health of a cluster and its machines, and names a remedy for each problem.",
      "It covers servers, replicas, clocks, disks, file limits, certificates, keys, policies, zones, versions, quotas, the object store, backups, regions, consumers and load.",
      "It asks every process of a running cluster, also without a control plane leader. With --data or --local it checks only this machine, and needs no server."
    },
    footer = {
      "",
      "Exits with 1 if a check fails. Warnings do not change the exit code.",
      "",
      "Examples:",
      "  stator doctor --control-plane db1:7100 --host db.example.com",
      "  sudo -u stator stator doctor --data /var/lib/stator/storage-node --security-dir /etc/stator/security"
    })
public final class DoctorCommand implements Callable<Integer> {
  private static final List<String> CLUSTER_OPTIONS =
      List.of("--control-plane", "--dir", "--endpoint");

  /** Each call has a shorter deadline. This one also covers DNS and hung file systems. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Spec private CommandSpec spec;
  @Mixin private ClusterAddress cluster;

  @Option(
      names = "--local",
      description =
          "Check this machine instead of a cluster: its clock, file limit and --security-dir.")
  private boolean local;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Like --local, and check this data directory too. It need not exist. Can be repeated.")
  private List<Path> data = new ArrayList<>();

  @Option(
      names = "--host",
      paramLabel = "NAME",
      split = ",",
      description =
          "A name or IP address that clients use, which the routers' certificates must contain.")
  private List<String> hosts = new ArrayList<>();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var names = apiNames();
      var report =
          withTimeout(
              local || !data.isEmpty() ? () -> checkMachine(names) : () -> checkCluster(names));
      System.out.print(json ? HealthJson.format(report) : FindingsText.format(report));
      return report.healthy() ? 0 : 1;
    });
  }

  private List<String> apiNames() {
    try {
      return hosts.stream().map(HostNames::normalize).toList();
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(
          String.valueOf(e.getMessage()), "Give --host a name without a scheme or port.");
    }
  }

  private static HealthReport withTimeout(Callable<HealthReport> check) throws Exception {
    var task = new FutureTask<>(check);
    Thread.ofPlatform().name("doctor").daemon().start(task);
    try {
      return task.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return Doctor.unreachable(
          "The checks did not finish in %s seconds. Check DNS and the mounts of this machine."
              .formatted(TIMEOUT.toSeconds()));
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  private HealthReport checkMachine(List<String> names) {
    for (String option : CLUSTER_OPTIONS) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw CommandFailure.usage(
            "--data and --local check only this machine, so "
                + option
                + " cannot be used with them.",
            "Run the command once for each.");
      }
    }
    return new MachineCheck(data, cluster.securityDirectory(), names).run();
  }

  private HealthReport checkCluster(List<String> names) throws InterruptedException {
    try (var admin = cluster.connect()) {
      if (!json) {
        System.err.println("Asking every process ...");
      }
      return Doctor.examine(admin, names);
    } catch (AdminException e) {
      return Doctor.unreachable(String.valueOf(e.getMessage()));
    } catch (CommandFailure e) {
      if (e.exitCode() != 1) {
        throw e;
      }
      return Doctor.unreachable(String.valueOf(e.getMessage()));
    }
  }
}
