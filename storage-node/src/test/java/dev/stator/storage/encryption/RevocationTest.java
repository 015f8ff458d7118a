package dev.stator.storage.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.transaction.Recovery;
import dev.stator.coordination.transaction.Step;
import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.StreamSchema;
import dev.stator.model.table.StreamView;
import dev.stator.model.table.TableSchema;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.proto.node.FaultCauseCodec;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.fixture.PartitionHistory;
import dev.stator.storage.fixture.TestKeys;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.merge.CopyKeys;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.merge.PartDigest;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.read.RowResult;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.resources.StoreSizes;
import dev.stator.storage.stream.StreamTrimPlanner;
import dev.stator.storage.stream.feed.FeedReader;
import dev.stator.storage.ttl.TtlScanner;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a replica does while it lacks a table's key. */
class RevocationTest {
  private static final int TABLE_KEY = 2;
  private static final int INDEX_ID = 0x03000000;
  private static final KeyAttribute N = new KeyAttribute("n", KeyType.N);
  private static final TableSchema OTHER = Commands.table(0x05000000, 1);
  private static final int TABLE = Commands.TABLE.tableId();

  /** The attribute n is the key of an index that is being backfilled, and the expiry time. */
  private static final TableSchema SCHEMA =
      Commands.TABLE.changed(
          new Derived(
              List.of(new IndexSchema("byN", INDEX_ID, true, List.of(N), 1, IndexProjection.ALL)),
              new StreamSchema(StreamView.NEW_IMAGE, Commands.LABEL),
              "n"));

  private final TestKeys keys = new TestKeys(TABLE, OTHER.tableId());
  private final StoreResources resources =
      StoreResources.open(new StoreSizes(32 << 20, 16 << 20), new EncryptingCodec(keys));
  @TempDir Path root;
  private TestReplica replica;

