package dev.stator.rpc.health;

import static dev.stator.runtime.health.Finding.Check.CLOCKS;
import static dev.stator.runtime.health.Finding.Check.DISKS;
import static dev.stator.runtime.health.Finding.Check.MEMBERS;
import static dev.stator.runtime.health.Finding.Check.REACHABILITY;
import static dev.stator.runtime.health.Finding.Check.REPLICAS;

import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingLimits;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings about a cluster, by check and then by level. */
public record HealthReport(List<Finding> findings) {
  /** The checks of the cluster's own servers. Only their failures fail the cluster's status. */
  private static final Set<Finding.Check> SERVER_CHECKS =
      Set.of(REACHABILITY, MEMBERS, REPLICAS, CLOCKS, DISKS);

  /** Merges the findings, and omits the OK finding of a check that has a problem. */
  public HealthReport {
    var troubled =
        findings.stream()
            .filter(HealthReport::isProblem)
            .map(Finding::check)
            .collect(Collectors.toSet());
    findings =
        Finding.merge(
            findings.stream()
                .filter(each -> isProblem(each) || !troubled.contains(each.check()))
                .toList());
  }

  /** Applies the rules, and adds what the processes report themselves. */
  public static HealthReport of(Survey survey) {
    return new HealthReport(
        Stream.of(
                ReachabilityRules.check(survey),
                RouterRules.check(survey),
                MemberRules.check(survey.members()),
                ReplicaRules.check(survey),
                ZoneToleranceRules.check(survey),
                CopyBackRules.check(survey.snapshot().image()),
                ApiFaultRules.check(survey),
                ClockRules.check(survey),
                ResourceRules.check(survey),
                FindingLimits.apply(
                    survey.servers().stream().flatMap(each -> each.findings().stream()).toList()))
            .flatMap(List::stream)
            .toList());
  }

  private static boolean isProblem(Finding finding) {
    return finding.level() != Finding.Level.OK;
  }

  /** Returns the failures and warnings. */
  public List<Finding> problems() {
    return findings.stream().filter(HealthReport::isProblem).toList();
  }

  public long count(Finding.Level level) {
    return findings.stream().filter(finding -> finding.level() == level).count();
  }

  /** Whether no check fails. */
  public boolean healthy() {
    return count(Finding.Level.FAILURE) == 0;
  }

  /**
   * Returns the problems as the cluster's status shows them. Failures of outside services, and
   * others that leave the servers working, become warnings, so that they do not stop a rollout.
   */
  public HealthReport forStatus() {
    return new HealthReport(
        problems().stream()
            .map(each ->
                SERVER_CHECKS.contains(each.check())
                    ? each
                    : each.check().warning(each.subjects(), each.message(), each.advice()))
            .toList());
  }
}
