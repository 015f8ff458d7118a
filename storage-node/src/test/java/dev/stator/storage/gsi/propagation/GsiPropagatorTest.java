package dev.stator.storage.gsi.propagation;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static dev.stator.storage.fixture.Commands.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.replication.Proposal;
import dev.stator.rpc.node.NodeClient.Shipment;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.GsiQueue;
import dev.stator.storage.gsi.GsiQueueKey;
import dev.stator.storage.planted.PlantedBug;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.store.StoreResources;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import io.prometheus.client.Histogram;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests when a leader propagates global index changes, and how it records its progress. */
@NullMarked
@Execution(ExecutionMode.CONCURRENT)
class GsiPropagatorTest {
  private static final long ROWS_PARTITION = 8;
  private static final long CHILD = 9;

  /** More than fit into one batch. */
  private static final int MANY_WRITES = 1_000;

  private static final int ARRIVALS_MAX = 20;

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private final GlobalSongs songs = new GlobalSongs(new Random(Seeds.get()));
  private final List<LogCommand.IndexRows> arrived = new ArrayList<>();
  private final MemoryAccount memory = new MemoryAccount(64 << 20);
  private final AtomicLong nanos = new AtomicLong();
  private final BackgroundPacer pacer = new BackgroundPacer(2, () -> true, nanos::get, _ -> {});
  private TestReplica items;
  private TestReplica rows;
  private TestLog log;
  private GsiPropagator propagator;
  private TableSchema table = GlobalSongs.table(1);
  private volatile Runnable onArrival = () -> {};

  @SuppressWarnings("NullAway.Init")
  GsiPropagatorTest() {}

  @BeforeEach
  void open() throws Exception {
    items = TestReplica.make(root.resolve("items"), resources, GlobalSongs.ITEMS);
    rows = TestReplica.make(root.resolve("rows"), resources, GlobalSongs.ROWS);
    log = new TestLog(items);
    define(table);
    propagator = propagator(items, log);
    GsiFeature.progress(items.current()).onChange(propagator::wake);
  }

  private GsiPropagator propagator(TestReplica of, TestLog itsLog) {
    var partition =
        Features.STANDARD.partition(
            TestReplica.ID,
            itsLog,
            of.current(),
            CallResources.on(Runnable::run, new MemoryAccount(64 << 20)),
            _ -> null);
    return new GsiPropagator(
        new OpenReplica(partition, of.current(), of.folder()),
        new GsiLeaderTransport("n1", () -> map(), this::arrive, (_, _) -> null, (_, _) -> {}),
        new GsiBatchMemory(memory),
        Histogram.build("lag", "lag").create().labels(),
        pacer,
        GsiLimits.STANDARD);
  }

  @AfterEach
  void close() {
    propagator.close();
    Await.until("the propagator's end", propagator::isIdle);
    items.close();
    rows.close();
    resources.close();
  }

  @Test
  void changesWaitForMemoryAndReleaseIt() {
    memory.charge(memory.limitBytes());
    while (new GsiQueue(items.store()).isEmpty()) {
      propose(songs.someWrite(table));
    }
    Await.until("the propagator waits for memory", () -> memory.waiting() == 1);
    assertEquals(0, arrivals());
    memory.release(memory.limitBytes());
    Await.until("the changes arrive", () -> arrivals() > 0 && memory.usedBytes() == 0);
  }

  private static ClusterImage map() {
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    partitions.put(GlobalSongs.ITEMS.start(), record(TestReplica.ID, GlobalSongs.ITEMS));
    partitions.put(GlobalSongs.ROWS.start(), record(ROWS_PARTITION, GlobalSongs.ROWS));
    return new ClusterImage("c", 1, java.util.Map.of(), partitions, java.util.Map.of());
  }

  private static PartitionRecord record(long partitionId, StoredRange range) {
    return new PartitionRecord(
        partitionId, range.start(), range.end(), range.rangeEpoch(), List.of("n1"), "n1", true);
  }

  private synchronized Shipment arrive(long partitionId, Bytes command) {
    assertEquals(ROWS_PARTITION, partitionId);
    arrived.add((LogCommand.IndexRows) CommandCodec.decode(command.buffer()).body());
    onArrival.run();
    return rows.applyOne(command.buffer()) instanceof Outcome.Done
        ? new Shipment(new OrderResult.Done())
        : new Shipment(new OrderResult.Refused("late"));
  }

