package dev.stator.storage.globaltable;

import static dev.stator.storage.globaltable.ReplicaApplier.DUPLICATE;
import static dev.stator.storage.globaltable.ReplicaApplier.OTHER_INCARNATION;
import static dev.stator.storage.globaltable.ReplicaApplier.SUPERSEDED;
import static dev.stator.storage.globaltable.TestRegion.INCARNATION;
import static dev.stator.storage.globaltable.TestRegion.TABLE_ID;
import static dev.stator.storage.globaltable.TestRegion.put;
import static dev.stator.storage.globaltable.TestRegion.replicate;
import static dev.stator.storage.globaltable.TestRegion.row;
import static dev.stator.storage.globaltable.TestRegion.tombstone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.feed.FeedRecord;
import dev.stator.model.feed.FeedRecord.Cause;
import dev.stator.model.global.Stamp;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.table.StreamSchema;
import dev.stator.model.table.StreamView;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.log.ReplicaCommand.StampedRow;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.PartitionHistory;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.stream.StreamRows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of stamps, tombstones and replicated changes in one region. */
class StampApplyTest {
  /** A stamp from a region whose clock is far ahead. */
  private static final Stamp FUTURE = new Stamp(1L << 50, "remote");

  private static final Stamp PAST = new Stamp(10, "other");

  private TestRegion region;

  @BeforeEach
  void open(@TempDir Path root) throws IOException {
    region = new TestRegion(root, "local");
  }

  @AfterEach
  void close() {
    region.close();
  }

  private Outcome write(ItemWrite write) {
    return region.partitions.write(write);
  }

  private Derived withReplica(@Nullable ReplicaIdentity replica) {
    return region.table.derived().withReplica(replica);
  }

  private int stampRows() {
    return region.partitions.rows(StampRows.STAMP) + region.partitions.rows(StampRows.TOMBSTONE);
  }

  @Test
  void anItemFromBeforeTheTableWasGlobalHasItsVersionAsStamp() throws Exception {
    var identity = region.table.replica();
    region.define(withReplica(null));
    long version = ((Outcome.Applied) write(Commands.put("a", 1))).version();
    assertEquals(List.of(), region.outgoing());
    region.define(withReplica(identity));

    assertEquals(List.of(put("a", 1, new Stamp(version, "local"))), region.copy(0, 1));
    assertEquals(List.of(SUPERSEDED), region.receive(put("a", 2, new Stamp(version, "before"))));
    region.receive(put("a", 3, new Stamp(version, "remote")));
    assertEquals(Commands.item("a", 3), region.item("a"));
  }

  @Test
  void aLocalWriteWinsOverAFastClockWithoutAdoptingIt() throws Exception {
    region.receive(put("a", 1, FUTURE));
    assertEquals(List.of(DUPLICATE), region.receive(put("a", 0, new Stamp(1, FUTURE.region()))));
    write(Commands.put("a", 2));
    write(Commands.put("b", 2));
    region.raiseBounds(0, FUTURE.version() + 7);
    write(Commands.put("c", 2));

    var sent = region.outgoing();
    assertEquals(put("a", 2, new Stamp(FUTURE.version() + 1, "local")), sent.get(0));
    assertEquals(region.partitions.first().row("b").version(), sent.get(1).stamp().version());
    assertEquals(FUTURE.version() + 8, sent.get(2).stamp().version());
    assertTrue(region.partitions.first().row("c").version() < FUTURE.version());
    assertEquals(2, stampRows(), "an ordinary local write stores no stamp");
  }

