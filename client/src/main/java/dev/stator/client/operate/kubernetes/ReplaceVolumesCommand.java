package dev.stator.client.operate.kubernetes;

import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stator kubernetes replace-volumes}. */
@Command(
    name = "replace-volumes",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes the claims of local volumes whose machine no longer exists, if other servers have the data.",
      "It runs until it is stopped."
    })
final class ReplaceVolumesCommand implements Callable<Integer> {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  @Mixin private ReleaseOption release;
  @Mixin private ClusterAddress cluster;

  @Option(
      names = "--node-label",
      paramLabel = "LABEL",
      defaultValue = "kubernetes.io/hostname",
      description = "Label that ties a volume to one machine (default: ${DEFAULT-VALUE}).")
  private String nodeLabel = "";

  @Option(
      names = "--delay",
      paramLabel = "SECONDS",
      defaultValue = "300",
      description = "How long the machine must have been absent (default: ${DEFAULT-VALUE}).")
  private int delaySeconds;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      if (delaySeconds < 0) {
        throw CommandFailure.usage("--delay must not be negative.", "Give a number of seconds.");
      }
      var options =
          new VolumeReplacer.Options(
              release.selector(Workloads.CONTROL_PLANE, Workloads.STORAGE_NODE),
              nodeLabel,
              Duration.ofSeconds(delaySeconds));
      var replacer =
          new VolumeReplacer(
              KubernetesApi.ofPod(),
              options,
              this::missingCopies,
              System::nanoTime,
              System.out::println);
      System.out.println("Watching for pods whose volume was on a deleted machine.");
      var poll = Poll.of(Poll.NO_TIMEOUT, POLL_INTERVAL);
      do {
        replacer.poll();
      } while (poll.pause());
      return 0;
    });
  }

  private Optional<String> missingCopies(String component, String pod) throws InterruptedException {
    try (var admin = cluster.connect()) {
      return SurvivingCopies.missing(component, pod, admin.memberReport(), admin::snapshot);
    }
  }
}
