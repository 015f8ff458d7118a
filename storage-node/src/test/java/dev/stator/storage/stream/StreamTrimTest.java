package dev.stator.storage.stream;

import static dev.stator.storage.fixture.Commands.command;
import static dev.stator.storage.fixture.Commands.put;
import static dev.stator.storage.fixture.Commands.set;
import static dev.stator.storage.fixture.Commands.streamed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.stream.ItemChange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.table.StreamView;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.testing.Seeds;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Trimming of stream records and closed shards. */
class StreamTrimTest extends StreamShardsFixture {
  @Test
  void oldRecordsAndClosedShardsAreTrimmed() {
    replica.apply(set(streamed(StreamView.KEYS_ONLY, 1)));
    for (int i = 0; i < 6; i++) {
      replica.apply(command(put("x", i)));
    }
    var id = open(replica).getFirst().id();
    trim(0, new LogCommand.ShardTrim(id, SequenceNumber.of(4)));
    trim(0, new LogCommand.ShardTrim(id, SequenceNumber.of(3)));
    assertEquals(SequenceNumber.of(4), open(replica).getFirst().trimmed());
    assertEquals(4, changes(replica, id).size());
    replica.apply(set(Commands.table(Commands.TABLE.tableId(), 2)));
    trim(TestReplica.START_MILLIS);
    assertEquals(1, StreamRows.shards(replica.store()).size(), "it was closed no earlier");
    trim(TestReplica.START_MILLIS + 1);
    assertTrue(StreamRows.shards(replica.store()).isEmpty());
    assertTrue(replica.store().isEmpty(StreamRows.RECORD));
  }

  @Test
  void aClosedShardKeepsItsTrimPosition() {
    replica.apply(command(new LogCommand.RaiseSemanticsVersion(2)));
    assertEquals(SequenceNumber.of(4), trimAndCloseShard().trimmed());
  }

  /** A log of the first release must replay to the digests that its entries carry. */
  @Test
  void version1ClosesAShardWithItsEarlierTrimPosition() {
    assertEquals(1, trimAndCloseShard().trimmed().index());
  }

  private StoredShard trimAndCloseShard() {
    replica.apply(set(streamed(StreamView.KEYS_ONLY, 1)));
    for (int i = 0; i < 6; i++) {
      replica.apply(command(put("x", i)));
    }
    var id = open(replica).getFirst().id();
    trim(0, new LogCommand.ShardTrim(id, SequenceNumber.of(4)));
    replica.apply(set(Commands.table(Commands.TABLE.tableId(), 2)));
    return StreamRows.shards(replica.store()).get(id);
  }

  @Test
  void thePlannerTrimsByTheTimeOfEachChange() {
    var random = new Random(Seeds.get());
    replica.apply(set(streamed(StreamView.KEYS_ONLY, 1)));
    for (int i = 0; i < 200; i++) {
      replica.nowMillis += random.nextInt(4);
      replica.apply(command(put("x", i)), command(put("y", i)));
    }
    var id = open(replica).getFirst().id();
    var all = changesAt(replica, id);
    var planner = new StreamTrimPlanner(replica.store());
    assertNull(planner.trim(TestReplica.START_MILLIS, 0));
    long before = TestReplica.START_MILLIS + 200;
    assertNull(planner.trim(before, 201), "not old enough to be worth it");
    var trim = Objects.requireNonNull(planner.trim(before, 5));
    assertEquals(new Outcome.Done(), replica.applyOne(command(trim)));
    var kept =
        all.stream()
            .filter(change -> ItemChange.decode(change.change()).millis() >= before)
            .toList();
    assertEquals(kept, changesAt(replica, id));
    assertNull(planner.trim(before, 0));
    replica.apply(set(Commands.table(Commands.TABLE.tableId(), 2)));
    assertEquals(
        new Outcome.Done(),
        replica.applyOne(command(Objects.requireNonNull(planner.trim(replica.nowMillis + 1, 0)))));
    assertTrue(StreamRows.shards(replica.store()).isEmpty());
  }

  @Test
  void thePlannerKeepsTheRecordsAndShardsThatAreNeeded() {
    replica.apply(set(streamed(StreamView.KEYS_ONLY, 1)));
    for (int i = 0; i < 6; i++) {
      replica.apply(command(put("x", i)));
    }
    var id = open(replica).getFirst().id();
    var all = changesAt(replica, id);
    replica.apply(set(Commands.table(Commands.TABLE.tableId(), 2)));
    var planner = new StreamTrimPlanner(replica.store());
    long later = replica.nowMillis + 1_000;
    var needed = all.get(2).at();

    assertNull(planner.trim(later, 0, _ -> SequenceNumber.FIRST));
    replica.apply(command(Objects.requireNonNull(planner.trim(later, 0, _ -> needed))));
    assertEquals(all.subList(2, 6), changesAt(replica, id));
    assertNull(planner.trim(later, 0, _ -> needed));
  }

  private void trim(long closedBeforeMillis, LogCommand.ShardTrim... shards) {
    assertEquals(
        new Outcome.Done(),
        replica.applyOne(command(new LogCommand.TrimStreams(closedBeforeMillis, List.of(shards)))));
  }
}
