package dev.stator.router.console.cluster;

import static dev.stator.runtime.health.Finding.Check.BACKUPS;
import static dev.stator.runtime.health.Finding.Check.CERTIFICATES;
import static dev.stator.runtime.health.Finding.Check.CLOCKS;
import static dev.stator.runtime.health.Finding.Check.CONSUMERS;
import static dev.stator.runtime.health.Finding.Check.DISKS;
import static dev.stator.runtime.health.Finding.Check.MEMBERS;
import static dev.stator.runtime.health.Finding.Check.OBJECT_STORE;
import static dev.stator.runtime.health.Finding.Check.REACHABILITY;
import static dev.stator.runtime.health.Finding.Check.REGIONS;
import static dev.stator.runtime.health.Finding.Check.REPLICAS;
import static dev.stator.runtime.health.Finding.Check.VERSIONS;

import dev.stator.rpc.health.HealthReport;
import dev.stator.runtime.health.Finding;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A finding as the console shows it.
 *
 * @param severity {@code critical} or {@code warning}
 * @param link the console's route with the details, or null
 */
record Problem(
    String severity, Finding.Check check, String text, String advice, @Nullable String link) {
  /** Returns the problems, critical ones first. */
  static List<Problem> all(HealthReport report) {
    return report.problems().stream()
        .sorted(Comparator.comparing(Finding::level))
        .map(Problem::of)
        .toList();
  }

  private static Problem of(Finding finding) {
    String severity = finding.level() == Finding.Level.FAILURE ? "critical" : "warning";
    return new Problem(
        severity, finding.check(), finding.text(), finding.advice(), link(finding.check()));
  }

  private static @Nullable String link(Finding.Check check) {
    return switch (check) {
      case REACHABILITY, MEMBERS, ZONES, CLOCKS, DISKS, LATENCY -> "#/cluster/nodes";
      case REPLICAS -> "#/cluster/partitions?problems=1";
      case LOAD -> "#/cluster/balancer";
      case FILES,
          CERTIFICATES,
          KEYS,
          POLICIES,
          VERSIONS,
          SETTINGS,
          QUOTAS,
          TABLES,
          OBJECT_STORE,
          BACKUPS,
          REGIONS,
          CONSUMERS,
          EXCEPTIONS ->
          null;
    };
  }
}
