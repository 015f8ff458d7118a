package dev.stator.deploy.damage;

import static dev.stator.deploy.damage.DamageCluster.MEMBERS;
import static dev.stator.deploy.damage.DamageCluster.NODES;
import static dev.stator.deploy.damage.DamageCluster.ROUTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.JobSpec;
import dev.stator.runtime.file.DataFiles;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import dev.stator.testing.ExtendedInSoak;
import dev.stator.testing.FileDamage;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages every kind of file that real data directories contain. No acknowledged write may be lost,
 * and the cluster must return to full health by itself.
 *
 * <p>Each round damages server B. If C lags, only A and B have the latest writes, and B and C get
 * the chance to elect a leader before A returns. One round has a case for each {@link
 * StoredFile#unit}. The integration tier takes one kind of damage for each kind of file, and the
 * soak tier takes all.
 */
@Slow
@ExtendedInSoak
class DamagedFilesTest {
  private interface Damage {
    /** Returns whether another round is needed. */
    boolean apply() throws IOException;
  }

  @TempDir Path root;
  private final Closing closing = new Closing();
  private final DamageMatrix matrix = new DamageMatrix(Tier.choose(1, FileDamage.values().length));
  private DamageCluster cluster;
  private AcknowledgedWrites writes;

  @AfterEach
  void close() {
    closing.close();
  }

  @Test
  void nodeFilesWhileAReplicaLags() throws IOException {
    damageNodeFiles(/* lagging= */ true);
  }

  @Soak
  @Test
  void nodeFiles() throws IOException {
    damageNodeFiles(/* lagging= */ false);
  }

  @Test
  void memberFilesWhileAMemberLags() throws IOException {
    damageMemberFiles(/* lagging= */ true);
  }

  @Soak
  @Test
  void memberFiles() throws IOException {
    damageMemberFiles(/* lagging= */ false);
  }

  /** StoreDamageTest shows that all other damage to a base is detected in the same way. */
  @Soak
  @Test
  void theBaseOfASplit() throws IOException {
    start(1);
    writes.addItems();
    var node = cluster.directory("node-b");
    // The node cannot list the child, and so keeps the base.
    var obstacle = Files.createDirectory(node.resolve("catalog.new"));
    cluster.admin.submit(new JobSpec.Split(1, null, 0));
    var base = node.resolve("partitions/1/bases/2");
    Await.until(
        "the node tries to start the child", () -> Files.exists(node.resolve("partitions/2")));
    cluster.stop(List.of("node-b"));
    Files.delete(obstacle);
    var manifest = base.resolve(Files.readString(base.resolve("CURRENT")).strip());
    FileDamage.TRUNCATE.applyAt(manifest, (int) Files.size(manifest) - 1);
    Await.until("the split is done", () -> cluster.admin.image().partitions().size() == 2);
    cluster.awaitHealthy();
    writes.assertItemsRemain();
  }

  private void start(int partitions) throws IOException {
    cluster = closing.add(new DamageCluster(root, partitions));
    cluster.awaitHealthy();
    writes = closing.add(new AcknowledgedWrites(cluster));
    cluster.awaitHealthy();
  }

  private void damageNodeFiles(boolean lagging) throws IOException {
    start(Tier.choose(8, 16));
    // This also rebuilds the replicas from snapshots, which adds more kinds of files.
    nodeRounds(lagging, () -> deleteRaftDirectory("node-b"));
    nodeRounds(
        lagging,
        () -> {
          var files = StoredFile.walk("node", cluster.directory("node-b"), cluster);
          files.addAll(StoredFile.walk(ROUTER, cluster.directory(ROUTER), cluster));
          return matrix.damageNext(files);
        });
    matrix.assertCovered(
        "node partitions/N/CURRENT.copy",
        "node partitions/N/log-key.copy",
        "node raft/log/ID/current/log_inprogress_N",
        "router map.copy");
  }

  private void damageMemberFiles(boolean lagging) throws IOException {
    start(1);
    cluster.stop(List.of("member-b")); // writes its metadata file
    cluster.awaitHealthy();
    memberRounds(
        lagging,
        () -> matrix.damageNext(StoredFile.walk("member", cluster.directory("member-b"), cluster)));
    memberRounds(lagging, () -> deleteRaftDirectory("member-b"));
    matrix.assertCovered("member metadata.copy", "member raft/log/ID/current/log_N-N");
  }

  private boolean deleteRaftDirectory(String server) throws IOException {
    DurableFile.delete(cluster.directory(server).resolve("raft"));
    return false;
  }

  private void nodeRounds(boolean lagging, Damage damage) throws IOException {
    for (boolean more = true; more; ) {
      if (lagging) {
        cluster.stop(List.of("node-c"));
      }
      writes.addItems();
      // The members restart too, because a leader pauses between two rebuilds of a replica.
      crash("node-b", Stream.of(NODES, MEMBERS, List.of(ROUTER)).flatMap(List::stream).toList());
      more = damage.apply();
      cluster.start(MEMBERS);
      if (lagging) {
        cluster.start(List.of("node-b", "node-c"));
        Await.until("each partition has a leader or waits for A", this::partitionsLeadOrWait);
      }
      cluster.awaitHealthy();
      writes.assertItemsRemain();
      assertRepaired("node-b");
      assertRepaired(ROUTER);
    }
  }

  private void memberRounds(boolean lagging, Damage damage) throws IOException {
    for (boolean more = true; more; ) {
      if (lagging) {
        cluster.stop(List.of("member-c"));
      }
      String tag = writes.changeMetadata();
      crash("member-b", MEMBERS);
      more = damage.apply();
      if (lagging) {
        cluster.start(List.of("member-b", "member-c"));
        Await.until("the members have a leader or wait for A", this::membersLeadOrWait);
      }
      cluster.awaitHealthy();
      // The router would answer from its cached map.
      String definition =
          cluster.member("member-b").image().tables().values().iterator().next().definition();
      assertTrue(definition.contains(tag), definition);
      assertRepaired("member-b");
    }
  }

  private void crash(String victim, List<String> servers) throws IOException {
    var flushed = FlushedState.capture(cluster.directory(victim));
    cluster.stop(servers);
    flushed.restore();
  }

  private boolean partitionsLeadOrWait() {
    var registered = cluster.node("node-b").registered();
    if (!registered.isDone()) {
      return false;
    }
    var snapshot = cluster.admin.snapshot();
    var logs = cluster.directory("node-b").resolve("raft/log");
    return snapshot.image().partitions().values().stream()
        .allMatch(partition -> {
          long id = partition.partitionId();
          var replica = snapshot.replica(registered.join(), id);
          return snapshot.servingLeader(id) != null
              || (replica != null && !replica.alive())
              || isVoteRestricted(logs.resolve(cluster.groupOf(id)));
        });
  }

  private boolean membersLeadOrWait() throws IOException {
    try (var groups = Files.list(cluster.directory("member-b").resolve("raft/log"))) {
      // A member without a group has refused to open its log.
      return groups.allMatch(DamagedFilesTest::isVoteRestricted)
          || cluster.member("member-b").leads()
          || cluster.member("member-c").leads();
    }
  }

  private static boolean isVoteRestricted(Path group) {
    return Files.exists(group.resolve("discarded"));
  }

  /** A second repair must find nothing, because the server has made the first. */
  private void assertRepaired(String server) throws IOException {
    assertEquals(0, DataFiles.repair(cluster.directory(server), /* fsync= */ false), server);
  }
}
