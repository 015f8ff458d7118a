package dev.stator.storage.partition.prefetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.RecordIds;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.global.Stamp;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.CollectionBounds;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.table.StreamSchema;
import dev.stator.model.table.StreamView;
import dev.stator.model.table.TableSchema;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.PutItems;
import dev.stator.proto.log.RepairIndex;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.dedup.DedupFeature;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.fixture.PartitionHistory;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.globaltable.StampRows;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.prefetch.PrefetchPolicy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the keys that each command reads with those that were prefetched before. */
class PrefetchKeysTest {
  private static final int TABLE_ID = 0x02000000;
  private static final int INDEX_ID = 0x03000000;
  private static final long DEADLINE = TestReplica.START_MILLIS + 5_000;
  private static final long EXPIRED_SECONDS = 900;
  private static final TableSchema TABLE = table();
  private static final TransactionId ID =
      new TransactionId(TransactionId.ledgerKey("a", "r", "token"), 1);

  /** The commands that only scan, or read a fixed number of the partition's own rows. */
  private static final String WITHOUT_PREFETCH =
      """
      RaiseSemanticsVersion TrimReceipts SetTable DropTable SetTableAccess Verify PrepareSplit Split
      SplitDone CancelSplit MergeBegin MergeRows MergeCommit MergeCancel MergeSettled Freeze Unfreeze
      Retire TrimStreams RollShards RaiseShardFloor SkipSequenceNumbers ListExpiries IndexesShipped
      Reindex RaiseBounds AddConsumer RemoveConsumer Acknowledge CloseTime Limit StopOutvoted
      """;

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private final Set<String> checkedCommands = new TreeSet<>();
  private TestReplica replica;
  private TestReplica withoutPrefetch;

  private static final class Recorder implements PrefetchPolicy {
    final Set<Bytes> prefetched = ConcurrentHashMap.newKeySet();
    final Set<Bytes> read = new HashSet<>();
    final Set<Bytes> missed = new HashSet<>();

    @Override
    public boolean isActive() {
      return true;
    }

    @Override
    public void recordRead(Bytes key, long nanos) {
      // The first batch of a load reads the table's count.
      if (!CoreFamilies.TABLE_COUNT.owns(key.toArray())) {
        (prefetched.contains(key) ? read : missed).add(key);
      }
    }

    @Override
    public void recordPrefetch(Bytes key, long nanos) {
      prefetched.add(key);
    }
  }

