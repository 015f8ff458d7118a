package dev.stator.storage.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.expression.UpdateExpression.Action;
import dev.stator.model.expression.UpdateExpression.Value;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.ItemWrite.Operation;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.item.VoterTerm;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Proposal;
import dev.stator.rpc.node.CallContext;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which thread serves a call, and how much memory a write needs. */
class PartitionCallsTest {
  private static final int OWN_BLOCK_ITEMS = 20;

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final MemoryAccount memory = new MemoryAccount(16 << 20);
  private TestReplica replica;
  private TestLog log;
  private Partition partition;

  @BeforeEach
  void open() throws IOException {
    replica = TestReplica.make(root, resources);
    replica.apply(Commands.command(new LogCommand.SetTable(Commands.TABLE)));
    var list = new ItemWriter().beginItem().name("id").string("large").name("l").beginList();
    var large = list.string("x".repeat(400_000)).endList().endItem().take();
    replica.apply(command(Commands.write(Commands.TABLE, "large", new Operation.Put(large), null)));
    replica.apply(command(Commands.put("cold", 1)));
    for (int i = 0; i < OWN_BLOCK_ITEMS; i++) {
      var put = new Operation.Put(ownBlockItem("block" + i));
      replica.apply(command(Commands.write(Commands.TABLE, "block" + i, put, null)));
    }
    replica.reopen(); // flushes, and caches only the blocks next to the store's metadata
    replica.apply(command(Commands.put("hot", 2)));
    log = new TestLog(replica);
    partition =
        Features.STANDARD.partition(
            TestReplica.ID, log, replica.current(), CallResources.on(pool::add, memory), _ -> null);
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  @Test
  void onlyASkippedWriteIsProposedInAGroup() {
    var skipped = new Proposal.Committed<>(new LogPosition(1, 1), Refusals.ENTRY_FULL);
    log.fate(_ -> log.proposed().size() == 2 ? skipped : null);
    write(Commands.put("a", 1));
    write(Commands.put("b", 1));
    assertEquals(List.of(0, 0, Commands.TABLE.tableId()), log.groups());
    assertEquals(Commands.item("b", 1), replica.item("b"));
  }

  @Test
  void theLeaderThrottlesPreparesWhileThereAreTooManyLocks() {
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST)));
    var deletes =
        IntStream.range(0, 2_000).mapToObj(i -> Commands.delete(i + "k".repeat(2_000))).toList();
    var many = new TransactionId(TransactionId.ledgerKey("a", "r", "many"), 1);
    replica.apply(Commands.command(new TransactionCommand.Prepare(many, Long.MAX_VALUE, deletes)));
    var id = new TransactionId(TransactionId.ledgerKey("a", "r", "next"), 1);
    var prepare = new TransactionCommand.Prepare(id, Long.MAX_VALUE, List.of(Commands.put("a", 1)));
    var call = new StorageCall.Write(TestReplica.ID, CommandCodec.encode(LogCommand.of(prepare)));
    assertEquals(
        new StorageReply.Written(new Outcome.Each(List.of(Refusals.TOO_MANY_LOCKS))),
        partition.call(call).join());
    assertEquals(List.of(), log.proposed());

    var discards = deletes.stream().map(write -> LockRef.discard(write.rowKey())).toList();
    replica.apply(Commands.command(new TransactionCommand.Finish(many, discards)));
    var outcome = (Outcome.Each) ((StorageReply.Written) partition.call(call).join()).outcome();
    assertInstanceOf(Outcome.Applied.class, outcome.outcomes().getFirst());
  }

  private static Bytes ownBlockItem(String id) {
    return new ItemWriter()
        .beginItem()
        .name("id")
        .string(id)
        .name("v")
        .string("x".repeat(50_000))
        .endItem()
        .take();
  }

  private static ByteBuffer command(ItemWrite write) {
    return Commands.command(new LogCommand.WriteItem(write));
  }

  private CompletableFuture<StorageReply> get(String id) {
    return partition.call(
        new StorageCall.Get(
            TestReplica.ID, Commands.TABLE.tableId(), Commands.row(Commands.TABLE, id), true));
  }

  private StorageReply write(ItemWrite write) {
    var reply =
        partition.call(
            new StorageCall.Write(
                TestReplica.ID,
                CommandCodec.encode(LogCommand.of(new LogCommand.WriteItem(write)))));
    while (!pool.isEmpty()) {
      pool.remove().run();
    }
    return reply.join();
  }

  private static Bytes itemOf(CompletableFuture<StorageReply> reply) {
    return assertInstanceOf(StorageReply.Found.class, reply.getNow(null)).item();
  }

  @Test
  void aCacheMissWaitsForThePoolWhileCachedReadsAreAnswered() {
    var ids = IntStream.range(0, OWN_BLOCK_ITEMS).mapToObj(i -> "block" + i).toList();
    var cold = ids.stream().map(this::get).toList();
    assertTrue(cold.stream().anyMatch(reply -> !reply.isDone()));
    assertEquals(Commands.item("hot", 2), itemOf(get("hot")));
    while (!pool.isEmpty()) {
      pool.remove().run();
    }
    for (int i = 0; i < ids.size(); i++) {
      assertEquals(ownBlockItem(ids.get(i)), itemOf(cold.get(i)));
    }
  }

  @Test
  void aLeaderConfirmsOnlyItsOwnVersionAndOnlyWithoutAFence() {
    var version = replica.current().version();
    assertEquals(new StorageReply.Unchanged(), finish(scan(version, false)));
    var otherDigest = new ReplicaVersion(version.index(), version.digest() + 1);
    assertInstanceOf(StorageReply.Ranged.class, finish(scan(otherDigest, false)));

    assertTrue(replica.current().reader().fence(Commands.row(Commands.TABLE, "hot"), 1));
    assertInstanceOf(StorageReply.Ranged.class, finish(scan(version, false)));
  }

  @Test
  void aFollowerReadsNoStepOfAPageAfterItsVersionHasChanged() {
    var version = replica.current().version();
    assertInstanceOf(StorageReply.Ranged.class, finish(scan(version, true)));
    assertEquals(2, partition.readsServed());

    var interrupted = scan(version, true);
    pool.remove().run();
    replica.apply(command(Commands.put("new", 1)));
    var first = assertInstanceOf(StorageReply.Ranged.class, finish(interrupted)).page();
    assertTrue(first.more());
    assertEquals(3, partition.readsServed());
    assertInstanceOf(StorageReply.Unavailable.class, finish(scan(version, true)));
  }

  /** The rows of an entry are visible before its apply has returned. */
  @Test
  void aReplicaHasNoVersionWhileItAppliesAnEntry() {
    var seen = new ArrayList<ReplicaVersion>();
    var commands =
        new AbstractList<ByteBuffer>() {
          @Override
          public ByteBuffer get(int index) {
            seen.add(replica.current().version());
            return command(Commands.put("new", 1));
          }

          @Override
          public int size() {
            return 1;
          }
        };
    var state = replica.current();
    var before = state.version();
    var next = new LogPosition(state.applied().term(), state.applied().index() + 1);
    state.apply(next, ByteBuffer.wrap(state.stamp()), commands);
    assertEquals(Collections.singletonList(null), seen);
    assertEquals(before.index() + 1, state.version().index());
  }

  private StorageReply finish(CompletableFuture<StorageReply> reply) {
    while (!reply.isDone()) {
      pool.remove().run();
    }
    return reply.join();
  }

  private CompletableFuture<StorageReply> scan(ReplicaVersion version, boolean confirmed) {
    int tableId = Commands.TABLE.tableId();
    var read =
        new RangeRead(
            tableId, Keyspace.sliceRange(tableId), false, 1_000, 1 << 20, true, null, null, false);
    var check = new StorageCall.VersionCheck(version, confirmed);
    return partition.call(new StorageCall.Range(TestReplica.ID, read, check));
  }

  private CompletableFuture<StorageReply> scan(CallContext context) {
    int tableId = Commands.TABLE.tableId();
    var read =
        new RangeRead(
            tableId, Keyspace.sliceRange(tableId), false, 1_000, 1 << 20, true, null, null, false);
    return partition.call(new StorageCall.Range(TestReplica.ID, read), context);
  }

  /** This log serves strongly consistent reads, and is too far behind for the others. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyStronglyConsistentReadGoesThroughTheLog(boolean consistent) {
    log.fallBehind(1_000_000);
    int tableId = Commands.TABLE.tableId();
    var key = Commands.row(Commands.TABLE, "hot");
    var range =
        new RangeRead(
            tableId,
            Keyspace.sliceRange(tableId),
            false,
            1,
            1 << 20,
            consistent,
            null,
            null,
            false);
    for (var call :
        List.of(
            new StorageCall.Get(TestReplica.ID, tableId, key, consistent),
            new StorageCall.GetMany(TestReplica.ID, tableId, List.of(key), consistent),
            new StorageCall.Range(TestReplica.ID, range))) {
      var reply = partition.call(call);
      while (!pool.isEmpty()) {
        pool.remove().run();
      }

      assertEquals(!consistent, reply.join() instanceof StorageReply.Unavailable, call::toString);
    }
  }

  @Test
  void aScanKeepsItsFirstStepIfTheRestIsRefused() {
    memory.charge(memory.limitBytes() + 1);
    var reply = scan(CallContext.NONE);
    pool.remove().run();
    assertTrue(assertInstanceOf(StorageReply.Ranged.class, reply.getNow(null)).page().more());
  }

  @Test
  void scansBehindABacklogReadNothingBeforeTheirTurnOrAfterTheirCallerHasLeft() {
    var left = new AtomicBoolean();
    var context =
        new CallContext() {
          @Override
          public boolean isAbandoned() {
            return left.get();
          }
        };
    var replies = Stream.generate(() -> scan(context)).limit(100).toList();
    pool.remove().run();
    left.set(true);
    pool.remove().run();
    assertEquals(16, partition.readsServed());
    assertEquals(new StorageReply.Overloaded(), replies.getLast().getNow(null));
    assertEquals(0, memory.usedBytes());
  }

  @Test
  void theStepsOfAStrongReadShareItsCallersTermAndItsConfirmation() {
    var context =
        new CallContext() {
          @Override
          public VoterTerm voterTerm() {
            return new VoterTerm("n2", 7);
          }
        };
    var key = Commands.put("cold", 1).rowKey();
    var get = new StorageCall.Get(TestReplica.ID, Commands.TABLE.tableId(), key, true);
    var _ = partition.call(get, context);
    log.strongReads().getFirst().confirmed(5);
    pool.remove().run();
    var _ = partition.call(get, CallContext.NONE);

    var reads = log.strongReads();
    assertEquals(List.of(5L, 5L, 0L), reads.stream().map(read -> read.confirmedTerm()).toList());
    assertEquals(List.of(7L, 7L, 0L), reads.stream().map(read -> read.termOf("n2")).toList());
    assertEquals(0, reads.getFirst().termOf("n3"));
  }

  @Test
  void aTableThatFillsTheMemoryLeavesRoomForAnother() {
    int bulkTable = Commands.TABLE.tableId() + 1;
    assertFalse(
        IntStream.range(0, 100_000)
            .allMatch(_ -> partition.admission().enter(bulkTable, 1_024, false)));
    assertInstanceOf(StorageReply.Written.class, write(Commands.put("a", 1)));
  }

  @Test
  void aTransactionIsFinishedWithoutMemory() {
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST)));
    memory.charge(memory.limitBytes());
    var id = new TransactionId(TransactionId.ledgerKey("a", "r", "token"), 1);
    var finish =
        new TransactionCommand.Finish(
            id, List.of(LockRef.discard(Commands.row(Commands.TABLE, "a"))));
    var call = new StorageCall.Write(TestReplica.ID, CommandCodec.encode(LogCommand.of(finish)));
    assertInstanceOf(StorageReply.Written.class, partition.call(call).join());
    assertEquals(new StorageReply.Overloaded(), write(Commands.put("a", 1)));
    assertEquals(memory.limitBytes(), memory.usedBytes());
  }

  @Test
  void aSmallUpdateWeighsAsMuchAsItsItem() {
    long taken = memory.limitBytes() - (1 << 20);
    memory.charge(taken);
    assertEquals(new StorageReply.Overloaded(), write(Commands.add("large", 1)));
    assertInstanceOf(StorageReply.Written.class, write(Commands.add("cold", 1)));
    memory.release(taken);
    assertInstanceOf(StorageReply.Written.class, write(Commands.add("large", 1)));
    assertEquals(0, memory.usedBytes());
  }

  @Test
  void theImagesInTheChangeFeedAddToTheWeightOfAWrite() {
    int tableId = Commands.TABLE.tableId();
    var delete = returningNothing(Commands.delete("large"));
    var put = returningNothing(Commands.putRandom("new", 300_000, new Random(1)));
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(2)));
    memory.charge(memory.limitBytes() * 7 / 8 - 500_000); // the last eighth is for small writes
    assertInstanceOf(StorageReply.Written.class, write(put));
    replica.apply(Commands.command(new FeedCommand.AddConsumer(tableId, "pitr", false)));
    assertEquals(new StorageReply.Overloaded(), write(put));
    replica.apply(Commands.command(new FeedCommand.AddConsumer(tableId, "backup", true)));
    assertEquals(new StorageReply.Overloaded(), write(delete));
    replica.apply(Commands.command(new FeedCommand.RemoveConsumer(tableId, "backup")));
    assertInstanceOf(StorageReply.Written.class, write(delete));
  }

  private static ItemWrite returningNothing(ItemWrite write) {
    return new ItemWrite(
        write.tableId(),
        write.tableVersion(),
        write.rowKey(),
        write.operation(),
        null,
        ItemWrite.Returns.NONE);
  }

  @Test
  void anUpdateThatCopiesAnAttributeThousandsOfTimesIsRejectedWithoutBuildingIt() {
    Value copies = new Value.Attribute(path("l"));
    for (int i = 0; i < 6; i++) {
      copies = new Value.ListAppend(copies, copies);
    }
    var actions = new ArrayList<Action>();
    for (int i = 0; i < 50; i++) {
      actions.add(new Action.Set(path("copy" + i), copies)); // 1.3 GB together
    }
    var update = new Operation.Update(Commands.key("large"), new UpdateExpression(actions));
    assertEquals(
        new StorageReply.Written(
            new Outcome.Rejected(
                ErrorCode.VALIDATION, "Item size to update has exceeded the maximum allowed size")),
        write(Commands.write(Commands.TABLE, "large", update, null)));
  }

  private static AttributePath path(String name) {
    return new AttributePath(List.of(new AttributePath.Name(name)));
  }

  @Test
  void aReplicaThatIsFarBehindItsLeaderRefusesEventuallyConsistentReads() {
    var get =
        new StorageCall.Get(
            TestReplica.ID, Commands.TABLE.tableId(), Commands.row(Commands.TABLE, "hot"), false);
    log.fallBehind(512);
    assertInstanceOf(StorageReply.Found.class, partition.call(get).getNow(null));
    log.fallBehind(513);
    assertInstanceOf(StorageReply.Unavailable.class, partition.call(get).getNow(null));
  }

  private StorageReply getMany(boolean consistent, String... ids) {
    var keys = Stream.of(ids).map(id -> Commands.row(Commands.TABLE, id)).toList();
    return partition
        .call(new StorageCall.GetMany(TestReplica.ID, Commands.TABLE.tableId(), keys, consistent))
        .getNow(null);
  }

  private List<Integer> positionsRead(String... ids) {
    return assertInstanceOf(StorageReply.FoundMany.class, getMany(true, ids)).results().stream()
        .map(StorageReply.FoundMany.Result::position)
        .toList();
  }

  @Test
  void aGroupOmitsRowsThatNeedTheDisk() {
    var cold =
        IntStream.range(0, OWN_BLOCK_ITEMS)
            .mapToObj(i -> "block" + i)
            .filter(id -> !get(id).isDone())
            .findFirst()
            .orElseThrow();
    var hot = assertInstanceOf(StorageReply.Found.class, get("hot").join());
    assertEquals(
        new StorageReply.FoundMany(List.of(new StorageReply.FoundMany.Result(1, hot))),
        getMany(true, cold, "hot"));
    assertEquals(List.of(), positionsRead(cold, cold, cold, cold, "hot"));
  }

  @Test
  void aGroupEndsAtItsSizeLimit() {
    write(Commands.putRandom("new", 300_000, new Random(1)));
    assertEquals(List.of(0, 1), positionsRead("hot", "new", "hot"));
  }

  @Test
  void aReplicaThatIsFarBehindItsLeaderRefusesAGroup() {
    log.fallBehind(513);
    assertInstanceOf(StorageReply.Unavailable.class, getMany(false, "hot", "cold"));
  }
}