  @BeforeEach
  void write() throws IOException {
    replica = TestReplica.make(root.resolve("a"), resources);
    replica.configure("n1", "n2", "n3");
    done(new LogCommand.RaiseSemanticsVersion(2));
    done(new LogCommand.SetTable(SCHEMA));
    done(new LogCommand.SetTable(OTHER));
    replica.apply(Commands.command(Commands.put("a", 900), 1, 0));
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  private void done(LogCommand.Body body) {
    PartitionHistory.done(replica, body);
  }

  private Outcome apply(LogCommand.Body body) {
    return replica.applyOne(Commands.command(body));
  }

  private void revoke() {
    done(new LogCommand.SetTableAccess(TABLE, false, 5));
    assertTrue(replica.current().flushTableAccess(TABLE));
    keys.withhold(TABLE_KEY);
  }

  private void restore() {
    keys.restore(TABLE_KEY);
    done(new LogCommand.SetTableAccess(TABLE, true, 6));
  }

  private static ItemWrite putOther(String id) {
    return Commands.write(OTHER, id, new ItemWrite.Operation.Put(Commands.item(id, 1)), null);
  }

  @Test
  void theBarrierRejectsOnlyItsTableAndSurvivesACrash() throws IOException {
    assertFalse(replica.current().flushTableAccess(TABLE));
    revoke();
    done(new LogCommand.SetTableAccess(TABLE, true, 4));
    replica.crash();
    var add = new LogCommand.WriteItem(Commands.add("a", 1));
    assertEquals(Refusals.TABLE_INACCESSIBLE, apply(add));
    assertInstanceOf(Outcome.Applied.class, apply(new LogCommand.WriteItem(putOther("x"))));
    restore();
    assertInstanceOf(Outcome.Applied.class, apply(add));
    assertEquals(Commands.item("a", 901), replica.item("a"));
  }

  @Test
  void theChangeFeedWaitsForTheKey() throws Exception {
    var added = (Outcome.Applied) apply(new FeedCommand.AddConsumer(TABLE, "backup", true));
    var subscription =
        new FeedSubscription(TABLE, "backup", Keyspace.tableRanges(SCHEMA), added.version());
    apply(new LogCommand.WriteItem(Commands.add("a", 1)));
    var partition =
        Features.STANDARD.partition(
            TestReplica.ID,
            new TestLog(replica),
            replica.current(),
            CallResources.on(Runnable::run, new MemoryAccount(8 << 20)),
            _ -> null);
    revoke();
    assertThrows(IOException.class, FeedReader.open(partition, subscription)::next);
    restore();
    var reader = FeedReader.open(partition, subscription);
    var record = reader.next();
    assertEquals(Commands.item("a", 900), record.before());
    assertEquals(Commands.item("a", 901), record.after());
    assertNull(reader.next());
    assertNull(reader.report().lost());
  }

  @Test
  void expiryBackfillsAndTrimmingWaitForTheKey() {
    revoke();
    var scanner = new TtlScanner(replica.current());
    assertNull(scanner.due());
    assertNull(scanner.backfillStep());
    assertNull(new StreamTrimPlanner(replica.store()).trim(Long.MAX_VALUE, 0));
    var expire =
        new LogCommand.Expire(List.of(new LogCommand.Expiring(Commands.row(SCHEMA, "a"), 900)));
    done(expire);
    assertEquals(Refusals.TABLE_INACCESSIBLE, apply(new LogCommand.Reindex(INDEX_ID, 10)));
    assertEquals(Refusals.TABLE_INACCESSIBLE, apply(new LogCommand.ListExpiries(TABLE, 10, 1000)));

    restore();
    replica.nowMillis += 2_000;
    assertEquals(Commands.item("a", 900), replica.item("a"));
    assertEquals(expire, new TtlScanner(replica.current()).due());
    assertNotNull(new StreamTrimPlanner(replica.store()).trim(Long.MAX_VALUE, 0));
  }

  @Test
  void queuedIndexRowsAreAppliedWithoutTheKey() {
    var sender = new GlobalSongs.Sender(replica, TestReplica.EVERYTHING, 1);
    assertEquals(new Outcome.Done(), replica.applyOne(sender.next(10)));
    replica.apply(Commands.command(Commands.put("a", 950)));
    revoke();
    assertEquals(new Outcome.Done(), replica.applyOne(sender.next(10)));
    restore();
    assertEquals(GlobalSongs.projection(replica, SCHEMA), GlobalSongs.held(replica, SCHEMA));
  }

  @Test
  void aCommittedTransactionFinishesOtherTablesAndResumesLater() {
    var id = new TransactionId(TransactionId.ledgerKey("a", "r", "token"), 1);
    var writes = List.of(Commands.put("a", 950), putOther("x"));
    var prepare = new TransactionCommand.Prepare(id, Long.MAX_VALUE, writes);
    var locked = ((Outcome.Each) apply(prepare)).outcomes();
    var locks =
        IntStream.range(0, 2)
            .mapToObj(i ->
                new LockRef(writes.get(i).rowKey(), ((Outcome.Applied) locked.get(i)).version()))
            .toList();
    var finish = new TransactionCommand.Finish(id, locks);
    revoke();

    var outcomes = ((Outcome.Each) apply(finish)).outcomes();
    assertEquals(Refusals.TABLE_INACCESSIBLE, outcomes.get(0));
    assertInstanceOf(Outcome.Applied.class, outcomes.get(1));
    assertEquals(
        Refusals.TABLE_INACCESSIBLE,
        ((Outcome.Each)
                apply(new TransactionCommand.Prepare(id, Long.MAX_VALUE, writes.subList(0, 1))))
            .outcomes()
            .getFirst());
    // The ledger must not learn that the transaction is complete.
    var recovery = new Recovery(new Recovery.OpenTransaction(id, 0, List.of()), _ -> 1);
    var _ =
        recovery.next(
            List.of(new Outcome.Decided(new CommitRecord(1, Bytes.EMPTY, List.of(0, 0), locks))));
    assertEquals(
        new Step.Return<>(false, List.of()), recovery.next(List.of(new Outcome.Each(outcomes))));

    restore();
    apply(finish);
    assertEquals(Commands.item("a", 950), replica.item("a"));
  }

  @Test
  void verificationAndSplitsNeedNoKeyButAFreezeIsRefused() throws Exception {
    revoke();
    done(new LogCommand.Verify(1));
    Await.until("the digest is ready", () -> replica.current().verified(1) != null);
    assertEquals("", replica.current().verified(1).broken());
    assertEquals(
        new Outcome.Stale(MergeSource.INACCESSIBLE_TABLE),
        replica.applyOne(Commands.ranged(new LogCommand.Freeze(1, 1, 1), 1)));

    var stored = replica.split(Keyspace.tableStart(TABLE), 8);
    assertEquals(1, stored.counts().get(TABLE).items());
    try (var child = TestReplica.found(root.resolve("child"), resources, replica, stored)) {
      assertEquals(
          Refusals.TABLE_INACCESSIBLE, child.applyOne(Commands.command(Commands.add("a", 1))));
    }
    assertEquals(List.of(), replica.faults);
  }

  @Test
  void aMergeDiscardsTheBarrierThatASplitLeftBehind() throws Exception {
    revoke();
    var stored = replica.split(Keyspace.tableStart(TABLE), 8);
    try (var child = TestReplica.found(root.resolve("child"), resources, replica, stored)) {
      done(new LogCommand.SplitDone(8));
      keys.restore(TABLE_KEY);
      PartitionHistory.done(child, new LogCommand.SetTableAccess(TABLE, true, 6));
      var sender = new GlobalSongs.Sender(child, child.current().range(), 1);
      child.applyOne(sender.next(10));
      sender.record();
      PartitionHistory.done(child, new LogCommand.Freeze(9, 1, 1));
      var source = new MergeSource(child.current());
      var origins = CopyKeys.origins(child.current().features(), source.facts());
      done(new LogCommand.MergeBegin(9, stored.record("n1"), origins));
      long step = 0;
      for (var part : MergeFeature.parts(replica.store()).values()) {
        done(new LogCommand.MergeRows(9, step++, source.part(part.start(), part.end())));
      }
      done(new LogCommand.MergeOutcomes(9, step++, source.page(0)));
      var digest = PartDigest.over(MergeFeature.parts(replica.store()).values());
      done(new LogCommand.MergeCommit(9, step, digest, source.facts()));
    }
    assertInstanceOf(Outcome.Applied.class, apply(new LogCommand.WriteItem(Commands.add("a", 1))));
  }

  @Test
  void aStoreWithACustomerKeyIsFlushedSoThatACrashReplaysNothing() throws IOException {
    var codec = new EncryptingCodec(keys);
    replica.store().flush();
    replica.apply(Commands.command(Commands.add("a", 1)));
    EncryptionService.flushIfCustomerKey(codec, replica.current());
    assertTrue(replica.store().property("rocksdb.num-entries-active-mem-table") > 0);

    keys.useCustomerKey(TABLE);
    EncryptionService.flushIfCustomerKey(codec, replica.current());
    assertEquals(0, replica.store().property("rocksdb.num-entries-active-mem-table"));
    Await.until(
        "the flush ends", () -> replica.store().property("rocksdb.num-immutable-mem-table") == 0);
    keys.withhold(TABLE_KEY);
    replica.crash();

    keys.restore(TABLE_KEY);
    assertEquals(Commands.item("a", 901), replica.item("a"));
  }

  @Test
  void withoutABarrierTheReplicaStopsAndLaterReplaysTheEntry() throws IOException {
    keys.withhold(TABLE_KEY);
    done(new LogCommand.Verify(1));
    Await.until("the pass has ended", () -> replica.current().verified(1) != null);
    assertTrue(FaultCauseCodec.decode(replica.current().verified(1).broken()).needsKey());
    assertEquals(List.of(), replica.faults);

    assertThrows(
        KeyUnavailableException.class, () -> replica.apply(Commands.command(Commands.add("a", 1))));
    replica.current().close();
    assertNull(replica.current().range());
    assertEquals(TestReplica.EVERYTHING, replica.current().lastRange(), "a recovery needs it");
    keys.restore(TABLE_KEY);
    replica.reopen();
    assertEquals(Commands.item("a", 901), replica.item("a"));
  }

  @Test
  void aReplayNeedsNoKeyWhileNoRowOfTheTableIsFlushed() throws IOException {
    apply(new LogCommand.WriteItem(Commands.add("a", 1)));
    keys.withhold(TABLE_KEY);
    replica.crash();
    assertEquals(Commands.item("a", 901), replica.item("a"), "the cluster key encrypts the rows");
  }

  @Test
  void aSurvivorReplaysTheWritesOfOtherTablesWithoutALostKey() throws IOException {
    done(new LogCommand.RaiseSemanticsVersion(KeylessReplay.SINCE_VERSION));
    replica.store().flush();
    apply(new LogCommand.WriteItem(Commands.add("a", 1)));
    apply(new LogCommand.WriteItem(putOther("plain")));
    var id = new TransactionId(TransactionId.ledgerKey("a", "r", "token"), 1);
    var writes = List.of(Commands.put("a", 950), putOther("transactional"));
    var prepare = new TransactionCommand.Prepare(id, Long.MAX_VALUE, writes);
    var locked = ((Outcome.Each) apply(prepare)).outcomes();
    var locks =
        IntStream.range(0, 2)
            .mapToObj(i ->
                new LockRef(writes.get(i).rowKey(), ((Outcome.Applied) locked.get(i)).version()))
            .toList();
    var finish = new TransactionCommand.Finish(id, locks, locks.getLast().version());
    apply(finish);
    keys.withhold(TABLE_KEY);
    assertThrows(KeyUnavailableException.class, replica::crash);

    replica.faults.clear();
    replica.replay = new KeylessReplay(List.of(TABLE), replica.term + 1);
    replica.reopen();
    assertTrue(hasOther("plain"));
    assertTrue(hasOther("transactional"));
    replica.store().flush();
    replica.replay = KeylessReplay.NONE;
    replica.crash();

    // A late copy of the transaction must not undo this deletion.
    var delete = Commands.write(OTHER, "transactional", new ItemWrite.Operation.Delete(), null);
    apply(new LogCommand.WriteItem(delete));
    apply(prepare);
    apply(finish);
    assertFalse(hasOther("transactional"));
    done(new LogCommand.SetTableAccess(TABLE, true, 99));
    assertEquals(
        Refusals.TABLE_INACCESSIBLE, apply(new LogCommand.WriteItem(Commands.add("a", 1))));
    done(new LogCommand.DropTable(TABLE, 100));
    assertEquals(List.of(), replica.faults);
  }

  private boolean hasOther(String id) {
    return replica.current().reader().read(Commands.row(OTHER, id), false)
            instanceof RowResult.Found(var row)
        && row != null;
  }
}
