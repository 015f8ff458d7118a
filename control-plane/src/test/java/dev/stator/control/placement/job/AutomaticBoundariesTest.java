package dev.stator.control.placement.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand.FormCluster;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobRecord.State;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The map records which boundaries the balancer made, and the balancer can remove no others. */
class AutomaticBoundariesTest extends ControlPlaneFixture {

  @Test
  void aBoundaryKeepsItsOriginThroughLaterSplitsMergesAndMoves() throws InterruptedException {
    cluster(4);
    submitAutomatic(new JobSpec.Split(1, Bytes.ofHex("10"), 0));
    control.settle();
    submit(new JobSpec.Split(4, Bytes.ofHex("20"), 0));
    control.settle();
    submitAutomatic(new JobSpec.Split(5, Bytes.ofHex("30"), 0));
    control.settle();
    assertEquals(List.of(4L, 6L), automatic());

    submit(new JobSpec.Move(4, "n2", "n4"));
    submit(new JobSpec.Transfer(4, "n3"));
    submitAutomatic(new JobSpec.Merge(5, 6));
    control.settle();
    assertNull(image().partition(6));
    assertEquals(List.of(4L), automatic());

    submit(new JobSpec.Merge(4, 5));
    control.settle();
    assertNull(image().partition(5));
    assertEquals(List.of(4L), automatic());
  }

  @Test
  void theBalancerCannotMergeInitialOrOperatorPartitions() throws InterruptedException {
    cluster(3);
    submit(new JobSpec.Split(1, null, 0));
    control.settle();
    var partitions = List.copyOf(image().partitions().values());
    assertEquals(4, partitions.size());

    for (int i = 1; i < partitions.size(); i++) {
      var merge =
          new JobSpec.Merge(partitions.get(i - 1).partitionId(), partitions.get(i).partitionId());
      assertEquals(
          new MetadataResult.Refused("The balancer merges only partitions that it has split."),
          control.commit(new SubmitJob(merge, JobRecord.BALANCER + " MERGE", "cold")));
    }
  }

  @Test
  void aSplitWhoseKeyHasLeftThePartitionFailsWithoutEffect() throws InterruptedException {
    cluster(3);
    submit(new JobSpec.Split(1, Bytes.ofHex("10"), 0));
    var late = submitAutomatic(new JobSpec.Split(1, Bytes.ofHex("20"), 0));

    control.settle();

    assertEquals(State.FAILED, job(late).state());
    assertEquals("a reason", job(late).reason());
    assertEquals(4, image().partitions().size());
    assertFalse(control.metadata().touchedByJob(1));
  }

  /** Members of the earlier release apply the same log, and must get the same map. */
  @ParameterizedTest
  @CsvSource({"4, false", "5, true"})
  void theBoundariesOfAPresplitAreAutomaticFromVersion5(int version, boolean expected)
      throws InterruptedException {
    begin(Integer.MAX_VALUE, false);
    control.commit(new FormCluster("cluster", version));
    grow(3);
    create("Load", 0x10000000, 4);
    control.settle();

    assertTrue(image().partitions().size() > 3);
    assertEquals(expected, !automatic().isEmpty());
  }

  private List<Long> automatic() {
    return image().partitions().values().stream()
        .filter(PartitionRecord::automaticBoundary)
        .map(PartitionRecord::partitionId)
        .toList();
  }
}
