package dev.stator.chaos.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node is away while a partition of its is split, and comes back: with its disk, to a log that
 * still holds the split or to one that does not, or with an empty disk. In the end every replica is
 * where it belongs, all are equal, and every acknowledged write is there.
 */
@NullMarked
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(300)
@Soak
@Isolated("its servers must answer clients with short timeouts")
class ReturningNodeTest {
  /** Behind so many entries, short logs have been purged. */
  private static final int ENTRIES_FORGOTTEN = 250;

  private final CrashCluster cluster = new CrashCluster("short-log");

  @AfterAll
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaThatWasAwayEndsWithBothHalves(boolean purged) throws IOException {
    var target = cluster.largest();
    var nodeId = cluster.nodeOf(target.partition(), false);
    var away = cluster.process(nodeId);
    away.kill();
    long child = split(target);
    if (purged) {
      purgeLogs(target.partition(), nodeId);
    } else {
      cluster.awaitWrites();
    }
    long before = Files.size(away.logFile());
    away.start();
    cluster.assertWhole();
    cluster.client.assertReplicasEqual();
    assertEquals(purged, fetched(away, before, target.id()));
    assertEquals(purged, fetched(away, before, child));
  }

  private long split(CrashCluster.Target target) {
    return ((JobSpec.Split) cluster.client.run(target.split())).childId();
  }

  /** A log is purged by the segment, and a new leader begins one. */
  private void purgeLogs(PartitionRecord partition, String away) {
    long id = partition.partitionId();
    var leader = cluster.nodeOf(partition, true);
    var heir =
        partition.replicas().stream()
            .filter(node -> !List.of(leader, away).contains(node))
            .findFirst()
            .orElseThrow();
    cluster.client.run(new JobSpec.Transfer(id, heir));
    long enough = cluster.applied(heir, id) + ENTRIES_FORGOTTEN;
    cluster.client.await("logs are purged", () -> cluster.applied(heir, id) > enough);
  }

  /** Whether it was given a copy of a partition since its log was so long. */
  private static boolean fetched(ServerProcess node, long before, long partitionId)
      throws IOException {
    var log = Files.readAllBytes(node.logFile());
    return new String(log, (int) before, (int) (log.length - before), UTF_8)
        .contains("fetched partition " + partitionId + " from ");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatLosesItsDiskInASplitIsGivenBothHalves(boolean leader) throws IOException {
    var target = cluster.largest();
    var formerId = cluster.nodeOf(target.partition(), leader);
    var lost = cluster.process(formerId);
    long jobId = cluster.kill(Failpoint.SPLIT_WRITTEN, List.of(lost), target.split());
    Files.move(lost.dataFolder(), lost.dataFolder().resolveSibling("lost-" + formerId));
    lost.start();
    cluster.client.awaitDone(jobId);
    cluster.client.await(
        "another has its place everywhere",
        () ->
            cluster.image().partitions().values().stream()
                .noneMatch(partition -> partition.replicas().contains(formerId)));
    cluster.assertWhole();
    cluster.client.assertReplicasEqual();
  }
}
