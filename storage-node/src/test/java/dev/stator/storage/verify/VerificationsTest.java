package dev.stator.storage.verify;

import static dev.stator.storage.fixture.Commands.command;
import static dev.stator.storage.fixture.Commands.putRandom;
import static dev.stator.storage.fixture.Commands.setTable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.StoreResources;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passes over real stores, with a verification thread that the test runs step by step. */
@NullMarked
class VerificationsTest {
  private static final int ROW_BYTES = 300_000;
  private static final int ROWS_OF_TWO_STEPS = (int) (Verifications.STEP_BYTES / ROW_BYTES) + 10;

  private final StoreResources resources = StoreResources.open(64 << 20, 48 << 20);
  private final Queue<Runnable> steps = new ArrayDeque<>();
  private final AtomicLong nanos = new AtomicLong();
  private final List<Replica> replicas = new ArrayList<>();
  @TempDir Path root;

  @SuppressWarnings("NullAway.Init")
  VerificationsTest() {}

  private record Replica(TestReplica replica, Verifications passes) {
    void verify(long id) {
      passes.start(id, id, replica.store(), TestReplica.EVERYTHING);
    }

    /** The property is summed over two column families, which both report the store's count. */
    long snapshots() {
      return replica.store().property("rocksdb.num-snapshots") / 2;
    }
  }

  @AfterEach
  void close() {
    for (var each : replicas) {
      each.passes.cancelAll();
      each.replica.close();
      assertEquals(List.of(), each.replica.faults);
    }
    resources.close();
  }

  @Test
  void aSmallReplicaFinishesBeforeALargeOneThatStartedFirst() throws IOException {
    var large = replica(ROWS_OF_TWO_STEPS);
    var small = replica(1);
    large.verify(1);
    small.verify(1);
    steps.remove().run();
    steps.remove().run();
    assertNotNull(small.passes.result(1));
    assertTrue(large.passes.poll(1) > 0);
    runAll();
    assertNotNull(large.passes.result(1));
    assertEquals(0, large.snapshots());
  }

  @Test
  void theDigestDoesNotDependOnTheStepSize() throws IOException {
    var store = replica(5).replica.store();
    try (var whole = new DigestPass(store.view(), TestReplica.EVERYTHING);
        var rowByRow = new DigestPass(store.view(), TestReplica.EVERYTHING)) {
      assertTrue(whole.step(Long.MAX_VALUE));
      long calls = 1;
      while (!rowByRow.step(1)) {
        calls++;
      }
      assertTrue(calls >= whole.rows() && whole.rows() > 5);
      assertEquals(whole.rows(), rowByRow.rows());
      assertEquals(whole.digest(), rowByRow.digest());
    }
  }

  @Test
  void retriesPinNoMoreSnapshotsAndLeaveAPolledPassAlone() throws IOException {
    var replica = replica(1);
    replica.verify(1);
    assertEquals(0, replica.passes.poll(1));
    for (long id = 2; id <= 20; id++) {
      replica.verify(id);
    }
    assertEquals(Verifications.PASSES_MAX, replica.snapshots());
    assertEquals(0, replica.passes.poll(20));
    replica.verify(21);
    assertEquals(-1, replica.passes.poll(21), "both passes are being polled");
    runAll();
    assertNotNull(replica.passes.result(1));
    assertNull(replica.passes.result(19));
    assertNotNull(replica.passes.result(20));
    assertEquals(0, replica.snapshots());
  }

  @Test
  void aPassThatNobodyPollsIsCancelled() throws IOException {
    var replica = replica(1);
    replica.verify(1);
    replica.verify(2);
    nanos.addAndGet(Verifications.POLL_TIMEOUT.toNanos());
    assertEquals(0, replica.passes.poll(2));
    runAll();
    assertNull(replica.passes.result(1));
    assertNotNull(replica.passes.result(2));
    assertEquals(0, replica.snapshots());
  }

  @Test
  void aScrubReadsRowsAndFilesInThrottledStepsAndDelaysNoOtherPass() throws IOException {
    var replica = replica(10);
    replica.replica.current().flush();
    var scrubSteps = new ArrayDeque<Runnable>();
    var throttled = new LongSummaryStatistics();
    replica.passes.scrubWith(scrubSteps::add, throttled);
    for (long id : new long[] {-1, -2, 1, 2}) {
      replica.verify(id);
      assertEquals(0, replica.passes.poll(id));
    }
    assertEquals(-1, replica.passes.poll(-1), "a new scrub replaces the last");
    runAll();
    assertNotNull(replica.passes.result(2));
    assertEquals(0, throttled.getCount());

    while (!scrubSteps.isEmpty()) {
      scrubSteps.remove().run();
    }
    assertNotNull(replica.passes.result(-2));
    assertTrue(throttled.getSum() >= 2 * 10 * ROW_BYTES, throttled.toString());
    assertTrue(throttled.getMax() < Verifications.SCRUB_STEP_BYTES + 2 * ROW_BYTES);
  }

  private void runAll() {
    while (!steps.isEmpty()) {
      steps.remove().run();
    }
  }

  private Replica replica(int rows) throws IOException {
    var replica = TestReplica.make(root.resolve("r" + replicas.size()), resources);
    replicas.add(
        new Replica(replica, new Verifications(steps::add, replica.faults::add, nanos::get)));
    replica.apply(setTable());
    var random = new Random(Seeds.get());
    for (int i = 0; i < rows; i++) {
      replica.apply(command(putRandom("k" + i, ROW_BYTES, random)));
    }
    return replicas.getLast();
  }
}