  @BeforeEach
  void open() throws IOException {
    replica = TestReplica.make(root.resolve("a"), resources);
    withoutPrefetch = TestReplica.make(root.resolve("b"), resources);
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST)));
    replica.apply(Commands.set(TABLE));
    withoutPrefetch.follow(replica);
  }

  @AfterEach
  void close() {
    replica.close();
    withoutPrefetch.close();
    resources.close();
  }

  @Test
  void everyCommandPrefetchesTheRowsThatItReads() throws Exception {
    checkBulkWrites();
    checkItemWrites();
    checkTransactions();
    checkBackgroundWrites();
    checkMergedOutcomes();

    var expected = new TreeSet<>(commandNames(LogCommand.Body.class).toList());
    WITHOUT_PREFETCH.lines().flatMap(line -> Stream.of(line.split(" "))).forEach(expected::remove);
    assertEquals(expected, checkedCommands, "Check a new command here, or list it as an exception");
  }

  private void checkBulkWrites() throws IOException {
    check(LoadRows.of(TABLE_ID, rows("a", "b", "c")));
    check(LoadRows.of(TABLE_ID, rows("a", "b", "d")));
    var puts = new PutItems(TABLE_ID, 1, rows("a", "e"));
    check(puts);
    var ids = new RecordIds(1, List.of(1L, 2L), false);
    check(
        CommandCodec.encode(new LogCommand(Bytes.EMPTY, 0, 0, SdkAttempt.UNKNOWN, 0, puts, ids))
            .buffer());
    check(Commands.bulkRecord(put("f"), 1, 3));
  }

  private void checkItemWrites() throws IOException {
    check(Commands.command(put("g"), 1, DEADLINE));
    check(Commands.command(put("g"), 1, DEADLINE), key -> !DedupFeature.OUTCOMES.owns(key));
    var add = Commands.add("a", 1).operation();
    check(Commands.command(write("a", add)));
    check(Commands.command(write("b", new ItemWrite.Operation.Delete())));
  }

  private void checkTransactions() throws IOException {
    var prepare = new TransactionCommand.Prepare(ID, DEADLINE, List.of(put("a"), put("b")));
    check(prepare);
    check(prepare);
    var locks =
        List.of(new LockRef(key("a"), Long.MAX_VALUE), new LockRef(key("b"), Long.MAX_VALUE));
    check(
        new TransactionCommand.Decide(
            ID, DEADLINE, new CommitRecord(1, Bytes.EMPTY, List.of(1, 1), locks)));
    check(new TransactionCommand.Finish(ID, locks));
    check(new TransactionCommand.Complete(ID));
    check(new TransactionCommand.ExpireLedger(List.of(ID.ledgerKey())));
    var other = new TransactionId(TransactionId.ledgerKey("a", "r", "other"), 2);
    check(new TransactionCommand.Claim(other.ledgerKey(), new TokenClaim(other, DEADLINE)));
    check(new TransactionCommand.Release(other));
    check(
        new TransactionCommand.Execute(other, DEADLINE, Bytes.EMPTY, List.of(put("c"), put("h"))));
  }

  private void checkBackgroundWrites() throws IOException {
    check(new GlobalSongs.Sender(replica, TestReplica.EVERYTHING, 1).next(100));
    var suspect = new RepairIndex.Suspect(key("a"), Bytes.EMPTY);
    var sizeRow = CollectionBounds.sizeRow(TABLE, key("a"));
    check(
        Commands.command(new RepairIndex(TABLE_ID, INDEX_ID, List.of(suspect))),
        key -> isStampOrTombstone(key) || Bytes.wrap(key).equals(sizeRow));
    check(new LogCommand.Expire(List.of(new LogCommand.Expiring(key("c"), EXPIRED_SECONDS))));
    var stamp = new Stamp(1L << 60, "remote");
    check(
        new ReplicaCommand.Replicate(
            TABLE_ID,
            1,
            0,
            List.of(
                new ReplicaCommand.StampedRow(key("a"), stamp, null),
                new ReplicaCommand.StampedRow(key("c"), stamp, item("c")))));
    check(new ReplicaCommand.RemoveTombstones(TABLE_ID, 1, List.of(key("a"), key("b"))));
  }

  /** Both sides of a recent split have the same outcomes, which their merge compares. */
  private void checkMergedOutcomes() throws Exception {
    var page = new MergeSource(replica.current()).page(0);
    replica.configure("n1", "n2", "n3");
    var child = replica.split(Keyspace.tableStart(INDEX_ID), 8);
    PartitionHistory.done(replica, new LogCommand.SplitDone(8));
    var neighbour = new PartitionRecord(8, child.start(), null, 2, List.of("n1"), "n1", true);
    PartitionHistory.done(replica, new LogCommand.MergeBegin(9, neighbour, List.of()));
    withoutPrefetch.follow(replica);
    check(new LogCommand.MergeOutcomes(9, 0, page));
  }

  private void check(LogCommand.Body body) throws IOException {
    check(Commands.command(body));
  }

  private void check(ByteBuffer command) throws IOException {
    check(command, PrefetchKeysTest::isStampOrTombstone);
  }

  private void check(ByteBuffer command, Predicate<byte[]> mayStayUnread) throws IOException {
    String name = CommandCodec.decode(command.duplicate()).body().getClass().getSimpleName();
    replica.reopen(); // empties the features' caches
    var recorder = new Recorder();
    replica.store().prefetcher().setPolicy(recorder);

    var outcomes = replica.apply(command);

    assertEquals(Set.of(), recorder.missed, name + " read rows that were not prefetched");
    assertFalse(recorder.read.isEmpty(), name + " read nothing: " + outcomes);
    var unread = new HashSet<>(recorder.prefetched);
    unread.removeIf(key -> recorder.read.contains(key) || mayStayUnread.test(key.toArray()));
    assertEquals(Set.of(), unread, name + " prefetched rows that it did not read: " + outcomes);
    assertEquals(outcomes, withoutPrefetch.applyNextOf(replica));
    assertEquals(withoutPrefetch.current().applied(), replica.current().applied());
    checkedCommands.add(name);
  }

  private static boolean isStampOrTombstone(byte[] key) {
    return StampRows.STAMP.owns(key) || StampRows.TOMBSTONE.owns(key);
  }

  private static Stream<String> commandNames(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(PrefetchKeysTest::commandNames)
        : Stream.of(type.getSimpleName());
  }

  /** A global table with both kinds of index, a stream and TTL. */
  private static TableSchema table() {
    var user = new KeyAttribute("user", KeyType.S);
    var until = new KeyAttribute("until", KeyType.N);
    var indexes =
        List.of(
            IndexSchema.local("local", List.of(user, until), IndexProjection.ALL),
            new IndexSchema("global", INDEX_ID, false, List.of(until), 1, IndexProjection.ALL));
    var stream = new StreamSchema(StreamView.NEW_IMAGE, Commands.LABEL);
    return new TableSchema(
        TABLE_ID,
        1,
        "Sessions",
        user,
        new KeyAttribute("id", KeyType.S),
        1,
        new Derived(indexes, stream, "until", new ReplicaIdentity("local", 1, true)));
  }

  /** All items are in one collection. */
  private static Bytes item(String id) {
    return new ItemWriter()
        .beginItem()
        .name("user")
        .string("u")
        .name("id")
        .string(id)
        .name("until")
        .number(Long.toString(EXPIRED_SECONDS))
        .endItem()
        .take();
  }

  private static Bytes key(String id) {
    return Keyspace.baseRow(TABLE, item(id));
  }

  private static List<LoadRows.Row> rows(String... ids) {
    return Stream.of(ids).map(id -> new LoadRows.Row(key(id), item(id))).toList();
  }

  private static ItemWrite put(String id) {
    return write(id, new ItemWrite.Operation.Put(item(id)));
  }

  private static ItemWrite write(String id, ItemWrite.Operation operation) {
    return new ItemWrite(TABLE_ID, 1, key(id), operation, null, ItemWrite.Returns.NONE);
  }
}
