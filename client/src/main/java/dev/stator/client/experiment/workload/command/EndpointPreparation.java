package dev.stator.client.experiment.workload.command;

import dev.stator.admin.AdminException;
import dev.stator.client.CommandFailure;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.table.TableClient;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The steps that a workload needs only on a server that it did not start. */
record EndpointPreparation(Routers routers, Consumer<String> progress) {
  private static final Duration WARNING_PAUSE = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /**
   * Returns the capacity settings of a Stator cluster, or none if they cannot be read. Warns if a
   * run without throttling would prove nothing.
   */
  Map<String, String> checkSettings(int scale) {
    var settings = new TreeMap<String, String>();
    try (var admin = routers.connectAdmin()) {
      var image = admin.image();
      for (var setting : CapacitySettings.ALL) {
        if (setting == CapacitySettings.ENFORCE
            || !setting.text(image).equals(setting.text(ClusterImage.EMPTY))) {
          settings.put(setting.name(), setting.text(image));
        }
      }
    } catch (CommandFailure | AdminException e) {
      if (scale > 1) {
        progress.accept(
            "warning: the endpoint's settings are unknown. The results hold only if its limits are divided by "
                + scale);
      }
      return Map.of();
    }
    String wanted = Integer.toString(scale);
    String actual = settings.getOrDefault(CapacitySettings.SCALE.name(), "1");
    if (!Boolean.parseBoolean(settings.get(CapacitySettings.ENFORCE.name()))) {
      progress.accept(
          "warning: the cluster does not enforce capacity. To find throttling, set capacity.enforce to true and capacity.scale to "
              + wanted);
    } else if (!actual.equals(wanted)) {
      progress.accept(
          "warning: the cluster's capacity.scale is %s, but the workload's scale is %s, so throttling will be wrong"
              .formatted(actual, wanted));
    }
    return Collections.unmodifiableMap(settings);
  }

  /** Waits for the first generator to create the tables, at most until the start. */
  void awaitTables(Set<String> tables, Instant start) throws InterruptedException {
    for (String table : tables) {
      var client = new TableClient(routers, table);
      var _ =
          Poll.of(Duration.between(Instant.now(), start), POLL_INTERVAL)
              .until(() -> client.describe() != null, exists -> exists);
    }
  }

  void warnOfWrites(Set<String> tables, boolean pause) throws InterruptedException {
    if (tables.isEmpty()) {
      return;
    }
    progress.accept(
        "warning: this run did not create %s at %s, and can replace or delete items there"
            .formatted(String.join(", ", tables), routers.first().url()));
    if (pause) {
      progress.accept(
          "Press Ctrl-C within %d seconds to stop. --yes skips this pause."
              .formatted(WARNING_PAUSE.toSeconds()));
      Poll.of(Poll.NO_TIMEOUT, WARNING_PAUSE).pause();
    }
  }
}
