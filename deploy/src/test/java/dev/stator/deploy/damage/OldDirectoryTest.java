package dev.stator.deploy.damage;

import static dev.stator.deploy.damage.DamageCluster.MEMBERS;
import static dev.stator.deploy.damage.DamageCluster.NODES;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.proto.wire.StoredDirectoryCounters;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * INV-9 for a server that starts from an old copy of its directory. Only A and B have the latest
 * writes, B is returned to its copy, and B and C get the chance to elect a leader before A returns.
 */
@Slow
class OldDirectoryTest {
  @TempDir Path root;
  private final Closing closing = new Closing();
  private DamageCluster cluster;
  private AcknowledgedWrites writes;

  @BeforeEach
  void start() throws IOException {
    cluster = closing.add(new DamageCluster(root, 1));
    cluster.awaitHealthy();
    writes = closing.add(new AcknowledgedWrites(cluster));
  }

  @AfterEach
  void close() {
    closing.close();
  }

  @Test
  void aNodeWaitsForTheIntactReplicas() throws IOException {
    takeCopy("node-b");
    cluster.admin.submit(new JobSpec.Split(1, Bytes.ofHex("10000000"), 0));
    Await.until("the split is done", () -> cluster.admin.image().partitions().size() == 2);
    cluster.awaitHealthy();
    awaitExchanges("node-b");
    cluster.stop(List.of("node-c"));
    writes.addItems();
    cluster.stop(MEMBERS); // the evidence outlives all of them
    cluster.stop(NODES);
    restoreCopy("node-b");

    cluster.start(MEMBERS);
    cluster.start(List.of("node-b"));
    Await.until("B registers", cluster.node("node-b").registered()::isDone);
    awaitExchanges("node-b");
    cluster.stop(List.of("node-b"));
    cluster.start(List.of("node-b", "node-c"));
    // B gets its replica of partition 2 from C.
    for (long id : List.of(1L, 2L)) {
      var group = cluster.directory("node-b").resolve("raft/log").resolve(cluster.groupOf(id));
      Await.until(
          "partition " + id + " has a leader or waits for A",
          () -> isVoteRestricted(group) || cluster.admin.snapshot().servingLeader(id) != null);
    }

    cluster.awaitHealthy();
    writes.assertItemsRemain();
    Await.until("B is repaired", () -> !isOutdated("node-b"));
    cluster.stop(List.of("node-a"));
    writes.addItems();
  }

  @Test
  void aMemberWaitsForTheIntactMember() throws IOException {
    awaitExchanges("member-b");
    takeCopy("member-b");
    awaitExchanges("member-b");
    cluster.stop(List.of("member-c"));
    String tag = writes.changeMetadata();
    cluster.stop(MEMBERS);
    restoreCopy("member-b");

    cluster.start(List.of("member-b", "member-c"));
    Await.until("the members have a leader or wait for A", this::membersLeadOrWait);

    cluster.awaitHealthy();
    String definition =
        cluster.member("member-b").image().tables().values().iterator().next().definition();
    assertTrue(definition.contains(tag), definition);
    awaitExchanges("member-c");
    assertFalse(isOutdated("member-c"));
    Await.until("B is repaired", () -> !isOutdated("member-b"));
  }

  private boolean membersLeadOrWait() throws IOException {
    try (var groups = Files.list(cluster.directory("member-b").resolve("raft/log"))) {
      return groups.anyMatch(OldDirectoryTest::isVoteRestricted)
          || cluster.member("member-b").leads()
          || cluster.member("member-c").leads();
    }
  }

  private static boolean isVoteRestricted(Path group) {
    return Files.exists(group.resolve("discarded"));
  }

  private boolean isOutdated(String server) throws IOException {
    return counters(server).getOutdated();
  }

  /** Waits until the server has raised its counters, and its peers have had their turn to save. */
  private void awaitExchanges(String server) {
    var versions = new HashSet<StoredDirectoryCounters>();
    Await.until(
        server + " saves its counters",
        () -> versions.add(counters(server)) && versions.size() > 3);
  }

  private StoredDirectoryCounters counters(String server) throws IOException {
    var file = cluster.directory(server).resolve("counters");
    return StoredDirectoryCounters.parseFrom(
        Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
  }

  private void takeCopy(String server) throws IOException {
    cluster.stop(List.of(server));
    var directory = cluster.directory(server);
    try (var paths = Files.walk(directory)) {
      for (var path : paths.toList()) {
        Files.copy(path, root.resolve("copy").resolve(directory.relativize(path)));
      }
    }
    cluster.awaitHealthy();
  }

  private void restoreCopy(String server) throws IOException {
    DurableFile.delete(cluster.directory(server));
    Files.move(root.resolve("copy"), cluster.directory(server));
  }
}