  @Test
  void writesThatChangeNothingAreReplicatedButHaveNoStreamRecord() throws Exception {
    var stream = new StreamSchema(StreamView.NEW_IMAGE, Commands.LABEL);
    region.define(new Derived(List.of(), stream, null, region.table.replica()));
    write(Commands.put("a", 1));
    write(Commands.put("a", 1));
    write(Commands.delete("absent"));
    region.finish(region.prepare(Commands.add("a", 0)));
    region.finish(
        region.prepare(Commands.write(Commands.TABLE, "a", new ItemWrite.Operation.Check(), null)));
    region.receive(put("a", 1, FUTURE), tombstone("unknown", FUTURE), put("b", 1, FUTURE));

    assertEquals(
        List.of(Cause.CLIENT, Cause.UNCHANGED, Cause.UNCHANGED, Cause.UNCHANGED, Cause.REPLICATED),
        region.drain().stream().map(FeedRecord::cause).toList());
    var shard = StreamRows.shards(region.partitions.first().store()).keySet().iterator().next();
    var read = new StorageCall.Changes(TestReplica.ID, shard, SequenceNumber.FIRST, 10, 1 << 20);
    var reply = region.partitions.partition(TestReplica.ID).call(read).join();
    assertEquals(2, ((StorageReply.Changes) reply).page().changes().size());
  }

  @Test
  void aStreamReadSkipsALimitedSizeOfUnchangedWrites() throws Exception {
    var stream = new StreamSchema(StreamView.KEYS_ONLY, Commands.LABEL);
    region.define(new Derived(List.of(), stream, null, region.table.replica()));
    region.drain(); // removes the shard from before the stream
    var large = Commands.putRandom("a", 300_000, new Random(1));
    IntStream.range(0, 10).forEach(_ -> write(large));
    write(Commands.put("b", 1));

    var shard = StreamRows.shards(region.partitions.first().store()).keySet().iterator().next();
    var recordsPerPage = new ArrayList<Integer>();
    for (var from = SequenceNumber.FIRST; from != null; ) {
      var read = new StorageCall.Changes(TestReplica.ID, shard, from, 10, 1 << 20);
      var reply = region.partitions.partition(TestReplica.ID).call(read).join();
      var page = ((StorageReply.Changes) reply).page();
      recordsPerPage.add(page.changes().size());
      from = page.more() ? page.next() : null;
    }
    assertEquals(List.of(1, 1), recordsPerPage);
  }

  @Test
  void anExpiryDeletesOnlyTheWriteThatExpired() throws Exception {
    region.receive(put("renewed", 100, PAST), put("elsewhere", 100, PAST));
    region.setFloor(PAST.version());
    region.drain();

    region.expire("renewed", 100);
    assertEquals(Cause.EXPIRY, region.drain().getFirst().cause());
    region.setFloor(PAST.version());
    assertEquals(List.of(tombstone("renewed", PAST)), region.copy(PAST.version(), 1));

    region.receive(put("renewed", 9_000, new Stamp(PAST.version() + 1, "a")));
    assertEquals(Commands.item("renewed", 9_000), region.item("renewed"));
    region.receive(tombstone("elsewhere", PAST));
    assertNull(region.item("elsewhere"), "another region's expiry applies below the floor");
  }

  @Test
  void theFloorReplacesTombstones() throws Exception {
    region.receive(tombstone("a", FUTURE));
    region.setFloor(FUTURE.version() - 1);
    region.send(
        row("a"), new ReplicaCommand.RemoveTombstones(TABLE_ID, INCARNATION, List.of(row("a"))));
    assertEquals(
        List.of(SUPERSEDED), region.receive(put("a", 1, new Stamp(FUTURE.version(), "a"))));

    region.setFloor(FUTURE.version());
    region.setFloor(1);
    assertEquals(0, stampRows());
    assertEquals(List.of(DUPLICATE), region.receive(put("a", 1, new Stamp(FUTURE.version(), "a"))));
    write(Commands.put("a", 2));
    assertTrue(region.outgoing().getFirst().stamp().compareTo(FUTURE) > 0);
  }

  @Test
  void aChangeWaitsForALock() {
    var prepared = region.prepare(Commands.put("a", 1));
    var outcomes = region.receive(put("a", 2, FUTURE), put("b", 2, FUTURE));
    assertInstanceOf(Outcome.Rejected.class, outcomes.get(0));
    assertInstanceOf(Outcome.Applied.class, outcomes.get(1));

    region.finish(prepared);
    region.receive(put("a", 2, FUTURE));
    assertEquals(Commands.item("a", 2), region.item("a"));
  }

