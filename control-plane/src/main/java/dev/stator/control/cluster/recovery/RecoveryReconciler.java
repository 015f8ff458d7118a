package dev.stator.control.cluster.recovery;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.PartitionRecovery.Phase;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.recovery.CopyBack;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes each recorded recovery through its phases, and removes its abandoned replicas. Every step
 * is idempotent, so a new control plane leader continues from the record.
 */
final class RecoveryReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryReconciler.class);

  private final ReplicationSteps replication;
  private final DeletionSteps deletion;
  private final Map<Long, String> waiting = new ConcurrentHashMap<>();

  RecoveryReconciler(NodeReports reports) {
    this.replication = new ReplicationSteps(reports);
    this.deletion = new DeletionSteps(reports);
  }

  /** Returns what last delayed a partition's recovery, or an empty string. */
  String waitingFor(long partitionId) {
    return waiting.getOrDefault(partitionId, "");
  }

  @Override
  public List<Work> due(Metadata metadata) {
    var work = new ArrayList<Work>();
    for (var recovery : PartitionRecovery.all(metadata.image().propertySet())) {
      var step = step(metadata, recovery);
      if (step != null) {
        long id = recovery.partitionId();
        work.add(new Work(Keys.partition(id), "recovery/" + id + "/" + recovery.encode(), step));
      }
    }
    for (var copy : CopyBack.all(metadata.image().propertySet())) {
      if (copy.isObsolete(metadata.image())) {
        work.add(
            new Work(
                copy.property(), context -> save(context, PropertyChange.remove(copy.property()))));
      }
    }
    return work;
  }

  private @Nullable Step step(Metadata metadata, PartitionRecovery recovery) {
    var image = metadata.image();
    var partition = image.partition(recovery.partitionId());
    Step next =
        partition == null
            ? withoutPartition(metadata, recovery)
            : switch (recovery.phase()) {
              case CLEARING ->
                  context ->
                      advance(context, recovery, clear(context, image, recovery), Phase.CREATING);
              case CREATING ->
                  context ->
                      advance(
                          context,
                          recovery,
                          create(context, metadata, partition, recovery),
                          Phase.REFILLING);
              case REFILLING, INDEXING -> null; // The refill's data job takes these steps.
              case PROMOTING ->
                  context ->
                      advance(
                          context, recovery, promote(context, image, recovery), Phase.RECONCILING);
              case RECONCILING ->
                  context ->
                      advance(
                          context,
                          recovery,
                          ReconcileSteps.run(context, metadata, partition, recovery),
                          Phase.REPLICATING,
                          ReconcileSteps.writeHolds(metadata, partition, recovery));
              case REPLICATING -> replication.due(metadata, partition, recovery);
              case DONE -> null;
            };
    var delete = deletion.due(metadata, recovery);
    if (delete == null) {
      return next;
    }
    return context -> delete.run(context) || (next != null && next.run(context));
  }

  /** The partition was merged into another, or is the child of a split that has not succeeded. */
  private static @Nullable Step withoutPartition(Metadata metadata, PartitionRecovery recovery) {
    if (metadata.runningJobs().stream()
        .anyMatch(job ->
            job.spec() instanceof JobSpec.Split split
                && split.childId() == recovery.partitionId())) {
      return null;
    }
    if (recovery.abandoned().isEmpty()) {
      return context ->
          save(
              context,
              PropertyChange.replace(
                  PartitionRecovery.key(recovery.partitionId()), recovery.encode(), null));
    }
    return recovery.phase() == Phase.DONE
        ? null
        : context -> save(context, recovery.withPhase(Phase.DONE).replacing(recovery));
  }

  private static OrderResult clear(
      ReconcileContext context, ClusterImage image, PartitionRecovery recovery) {
    var node = image.nodes().get(recovery.survivor());
    return node == null
        ? new OrderResult.Refused("There is no node " + recovery.survivor() + ".")
        : context.orders().setAsideReplica(node, recovery.partitionId());
  }

  private static OrderResult create(
      ReconcileContext context,
      Metadata metadata,
      PartitionRecord partition,
      PartitionRecovery recovery) {
    var created = promote(context, metadata.image(), recovery);
    return created instanceof OrderResult.Done
        ? ReconcileSteps.run(context, metadata, partition, recovery)
        : created;
  }

  private static OrderResult promote(
      ReconcileContext context, ClusterImage image, PartitionRecovery recovery) {
    var node = image.nodes().get(recovery.survivor());
    return node == null
        ? new OrderResult.Refused("There is no node " + recovery.survivor() + ".")
        : context.orders().promoteSurvivor(node, recovery.partitionId(), recovery.term());
  }

  private boolean advance(
      ReconcileContext context, PartitionRecovery recovery, OrderResult result, Phase next)
      throws InterruptedException {
    return advance(context, recovery, result, next, List.of());
  }

  /**
   * @param records are stored atomically with the next phase
   */
  private boolean advance(
      ReconcileContext context,
      PartitionRecovery recovery,
      OrderResult result,
      Phase next,
      List<PropertyChange> records)
      throws InterruptedException {
    long id = recovery.partitionId();
    String obstacle =
        switch (result) {
          case OrderResult.Done _ -> null;
          case OrderResult.Working(var progress) -> progress;
          case OrderResult.Refused(var why) -> why;
          case OrderResult.Impossible(var why) -> why;
          case OrderResult.NotLeader _ -> recovery.survivor() + " does not lead yet.";
          case OrderResult.Unreachable _ -> recovery.survivor() + " does not answer.";
        };
    if (obstacle == null) {
      waiting.remove(id);
      LOG.info("The recovery of partition {} has finished {}", id, recovery.phase());
      var changes = new ArrayList<>(records);
      changes.add(recovery.withPhase(next).replacing(recovery));
      return save(context, changes.toArray(PropertyChange[]::new));
    }
    if (!obstacle.equals(waiting.put(id, obstacle))) {
      LOG.info("The recovery of partition {} is {}: {}", id, recovery.phase(), obstacle);
    }
    return false;
  }

  private static boolean save(ReconcileContext context, PropertyChange... changes)
      throws InterruptedException {
    return context.propose(new MetadataCommand.ChangeProperties(List.of(changes)))
        instanceof MetadataResult.Done;
  }
}
