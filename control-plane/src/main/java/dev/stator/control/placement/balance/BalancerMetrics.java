package dev.stator.control.placement.balance;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.placement.balance.policy.model.Action;
import dev.stator.control.placement.balance.policy.model.Finding;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.settings.BalancerState;
import dev.stator.runtime.text.Shareable;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the balancer's actions and findings. Thread-safe. */
final class BalancerMetrics extends Collector {
  private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);
  private static final List<String> OUTCOMES = List.of("submitted", "refused", "done", "failed");

  private final String memberId;
  private final Map<List<String>, Long> jobsByRuleAndOutcome = new HashMap<>();
  private Set<Long> runningJobs = new HashSet<>();
  private Map<List<String>, Finding> findings = Map.of();
  private @Nullable BalancerState state;

  BalancerMetrics(String memberId) {
    this.memberId = memberId;
  }

  synchronized void submitted(JobRecord job) {
    LOG.info(
        "Submitted job {} ({}) by rule {}: {}",
        job.jobId(),
        new Shareable(job.spec().text()),
        job.rule(),
        job.reason());
    runningJobs.add(job.jobId());
    count(job.rule(), "submitted");
  }

  synchronized void refused(Action action, String why) {
    LOG.info("Cannot {} by rule {}: {}", new Shareable(action.job().text()), action.rule(), why);
    count(action.rule().name(), "refused");
  }

  /** Records a round on the leader. A finding is logged when it appears and when it ends. */
  synchronized void round(BalancerState current, Metadata metadata, List<Finding> found) {
    if (current != state) {
      LOG.info("The balancer's state is {}", current);
      state = current;
    }
    countEndedJobs(metadata);
    var next = new HashMap<List<String>, Finding>();
    if (current == BalancerState.ACTIVE || current == BalancerState.PAUSED) {
      for (var finding : found) {
        var key = List.of(finding.kind().name(), finding.subject());
        if (next.put(key, finding) == null && !findings.containsKey(key)) {
          LOG.warn("Finding {} for {}: {}", finding.kind(), finding.subject(), finding.text());
        }
      }
    }
    findings.forEach((key, finding) -> {
      if (!next.containsKey(key)) {
        LOG.info("Finding {} for {} has ended", finding.kind(), finding.subject());
      }
    });
    findings = next;
  }

  private void countEndedJobs(Metadata metadata) {
    var running = new HashSet<Long>();
    for (var job : metadata.jobs().values()) {
      if (job.automatic() && job.runs()) {
        running.add(job.jobId());
      } else if (runningJobs.contains(job.jobId())) {
        count(job.rule(), job.state() == JobRecord.State.DONE ? "done" : "failed");
      }
    }
    runningJobs = running;
  }

  /** Returns the subjects of the current findings of a kind, sorted. */
  synchronized List<String> subjects(Finding.Kind kind) {
    return findings.values().stream()
        .filter(finding -> finding.kind() == kind)
        .map(Finding::subject)
        .sorted()
        .toList();
  }

  /** Clears the gauges, because this member does not lead. */
  synchronized void follow() {
    state = null;
    runningJobs.clear();
    findings = Map.of();
  }

  private void count(String rule, String outcome) {
    jobsByRuleAndOutcome.merge(List.of(rule, outcome), 1L, Long::sum);
  }

  @Override
  public synchronized List<MetricFamilySamples> collect() {
    var jobs =
        new CounterMetricFamily(
            "stator_balancer_jobs_total",
            "Jobs of the balancer",
            List.of("member", "rule", "outcome"));
    for (var rule : Action.Rule.values()) {
      for (var outcome : OUTCOMES) {
        long count = jobsByRuleAndOutcome.getOrDefault(List.of(rule.name(), outcome), 0L);
        jobs.addMetric(List.of(memberId, rule.name(), outcome), (double) count);
      }
    }
    var found =
        new GaugeMetricFamily(
            "stator_balancer_findings",
            "Current findings of the balancer",
            List.of("member", "kind"));
    for (var kind : Finding.Kind.values()) {
      long count = findings.values().stream().filter(each -> each.kind() == kind).count();
      found.addMetric(List.of(memberId, kind.name()), (double) count);
    }
    return List.of(
        gauge(
            "stator_balancer_active",
            "1 if this member leads and its balancer submits jobs",
            state == BalancerState.ACTIVE ? 1 : 0),
        gauge("stator_balancer_jobs_running", "Running jobs of the balancer", runningJobs.size()),
        jobs,
        found);
  }

  private MetricFamilySamples gauge(String name, String help, int value) {
    return new GaugeMetricFamily(name, help, List.of("member")).addMetric(List.of(memberId), value);
  }
}
