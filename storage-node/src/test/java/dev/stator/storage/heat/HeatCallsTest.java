package dev.stator.storage.heat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.IndexThrottle;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyText;
import dev.stator.model.heat.TableHeat;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.proto.vector.VectorMatches;
import dev.stator.proto.vector.VectorSearch;
import dev.stator.replication.Proposal;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.store.StoreResources;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real replica with a limit of 10 units per second and an injected clock. */
class HeatCallsTest {
  private static final int LIMIT = 10;
  private static final long SECOND = 1_000_000_000;
  private static final int TABLE_ID = Commands.TABLE.tableId();
  private static final TableSchema OTHER = Commands.table(0x05000000, 1);
  private static final int INDEX_ID = 0x03000000;
  private static final TableSchema INDEXED =
      Commands.TABLE.changed(
          Derived.of(
              List.of(
                  IndexSchema.global(
                      "byN",
                      INDEX_ID,
                      List.of(new KeyAttribute("n", KeyType.N)),
                      1,
                      IndexProjection.ALL))));
  private static final StorageReply WRITE_THROTTLED = new StorageReply.Throttled(true, TABLE_ID, 0);
  private static final StorageReply READ_THROTTLED = new StorageReply.Throttled(false, TABLE_ID, 0);
  private static final TransactionId TRANSACTION_ID =
      new TransactionId(TransactionId.ledgerKey("a", "r", "token"), 1);

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private final MemoryAccount memory = new MemoryAccount(16 << 20);
  private final Random random = new Random(Seeds.get());
  private final AtomicLong now = new AtomicLong();
  private final LoadSampler sampler = new LoadSampler(memory, () -> random);
  private final IndexBackpressure backpressure =
      new IndexBackpressure(now::get, () -> new LoadSampler(memory, () -> random));
  private final ClusterImage image =
      withSettings(
          ClusterImage.EMPTY,
          CapacitySettings.PARTITION_READ_UNITS.set("" + LIMIT),
          CapacitySettings.PARTITION_WRITE_UNITS.set("" + LIMIT));
  private final PartitionLimits limits =
      new PartitionLimits(
          () -> image,
          now::get,
          InstantSource.system(),
          () -> new LoadSampler(memory, () -> random));
  private Partition partition;
  private TestReplica replica;
  private TestLog log;
  private HeatCalls calls;
  private ReplicaHeat heat;

