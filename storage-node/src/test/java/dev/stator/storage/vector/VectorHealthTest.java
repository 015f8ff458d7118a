package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.cluster.TableRecord.Status;
import dev.stator.model.table.Derived;
import dev.stator.model.table.DistanceFunction;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which indexes a rollout waits for, and which ones the health checks report. */
@NullMarked
class VectorHealthTest {
  @TempDir Path root;

  private static boolean isAwaited(
      VectorNode node, TestReplica replica, Status status, boolean backfilling) {
    var indexes = List.of(node.definition.withBackfilling(backfilling));
    var schema = Commands.TABLE.changed(Derived.NOTHING.withVectorIndexes(indexes));
    var table = new TableRecord("a", "r", schema, status, 0, "uuid", "{}");
    var map =
        new ClusterImage(
            "test", 1, Map.of(), new TreeMap<>(), Map.of(ClusterCodec.tableKey(table), table));
    return VectorHealth.verifyingFor(replica.current(), map) != null;
  }

  @Test
  void onlyAnActiveIndexThatCanBeVerifiedIsAwaited() throws IOException {
    try (var node = new VectorNode(root, 2, DistanceFunction.EUCLIDEAN)) {
      var replica = node.replica();
      node.awaitIndexed(replica);
      assertFalse(isAwaited(node, replica, Status.ACTIVE, false));

      var backlog = VectorNode.index(replica).backlog();
      synchronized (backlog) { // The update thread cannot verify anything meanwhile.
        backlog.invalidate();
        assertTrue(isAwaited(node, replica, Status.ACTIVE, false));
        assertTrue(isAwaited(node, replica, Status.UPDATING, false));
        assertFalse(isAwaited(node, replica, Status.ACTIVE, true));
        assertFalse(isAwaited(node, replica, Status.CREATING, false));
        assertEquals(List.of(), VectorHealth.findings("n1", node.resources.indexes()));

        node.paused = true;
        assertFalse(isAwaited(node, replica, Status.ACTIVE, false));
        assertEquals(
            List.of("table " + node.table.name() + " on n1"),
            VectorHealth.findings("n1", node.resources.indexes()).getFirst().subjects());
      }
      node.paused = false;
      node.awaitIndexed(replica);
      assertFalse(isAwaited(node, replica, Status.ACTIVE, false));
    }
  }

  @Test
  void anIndexThatFailsAgainAfterEachRepairIsReported() throws IOException {
    try (var node = new VectorNode(root, 2, DistanceFunction.EUCLIDEAN)) {
      var replica = node.replica();
      node.awaitIndexed(replica);
      var index = VectorNode.index(replica);
      for (int i = 0; i < 3; i++) {
        assertEquals(List.of(), VectorHealth.findings("n1", node.resources.indexes()));
        index.failed(Objects.requireNonNull(index.files()), new IOException("File too large"));
        while (!index.backlog().unverified().isEmpty()) { // sooner than the background retry
          node.put("k", new float[] {i, 1}, Map.of());
          node.apply(replica);
          assertTrue(index.catchUp());
        }
      }
      var findings = VectorHealth.findings("n1", node.resources.indexes());
      assertEquals(1, findings.size());
      assertEquals(
          List.of("table " + node.table.name() + " on n1"), findings.getFirst().subjects());
    }
  }

  @Test
  void failuresAreForgottenAfterAnHourWithoutOne() {
    var minutes = new AtomicLong();
    var failures = new RecentFailures(() -> Duration.ofMinutes(minutes.get()).toNanos());
    for (int minute : new int[] {0, 59, 119, 178, 237}) {
      assertFalse(failures.areRepeated());
      minutes.set(minute);
      failures.add();
    }
    minutes.addAndGet(59);
    assertTrue(failures.areRepeated());
    minutes.incrementAndGet();
    assertFalse(failures.areRepeated());
  }

  @Test
  void oneFailedReadCountsEachMinute() {
    var seconds = new AtomicLong();
    var failures = new RecentFailures(() -> Duration.ofSeconds(seconds.get()).toNanos());
    assertTrue(failures.countsFailedRead());
    seconds.set(59);
    assertFalse(failures.countsFailedRead());
    seconds.set(60);
    assertTrue(failures.countsFailedRead());
  }

  @Test
  void aVerificationKeepsRestartingOnlyAfterFiveMinutesOfRestarts() {
    var minutes = new AtomicLong();
    var times = new VerificationTimes(() -> Duration.ofMinutes(minutes.get()).toNanos());
    for (minutes.set(20); minutes.get() < 25; minutes.incrementAndGet()) {
      times.restarted();
      assertFalse(times.keepsRestarting());
    }
    times.restarted();
    assertTrue(times.keepsRestarting());
    minutes.set(30);
    assertFalse(times.keepsRestarting());
    assertEquals(Duration.ofMinutes(30), times.elapsed());

    times.started();
    times.restarted();
    assertFalse(times.keepsRestarting());
    assertEquals(Duration.ZERO, times.elapsed());
  }
}
