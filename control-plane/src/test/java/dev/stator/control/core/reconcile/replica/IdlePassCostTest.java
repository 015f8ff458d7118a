package dev.stator.control.core.reconcile.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.stator.control.core.reconcile.LargeCluster;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.PeriodicReconciler;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.ReplicaMismatches;
import dev.stator.proto.node.ReportChangesCodec;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IdlePassCostTest {
  @ParameterizedTest
  @ValueSource(ints = {12, 120})
  void anIdlePassExaminesNoNode(int nodes) {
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
    assertEquals(0, visits);
  }

  @Test
  void aPassAfterHeartbeatsAndOneChangeDoesNotGrowWithThePartitions() {
    allocatedBytesOfPass(30); // Loads the classes.
    long small = allocatedBytesOfPass(30);
    long large = allocatedBytesOfPass(300);
    // Comparing a node's replicas again allocates more than 100 bytes for each.
    assertTrue(large < 3 * small, small + " and " + large + " bytes");
  }

  private static long allocatedBytesOfPass(int nodes) {
    var cluster = new LargeCluster(nodes, 100 * nodes);
    var reports = cluster.reports;
    var mismatches = new ReplicaMismatches(reports);
    assertEquals(List.of(), mismatches.find(cluster.metadata));
    long version = reports.statusVersion();
    reports.reported(reports.latest("n0").select(id -> id != 1));
    for (var report : reports.latest()) {
      reports.reported(
          ReportChangesCodec.decode(ReportChangesCodec.encode(report, report, 1), report));
    }
    assertEquals(version + 1, reports.statusVersion());
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    assertEquals(
        List.of(new ReplicaMismatches.Mismatch("n0", 1)), mismatches.find(cluster.metadata));
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @ParameterizedTest
  @CsvSource({"100, 60", "10000, 2"})
  void aLargeClusterIsScannedPeriodicallyAndItsWorkRunsOnce(int partitions, int expected)
      throws InterruptedException {
    var metadata = new LargeCluster(30, partitions).metadata;
    var nanos = new AtomicLong();
    var runs = new AtomicLong();
    var periodic =
        new PeriodicReconciler(
            _ -> List.of(new Reconciler.Work("work", _ -> runs.incrementAndGet() > 0)), nanos::get);
    for (int pass = 0; pass < 60; pass++) {
      nanos.addAndGet(100_000_000);
      var _ = periodic.due(metadata); // The loop asks once before it confirms its leadership.
      for (var work : periodic.due(metadata)) {
        work.step().run(null);
      }
    }
    assertEquals(expected, runs.get());
  }
}