  @BeforeEach
  void open() throws IOException {
    replica =
        TestReplica.make(
            root, resources, new StoredRange(Bytes.EMPTY, Keyspace.tableStart(0x06000000), 1));
    replica.apply(Commands.setTable(), Commands.set(OTHER));
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(2)));
    log = new TestLog(replica);
    partition =
        Features.STANDARD.partition(
            TestReplica.ID, log, replica.current(), CallResources.forSimulation(memory), _ -> null);
    calls = new HeatCalls(partition, partition, sampler, limits, backpressure, false, () -> true);
    heat = new ReplicaHeat(partition, sampler);
    heat.checkTenure(0);
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  private static ClusterImage withSettings(ClusterImage image, PropertyChange... changes) {
    var properties = image.propertySet();
    for (var change : changes) {
      properties = properties.with(change.key(), change.value());
    }
    return image.withProperties(properties);
  }

  private static StorageCall prepare(long attempt, List<ItemWrite> writes) {
    var id = new TransactionId(TRANSACTION_ID.ledgerKey(), attempt);
    return command(new TransactionCommand.Prepare(id, Long.MAX_VALUE, writes));
  }

  @Test
  void aTransactionIsAdmittedOnceAndChargedForAllItsCommands() {
    for (int i = 0; i < 3; i++) {
      var writes = List.of(Commands.putRandom("k" + i, LIMIT * 1024 - 100, random));
      assertInstanceOf(StorageReply.Written.class, limited(prepare(1, writes)));
    }
    now.addAndGet(4 * SECOND);
    assertEquals(WRITE_THROTTLED, limited(prepare(2, List.of(Commands.put("other", 1)))));
  }

  @Test
  void inLocalModeALimitedReadIsConsistentAndChargedAsItWasSent() {
    var served = new HashSet<StorageCall>();
    CallHandler recording =
        (call, context) -> {
          served.add(call);
          return partition.call(call, context);
        };
    calls = new HeatCalls(partition, recording, sampler, limits, backpressure, true, () -> true);
    assertEquals(2 * LIMIT, admitted(get("a", false)));
    assertEquals(Set.of(get("a", true)), served);
  }

  private StorageReply call(StorageCall call) {
    return calls.call(call).join();
  }

  private StorageReply limited(StorageCall call) {
    return call(new StorageCall.Limited(call));
  }

  private static StorageCall command(LogCommand.Body body) {
    return new StorageCall.Write(TestReplica.ID, CommandCodec.encode(LogCommand.of(body)));
  }

  private static StorageCall put(TableSchema table, String id) {
    return command(
        new LogCommand.WriteItem(
            Commands.write(table, id, new ItemWrite.Operation.Put(Commands.item(id, 1)), null)));
  }

  private static StorageCall get(String id, boolean consistent) {
    return new StorageCall.Get(
        TestReplica.ID, TABLE_ID, Commands.row(Commands.TABLE, id), consistent);
  }

  private static StorageCall scan() {
    var all = Keyspace.tableRanges(Commands.TABLE).getFirst();
    return new StorageCall.Range(
        TestReplica.ID, new RangeRead(TABLE_ID, all, false, 100, 1 << 20, true, null, null, false));
  }

  private long admitted(StorageCall call) {
    return IntStream.range(0, 100)
        .filter(_ -> !(limited(call) instanceof StorageReply.Throttled))
        .count();
  }

  private ReplicaHeat.Measurement measure(long nanos) {
    return heat.measure("n1", nanos, () -> TableLookup.of(ClusterImage.EMPTY));
  }

  @Test
  void aLimitHoldsForEachTableAndDirectionAndOnlyForCallsThatAskForIt() {
    assertEquals(LIMIT, admitted(put(Commands.TABLE, "a")));
    assertEquals(WRITE_THROTTLED, limited(put(Commands.TABLE, "a")));
    assertEquals(LIMIT, log.proposed().size());
    assertInstanceOf(StorageReply.Written.class, call(put(Commands.TABLE, "a")));
    assertEquals(LIMIT, admitted(put(OTHER, "a")));
    assertEquals(2 * LIMIT, admitted(get("a", false)));
    assertEquals(READ_THROTTLED, limited(scan()));

    now.addAndGet(SECOND / 2);
    assertEquals(LIMIT / 2, admitted(put(Commands.TABLE, "a")));
    now.addAndGet(100 * SECOND);
    assertEquals(LIMIT, admitted(put(Commands.TABLE, "a")));
  }

  @Test
  void theActualCostIsDebitedAndACallThatIsNotServedIsFree() {
    call(command(new LogCommand.WriteItem(Commands.putRandom("large", 30 * 4096 - 100, random))));
    assertInstanceOf(StorageReply.Found.class, limited(get("large", true)));
    now.addAndGet(2 * SECOND);
    assertEquals(READ_THROTTLED, limited(get("a", true)));
    now.addAndGet(SECOND / 2);
    assertEquals(LIMIT / 2, admitted(get("a", true)));

    log.fate(_ -> new Proposal.NotLeader<>("n2"));
    assertEquals(100, admitted(put(Commands.TABLE, "a")));
  }

  @Test
  void aKeyOutsideTheRangeIsRedirectedEvenOverTheLimit() {
    admitted(get("a", true));
    var elsewhere = Commands.row(Commands.table(0x07000000, 1), "a");
    assertInstanceOf(
        StorageReply.Moved.class,
        limited(new StorageCall.Get(TestReplica.ID, TABLE_ID, elsewhere, true)));
  }

  @Test
  void preparesAndTransactionalReadsCostTwiceAndTheRestOfATransactionIsNeverThrottled() {
    var writes = IntStream.range(0, LIMIT / 2).mapToObj(i -> Commands.put("k" + i, 1)).toList();
    assertInstanceOf(StorageReply.Written.class, limited(prepare(1, writes)));
    assertEquals(0, admitted(prepare(2, writes)));
    assertEquals(
        100,
        admitted(
            command(
                new TransactionCommand.Finish(
                    TRANSACTION_ID, List.of(LockRef.discard(writes.getFirst().rowKey()))))));
    assertEquals(100, admitted(command(new TransactionCommand.Complete(TRANSACTION_ID))));
    assertEquals(
        LIMIT / 2,
        admitted(new StorageCall.Observe(TestReplica.ID, writes.getFirst().rowKey(), true)));
    assertEquals(LIMIT, sampler.totals().writeUnits());
  }

  @Test
  void aMeasurementHasRatesSizesAndKeysByTable() {
    assertTrue(measure(2 * SECOND).partition().isEmpty());
    call(command(new LogCommand.WriteItem(Commands.putRandom("large", 5_000, random))));
    call(get("large", false));
    call(scan());
    call(put(OTHER, "a"));
    call(
        command(
            new TransactionCommand.Prepare(
                TRANSACTION_ID, Long.MAX_VALUE, List.of(Commands.put("b", 1)))));
    var measured = measure(4 * SECOND);

    var partition = measured.partition();
    assertEquals(new HeatRates(1.5, 4, 0, 0), partition.rates());
    assertEquals(2, partition.items());
    assertTrue(partition.applyBusy() > 0);
    assertEquals(
        List.of(TABLE_ID, OTHER.tableId()),
        partition.tables().stream().map(TableHeat::tableId).toList());
    assertEquals(new HeatRates(1.5, 3.5, 0, 0), partition.tables().getFirst().rates());
    assertEquals(replica.row("large").size(), partition.tables().getFirst().bytes());
    assertEquals("id=\"large\"", KeyText.describe(Commands.TABLE, measured.hotKeys().getFirst()));
    assertEquals(8, measured.hotKeys().getFirst().perSecond());
  }

  @Test
  void searchesAreMeasuredButDoNotAffectSplitKeysOrHotKeys() {
    var ranges = Keyspace.tableRanges(OTHER);
    var search =
        new VectorSearch(
            OTHER.tableId(), 1, ranges, Bytes.EMPTY, 1, null, null, null, null, 1, false);
    var found = new StorageReply.Matched(new VectorMatches(List.of(), 800 << 10, KeyRange.ALL));
    var searches =
        new HeatCalls(
            partition,
            (_, _) -> CompletableFuture.completedFuture(found),
            sampler,
            limits,
            backpressure,
            false,
            () -> true);
    for (int i = 0; i < 40; i++) {
      call(get("k" + i, true));
      for (int repeat = 0; repeat < 25; repeat++) {
        searches.call(new StorageCall.SearchVectors(TestReplica.ID, search)).join();
      }
    }
    var measured = measure(SECOND);

    var load = measured.partition();
    assertEquals(new HeatRates(100_040, 0, 0, 0, 100_000), load.rates());
    assertEquals(
        List.of(HeatRates.ofSearches(100_000), new HeatRates(40, 0, 0, 0)),
        load.tables().stream().map(TableHeat::rates).toList());
    assertEquals(0.5, load.split().leftShare(), 0.1);
    assertTrue(measured.hotKeys().stream().allMatch(key -> key.tableId() == TABLE_ID));
    assertEquals(100_040, heat.drainBands().stream().mapToDouble(KeyBand::readUnits).sum(), 1);
  }

  @Test
  void aWindowRestartsWithANewTerm() {
    call(put(Commands.TABLE, "a"));
    log.term(2);
    heat.checkTenure(SECOND);
    call(put(Commands.TABLE, "a"));
    assertNull(measure(SECOND + 1));
    assertEquals(1, measure(2 * SECOND).partition().rates().writeUnits());
  }

  private List<IndexThrottle> indexRows(int count, long stamp, long version) {
    var key = ItemOrder.of(INDEXED, INDEX_ID).row(Commands.item("a", 1));
    var row = new LogCommand.IndexRowChange(key, stamp, version, Commands.item("a", 1), 10);
    var source = new LogCommand.IndexSource(KeyRange.ALL, 1, 1, 1, 1);
    return calls.indexRowsApplied(
        CommandCodec.encode(
            LogCommand.of(new LogCommand.IndexRows(source, Collections.nCopies(count, row)))));
  }

  @Test
  void anIndexOverItsLimitThrottlesItsTableUntilTheDebtIsPaid() {
    replica.apply(Commands.set(INDEXED));
    assertEquals(List.of(), indexRows(100, 2, 1), "a backfill is not debited");
    assertEquals(List.of(), indexRows(LIMIT, 1, 1));
    var throttle = indexRows(LIMIT, 1, 1).getFirst();
    assertEquals(1_000, throttle.millis());
    assertEquals(100 + 2 * LIMIT, sampler.totals().writeUnits());

    backpressure.pause(9, throttle);
    assertEquals(new StorageReply.Throttled(true, TABLE_ID, INDEX_ID), limited(put(INDEXED, "a")));
    assertInstanceOf(StorageReply.Found.class, limited(get("a", true)));
    assertInstanceOf(StorageReply.Written.class, limited(put(OTHER, "a")));
    assertEquals(0, sampler.totals().throttled(), "the rejection counts for the index's partition");
    assertEquals(new HeatRates(0, 0, 0, 1), backpressure.drain(1).get(9L).rates());
    now.addAndGet(SECOND);
    assertInstanceOf(StorageReply.Written.class, limited(put(INDEXED, "a")));
  }

  @Test
  void aGroupCountsEachKeyThatWasRead() {
    call(command(new LogCommand.WriteItem(Commands.putRandom("large", 5_000, random))));
    var elsewhere = Commands.row(Commands.table(0x07000000, 1), "a");
    var keys =
        List.of(
            Commands.row(Commands.TABLE, "large"),
            Commands.row(Commands.TABLE, "absent"),
            elsewhere);
    call(new StorageCall.GetMany(TestReplica.ID, TABLE_ID, keys, true));
    assertEquals(3, sampler.totals().readUnits());
    call(new StorageCall.GetMany(TestReplica.ID, TABLE_ID, keys, false));
    assertEquals(4.5, sampler.totals().readUnits());
    assertInstanceOf(
        StorageReply.Moved.class,
        call(new StorageCall.GetMany(TestReplica.ID, TABLE_ID, keys.reversed(), true)));
    assertEquals(4.5, sampler.totals().readUnits());
  }
}
