package dev.stator.control;

import dev.stator.control.cluster.keys.KeyCoordinator;
import dev.stator.control.cluster.membership.MemberChanges;
import dev.stator.control.cluster.membership.MemberReconciler;
import dev.stator.control.cluster.recovery.RecoveryCoordinator;
import dev.stator.control.cluster.scrub.ScrubReconciler;
import dev.stator.control.core.clock.ClusterClock;
import dev.stator.control.core.nodes.IndexBuilds;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.ClusterIdReconciler;
import dev.stator.control.core.reconcile.MetadataClockReconciler;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.PeriodicReconciler;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.StartupSettingsReconciler;
import dev.stator.control.core.reconcile.replica.InitialPartitionsReconciler;
import dev.stator.control.core.reconcile.replica.LeaderSpreadReconciler;
import dev.stator.control.core.reconcile.replica.ReplicaRebuildReconciler;
import dev.stator.control.core.reconcile.replica.ReplicaRepairReconciler;
import dev.stator.control.core.reconcile.replica.StrayReplicaReconciler;
import dev.stator.control.core.reconcile.table.AbandonedLoadReconciler;
import dev.stator.control.core.reconcile.table.IndexPropertyReconciler;
import dev.stator.control.core.reconcile.table.IndexReconciler;
import dev.stator.control.core.reconcile.table.StreamRetentionReconciler;
import dev.stator.control.core.reconcile.table.TableReconciler;
import dev.stator.control.core.reconcile.table.VectorIndexReconciler;
import dev.stator.control.data.pitr.DeletionGate;
import dev.stator.control.placement.job.ExtraVoterReconciler;
import dev.stator.control.placement.job.JobReconciler;
import dev.stator.control.routers.capacity.CapacityCoordinator;
import dev.stator.control.routers.scaling.ConsumptionMeter;
import dev.stator.control.routers.scaling.ScalingReconciler;
import dev.stator.control.service.Leadership;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.encryption.EncryptionState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates the reconcilers that run on the control plane leader, in the order in which they run. */
record ReconcilerList(
    ControlPlaneConfig config,
    Leadership leadership,
    MemberChanges memberChanges,
    NodeReports reports,
    IndexBuilds builds,
    CapacityCoordinator capacity,
    ConsumptionMeter consumption,
    RecoveryCoordinator recoveries,
    ScrubReconciler scrub,
    @Nullable KeyCoordinator keys,
    ClusterClock clock) {

  List<Reconciler> create() {
    var leaders = new PartitionLeaders(reports);
    var tables =
        keys == null
            ? new TableReconciler(leaders, reports)
            : new TableReconciler(leaders, reports, keys::hasKeys);
    Reconciler barriers = keys == null ? _ -> List.of() : keys.barriers(tables);
    return List.of(
        new ClusterIdReconciler(),
        new MetadataClockReconciler(clock::time),
        new MemberReconciler(leadership, memberChanges),
        new StreamRetentionReconciler(config.streamRetention()),
        new StartupSettingsReconciler(config.settings(), config.unsetSettings()),
        afterClusterKey(
            new InitialPartitionsReconciler(
                reports,
                config.initialNodes(),
                config.initialZones(),
                config.initialPartitions(),
                config.replicationFactor(),
                System::nanoTime)),
        recoveries.reconciler(),
        new JobReconciler(reports, leaders, System::nanoTime),
        capacity.peakReconciler(),
        new AbandonedLoadReconciler(),
        new DeletionGate(tables, System::nanoTime),
        barriers,
        new IndexReconciler(leaders, builds),
        new VectorIndexReconciler(builds),
        new IndexPropertyReconciler(),
        new ScalingReconciler(
            leadership::serving,
            consumption,
            capacity::isFullyReported,
            System::nanoTime,
            clock::time),
        new ReplicaRepairReconciler(leaders),
        new ReplicaRebuildReconciler(reports, leaders, System::nanoTime),
        new ExtraVoterReconciler(reports, leaders),
        new PeriodicReconciler(scrub, System::nanoTime),
        new StrayReplicaReconciler(reports, System::nanoTime),
        new PeriodicReconciler(
            new LeaderSpreadReconciler(reports, System::nanoTime), System::nanoTime));
  }

  /** On a secure cluster, the first partitions wait for the key that encrypts their logs. */
  private Reconciler afterClusterKey(Reconciler reconciler) {
    return metadata ->
        keys == null
                || EncryptionState.isEnabled(metadata.image())
                || metadata.image().clusterVersion() < ClusterProperties.SINCE_VERSION
            ? reconciler.due(metadata)
            : List.of();
  }
}
