package dev.stator.storage.stream.feed;

import static dev.stator.storage.stream.feed.FeedPartitions.TABLE_ID;
import static dev.stator.storage.stream.feed.FeedPartitions.row;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.feed.FeedLostException;
import dev.stator.model.feed.FeedRecord;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.feed.SkewPeriod;
import dev.stator.model.key.Keyspace;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.table.StreamView;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.PartitionHistory;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.stream.FeedRows;
import dev.stator.storage.stream.StoredFeedShard;
import dev.stator.storage.stream.StreamRows;
import dev.stator.storage.stream.StreamTrimPlanner;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The change feed's limits and its behaviour in rare events. {@link RandomFeedTest} covers
 * delivery.
 */
class FeedTest {
  private FeedPartitions partitions;

  @BeforeEach
  void open(@TempDir Path root) throws IOException {
    partitions = new FeedPartitions(root);
  }

  @AfterEach
  void close() {
    partitions.close();
  }

  private void put(String id, long n) {
    assertInstanceOf(Outcome.Applied.class, partitions.write(Commands.put(id, n)));
  }

  private List<Bytes> drainItems(FeedSubscription subscription) throws Exception {
    return partitions.drain(subscription).stream().map(FeedRecord::after).toList();
  }

  private void assertLost(FeedSubscription subscription, String reason) {
    var message =
        assertThrows(FeedLostException.class, () -> partitions.drain(subscription)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private long backlogBytes() {
    return FeedLimiter.backlogBytes(partitions.first().store());
  }

  @Test
  void fromVersion3TheLeaderSetsTheBacklogAtWhichAConsumerOverflows() throws Exception {
    partitions.applyToAll(new LogCommand.RaiseSemanticsVersion(3));
    var slow = partitions.register("slow", false);
    var fast = partitions.register("quick", false);
    put("a", 1);
    partitions.drain(fast);
    put("a", 2);
    var shards = FeedRows.shards(partitions.first().store());
    partitions.applyToAll(
        new FeedCommand.Limit(StoredFeedShard.consumerLimit(shards, backlogBytes()), 0));
    assertEquals(2, partitions.rows(StreamRows.RECORD));

    partitions.applyToAll(
        new FeedCommand.Limit(StoredFeedShard.consumerLimit(shards, backlogBytes() - 1), 0));
    assertEquals(List.of(Commands.item("a", 2)), drainItems(fast));
    assertLost(slow, "feed.backlog-limit");
  }

  @Test
  void theSlowestConsumerOverflowsAndStaysLostThroughSplitsAndRegistrations() throws Exception {
    put("a", 0);
    assertEquals(0, partitions.rows(StreamRows.RECORD));
    var slow = partitions.register("slow", false);
    var fast = partitions.register("quick", false);
    put("a", 1);
    partitions.drain(fast);
    put("a", 2);
    partitions.applyToAll(new FeedCommand.Limit(backlogBytes(), 0));
    assertEquals(2, partitions.rows(StreamRows.RECORD));

    partitions.applyToAll(new FeedCommand.Limit(backlogBytes() - 1, 0));
    assertEquals(1, partitions.rows(StreamRows.RECORD));
    assertEquals(List.of(Commands.item("a", 2)), drainItems(fast));
    assertEquals(0, backlogBytes());
    partitions.applyToAll(new FeedCommand.RemoveConsumer(TABLE_ID, "quick"));
    partitions.split(Keyspace.tableStart(TABLE_ID));
    put("a", 3);
    assertEquals(0, partitions.rows(StreamRows.RECORD), "nothing is recorded any more");
    assertLost(slow, "feed.backlog-limit");
    assertLost(fast, "not registered");

    var again = partitions.register("slow", false);
    put("a", 4);
    assertLost(slow, "registered again");
    assertEquals(List.of(Commands.item("a", 4)), drainItems(again));
  }

  @Test
  void aMergeWithAPartitionThatLacksTheConsumerIsAGap() throws Exception {
    var left = partitions.register("left", false);
    var right = partitions.register("right", false);
    var child = partitions.split(row("a"));
    PartitionHistory.done(child, new FeedCommand.RemoveConsumer(TABLE_ID, "left"));
    PartitionHistory.done(partitions.first(), new FeedCommand.RemoveConsumer(TABLE_ID, "right"));
    put("a", 1);
    partitions.merge(row("a"));
    assertLost(left, "merged");
    assertLost(right, "merged");
    assertEquals(0, partitions.rows(StreamRows.SHARD) + partitions.rows(StreamRows.RECORD));
  }

  @Test
  void roundsVisitAParentWithoutKeysUntilItHasReleasedItsRecords() throws Exception {
    var subscription = partitions.register("pitr", false);
    put("a", 1);
    partitions.split(Keyspace.tableStart(TABLE_ID));
    var allButTheParent = List.of(false, true).iterator();
    partitions.acknowledge(
        partitions.round(subscription, new ArrayList<>()), allButTheParent::next);
    assertEquals(List.of(Commands.item("a", 1)), drainItems(subscription));
    assertEquals(0, partitions.rows(StreamRows.RECORD));
    assertEquals(List.of(), drainItems(subscription));
    assertEquals(1, partitions.rows(StreamRows.SHARD), "only the child's open shard is left");
  }

  @Test
  void aPartitionRecoveryIsAGap() {
    var subscription = partitions.register("pitr", false);
    partitions.applyToAll(new LogCommand.SkipSequenceNumbers(1_000));
    assertLost(subscription, "recovered");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void fromVersion3AFrozenPartitionRaisesItsClockForARecovery(int version) throws Exception {
    partitions.applyToAll(new LogCommand.RaiseSemanticsVersion(version));
    partitions.register("pitr", false);
    var right = partitions.split(row("a"));
    PartitionHistory.done(right, new LogCommand.Freeze(9, TestReplica.ID, 1));
    long later = HybridClock.next(0, right.nowMillis + 60_000);

    var close = new FeedCommand.CloseTime(TABLE_ID, "pitr", later);
    assertInstanceOf(Outcome.Moved.class, right.applyOne(Commands.command(close)));
    assertTrue(right.current().applied().clock() < later);

    right.applyOne(Commands.command(FeedCommand.CloseTime.raisingClockTo(later)));
    assertEquals(version == 3, right.current().applied().clock() >= later);
  }

  @Test
  void theLastChangesOfADroppedTableStayUntilTheirConsumerIsAbandoned() throws Exception {
    var subscription = partitions.register("pitr", false);
    put("a", 1);
    var removeIdle = new FeedCommand.Limit(Long.MAX_VALUE, Long.MAX_VALUE);
    partitions.applyToAll(removeIdle);
    partitions.split(Keyspace.tableStart(TABLE_ID));
    put("a", 2);
    partitions.applyToAll(new LogCommand.DropTable(TABLE_ID));
    var records = new ArrayList<FeedRecord>();
    partitions.round(subscription, records);
    assertEquals(2, records.size());

    partitions.applyToAll(new FeedCommand.Limit(Long.MAX_VALUE, TestReplica.START_MILLIS));
    assertEquals(2, partitions.rows(StreamRows.RECORD));
    partitions.applyToAll(removeIdle);
    assertEquals(0, partitions.rows(StreamRows.RECORD));
  }

  @Test
  void aDropThatDiscardsALockDoesNotLetTimeClosePastIt() throws Exception {
    var subscription = partitions.register("pitr", false);
    long lockVersion = lock(Commands.put("a", 1));
    partitions.applyToAll(new LogCommand.DropTable(TABLE_ID));
    assertTrue(partitions.round(subscription, new ArrayList<>()).closedVersion() < lockVersion);
  }

  @Test
  void unreadRecordsThatAFormerParentHasDeletedAreAGapAfterAMerge() throws Exception {
    var subscription = partitions.register("pitr", false);
    put("a", 1);
    partitions.split(Keyspace.tableStart(TABLE_ID));
    var removeIdle = new FeedCommand.Limit(Long.MAX_VALUE, Long.MAX_VALUE);
    partitions.applyToAll(removeIdle);
    partitions.applyToAll(removeIdle);
    partitions.merge(Keyspace.tableStart(TABLE_ID));
    assertLost(subscription, "not read");
  }

  @Test
  void aFormerParentRemovesAnIdleConsumerThatHasReadEverything() throws Exception {
    var subscription = partitions.register("pitr", false);
    put("a", 1);
    partitions.split(Keyspace.tableStart(TABLE_ID));
    partitions.drain(subscription);
    partitions.drain(subscription);
    partitions.applyToAll(new FeedCommand.Limit(Long.MAX_VALUE, Long.MAX_VALUE));
    assertEquals(1, partitions.rows(FeedRows.CONSUMER));
    put("a", 2);
    partitions.merge(Keyspace.tableStart(TABLE_ID));
    assertEquals(List.of(Commands.item("a", 2)), drainItems(subscription));
  }

  @Test
  void timeClosesInAnIdlePartitionUnlessTheTableHasALock() throws Exception {
    var other = Commands.table(0x03000000, 1);
    partitions.applyToAll(new LogCommand.SetTable(other));
    var subscription = partitions.register("pitr", false);
    lock(Commands.write(other, "a", new ItemWrite.Operation.Check(), null));
    partitions.first().nowMillis += 5_000;
    long closed = partitions.round(subscription, new ArrayList<>()).closedVersion();
    assertEquals(partitions.first().nowMillis, HybridClock.physicalMillis(closed));

    long lockVersion = lock(Commands.put("a", 1));
    partitions.first().nowMillis += 5_000;
    assertEquals(
        lockVersion - 1, partitions.round(subscription, new ArrayList<>()).closedVersion());

    var finish =
        new TransactionCommand.Finish(transaction(), List.of(new LockRef(row("a"), lockVersion)));
    partitions.first().apply(Commands.command(finish));
    var record = partitions.drain(subscription).getFirst();
    assertEquals(record.version(), record.commitVersion(), "the command has no commit version");
  }

  private static TransactionId transaction() {
    return new TransactionId(TransactionId.ledgerKey("a", "r", "token"), 1);
  }

  private long lock(ItemWrite write) {
    var prepare = new TransactionCommand.Prepare(transaction(), Long.MAX_VALUE, List.of(write));
    var each = (Outcome.Each) partitions.first().applyOne(Commands.command(prepare));
    return ((Outcome.Applied) each.outcomes().getFirst()).version();
  }

  @Test
  void largeItemsAreReadInPagesAndADeletionMeanwhileFailsTheRead() throws Exception {
    var subscription = partitions.register("backup", true);
    var random = new Random(Seeds.get());
    for (int i = 0; i < 4; i++) {
      partitions.write(Commands.putRandom("a", 390_000, random));
    }
    var interrupted = FeedReader.open(partitions.partition(TestReplica.ID), subscription);
    assertNotNull(interrupted.next());
    assertNotNull(interrupted.next());
    var records = partitions.drain(subscription);
    assertEquals(4, records.size());
    assertEquals(records.get(2).after(), records.get(3).before());
    assertThrows(IOException.class, interrupted::next);
    assertThrows(IllegalStateException.class, interrupted::report);
  }

  @Test
  void aLargeBacklogIsAcknowledgedInPartsAndClosesTimeOnlyWithTheLast() throws Exception {
    var subscription = partitions.register("pitr", false);
    put("a", 1);
    put("a", 2);
    put("a", 3);
    partitions.split(Keyspace.tableStart(TABLE_ID));
    partitions.readBytesMax = 1;
    for (int n = 1; n <= 2; n++) {
      var records = new ArrayList<FeedRecord>();
      var round = partitions.round(subscription, records);
      assertEquals(
          List.of(Commands.item("a", n)), records.stream().map(FeedRecord::after).toList());
      assertThrows(IOException.class, round::closedVersion);
      partitions.acknowledge(round, () -> true);
    }
    assertEquals(List.of(Commands.item("a", 3)), drainItems(subscription));
    assertEquals(0, partitions.rows(StreamRows.RECORD));
  }

  @Test
  void aChangeThatAStreamShowsIsStoredOnce() throws Exception {
    partitions.applyToAll(
        new LogCommand.SetTable(Commands.streamed(StreamView.NEW_AND_OLD_IMAGES, 2)));
    var random = new Random(Seeds.get());
    partitions.write(Commands.putRandom("a", 10_000, random));
    partitions.register("backup", true);
    partitions.write(Commands.putRandom("a", 10_000, random));
    assertEquals(2, partitions.rows(StreamRows.RECORD));
    assertEquals(20_000, (double) backlogBytes(), 200);
  }

  /** The twin applies the same entries, except that it never has a consumer. */
  @Test
  void aStreamShowsTheSameWithAndWithoutConsumers(@TempDir Path twinRoot) throws Exception {
    try (var twin = new FeedPartitions(twinRoot)) {
      var random = new Random(Seeds.get());
      var labels = new ArrayList<>(List.of(""));
      FeedSubscription subscription = null;
      for (int step = 2; step < 400; step++) {
        int choice = random.nextInt(40);
        partitions.first().nowMillis += 10;
        twin.first().nowMillis += 10;
        if (choice < 28) {
          var write =
              random.nextBoolean()
                  ? Commands.put("k" + step % 3, step)
                  : Commands.delete("k" + step % 3);
          assertEquals(twin.write(write), partitions.write(write));
        } else if (choice < 31) {
          labels.add("stream" + step);
          var view = List.of(StreamView.values()).get(random.nextInt(4));
          var set =
              new LogCommand.SetTable(
                  choice == 28
                      ? Commands.table(TABLE_ID, step)
                      : Commands.streamed(view, step, labels.getLast()));
          partitions.applyToAll(set);
          twin.applyToAll(set);
        } else if (choice < 36) {
          long before = twin.first().nowMillis - random.nextInt(200);
          var trim = new StreamTrimPlanner(twin.first().store()).trim(before, 0);
          assertEquals(trim, new StreamTrimPlanner(partitions.first().store()).trim(before, 0));
          if (trim != null) {
            partitions.applyToAll(trim);
            twin.applyToAll(trim);
          }
          assertSameStreams(twin, labels);
        } else {
          if (subscription == null) {
            subscription = partitions.register("pitr", random.nextBoolean());
          } else if (choice == 36) {
            partitions.applyToAll(new FeedCommand.RemoveConsumer(TABLE_ID, "pitr"));
            subscription = null;
          } else if (choice == 37) {
            partitions.drain(subscription);
          }
          while (twin.first().nextIndex() < partitions.first().nextIndex()) {
            twin.applyToAll(new LogCommand.RaiseSemanticsVersion(2));
          }
        }
      }
    }
  }

  private void assertSameStreams(FeedPartitions twin, List<String> labels) throws IOException {
    var calls = new ArrayList<StorageCall>();
    labels.forEach(
        label -> calls.add(new StorageCall.Shards(TestReplica.ID, TABLE_ID, label, row("k0"))));
    StreamRows.shards(partitions.first().store())
        .keySet()
        .forEach(id ->
            calls.add(
                new StorageCall.Changes(TestReplica.ID, id, SequenceNumber.FIRST, 100, 1 << 20)));
    var expected = twin.partition(TestReplica.ID);
    var actual = partitions.partition(TestReplica.ID);
    calls.forEach(call -> assertEquals(expected.call(call).join(), actual.call(call).join()));
  }

  @Test
  void skewPeriodsSurviveASplitAndAMerge() throws Exception {
    partitions.applyToAll(new LogCommand.RaiseSemanticsVersion(3));
    var left = partitions.first();
    left.skewedWallMillis = 100_000;
    put("a", 1);
    left.skewedWallMillis = 0;
    var right = partitions.split(Keyspace.tableStart(TABLE_ID));
    right.skewedWallMillis = 200_000;
    put("a", 2);
    var periods = right.current().skewPeriods();
    assertEquals(
        List.of(100_000L, 200_000L), periods.stream().map(SkewPeriod::fromMillis).toList());

    partitions.merge(Keyspace.tableStart(TABLE_ID));
    assertEquals(periods, left.current().skewPeriods());
  }
}
