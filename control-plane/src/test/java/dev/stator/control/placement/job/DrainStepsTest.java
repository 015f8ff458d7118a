package dev.stator.control.placement.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.NodePeers;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrainStepsTest extends ControlPlaneFixture {
  @ParameterizedTest
  @CsvSource({"6, 3, 2", "33, 30, 8", "99, 96, 16", "99, 1, 2"})
  void concurrentMovesGrowWithTheClusterAndItsTargets(int nodeCount, int targets, int expected)
      throws InterruptedException {
    cluster(3);
    create("Music", 0x10000000, 20);
    control.settle();
    for (int i = 4; i <= nodeCount; i++) {
      register("n" + i, "h" + i, i < 4 + targets ? "az1" : "az2");
    }
    control.settle();
    var drain = new JobSpec.Drain("n1");
    long jobId = submit(drain);

    var steps =
        new DrainSteps(
            control.reports(),
            new StalledJobs(control::nanoTime),
            new SourceComparisons(control.reports(), control::nanoTime));
    for (int i = 0; i < 20; i++) {
      var work = steps.due(control.metadata(), job(jobId), drain);
      if (work != null) {
        work.step().run(control);
      }
    }
    assertEquals(expected, control.metadata().runningJobs().size() - 1);

    control.settle();
    assertEquals(JobRecord.State.DONE, job(jobId).state());
    assertEquals(0, control.metadata().replicas().of("n1"));
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aDrainKeepsTheOtherReplicasWithinTheLimitOfPeers() throws InterruptedException {
    cluster(3);
    create("Music", 0x10000000, 20);
    control.settle();
    create("Films", 0x20000000, 20);
    control.settle();
    create("Books", 0x30000000, 20);
    control.settle();
    for (int i = 4; i <= 60; i++) {
      register("n" + i, "h" + i, "az1");
    }
    submit(new JobSpec.Drain("n1"));
    assertTrue(control.rounds(500));
    var replicas = control.metadata().replicas();
    assertEquals(0, replicas.of("n1"));
    assertTrue(replicas.of("n2") > NodePeers.PREFERRED_MAX + 5);
    assertTrue(replicas.on("n2").peers().size() <= NodePeers.PREFERRED_MAX);
  }
}
