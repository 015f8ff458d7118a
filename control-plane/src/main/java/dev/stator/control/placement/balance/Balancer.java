package dev.stator.control.placement.balance;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Presplit;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.control.placement.balance.policy.BalancerPolicy;
import dev.stator.control.placement.balance.policy.Plan;
import dev.stator.control.placement.balance.policy.PolicyMemory;
import dev.stator.control.placement.balance.policy.model.Action;
import dev.stator.control.placement.balance.policy.model.ClusterSnapshot;
import dev.stator.control.placement.balance.policy.model.Finding;
import dev.stator.control.placement.balance.policy.model.PolicySettings;
import dev.stator.control.placement.job.JobSubmitter;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.ScanInterval;
import dev.stator.model.heat.ClusterHeat;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.BalancerState;
import dev.stator.proto.balancer.BalancerStatus;
import io.prometheus.client.Collector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the balancing policy on the control plane's leader, and submits its actions as ordinary
 * jobs. One thread runs the rounds; any thread can ask for the status.
 *
 * <p>Rounds continue while the balancer is paused or disabled, without submitting anything, because
 * the policy needs a history of measurements to say what it would do. They run outside the
 * reconcile loop, which would confirm the leadership through the log for every round. A deposed
 * leader may therefore plan, but it cannot commit a job.
 *
 * <p>The exception is {@link LeftoverMerges}, which only a pause stops.
 */
public final class Balancer {
  private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Until the nodes have found a new leader, all of them look dead to it. */
  private static final Duration WARM_UP = Duration.ofSeconds(3);

  private final ControlLog log;
  private final NodeReports reports;
  private final JobSubmitter submitter;
  private final LongSupplier nanoTime;
  private final SnapshotBuilder snapshots;
  private final BalancerMetrics metrics;
  private volatile History history = History.NONE;
  private volatile @Nullable Summary summary;
  private LeftoverMerges leftovers = new LeftoverMerges();

  /** The control plane's log, as this member has it. */
  public interface ControlLog {
    /** Returns the term in which this member leads, or -1. */
    long servingTerm();

    MetadataResult propose(long term, SubmitJob command) throws InterruptedException;

    Metadata metadata();
  }

  /** What one round passes to the next round of the same term. */
  private record History(long term, boolean upgraded, PolicyMemory memory, List<JobSpec> refused) {
    static final History NONE = new History(-1, false, PolicyMemory.EMPTY, List.of());
  }

  /** The result of the last round in a cluster that is too large to plan on demand. */
  private record Summary(long term, long nextRoundNanos, BalancerStatus status) {}

  private record Round(Metadata metadata, ClusterSnapshot snapshot, Plan plan) {}

  public Balancer(
      String memberId,
      ControlLog log,
      NodeReports reports,
      Function<ClusterImage, ClusterHeat> heat,
      JobSubmitter submitter,
      LongSupplier nanoTime) {
    this.log = log;
    this.reports = reports;
    this.submitter = submitter;
    this.nanoTime = nanoTime;
    this.snapshots = new SnapshotBuilder(reports, heat);
    this.metrics = new BalancerMetrics(memberId);
  }

  public Collector metrics() {
    return metrics;
  }

  /** Names the partitions that the last round did not split for lack of idle CPU. */
  List<String> saturatedPartitions() {
    return metrics.subjects(Finding.Kind.CPU_SATURATED);
  }

  /** Runs one round if this member leads. Returns the delay until the next round. */
  public Duration runRound() {
    long term = log.servingTerm();
    if (term < 0 || log.metadata().image().clusterId().isEmpty()) {
      metrics.follow();
      return INTERVAL;
    }
    var last = summary;
    if (last != null && last.term() == term && nanoTime.getAsLong() - last.nextRoundNanos() < 0) {
      reports.listened(term);
      return INTERVAL;
    }
    var round = plan(term);
    summary = summarize(term, round);
    var state = BalancerState.of(round.metadata().image());
    metrics.round(state, round.metadata(), round.plan().findings());
    // Start-up settings, which may disable the balancer, are recorded just after an upgrade.
    var actions = history.upgraded() ? round.plan().actions() : List.<Action>of();
    var refused = new ArrayList<JobSpec>();
    try {
      for (var action : actions) {
        // A round with many actions must not look like a suspended process.
        reports.listened(term);
        if (maySubmit(term) && !submit(term, action)) {
          refused.add(action.job());
        }
      }
      mergeLeftover(term, round);
    } catch (DeposedException e) {
      LOG.info("The balancer's round ends early: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    history =
        new History(term, state != BalancerState.AWAITING_UPGRADE, round.plan().memory(), refused);
    return INTERVAL;
  }

  private void mergeLeftover(long term, Round round) throws InterruptedException {
    var metadata = log.metadata();
    if (history.term() != term || BalancerSettings.PAUSED.get(metadata.image())) {
      leftovers = new LeftoverMerges();
      return;
    }
    var action =
        leftovers.plan(
            metadata,
            round.snapshot().partitions(),
            Presplit.isShortOfRoom(metadata, reports),
            TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong()));
    if (action != null) {
      var _ = submit(term, action);
    }
  }

  private @Nullable Summary summarize(long term, Round round) {
    var image = round.metadata().image();
    var interval = ScanInterval.LOAD.of(image);
    return interval.isZero()
        ? null
        : new Summary(
            term,
            nanoTime.getAsLong() + interval.toNanos(),
            StatusBuilder.build(image, round.snapshot(), round.plan()));
  }

  /**
   * Returns the current state and plan; in a large cluster, the last round's plan. Call it on the
   * leader. It submits nothing.
   */
  public BalancerStatus status() {
    long term = log.servingTerm();
    var last = summary;
    if (last != null && last.term() == term) {
      return StatusBuilder.withCurrentJobs(last.status(), log.metadata());
    }
    var round = plan(term);
    return StatusBuilder.build(round.metadata().image(), round.snapshot(), round.plan());
  }

  private Round plan(long term) {
    var last = history;
    var before = last.term() == term ? last : History.NONE;
    var metadata = log.metadata();
    var listened = reports.listened(term);
    var snapshot = snapshots.build(metadata, listened, before.refused());
    if (listened.compareTo(WARM_UP) < 0 || !isInitialised(metadata.image())) {
      return new Round(metadata, snapshot, new Plan(List.of(), List.of(), before.memory()));
    }
    var settings = PolicySettings.of(metadata.image());
    long nowMillis = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    return new Round(
        metadata, snapshot, BalancerPolicy.plan(snapshot, settings, before.memory(), nowMillis));
  }

  private static boolean isInitialised(ClusterImage image) {
    return image.partitions().values().stream().anyMatch(PartitionRecord::active);
  }

  /** Checked before each action, so that a pause takes effect in the middle of a round. */
  private boolean maySubmit(long term) {
    return log.servingTerm() == term
        && BalancerState.of(log.metadata().image()) == BalancerState.ACTIVE;
  }

  /** Returns false if the action was refused. */
  private boolean submit(long term, Action action) throws InterruptedException {
    var command =
        new SubmitJob(
            action.job(), JobRecord.BALANCER + " " + action.rule().name(), action.reason());
    var refusal = AutomaticJobChecks.refusal(log.metadata(), reports, action.job());
    var result =
        refusal == null
            ? submitter.submit(Bytes.EMPTY, command, checked -> log.propose(term, checked))
            : new MetadataResult.Refused(refusal);
    if (result instanceof MetadataResult.Job(var job)) {
      metrics.submitted(job);
      return true;
    }
    metrics.refused(
        action, result instanceof MetadataResult.Refused(var why) ? why : result.toString());
    return false;
  }
}
