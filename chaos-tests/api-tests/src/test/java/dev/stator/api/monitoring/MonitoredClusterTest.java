package dev.stator.api.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the dashboards, the alert rules and the doctor against clusters of real processes. */
@Soak
class MonitoredClusterTest {
  /** These depend on the speed and the disk of the test machine, or on a backup schedule. */
  private static final Set<String> ENVIRONMENT_ALERTS =
      Set.of(
          "StatorSlowProcess",
          "StatorFsyncSlow",
          "StatorHealthCheckWarning",
          "StatorLatencyHigh",
          "StatorFrequentElections",
          "StatorDiskSpaceLow",
          "StatorDiskFillingUp",
          "StatorMetadataBackupOld");

  /**
   * Their metrics need a second region, or the chart's recording rules. ReplicationTest,
   * RegionCommandTest and ChartTemplateTest check that they exist.
   */
  private static final Set<String> ALERTS_WITHOUT_METRICS =
      Set.of("StatorRegionUnreachable", "StatorReplicationStalled", "StatorProcessMissing");

  @TempDir Path temp;

  /** One process exports the metrics of all roles, and starts in a fraction of the time. */
  @Test
  void localModeFillsEveryPanelAndRaisesNoAlert() throws IOException {
    Prerequisites.program("prometheus");
    var data = temp.resolve("data");
    try (var local =
        LocalStator.start(
            TestProcess.stator(
                "local", "--secure", "--enforce-capacity", "--port=0", "--data=" + data))) {
      assertHealthy(Deployment.of(local, data), "This is 'stator local'");
    }
  }

  @Test
  void aClusterOfProcessesFillsEveryPanelAndRaisesNoAlert() throws IOException {
    Prerequisites.program("prometheus");
    var spec =
        new ClusterSpec(1, 3, 1, temp.resolve("cluster"))
            .withSecurity(SecurityChoice.GENERATED)
            .withSettings(Map.of("capacity.enforce", "true"));
    try (var cluster = ThrowawayCluster.start(spec)) {
      assertHealthy(Deployment.of(cluster), "run on one machine");
    }
  }

  private void assertHealthy(Deployment cluster, String zoneWarning) throws IOException {
    var traffic = new Traffic(cluster);
    traffic.getThrottled(); // before the first scrape, so that the rate of throttling is zero
    try (var prometheus = new Prometheus(cluster, temp)) {
      var key = Files.writeString(temp.resolve("payments.key"), "5a".repeat(32));
      cluster.run("keys", "add", "payments", "--file", key.toString());
      cluster.run("trigger", "add", "Music", "--file", temp.resolve("changes").toString());
      cluster.run("backup", "schedule", "add", "nightly", "--daily", "03:00", "--keep", "1");
      traffic.enablePointInTimeRecovery();
      traffic.send();
      var doctor = cluster.doctor();
      doctor.assertHas(
          "OK REACHABILITY .* All 5 processes",
          "OK CERTIFICATES",
          "OK VERSIONS",
          "WARNING ZONES .* " + zoneWarning);
      assertFalse(doctor.has("FAILURE CLOCKS"), doctor.findings().toString());

      var dashboards = Dashboard.all();
      var rules = AlertRule.all();
      awaitEmpty(
          "queries without data",
          () -> {
            traffic.send();
            return Stream.concat(
                    dashboards.stream()
                        .flatMap(each -> each.queriesWithoutData(prometheus).stream()),
                    rules.stream()
                        .filter(rule -> !ALERTS_WITHOUT_METRICS.contains(rule.name()))
                        .flatMap(rule -> notExported(prometheus, rule).stream()))
                .toList();
          });
      awaitAlerts(prometheus);
      assertEquals(rules.size(), prometheus.rules().size());
      assertEquals(List.of(), prometheus.query("ALERTS{alertstate=\"firing\"}"));
      assertEquals(
          List.of(),
          prometheus.query("stator_tls_connections_refused_total > 0"),
          "The doctor's probes are not refusals");
    }
  }