  private synchronized int arrivals() {
    return arrived.size();
  }

  private void define(TableSchema schema) {
    table = schema;
    propose(command(new LogCommand.SetTable(schema)));
    rows.apply(command(new LogCommand.SetTable(schema)));
  }

  private void propose(ByteBuffer command) {
    byte[] bytes = new byte[command.remaining()];
    command.get(bytes);
    assertTrue(log.propose(ANY_TERM, bytes).join() instanceof Proposal.Committed<Outcome>);
  }

  private void write(int times) {
    for (int i = 0; i < times; i++) {
      propose(songs.someWrite(table));
    }
  }

  private boolean isShipped() {
    return propagator.isIdle() && !GsiFeature.progress(items.current()).pending();
  }

  private void check() {
    assertEquals(GlobalSongs.projection(items, table), GlobalSongs.held(rows, table));
  }

  @Test
  void whatIsWrittenArrives() {
    write(200);
    Await.until("the rows", this::isShipped);
    check();
  }

  @Test
  void aLeaderShipsOnlyWhenAnEntryOfItsOwnTermWasApplied() {
    log.term(2);
    write(20);
    assertTrue(GsiFeature.progress(items.current()).pending(), "something was changed");
    propagator.poll();
    Await.until("the propagator's end", propagator::isIdle);
    assertEquals(0, arrivals());
    items.term = 2;
    write(1);
    propagator.poll();
    Await.until("the rows", this::isShipped);
    assertTrue(arrived.stream().allMatch(rows -> rows.source().term() == 2));
    check();
  }

  @Test
  void aPositionIsRecordedOnlyWhenItIsCommitted() {
    sendWithoutRecording();
    assertTrue(!new GsiQueue(items.store()).isEmpty());
    log.fate(body -> null);
    Await.until(
        "the position once more",
        () -> {
          propagator.poll();
          return propagator.isIdle() && new GsiQueue(items.store()).isEmpty();
        });
  }

