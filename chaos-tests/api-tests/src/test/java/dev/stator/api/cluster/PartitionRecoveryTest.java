package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operate/recovery/partition.md with real processes. */
@Slow
class PartitionRecoveryTest {
  private static final String TABLE = "Items";

  @TempDir Path directory;

  @Soak
  @Test
  void twoNodesLoseTheirDisksUnderWritesAndReturnEmpty() throws Exception {
    try (var fixture =
        new RecoveryFixture(new ClusterSpec(1, 3, 1, directory.resolve("cluster")))) {
      var cluster = fixture.processes;
      var client = fixture.client;
      fixture.createTable(TABLE);
      client.run(fixture.split(TABLE, 2));
      var kept = new HashSet<>(fixture.put(TABLE, "large", 12, 350_000));
      assertTrue(
          client
              .command(1, "cluster", "recover", "1", "--accept-data-loss")
              .contains("needs no recovery"));

      var acknowledged = new ConcurrentLinkedQueue<String>();
      var writer = Thread.ofVirtual().start(() -> write(fixture, acknowledged));
      Await.until("writes", () -> acknowledged.size() >= 100);
      kept.addAll(List.copyOf(acknowledged));
      fixture.awaitApplied("n1");
      var split = fixture.admin().submit(fixture.split(TABLE, 3));
      var lost = List.of(cluster.process("n2"), cluster.process("n3"));
      lost.forEach(ServerProcess::kill);
      writer.interrupt();
      for (var node : lost) {
        Files.move(node.dataFolder(), directory.resolve("lost-" + node.name()));
        node.start();
      }
      fixture.awaitRecoverable("");

      assertTrue(
          client.command(1, "cluster", "status").contains("docs/operate/recovery/partition.md"));
      String plan = client.command(1, "cluster", "recover", "--all");
      assertTrue(plan.contains("Items/ByGroup") && plan.contains("needs confirmation"), plan);
      assertEquals(List.of(), PartitionRecovery.all(fixture.admin().image().propertySet()));

      // The command, the control plane and the survivor are killed once the recovery is recorded.
      try (var command =
          TestProcess.start(client.stator("cluster", "recover", "--all", "--accept-data-loss"))) {
        command.awaitOutput("is recorded");
        var restarted = List.of(cluster.process("c1"), cluster.process("n1"));
        restarted.forEach(ServerProcess::kill);
        command.kill();
        restarted.forEach(ServerProcess::start);
      }
      fixture.awaitThreeReplicas();
      client.awaitDone(split.jobId());
      client.command(0, "cluster", "recover", "--all");

      assertTrue(fixture.ids(TABLE).containsAll(kept));
      var written = fixture.put(TABLE, "new", 20, 10);
      Await.until(
          "the index has the new items", () -> fixture.indexedIds(TABLE).containsAll(written));
      assertTrue(new CheckpointingReader(fixture, TABLE).read().containsAll(fixture.ids(TABLE)));
      client.command(0, "cluster", "verify");
      client.command(0, "cluster", "status");

      cluster.process("n1").kill();
      assertTrue(fixture.ids(TABLE).containsAll(kept));
    }
  }

  @Test
  void aLaggingEncryptedSurvivorIsRecoveredAndTheLostNodesReturnTogether() {
    var spec =
        new ClusterSpec(1, 3, 1, directory.resolve("cluster"))
            .withSecurity(SecurityChoice.GENERATED);
    try (var fixture = new RecoveryFixture(spec)) {
      var cluster = fixture.processes;
      var client = fixture.client;
      fixture.createTable(TABLE);
      var expected = new HashSet<>(fixture.put(TABLE, "kept", 10, 10));
      fixture.awaitApplied("n1");

      // The survivor misses writes, a table and a split. The index and a consumer see the writes.
      cluster.process("n1").kill();
      var lostItems = fixture.put(TABLE, "lost", 60, 10);
      fixture.createTable("Missed");
      client.run(fixture.split("Missed", 2));
      var reader = new CheckpointingReader(fixture, TABLE);
      assertTrue(reader.read().containsAll(lostItems));
      Await.until("the index has them", () -> fixture.indexedIds(TABLE).containsAll(lostItems));
      var lost = List.of(cluster.process("n2"), cluster.process("n3"));
      lost.forEach(ServerProcess::kill);
      cluster.process("n1").start();
      fixture.awaitRecoverable("");

      String output =
          client.command(
              0, "cluster", "recover", "--all", "--accept-data-loss", "--json", "--timeout=40");
      assertTrue(
          output.contains("has not applied the split") && output.contains("\"recovered\" : true"),
          output);
      assertEquals(expected, fixture.ids(TABLE));
      var written = fixture.put(TABLE, "new", 10, 10);
      expected.addAll(written);
      assertEquals(Set.copyOf(written), reader.read());
      Await.until(
          "the index has the new items", () -> fixture.indexedIds(TABLE).containsAll(written));
      assertEquals(Set.copyOf(fixture.put("Missed", "new", 10, 10)), fixture.ids("Missed"));

      // Without the control plane, only the survivor can tell the old majority that it is
      // abandoned.
      cluster.process("c1").kill();
      lost.forEach(ServerProcess::start);
      lost.forEach(node -> awaitNeverOpened(fixture, node.name()));
      assertEquals(expected, fixture.ids(TABLE));

      cluster.process("c1").start();
      fixture.awaitThreeReplicas();
      client.command(0, "cluster", "verify");
      cluster.process("n1").kill();
      assertEquals(expected, fixture.ids(TABLE));
    }
  }

  private static void write(RecoveryFixture fixture, Queue<String> acknowledged) {
    for (int n = 0; !Thread.currentThread().isInterrupted(); n++) {
      if (fixture.client.attempt("PutItem", RecoveryFixture.item(TABLE, "small" + n, 10)).ok()) {
        acknowledged.add("small" + n);
      }
    }
  }

  private static void awaitNeverOpened(RecoveryFixture fixture, String nodeId) {
    Await.until(
        nodeId + " reports its replicas",
        () -> {
          var report = fixture.admin().snapshot().reports().get(nodeId);
          if (report == null || report.replicas().isEmpty()) {
            return false;
          }
          for (var replica : report.replicas()) {
            assertEquals(ReplicaReport.NOT_OPEN, replica.role(), replica.toString());
            assertEquals(-1, replica.appliedIndex(), replica.toString());
            assertTrue(replica.fault().contains("abandoned"), replica.toString());
          }
          return true;
        });
  }
}