  @Test
  void failuresRaiseTheirAlertsAndTheDoctorNamesThem() throws IOException {
    Prerequisites.program("prometheus");
    try (var cluster = ThrowawayCluster.start(new ClusterSpec(3, 3, 1, temp.resolve("cluster")));
        var prometheus = new Prometheus(Deployment.of(cluster), temp)) {
      awaitAlerts(prometheus);

      cluster.process("n3").kill();
      cluster.process("c3").kill();
      awaitAlerts(
          prometheus,
          "ProcessDown",
          "HealthCheckFailed",
          "NodeSilent",
          "PartitionUnderReplicated",
          "ControlPlaneDegraded");
      String node =
          "FAILURE REACHABILITY \\[n\\d] No response at " + cluster.process("n3").serviceAddress();
      Deployment.of(cluster).doctor().assertHas(node, "FAILURE REACHABILITY \\[c3]");

      cluster.process("n2").kill();
      awaitAlerts(
          prometheus,
          "ProcessDown",
          "HealthCheckFailed",
          "NodeSilent",
          "PartitionUnderReplicated",
          "ControlPlaneDegraded",
          "PartitionLeaderless");

      cluster.process("c2").kill();
      awaitAlerts(
          prometheus,
          "ProcessDown",
          "HealthCheckFailed",
          "ControlPlaneDegraded",
          "PartitionLeaderless",
          "ControlPlaneLeaderless");
      Deployment.of(cluster)
          .doctor()
          .assertHas(
              node,
              "FAILURE REACHABILITY \\[] The control plane has no leader",
              "WARNING ZONES \\[router ");

      Stream.of("n2", "n3", "c2", "c3").forEach(name -> cluster.process(name).start());
      awaitAlerts(prometheus);
    }
  }

  /** Returns the selectors, labels and label values of a rule that no process exports. */
  private static List<String> notExported(Prometheus prometheus, AlertRule rule) {
    var missing = new ArrayList<String>();
    var series = new ArrayList<JsonNode>();
    for (String selector : rule.selectors()) {
      var found = prometheus.query(selector);
      series.addAll(found);
      if (found.isEmpty()) {
        missing.add(selector);
      }
      for (var choice :
          Pattern.compile("(\\w+)=~\"([\\w|]+)\"").matcher(selector).results().toList()) {
        if (!prometheus
            .labelValues(selector, choice.group(1))
            .containsAll(List.of(choice.group(2).split("\\|")))) {
          missing.add(choice.group());
        }
      }
    }
    rule.requiredLabels().stream()
        .filter(label -> series.stream().noneMatch(each -> each.path("metric").has(label)))
        .forEach(label -> missing.add(rule.name() + ": " + label));
    return missing;
  }

  /** Waits until the expected alerts are pending or firing, and no other except side effects. */
  private static void awaitAlerts(Prometheus prometheus, String... expected) {
    var names = Stream.of(expected).map(name -> "Stator" + name).toList();
    var sideEffects = names.isEmpty() ? Set.of() : Set.of("StatorProcessNotReady");
    awaitEmpty(
        "rules in an unexpected state",
        () ->
            prometheus.rules().stream()
                .filter(rule -> {
                  String name = rule.path("name").asText();
                  boolean active = !rule.path("state").asText().equals("inactive");
                  return !rule.path("health").asText().equals("ok")
                      || (active != names.contains(name)
                          && !ENVIRONMENT_ALERTS.contains(name)
                          && !sideEffects.contains(name));
                })
                .map(rule ->
                    rule.path("name") + " " + rule.path("state") + " " + rule.path("lastError"))
                .toList());
  }

  private static void awaitEmpty(String description, Supplier<List<String>> problems) {
    var latest = new AtomicReference<>(List.<String>of());
    try {
      Await.until("no " + description, () -> latest.updateAndGet(_ -> problems.get()).isEmpty());
    } catch (RuntimeException e) {
      throw new AssertionError(description + ":\n" + String.join("\n", latest.get()), e);
    }
  }
}
