package dev.stator.chaos.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Partitions are split, merged, moved and handed over again and again, under writes; each time one
 * process is killed at a place that is named. Afterwards the job has come to its end, every
 * acknowledged write is there, and in the end all replicas are equal.
 */
@NullMarked
@TestInstance(Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
@Slow
@Isolated("its servers must answer clients with short timeouts")
class JobCrashTest {
  /** How long the control plane is away. */
  private static final Duration AWAY = Duration.ofMillis(300);

  /** Whoever leads passes these, and who that is may change meanwhile. */
  private static final Set<Failpoint> OF_LEADERS =
      EnumSet.of(Failpoint.SPLIT_PREPARED, Failpoint.SPLIT_FENCED, Failpoint.CHILD_LIVES);

  private static final int PARTITIONS_MAX = 6;

  private final CrashCluster cluster = new CrashCluster();

  /** Many partitions would take what the machine has. */
  @AfterEach
  void mergeSome() {
    while (cluster.image().partitions().size() > PARTITIONS_MAX) {
      cluster.client.run(merge(firstOfTable()));
    }
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  /** The sample that CI runs; the soak tier runs every crash point. */
  @Test
  @Order(0)
  void jobsSurviveACrashAtTheirCommitPoints() throws Exception {
    aNodeDiesInASplit(Failpoint.SPLIT_WRITTEN, true);
    aNodeDiesInAMerge(Failpoint.ADOPTED);
    aNodeDiesInAMove(Failpoint.VOTERS_CHANGED);
    cluster.client.assertReplicasEqual();
  }

  private static Stream<Arguments> deathsInSplits() {
    return Stream.concat(
        EnumSet.range(Failpoint.SPLIT_PREPARED, Failpoint.CHILD_CLOSED).stream()
            .map(point -> Arguments.of(point, true)),
        Stream.of(
                Failpoint.BASE_MADE,
                Failpoint.SPLIT_WRITTEN,
                Failpoint.CHILD_COPIED,
                Failpoint.CHILD_LISTED,
                Failpoint.CHILD_OPEN,
                Failpoint.CHILD_CLOSED)
            .map(point -> Arguments.of(point, false)));
  }

  @Soak
  @ParameterizedTest
  @Order(1)
  @MethodSource("deathsInSplits")
  void aNodeDiesInASplit(Failpoint point, boolean leader) throws Exception {
    var target = cluster.largest();
    var told =
        OF_LEADERS.contains(point)
            ? cluster.nodes()
            : List.of(cluster.process(cluster.nodeOf(target.partition(), leader)));
    cluster.survives(point, told, target.split());
  }

  @Soak
  @ParameterizedTest
  @Order(2)
  @EnumSource(
      from = "MERGE_BEGUN",
      to = "RIGHT_RETIRED",
      mode = Mode.EXCLUDE,
      names = "ADOPTION_WRITTEN")
  void aNodeDiesInAMerge(Failpoint point) throws Exception {
    cluster.survives(point, cluster.nodes(), merge(firstOfTable()));
  }

  @Soak
  @ParameterizedTest
  @Order(2)
  @ValueSource(booleans = {true, false})
  void aReplicaDiesAsItAdopts(boolean leader) throws Exception {
    var left = firstOfTable();
    var told = List.of(cluster.process(cluster.nodeOf(left, leader)));
    cluster.survives(Failpoint.ADOPTION_WRITTEN, told, merge(left));
  }

  /** It has a neighbour to the right. */
  private PartitionRecord firstOfTable() {
    var image = cluster.image();
    var table = image.tables().values().iterator().next().schema();
    var first = Objects.requireNonNull(image.partitionOf(Keyspace.tableStart(table.tableId())));
    if (first.end() == null) {
      cluster.client.run(cluster.largest().split());
      return firstOfTable();
    }
    return first;
  }

  private JobSpec merge(PartitionRecord left) {
    var right = cluster.image().partitionOf(Objects.requireNonNull(left.end()));
    assertNotNull(right);
    return new JobSpec.Merge(left.partitionId(), right.partitionId());
  }

  @Soak
  @ParameterizedTest
  @Order(3)
  @EnumSource(
      from = "JOINING_LISTED",
      to = "REPLICA_BURIED",
      mode = Mode.EXCLUDE,
      names = "VOTER_JOINED")
  void aNodeDiesInAMove(Failpoint point) throws Exception {
    dies(point, cluster.nodes(), move());
  }

  /** The target or the leader dies during the joint configuration. */
  @Soak
  @ParameterizedTest
  @Order(3)
  @ValueSource(booleans = {false, true})
  void aVoterOfTheJointConfigurationDies(boolean leads) throws Exception {
    var move = move();
    var leader =
        cluster.largest().partition().replicas().stream()
            .filter(node -> !node.equals(move.from()))
            .findFirst()
            .orElseThrow();
    cluster.client.run(new JobSpec.Transfer(move.partitionId(), leader));
    var dies = cluster.process(leads ? leader : move.to());
    dies(Failpoint.VOTER_JOINED, List.of(dies), move);
  }

  private JobSpec.Move move() {
    return Moves.toFreeNode(cluster.image(), cluster.largest().partition());
  }

  private void dies(Failpoint point, List<ServerProcess> told, JobSpec.Move move)
      throws IOException {
    cluster.survives(point, told, move);
    cluster.client.await(
        "nothing is left of what was moved", () -> Moves.left(cluster.admin(), move));
  }

  @Soak
  @Test
  @Order(4)
  void theOldLeaderDiesInATransfer() throws Exception {
    var transfer = transfer();
    var leader = cluster.nodeOf(cluster.largest().partition(), true);
    cluster.survives(Failpoint.LEADERSHIP_GIVEN, List.of(cluster.process(leader)), transfer);
  }

  @Soak
  @Test
  @Order(4)
  void theNewLeaderDiesInATransfer() {
    var transfer = transfer();
    var heir = cluster.process(transfer.to());
    long jobId = cluster.admin().submit(transfer).jobId();
    cluster.client.await(
        "the new leader serves",
        () ->
            transfer.to().equals(cluster.admin().snapshot().servingLeader(transfer.partitionId())));
    heir.kill();
    cluster.awaitWrites();
    heir.start();
    cluster.client.awaitDone(jobId);
    cluster.assertWhole();
  }

  private JobSpec.Transfer transfer() {
    var partition = cluster.largest().partition();
    return new JobSpec.Transfer(partition.partitionId(), cluster.nodeOf(partition, false));
  }

  /** It finds the split in the log, and itself among those that the child began with. */
  @Soak
  @Test
  @Order(5)
  void aChildThatWasMovedAwayFromADeadNodeDoesNotStay() {
    var target = cluster.largest();
    var nodeId = Moves.toFreeNode(cluster.image(), target.partition()).from();
    var away = cluster.process(nodeId);
    away.kill();
    long child = ((JobSpec.Split) cluster.client.run(target.split())).childId();
    var move =
        Moves.toFreeNode(cluster.image(), Objects.requireNonNull(cluster.image().partition(child)));
    assertEquals(nodeId, move.from());
    cluster.client.run(move);
    long split = cluster.applied(cluster.nodeOf(target.partition(), true), target.id());
    away.start();
    cluster.client.await(
        "it has met the split", () -> cluster.applied(nodeId, target.id()) >= split);
    cluster.client.await("no child stays", () -> Moves.left(cluster.admin(), move));
    cluster.assertWhole();
  }

  @Soak
  @Test
  @Order(Integer.MAX_VALUE)
  void theControlPlaneDiesAndAllReplicasAreEqual() {
    for (int i = 0; i < 3; i++) {
      var leader = cluster.controlPlaneLeader();
      long jobId = cluster.admin().submit(cluster.largest().split()).jobId();
      LockSupport.parkNanos(Duration.ofMillis(40L * i).toNanos()); // so long the job has run
      leader.kill();
      LockSupport.parkNanos(AWAY.toNanos());
      leader.start();
      cluster.client.awaitDone(jobId);
    }
    cluster.assertWhole();
    cluster.client.assertReplicasEqual();
  }
}