  /** The new leader resends the queue. Without its end, a row that was deleted would remain. */
  @Test
  void aPositionFromAnEarlierTermRemovesNothingFromTheQueue() {
    propose(command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST)));
    var sent = sendWithoutRecording();
    var late = new LogCommand.IndexesShipped(sent.index(), sent.ordinal(), List.of(), 1);
    propagator.close();
    Await.until("the propagator's end", propagator::isIdle);
    var last = lastChange();

    items.term = 2;

    assertInstanceOf(Outcome.Stale.class, items.applyOne(command(late)));
    assertEquals(last, lastChange());
  }

  @Test
  void aPartitionThatIsNotUpgradedGetsPositionsThatEarlierReleasesApply() {
    assertEquals(ClusterVersion.OLDEST, sendWithoutRecording().minSemanticsVersion());
  }

  /** Sends some changes while no position is committed. Returns the command with the last one. */
  private LogCommand.IndexesShipped sendWithoutRecording() {
    log.fate(
        body -> body instanceof LogCommand.IndexesShipped ? new Proposal.Unknown<>(null) : null);
    while (new GsiQueue(items.store()).isEmpty()) {
      write(20);
    }
    Await.until("the rows", this::isShipped);
    Await.until(
        "the last position",
        () -> {
          propagator.poll();
          return lastChange().equals(lastPosition());
        });
    Await.until("the propagator's end", propagator::isIdle);
    return positions().getLast();
  }

  private List<LogCommand.IndexesShipped> positions() {
    return log.proposed().stream()
        .filter(LogCommand.IndexesShipped.class::isInstance)
        .map(LogCommand.IndexesShipped.class::cast)
        .toList();
  }

  private GsiQueueKey lastChange() {
    var last = new GsiQueueKey[] {GsiQueueKey.NONE};
    new GsiQueue(items.store())
        .take(
            GsiQueueKey.NONE,
            (key, change) -> {
              last[0] = key;
              return true;
            });
    return last[0];
  }

  private GsiQueueKey lastPosition() {
    var all = positions();
    return all.isEmpty()
        ? GsiQueueKey.NONE
        : new GsiQueueKey(all.getLast().index(), all.getLast().ordinal());
  }

  /** Each time a batch arrives, more than one batch of new changes is waiting. */
  @Test
  void olderItemsAreBroughtInHoweverMuchIsWritten() {
    define(GlobalSongs.table(2, List.of(GlobalSongs.byGenre())));
    var busy = new AtomicInteger();
    var waited = new AtomicInteger();
    onArrival =
        () -> {
          if (busy.incrementAndGet() == 4) {
            define(GlobalSongs.table(3, List.of(GlobalSongs.byGenre(), GlobalSongs.byYear(true))));
          }
          boolean waits = backfilling() && waited.incrementAndGet() < ARRIVALS_MAX;
          if (busy.get() < 4 || waits) {
            write(MANY_WRITES);
          }
        };
    write(MANY_WRITES);
    Await.until("the backfill", () -> busy.get() >= 4 && !backfilling() && isShipped());
    assertTrue(waited.get() < ARRIVALS_MAX, "older items wait for ever");
    check();
  }

  @Test
  void aBackfillPausesForRequestsWithoutDelayingTheirChanges() {
    define(GlobalSongs.table(2, List.of(GlobalSongs.byGenre())));
    items.current().meter().reportRequests(pacer::countRequests);
    for (int i = 0; i < 200; i++) {
      putSong("k" + i);
    }
    Await.until("the rows", this::isShipped);
    onArrival = () -> nanos.addAndGet(1_000_000);
    define(GlobalSongs.table(3, List.of(GlobalSongs.byGenre(), GlobalSongs.byYear(true))));
    propagator.poll();
    Await.until("the first step", () -> backfilledItems() > 0 && isShipped());
    assertEquals(64, backfilledItems());

    int before = arrivals();
    putSong("new");
    Await.until("the write's rows", () -> arrivals() > before && isShipped());
    assertEquals(64, backfilledItems());

    Await.until(
        "the backfill under load",
        () -> {
          pacer.countRequests(3);
          nanos.addAndGet(100_000_000);
          propagator.poll();
          return !backfilling() && isShipped();
        });
    check();
  }

  private void putSong(String key) {
    var item =
        new ItemWriter()
            .beginItem()
            .name("p")
            .string(key)
            .name("genre")
            .string("g")
            .name("year")
            .number("1999")
            .endItem()
            .take();
    var put = new ItemWrite.Operation.Put(item);
    propose(
        command(
            new LogCommand.WriteItem(
                new ItemWrite(
                    table.tableId(),
                    table.version(),
                    Keyspace.baseRow(table, item),
                    put,
                    null,
                    ItemWrite.Returns.NONE))));
  }

  private long backfilledItems() {
    return GsiFeature.progress(items.current()).backfills().values().stream()
        .mapToLong(backfill -> backfill.itemsOf(Long.MAX_VALUE))
        .sum();
  }

  private boolean backfilling() {
    var backfill = GsiFeature.progress(items.current()).backfills().get(GlobalSongs.BY_YEAR);
    return backfill != null && backfill.open();
  }

  @Test
  void whatWasNotShippedBeforeASplitIsShippedByBothSides() throws Exception {
    assertTrue(shipsAllAfterASplit(Set.of()));
  }

  @Test
  void whatAChildDoesNotShipIsMissed() throws Exception {
    assertFalse(shipsAllAfterASplit(Set.of(PlantedBug.INDEX_CHANGES_LOST_AT_SPLIT)));
  }

  private boolean shipsAllAfterASplit(Set<PlantedBug> planted) throws Exception {
    propagator.close();
    items.plant(planted);
    items.configure("n1", "n2", "n3");
    write(100);
    var keys =
        List.copyOf(GlobalSongs.rows(items, Keyspace.tableRanges(table).getFirst()).keySet());
    var child = items.split(keys.get(keys.size() / 2), CHILD);
    try (var founded = TestReplica.found(root.resolve("child"), resources, items, child)) {

      founded.configure("n1", "n2", "n3");
      shipAll(items, log);
      shipAll(founded, new TestLog(founded));
      var expected = GlobalSongs.projection(items, table);
      expected.putAll(GlobalSongs.projection(founded, table));
      return expected.equals(GlobalSongs.held(rows, table));
    }
  }

  private void shipAll(TestReplica of, TestLog itsLog) {
    try (var its = propagator(of, itsLog)) {
      its.poll();
      Await.until("the rows", () -> its.isIdle() && !GsiFeature.progress(of.current()).pending());
    }
  }

  @Test
  void whoLeadsNoMoreShipsNothing() {
    propagator.close();
    write(20);
    propagator.poll();
    Await.until("the propagator's end", propagator::isIdle);
    assertEquals(0, arrivals());
    assertFalse(GlobalSongs.projection(items, table).isEmpty());
  }
}
