package dev.stator.control.cluster.recovery;

import dev.stator.control.cluster.membership.ControlPlaneGroup;
import dev.stator.control.cluster.membership.NodeRegistrar;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.recovery.AbandonedReplicas;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.PartitionRecovery.Phase;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.model.recovery.RecoveryPlan;
import dev.stator.model.recovery.RecoveryPlan.Verdict;
import dev.stator.model.recovery.Refill;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.node.ReplicaRecoveryClient;
import io.grpc.Channel;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans recoveries on the control plane's leader, and records the confirmed ones in one log entry.
 * {@link RecoveryReconciler} does the rest. Refusals throw {@link RefusedException}.
 */
public final class RecoveryCoordinator {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryCoordinator.class);
  private static final Duration INSPECT_TIMEOUT = Duration.ofSeconds(4);

  /**
   * Exceeds a lease and the tolerated clock offset, so the survivor's clock has passed the versions
   * of all lost writes.
   */
  private static final Duration SILENCE_MIN = Duration.ofSeconds(3);

  private final ControlPlaneGroup group;
  private final Supplier<Metadata> metadata;
  private final NodeReports reports;
  private final NodeRegistrar registrar;
  private final Function<String, Channel> channels;
  private final InstantSource clock;
  private final RecoveryReconciler reconciler;

  public RecoveryCoordinator(
      ControlPlaneGroup group,
      Supplier<Metadata> metadata,
      NodeReports reports,
      NodeRegistrar registrar,
      Function<String, Channel> channels,
      InstantSource clock) {
    this.clock = clock;
    this.group = group;
    this.metadata = metadata;
    this.reports = reports;
    this.registrar = registrar;
    this.channels = channels;
    this.reconciler = new RecoveryReconciler(reports);
  }

  public Reconciler reconciler() {
    return reconciler;
  }

  public AbandonedReplicas abandonedReplicas() {
    return AbandonedReplicas.of(metadata.get().image());
  }

  /**
   * @param partitionIds empty for all partitions
   */
  public List<RecoveryPlan> plan(List<Long> partitionIds, RecoveryOptions options) {
    return plan(metadata.get(), partitionIds, options).stream()
        .map(plan ->
            plan.verdict() == Verdict.IN_PROGRESS
                ? RecoveryPlan.unchanged(
                    plan.partitionId(), plan.verdict(), progress(plan.partitionId()))
                : plan)
        .toList();
  }

  private String progress(long partitionId) {
    var image = metadata.get().image();
    var recovery = PartitionRecovery.of(image.propertySet(), partitionId);
    var job = recovery == null ? null : Refill.jobOf(image, recovery);
    if (recovery == null || job == null || recovery.phase().compareTo(Phase.REFILLING) < 0) {
      return reconciler.waitingFor(partitionId);
    }
    var repair = DataJob.find(image, Refill.of(job).repairJobId());
    boolean indexing = recovery.phase() == Phase.INDEXING;
    var progress = (indexing && repair != null && !repair.ended() ? repair : job).progress();
    return (indexing
            ? "Repairing global indexes: %d of %d done. %s"
                .formatted(progress.done(), progress.total(), progress.waitingFor())
            : "Loading %s: %d of %d parts, %d items. %s"
                .formatted(
                    progress.stage().isEmpty() ? "the items" : progress.stage().replace('-', ' '),
                    progress.done(),
                    progress.total(),
                    progress.items(),
                    progress.waitingFor()))
        .strip();
  }

  private List<RecoveryPlan> plan(
      Metadata current, List<Long> partitionIds, RecoveryOptions options) {
    var image = current.image();
    String from = options.from();
    if (image.clusterVersion() < ClusterProperties.SINCE_VERSION) {
      throw new RefusedException(
          "Recovering a partition needs cluster version %d. Replace the nodes that are lost for good, and run 'stator upgrade finalize'."
              .formatted(ClusterProperties.SINCE_VERSION));
    }
    for (long id : partitionIds) {
      if (image.partition(id) == null) {
        throw new RefusedException(
            "There is no partition %d. 'stator cluster status' lists them.".formatted(id));
      }
    }
    if (!from.isEmpty() && !image.nodes().containsKey(from)) {
      throw new RefusedException(
          "There is no node %s. 'stator cluster status' lists them.".formatted(from));
    }
    checkFallback(image, options);
    requireNoReturningNode(image);
    if (options.fallback() != RecoveryOptions.Fallback.REFUSE) {
      admitEmptyNodesIfNoneRuns(image);
    }
    return new RecoveryPlanner(current, survey(image), options).plan(partitionIds);
  }

  /** A partition can only be created again on a running node. The caller retries meanwhile. */
  private void admitEmptyNodesIfNoneRuns(ClusterImage image) {
    if (image.nodes().values().stream()
        .noneMatch(node -> node.takesReplicas() && !isSilent(node.nodeId()))) {
      registrar.acceptLoss();
    }
    if (registrar.isAdmittingAfterLoss()) {
      throw new DeposedException("the nodes with empty directories are being admitted");
    }
  }

  /** Such a node may have the writes that a recovery would lose. */
  private void requireNoReturningNode(ClusterImage image) {
    for (var partition : image.partitions().values()) {
      for (String nodeId : partition.replicas()) {
        var node = image.nodes().get(nodeId);
        if (node != null && node.replacedBy() != null && !isSilent(nodeId)) {
          throw new RefusedException(
              "Node %s runs with its data, and waits to be readmitted. Its log says for what."
                  .formatted(nodeId));
        }
      }
    }
  }

  private static void checkFallback(ClusterImage image, RecoveryOptions options) {
    if (options.fallback() != RecoveryOptions.Fallback.REFUSE
        && image.clusterVersion() < PartitionRecovery.REFILL_SINCE_VERSION) {
      throw new RefusedException(
          "Creating a partition again needs cluster version %d. Replace the nodes that are lost for good, and run 'stator upgrade finalize'."
              .formatted(PartitionRecovery.REFILL_SINCE_VERSION));
    }
    for (String name : options.skippedTables()) {
      if (image.tables().values().stream().noneMatch(table -> table.name().equals(name))) {
        throw new RefusedException("There is no table %s to skip.".formatted(name));
      }
    }
  }

  private ReplicaSurvey survey(ClusterImage image) {
    var nodes = image.nodes().values().stream().filter(node -> node.replacedBy() == null).toList();
    var answers = new ConcurrentHashMap<String, List<ReplicaState>>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var node : nodes) {
        threads.execute(() -> {
          var replicas =
              new ReplicaRecoveryClient(channels.apply(node.serviceAddress()), INSPECT_TIMEOUT)
                  .inspect(node.nodeId());
          if (replicas != null) {
            answers.put(node.nodeId(), replicas);
          }
        });
      }
    }
    return new ReplicaSurvey(
        answers,
        nodes.stream()
            .map(NodeRecord::nodeId)
            .filter(nodeId -> !answers.containsKey(nodeId) && !isSilent(nodeId))
            .sorted()
            .toList());
  }

  private boolean isSilent(String nodeId) {
    var silence = reports.sinceLastContact(nodeId);
    return silence == null || silence.compareTo(SILENCE_MIN) >= 0;
  }

  /**
   * Starts the recoveries unless a plan has changed. Returns the version of a map that has them.
   */
  public long start(Bytes requestId, List<RecoveryPlan> confirmed, RecoveryOptions options)
      throws InterruptedException {
    long term = group.servingTerm();
    var current = metadata.get();
    if (current.remembered().containsKey(requestId)) {
      return current.image().version();
    }
    var plans = new HashMap<Long, RecoveryPlan>();
    plan(current, confirmed.stream().map(RecoveryPlan::partitionId).toList(), options)
        .forEach(plan -> plans.put(plan.partitionId(), plan));
    var start = new RecoveryStart(current, options, clock.millis());
    for (var expected : confirmed) {
      start.add(expected, Objects.requireNonNull(plans.get(expected.partitionId())));
    }
    var command = start.command();
    if (command != null) {
      if (group.propose(term, requestId, command) instanceof MetadataResult.Refused(var reason)) {
        throw new RefusedException(reason + " Run the command again.");
      }
      LOG.warn(
          "Recovering partitions, which may lose acknowledged writes: {}",
          command.partitions().stream()
              .map(each ->
                  "partition %d from %s to %s"
                      .formatted(each.partitionId(), each.before(), each.after()))
              .collect(Collectors.joining(", ")));
    }
    return metadata.get().image().version();
  }
}
