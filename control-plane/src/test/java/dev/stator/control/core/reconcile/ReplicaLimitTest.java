package dev.stator.control.core.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.node.ClockReport;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.NodeReport;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaLimitTest extends ControlPlaneFixture {
  private static final int FIRST_CUT = 0x02000000;

  @Test
  void initialPartitionsAreReducedToWhatTheNodesHold() throws InterruptedException {
    cluster(3);
    var records = List.copyOf(image().nodes().values());
    assertEquals(128, Placement.initial(records, 128, 3, _ -> 128).size());
    var reduced = Placement.initial(records, 10_000, 3, _ -> 128);
    assertEquals(128, reduced.size());
    assertNull(reduced.getLast().end());
    assertEquals(384, Placement.initial(records, 10_000, 1, _ -> 128).size());
    assertEquals(512, Placement.initial(records, 10_000, 3, _ -> 512).size());
  }

  @Test
  void aFullNodeGetsNoReplicaFromASplitAMoveOrANewTable() throws InterruptedException {
    cluster(7);
    for (int i = 0; i < ReplicasPerNode.DEFAULT - 4; i++) {
      submit(split(i));
      control.settle();
    }
    assertNull(counts().refusal(split(200)));
    submit(split(200));
    assertTrue(counts().refusal(split(201)).contains("limit of 128 replicas"), "a job counts");
    control.settle();

    submit(new JobSpec.Move(2, "n2", "n5"));
    control.settle();
    assertNull(counts().refusal(new JobSpec.Move(2, "n5", "n2")));
    submit(new JobSpec.Move(2, "n3", "n6"));
    control.settle();
    submit(new JobSpec.Move(2, "n1", "n7"));
    control.settle();
    submit(split(201));
    control.settle();
    assertNotNull(counts().refusal(new JobSpec.Move(2, "n5", "n2")));

    int partitions = image().partitions().size();
    create("Music", 0xc0000000, 4);
    control.settle();
    assertEquals(TableRecord.Status.ACTIVE, table("Music").status());
    assertEquals(partitions, image().partitions().size());

    image().nodes().keySet().forEach(id -> limit(id, 512));
    assertNull(counts().refusal(split(202)));
    create("Films", 0xd0000000, 4);
    control.settle();
    assertTrue(image().partitions().size() > partitions, "pre-splitting resumes");
  }

  @Test
  void aTargetIsBelowItsOwnLimitAndInAFreeZone() throws InterruptedException {
    cluster(3);
    register("n4", "h4", "az1");
    register("n5", "h5", "az1");
    register("n6", "h6", "az2");
    submit(new JobSpec.Move(2, "n1", "n4"));
    submit(new JobSpec.Move(3, "n1", "n5"));
    control.settle();
    assertEquals("n4", target().nodeId());

    limit("n4", 1);
    assertEquals("n5", target().nodeId());
    limit("n5", 1);
    assertNull(target(), "n6 has room, but its zone has a replica");

    control.reports().registered("n5");
    assertNull(target(), "the limit is kept until the first report after a restart");
  }

  @Test
  void aNodeOfAnEarlierReleaseHasTheDefaultLimit() {
    var message = NodeCodec.encode(report("n1", 512));
    assertEquals(512, NodeCodec.decode(message).replicasMax());
    assertEquals(
        128, NodeCodec.decode(message.toBuilder().clearReplicasMax().build()).replicasMax());
  }

  private @Nullable NodeRecord target() {
    return Placement.target(control.metadata(), partition(1), "n1", control.reports());
  }

  private void limit(String nodeId, int replicasMax) {
    nodes.limitReplicas(nodeId, replicasMax);
    nodes.reports().forEach(control.reports()::reported);
  }

  private static NodeReport report(String nodeId, int replicasMax) {
    return new NodeReport(
        nodeId,
        0,
        List.of(),
        ClusterVersion.supported(),
        List.of(),
        ClockReport.NORMAL,
        replicasMax);
  }

  private JobSpec.Split split(int number) {
    Bytes at = Keyspace.tableStart(FIRST_CUT + number);
    return new JobSpec.Split(image().partitionOf(at).partitionId(), at, 0);
  }

  private ReplicaCounts counts() {
    return new ReplicaCounts(control.metadata(), control.reports());
  }
}
