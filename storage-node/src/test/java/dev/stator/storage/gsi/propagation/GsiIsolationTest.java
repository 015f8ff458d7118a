package dev.stator.storage.gsi.propagation;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static dev.stator.storage.fixture.Commands.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.fault.ActiveFault;
import dev.stator.model.fault.ApiFault;
import dev.stator.model.fault.LabMode;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.Outcome;
import dev.stator.proto.fault.ApiFaultCodec;
import dev.stator.proto.fault.StoredFaults;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeClient.Shipment;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.GsiProgress;
import dev.stator.storage.gsi.GsiQueue;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.serving.LagBackpressure;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.store.StoreResources;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import io.prometheus.client.Histogram;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a table whose index is unavailable does not delay another table of its partition. */
@NullMarked
class GsiIsolationTest {
  private static final int OTHER_INDEX = 0x03800000;
  private static final long HEALTHY_PARTITION = 8;
  private static final long FAILING_PARTITION = 9;
  private static final StoredRange HEALTHY =
      new StoredRange(GlobalSongs.ROWS.start(), Keyspace.tableStart(GlobalSongs.BY_YEAR), 1);
  private static final StoredRange FAILING =
      new StoredRange(Keyspace.tableStart(GlobalSongs.BY_YEAR), null, 1);

  /** One of its indexes shares the healthy partition with the other table's. */
  private static final TableSchema STALLED = GlobalSongs.table(1);

  private static final TableSchema OTHER = otherTable();

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private final GlobalSongs songs = new GlobalSongs(new Random(Seeds.get()));
  private final MemoryAccount memory = new MemoryAccount(64 << 20);
  private final CompletableFuture<Void> repaired = new CompletableFuture<>();
  private volatile boolean hangs;
  private volatile ClusterProperties properties = ClusterProperties.EMPTY;
  private TestReplica items;
  private TestReplica healthy;
  private TestReplica failing;
  private TestLog log;
  private Partition partition;
  private GsiPropagator propagator;

  @SuppressWarnings("NullAway.Init")
  GsiIsolationTest() {}

  private static TableSchema otherTable() {
    var index =
        IndexSchema.global(
            "byGenre",
            OTHER_INDEX,
            List.of(new KeyAttribute("genre", KeyType.S)),
            1,
            IndexProjection.ALL);
    return new TableSchema(
        0x02800000,
        1,
        "Other",
        new KeyAttribute("p", KeyType.S),
        null,
        1,
        Derived.of(List.of(index)));
  }

