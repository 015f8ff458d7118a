package dev.stator.control.core.reconcile.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.reconcile.LargeCluster;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.Reconciler;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdlePassCostTest {
  @ParameterizedTest
  @ValueSource(ints = {12, 120})
  void aPassExaminesOnlyTheLeaderAndReplicasOfEachPartition(int nodes) {
    int partitions = 20 * nodes;
    var cluster = new LargeCluster(nodes, partitions);
    List<Reconciler> reconcilers =
        List.of(
            new ReplicaRebuildReconciler(
                cluster.reports, new PartitionLeaders(cluster.reports), () -> 0),
            new StrayReplicaReconciler(cluster.reports, () -> 0));
    long visits =
        cluster.nodeVisits(
            () -> reconcilers.forEach(each -> assertEquals(List.of(), each.due(cluster.metadata))));
    assertTrue(visits > 0 && visits <= 4L * partitions, visits + " visits");
  }
}
