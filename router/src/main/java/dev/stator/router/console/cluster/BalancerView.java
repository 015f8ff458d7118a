package dev.stator.router.console.cluster;

import dev.stator.admin.overview.ClusterOverview;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.settings.BalancerState;
import dev.stator.proto.balancer.BalancerStatus;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The reply of {@code cluster/balancer}. */
record BalancerView(
    @Nullable String notice,
    BalancerState state,
    List<JobView> jobs,
    List<Planned> plan,
    List<BalancerStatus.Finding> findings) {
  private static final int PLANNED_MAX = 100;

  /** Other findings, including those of later releases, can quote a key. */
  private static final Set<String> FINDINGS_WITHOUT_KEYS =
      Set.of(
          "NO_SPARE_NODE",
          "CPU_SATURATED",
          "NODE_SILENT",
          "REBUILD_SUSPENDED",
          "SPLITS_SUSPENDED",
          "NO_TARGET",
          "NO_MAJORITY",
          "DISK_FULL",
          "JOB_BACKOFF");

  record Planned(String description, String rule, String reason) {}

  static BalancerView of(ClusterOverview overview, KeyAccess keys) {
    var state = BalancerState.of(overview.image());
    var status = overview.balancer();
    if (status == null) {
      return new BalancerView(overview.notice(), state, List.of(), List.of(), List.of());
    }
    boolean showsKeys =
        status.findings().stream().allMatch(each -> FINDINGS_WITHOUT_KEYS.contains(each.kind()))
            || keys.allowsAll(overview.image());
    return new BalancerView(
        overview.notice(),
        status.state(),
        JobView.newestFirst(overview.jobs().stream().filter(JobRecord::automatic).toList()),
        status.plan().stream()
            .limit(PLANNED_MAX)
            .map(action -> new Planned(action.job().text(), action.rule(), action.reason()))
            .toList(),
        status.findings().stream().map(each -> showsKeys ? each : withoutKeys(each)).toList());
  }

  private static BalancerStatus.Finding withoutKeys(BalancerStatus.Finding finding) {
    return FINDINGS_WITHOUT_KEYS.contains(finding.kind())
        ? finding
        : new BalancerStatus.Finding(
            finding.kind(),
            finding.subject(),
            "The details can contain keys, so they need the permission stator:ViewKeys on all tables.");
  }
}