  @BeforeEach
  void open() throws Exception {
    items = TestReplica.make(root.resolve("items"), resources, GlobalSongs.ITEMS);
    healthy = TestReplica.make(root.resolve("healthy"), resources, HEALTHY);
    failing = TestReplica.make(root.resolve("failing"), resources, FAILING);
    for (var replica : List.of(items, healthy, failing)) {
      replica.apply(command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST)));
      replica.apply(
          command(new LogCommand.SetTable(STALLED)), command(new LogCommand.SetTable(OTHER)));
    }
    log = new TestLog(items);
    partition =
        Features.STANDARD.partition(
            TestReplica.ID,
            log,
            items.current(),
            CallResources.on(Runnable::run, new MemoryAccount(64 << 20)),
            _ -> null);
    startPropagator();
  }

  private void startPropagator() {
    propagator =
        new GsiPropagator(
            new OpenReplica(partition, items.current(), items.folder()),
            new GsiLeaderTransport("n1", this::map, this::arrive, (_, _) -> null, (_, _) -> {}),
            new GsiBatchMemory(memory),
            Histogram.build("lag", "lag").create().labels(),
            BackgroundPacer.idle(),
            GsiLimits.STANDARD);
    progress().onChange(propagator::wake);
  }

  private void stopPropagator() {
    propagator.close();
    Await.until("the propagator's end", propagator::isIdle);
  }

  @AfterEach
  void close() {
    repaired.complete(null);
    stopPropagator();
    synchronized (this) {
      List.of(items, healthy, failing).forEach(TestReplica::close);
    }
    resources.close();
  }

  private ClusterImage map() {
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    Map.of(HEALTHY_PARTITION, HEALTHY, FAILING_PARTITION, FAILING)
        .forEach((id, range) ->
            partitions.put(
                range.start(),
                new PartitionRecord(id, range.start(), range.end(), 1, List.of("n1"), "n1", true)));
    var current = properties; // Each value that a test sets has a different size.
    return new ClusterImage("c", 1 + current.values().size(), Map.of(), partitions, Map.of())
        .withProperties(current);
  }

  private Shipment arrive(long partitionId, Bytes command) {
    if (partitionId == FAILING_PARTITION && !repaired.isDone()) {
      if (hangs) {
        repaired.join();
      }
      return new Shipment(new OrderResult.Unreachable("down"));
    }
    synchronized (this) {
      var outcome =
          (partitionId == FAILING_PARTITION ? failing : healthy).applyOne(command.buffer());
      return new Shipment(
          outcome instanceof Outcome.Done
              ? new OrderResult.Done()
              : new OrderResult.Refused("late"));
    }
  }

  private GsiProgress progress() {
    return GsiFeature.progress(items.current());
  }

  private Bytes someWrite(TableSchema table) {
    var command = songs.someWrite(table);
    byte[] bytes = new byte[command.remaining()];
    command.get(bytes);
    return Bytes.wrap(bytes);
  }

  private void writeBoth(int times) {
    for (int i = 0; i < times; i++) {
      log.propose(ANY_TERM, someWrite(STALLED).toArray()).join();
      log.propose(ANY_TERM, someWrite(OTHER).toArray()).join();
    }
  }

  private CompletableFuture<Void> awaitPropagated(TableSchema table) {
    return progress().awaitPropagated(Keyspace.tableRanges(table).getFirst(), Long.MAX_VALUE);
  }

  private void assertOnlyOtherIsPropagated() {
    Await.until(
        "the other table's index", () -> awaitPropagated(OTHER).state() == Future.State.SUCCESS);
    assertEquals(GlobalSongs.projection(items, OTHER), GlobalSongs.held(healthy, OTHER));
    assertFalse(awaitPropagated(STALLED).isDone());
    assertFalse(propagator.hasPropagated(STALLED.tableId(), items.nextIndex()));
  }

  private void repairAndAssertAllIsPropagated() {
    repaired.complete(null);
    Await.until(
        "the stalled index", () -> awaitPropagated(STALLED).state() == Future.State.SUCCESS);
    assertStalledIndexesMatch();
    writeBoth(50);
    Await.until(
        "empty queues",
        () -> {
          propagator.poll();
          return new GsiQueue(items.store()).isEmpty() && !progress().hasDeferred();
        });
    assertStalledIndexesMatch();
    assertEquals(GlobalSongs.projection(items, OTHER), GlobalSongs.held(healthy, OTHER));
  }

  private void assertStalledIndexesMatch() {
    var held = GlobalSongs.held(healthy, STALLED);
    held.putAll(GlobalSongs.held(failing, STALLED));
    assertEquals(GlobalSongs.projection(items, STALLED), held);
  }

  @Test
  void onlyTheStalledTableLagsAndIsThrottled() {
    writeBoth(600);
    assertOnlyOtherIsPropagated();
    items.nowMillis += 2 * LagBackpressure.LAG_MAX_MILLIS;
    Await.until(
        "the lag", () -> progress().lagMillis(STALLED.tableId()) > LagBackpressure.LAG_MAX_MILLIS);
    assertEquals(
        List.of(List.of("table Songs")),
        GsiScheduler.findings(items.current()).stream().map(Finding::subjects).toList());
    assertEquals(new StorageReply.Overloaded("", OverloadCause.INDEX_LAG), write(STALLED));
    assertInstanceOf(StorageReply.Written.class, write(OTHER));
    repairAndAssertAllIsPropagated();
    assertEquals(List.of(), GsiScheduler.findings(items.current()));
  }

  @Test
  void anIndexDelayHoldsOnlyItsTableAndCausesNoBackpressure() {
    repaired.complete(null);
    var fault = ApiFault.parse(Map.of("kind", "index-delay", "table", "Songs", "delay", "1m"));
    var active = new ActiveFault(fault, items.nowMillis + fault.duration().toMillis());
    properties =
        properties
            .with(LabMode.KEY, "true")
            .with(StoredFaults.KEY, ApiFaultCodec.encode(List.of(active)));
    writeBoth(600);
    assertOnlyOtherIsPropagated();

    stopPropagator();
    items.nowMillis += 2 * LagBackpressure.LAG_MAX_MILLIS;
    log.term(2);
    items.term = 2;
    startPropagator();
    writeBoth(1);
    propagator.poll();
    assertOnlyOtherIsPropagated();
    Await.until(
        "no lag", () -> !LagBackpressure.delaysWrites(progress().lagMillis(STALLED.tableId())));
    assertInstanceOf(StorageReply.Written.class, write(STALLED));
    assertEquals(Map.of(), GlobalSongs.held(healthy, STALLED));

    items.nowMillis += fault.delay().toMillis();
    Await.until(
        "the delayed index", () -> awaitPropagated(STALLED).state() == Future.State.SUCCESS);
    assertStalledIndexesMatch();

    writeBoth(50);
    properties = properties.with(LabMode.KEY, null);
    repairAndAssertAllIsPropagated();
  }

  private StorageReply write(TableSchema table) {
    return partition.call(new StorageCall.Write(TestReplica.ID, someWrite(table))).join();
  }

  @Test
  void aTargetThatNeverRepliesDoesNotBlockTheOtherTable() {
    hangs = true;
    writeBoth(50);
    assertOnlyOtherIsPropagated();
    repairAndAssertAllIsPropagated();
  }

  @Test
  void aNewLeaderContinuesWithTheDeferredChanges() {
    writeBoth(50);
    assertOnlyOtherIsPropagated();
    stopPropagator();
    log.term(2);
    items.term = 2;
    startPropagator();
    writeBoth(1);
    propagator.poll();
    assertOnlyOtherIsPropagated();
    repairAndAssertAllIsPropagated();
  }
}