  @Test
  void aFullEntrySkipsTheRemainingChanges() {
    var body = replicate(put("a", 1, PAST), put("b", 1, PAST));
    var command =
        CommandCodec.encode(new LogCommand(Bytes.EMPTY, 0, 0, SdkAttempt.UNKNOWN, 1, body));
    var outcomes = region.partitions.first().apply(command.buffer(), command.buffer());

    assertInstanceOf(Outcome.Moved.class, ((Outcome.Each) outcomes.get(0)).outcomes().get(1));
    assertEquals(Refusals.ENTRY_FULL, outcomes.get(1));
    assertEquals(Commands.item("a", 1), region.item("a"));
    assertNull(region.item("b"));
  }

  @Test
  void aClosedReplicaAcceptsOnlyReplicatedChanges() {
    var prepared = region.prepare(Commands.put("early", 1));
    region.receive(tombstone("deleted", FUTURE));
    region.define(withReplica(region.table.replica().withWrites(false)));

    assertEquals(Refusals.NO_SUCH_TABLE, write(Commands.put("a", 1)));
    assertEquals(Refusals.NO_SUCH_TABLE, write(Commands.delete("a")));
    assertNull(region.prepare(Commands.put("a", 1)));
    region.finish(prepared);
    assertEquals(Commands.item("early", 1), region.item("early"));
    assertEquals(SUPERSEDED, region.receive(put("deleted", 1, PAST), put("a", 2, PAST)).getFirst());
    assertEquals(Commands.item("a", 2), region.item("a"));
  }

