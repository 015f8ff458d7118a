package dev.stator.storage.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import dev.stator.model.Bytes;
import dev.stator.model.key.Keyspace;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.fixture.TestKeys;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.gsi.GsiChange;
import dev.stator.storage.gsi.GsiQueue;
import dev.stator.storage.gsi.GsiQueueKey;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.resources.StoreSizes;
import dev.stator.storage.stream.FeedRows;
import dev.stator.storage.stream.StreamRows;
import dev.stator.storage.transaction.TransactionRows;
import dev.stator.testing.Seeds;
import dev.stator.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** INV-10: a log gives the other tables the same results with and without one table's key. */
class KeylessReplayTest {
  private static final int LOST = SharedPartitionHistory.LOST.tableId();
  private static final int LOST_KEY = 2;

  @TempDir Path root;

  @Test
  void aReplayWithoutAKeyGivesOtherTablesTheirOriginalResults() throws Exception {
    for (int run = 0; run < Tier.choose(2, 40); run++) {
      compare(Seeds.get() + run);
    }
  }

  @Test
  void anEncryptedPartitionProposesNoExecuteThatAnotherTableDependsOn() throws Exception {
    try (var resources = resources(new TestKeys(SharedPartitionHistory.tableIds()));
        var replica = TestReplica.make(root, resources)) {
      new SharedPartitionHistory(replica, new Random(0)).createTables(ClusterVersion.LATEST);
      var partition =
          Features.STANDARD.partition(
              TestReplica.ID,
              new TestLog(replica),
              replica.current(),
              CallResources.on(Runnable::run, new MemoryAccount(1 << 20)),
              _ -> null);
      var delete = new ItemWrite.Operation.Delete();
      var lost = Commands.write(SharedPartitionHistory.LOST, "a", delete, null);
      var kept = Commands.write(SharedPartitionHistory.KEPT.getFirst(), "a", delete, null);
      var token = new TransactionId(TransactionId.ledgerKey("a", "r", "token"), 1);
      BiFunction<TransactionId, List<ItemWrite>, Outcome> execute =
          (id, writes) -> {
            var body =
                new TransactionCommand.Execute(id, replica.nowMillis + 1_000, Bytes.EMPTY, writes);
            var call =
                new StorageCall.Write(TestReplica.ID, CommandCodec.encode(LogCommand.of(body)));
            return ((StorageReply.Written) partition.call(call).join()).outcome();
          };
      var besideItem = token.withPrefix(lost.rowKey());
      assertInstanceOf(Outcome.Stale.class, execute.apply(token, List.of(lost)));
      assertInstanceOf(Outcome.Stale.class, execute.apply(besideItem, List.of(lost, kept)));
      assertInstanceOf(Outcome.Each.class, execute.apply(besideItem, List.of(lost)));
    }
  }

  private void compare(long seed) throws Exception {
    var survivorKeys = new TestKeys(SharedPartitionHistory.tableIds());
    try (var withKey = resources(new TestKeys(SharedPartitionHistory.tableIds()));
        var withoutKey = resources(survivorKeys);
        var original = TestReplica.make(root.resolve("original" + seed), withKey);
        var survivor = TestReplica.make(root.resolve("survivor" + seed), withoutKey)) {
      var history = new SharedPartitionHistory(original, new Random(seed));
      history.createTables(ClusterVersion.LATEST);
      for (int step = 0; step < 30; step++) {
        history.step();
      }
      survivor.follow(original);
      survivor.store().flush();
      survivorKeys.withhold(LOST_KEY);
      survivor.replay = new KeylessReplay(List.of(LOST), survivor.term + 1);
      survivor.reopen();

      for (int step = 0; step < 400; step++) {
        var outcomes = step == 350 ? history.exceedLockLimit() : history.step();
        var replayed = survivor.applyNextOf(original);
        String where = "seed " + seed + ", entry " + original.nextIndex();
        assertIterableEquals(
            ofKeptTables(original, outcomes), ofKeptTables(original, replayed), where);
        assertEquals(
            original.current().applied().clock(), survivor.current().applied().clock(), where);
        if (step % 25 == 24) {
          assertSameRows(keptRows(original), keptRows(survivor), where);
        }
      }
      assertFalse(survivor.current().reader().isAccessible(LOST));
      assertEquals(List.of(), survivor.faults);
    }
  }

  private static StoreResources resources(TestKeys keys) {
    return StoreResources.open(new StoreSizes(32 << 20, 16 << 20), new EncryptingCodec(keys));
  }

  /** Returns the outcomes of the last entry's writes to the tables that are not lost. */
  private static List<Outcome> ofKeptTables(TestReplica original, List<Outcome> outcomes) {
    var kept = new ArrayList<Outcome>();
    var commands = original.log.getLast().commands();
    for (int i = 0; i < commands.size(); i++) {
      var body = CommandCodec.decode(commands.get(i)).body();
      if (body instanceof LogCommand.Freeze
          || (body.writtenTables().findAny().isPresent()
              && body.writtenTables().noneMatch(tableId -> tableId == LOST))) {
        kept.add(outcomes.get(i));
      }
    }
    return kept;
  }

  private static void assertSameRows(
      Map<String, Object> expected, Map<String, Object> actual, String where) {
    expected.forEach((key, value) -> assertEquals(value, actual.get(key), where + ", " + key));
    assertEquals(expected.keySet(), actual.keySet(), where);
  }

  /** Returns the items, index rows, locks, ledger, queued index changes, streams and consumers. */
  private static Map<String, Object> keptRows(TestReplica replica) {
    var rows = new TreeMap<String, Object>();
    var store = replica.store();
    try (var view = store.view()) {
      for (var table : SharedPartitionHistory.KEPT) {
        for (var range : Keyspace.allRanges(table)) {
          GlobalSongs.rows(replica, range).forEach((key, row) -> rows.put("row " + key, row));
        }
      }
      view.visit(
          TransactionRows.LOCK,
          (key, value) -> {
            if (Keyspace.sliceId(RowFamily.suffix(key)) != LOST) {
              rows.put("lock " + Bytes.wrap(key), Bytes.wrap(value));
            }
          });
      view.visit(
          TransactionRows.LEDGER,
          (key, value) -> {
            if (Keyspace.sliceId(RowFamily.suffix(key)) != LOST) {
              rows.put("ledger " + Bytes.wrap(key), Bytes.wrap(value));
            }
          });
      for (var shard : StreamRows.shards(store).values()) {
        if (shard.tableId() != LOST) {
          rows.put("shard " + shard.id(), shard);
          var records = StreamRows.recordsFrom(shard.id(), SequenceNumber.FIRST);
          try (var cursor =
              store.cursor(StreamRows.RECORD, records.start().toArray(), records.end().toArray())) {
            for (boolean found = cursor.seek(records.start().toArray());
                found;
                found = cursor.next()) {
              rows.put("record " + Bytes.wrap(cursor.key()), Bytes.wrap(cursor.value()));
            }
          }
        }
      }
    }
    new GsiQueue(store)
        .take(
            GsiQueueKey.NONE,
            (key, change) -> {
              if (GsiChange.decode(change).sliceId() != LOST) {
                rows.put("index change " + key, Bytes.wrap(change));
              }
              return true;
            });
    FeedRows.consumers(store).stream()
        .filter(consumer -> consumer.key().tableId() != LOST)
        .forEach(consumer -> rows.put("consumer " + consumer.key(), consumer));
    return rows;
  }
}
