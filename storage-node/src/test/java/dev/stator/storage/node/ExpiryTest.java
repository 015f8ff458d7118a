package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.table.Derived;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.health.ClockGuard;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.ttl.TtlSweeper;
import dev.stator.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Items expire when they are due, under any leader and on both sides of a split. */
@NullMarked
class ExpiryTest extends StorageNodesFixture {
  private static final int ITEMS = 120;
  private static final long CHILD = 2;
  private static final String LAG = "stator_partition_expiry_lag_seconds";

  @Test
  void theLagGrowsWhileSweepsFail() {
    createPartition();
    String id = leader();
    var failing = new AtomicBoolean(true);
    LongSupplier wallClock =
        () -> {
          if (failing.get()) {
            throw new IllegalStateException("injected defect");
          }
          return System.currentTimeMillis();
        };
    var node = context(id, wallClock);
    try (var sweeper = new TtlSweeper(node)) {
      sweeper.start();
      Await.until("the lag grows", () -> lagSeconds(sweeper, node) > 0);
      failing.set(false);
      Await.until("the lag is reset", () -> lagSeconds(sweeper, node) == 0);
    }
    String[] labels = {"node", "partition"};
    Await.until(
        "the node's own sweeper has no lag",
        () -> metrics.get(id).getSampleValue(LAG, labels, new String[] {id, "1"}) == 0);
  }

  private NodeContext context(String id, LongSupplier wallClock) {
    var replicas = ((StorageNodeProcess) nodes.get(id)).serving().replicas();
    var clock =
        new ClockGuard(wallClock, System::nanoTime, RetentionClock.inMemory(System::nanoTime));
    var interval = Duration.ofMillis(200);
    return new NodeContext(
        id,
        replicas,
        null,
        null,
        null,
        null,
        clock,
        null,
        null,
        null,
        interval,
        null,
        null,
        null,
        BackgroundPacer.idle());
  }

  private static double lagSeconds(TtlSweeper sweeper, NodeContext node) {
    var scrape = new ReplicaMetrics(node.nodeId(), node.replicas());
    sweeper.collectMetrics(scrape);
    return scrape.samples().stream()
        .filter(family -> family.name.equals(LAG))
        .findAny()
        .orElseThrow()
        .samples
        .getFirst()
        .value;
  }

  @Test
  void aReplacedClusterKeepsExpiredItems() {
    createPartition();
    var replaced = ClusterProperties.EMPTY.with(ReplacedProperty.KEY, ReplacedProperty.VALUE);
    publish(replaced);
    String id = leader();
    var replicas = ((StorageNodeProcess) nodes.get(id)).serving().replicas();
    Await.until("the leader has the map", () -> ReplacedProperty.isSet(replicas.map()));
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(Commands.TABLE)));
    var expiring = Commands.TABLE.changed(new Derived(List.of(), null, "n"));
    put("expired", System.currentTimeMillis() / 1_000 - 600);
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(expiring)));

    // Only sweeps read this clock, each a few times.
    var readings = new AtomicInteger();
    LongSupplier wallClock =
        () -> {
          readings.incrementAndGet();
          return System.currentTimeMillis();
        };
    try (var sweeper = new TtlSweeper(context(id, wallClock))) {
      sweeper.start();
      Await.until("several sweeps have run", () -> readings.get() > 20);
    }
    assertEquals(1, count(1, Bytes.EMPTY).items());

    publish(ClusterProperties.EMPTY);
    Await.until("the item is deleted", () -> count(1, Bytes.EMPTY).items() == 0);
  }

  @Test
  void itemsGoThoughTheLeaderDoesAndThePartitionSplits() throws Exception {
    createPartition();
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(Commands.TABLE)));
    long now = System.currentTimeMillis() / 1_000;
    for (int i = 0; i < ITEMS; i++) {
      put("k" + i, i % 2 == 0 ? now - 60 - i : now + 600 + i);
    }
    var expiring = Commands.TABLE.changed(new Derived(List.of(), null, "n"));
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(expiring)));
    String first = leader();
    stopNode(first);
    await(() -> count(1, Bytes.EMPTY).items() == ITEMS / 2 ? true : null);
    startNode(first.substring(1).toUpperCase(Locale.ROOT));
    assertVerifiedEqual(1, 11, 3);

    long soon = System.currentTimeMillis() / 1_000 + 3;
    for (int i = 0; i < ITEMS; i += 2) {
      put("k" + i, soon + i % 4);
    }
    var at = split(1, 1, Bytes.EMPTY, CHILD);
    for (int i = 1; i < ITEMS; i += 2) {
      boolean right = Commands.row(Commands.TABLE, "k" + i).compareTo(at) >= 0;
      assertEquals(Commands.item("k" + i, now + 600 + i), get(right ? CHILD : 1, "k" + i));
    }
    await(
        () -> count(1, Bytes.EMPTY).items() + count(CHILD, at).items() == ITEMS / 2 ? true : null);
    assertVerifiedEqual(1, 21, 3);
    assertVerifiedEqual(CHILD, 22, 3);
  }
}