  @Test
  void aNewIncarnationStartsWithoutStampsEvenInTheSameEntry() throws Exception {
    region.receive(put("a", 1, FUTURE), tombstone("b", FUTURE));
    region.raiseBounds(PAST.version(), FUTURE.version());
    region.table = region.table.changed(withReplica(new ReplicaIdentity("local", 6, true)));

    region
        .partitions
        .first()
        .apply(
            Commands.set(region.table),
            Commands.command(
                new ReplicaCommand.Replicate(TABLE_ID, 6, 0, List.of(put("b", 2, PAST)))));

    assertEquals(Commands.item("b", 2), region.item("b"));
    assertEquals(OTHER_INCARNATION, region.send(row("c"), replicate(put("c", 1, FUTURE))));
    assertEquals(List.of(), region.copy(FUTURE.version() - 1, 1));
    assertEquals(0, region.partitions.rows(StampRows.BOUNDS));
    region.define(withReplica(null));
    assertEquals(0, stampRows());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMergeKeepsOnlyTheRowsOfTheNewerIncarnation(boolean leftIsNewer) throws Exception {
    var ids = Stream.of("a", "b").sorted(Comparator.comparing(TestRegion::row)).toList();
    var newer = ids.get(leftIsNewer ? 0 : 1);
    region.receive(tombstone("a", FUTURE), tombstone("b", FUTURE));
    region.raiseBounds(1_000, 0);
    region.partitions.split(row(ids.get(1)));
    region.table = region.table.changed(withReplica(new ReplicaIdentity("local", 6, true)));
    var owner = region.partitions.owner(row(newer));
    PartitionHistory.done(owner, new LogCommand.SetTable(region.table));
    region.send(
        row(newer), new ReplicaCommand.Replicate(TABLE_ID, 6, 0, List.of(tombstone(newer, PAST))));
    PartitionHistory.done(
        owner,
        new ReplicaCommand.RaiseBounds(TABLE_ID, 6, owner.current().range().keys(), 3, 4, 5));

    region.partitions.merge(row(ids.get(1)));

    assertEquals(List.of(tombstone(newer, PAST)), region.copy(0, 1));
    assertEquals(
        new StoredBounds(TABLE_ID, 3, 4, 5),
        StoredBounds.read(region.partitions.first().store(), TABLE_ID));
  }

  /** With that floor, the partition would ignore the copies of the items that it has lost. */
  @Test
  void aFloorFromBeforeARecoveryIsNotAdmitted() throws Exception {
    long earlier = region.feed.version() + 1;
    assertEquals(earlier, floorAfterAdmitting(earlier));

    region.partitions.applyToAll(new LogCommand.SkipSequenceNumbers(1 << 20));
    assertEquals(earlier, floorAfterAdmitting(earlier + 1));
    region.partitions.first().nowMillis += 1_000;
    long registered = region.partitions.register("link", false).version();
    assertEquals(earlier, floorAfterAdmitting(earlier + 1));

    assertEquals(registered, floorAfterAdmitting(registered));
  }

  private long floorAfterAdmitting(long floor) throws IOException {
    var raise = new ReplicaCommand.RaiseBounds(TABLE_ID, INCARNATION, KeyRange.ALL, floor, 1, 0);
    var call = new StorageCall.Write(TestReplica.ID, CommandCodec.encode(LogCommand.of(raise)));
    assertEquals(
        new StorageReply.Written(new Outcome.Done()),
        region.partitions.partition(TestReplica.ID).call(call).join());
    return StoredBounds.read(region.partitions.first().store(), TABLE_ID).floor();
  }

  @Test
  void changesBelowTheFenceAreRejected() throws Exception {
    var rows = List.of(put("a", 1, FUTURE));
    region.send(
        row("a"), new ReplicaCommand.RaiseBounds(TABLE_ID, INCARNATION, KeyRange.ALL, 0, 0, 7));

    var late = new ReplicaCommand.Replicate(TABLE_ID, INCARNATION, 6, rows);
    assertEquals(ReplicaApplier.FENCED, region.send(row("a"), late));
    assertEquals(List.of(), region.copy(0, 1));

    region.send(row("a"), new ReplicaCommand.Replicate(TABLE_ID, INCARNATION, 7, rows));
    assertEquals(Commands.item("a", 1), region.item("a"));
  }

  @Test
  void boundsAreRaisedOnlyForARangeThatThePartitionHolds() throws Exception {
    region.partitions.split(row("a"));
    var raise = new ReplicaCommand.RaiseBounds(TABLE_ID, INCARNATION, KeyRange.ALL, 1, 1, 0);
    assertInstanceOf(Outcome.Moved.class, region.send(Bytes.EMPTY, raise));
  }

  @Test
  void aScanPagesThroughMoreStampsAndTombstonesThanItKeepsInMemory() throws Exception {
    var rows =
        IntStream.range(0, 5_000)
            .mapToObj(i -> i % 2 == 0 ? put("k" + i, i, FUTURE) : tombstone("k" + i, FUTURE))
            .sorted(Comparator.comparing(StampedRow::rowKey))
            .toList();
    region.receive(rows.toArray(StampedRow[]::new));

    assertEquals(rows, region.copy(FUTURE.version() - 1, 1 << 20));
    assertEquals(List.of(), region.copy(FUTURE.version(), 1 << 20));
    region.setFloor(FUTURE.version());
    assertEquals(0, region.partitions.rows(StampRows.TOMBSTONE));
  }

  @Test
  void theCollectionLimitDoesNotRefuseAChangeAndScansOmitLocalIndexRows() throws Exception {
    var sortKey = new KeyAttribute("sort", KeyType.S);
    var key = Commands.TABLE.partitionKey();
    var index =
        IndexSchema.local(
            "local", List.of(key, new KeyAttribute("n", KeyType.N)), IndexProjection.ALL);
    var derived = new Derived(List.of(index), null, null, region.table.replica());
    region.table = new TableSchema(TABLE_ID, 9, "Counters", key, sortKey, 1, derived);
    region.define(derived);
    region.partitions.first().limitCollections(1);
    var item =
        new ItemWriter()
            .beginItem()
            .name("id")
            .string("a")
            .name("n")
            .number("1")
            .name("sort")
            .string("s")
            .endItem()
            .take();
    var change = new StampedRow(Keyspace.baseRow(region.table, item), PAST, item);

    var applied = assertInstanceOf(Outcome.Applied.class, region.receive(change).getFirst());

    assertEquals(List.of(1), applied.indexes().localUnits());
    assertEquals(List.of(change), region.copy(0, 1 << 20));
  }
}
