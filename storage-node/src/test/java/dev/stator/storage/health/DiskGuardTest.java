package dev.stator.storage.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.global.Stamp;
import dev.stator.model.key.KeyRange;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.table.StreamView;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.replication.DiskNotice;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.serving.WriteRefusal.Kind;
import dev.stator.storage.store.resources.StoreLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskGuardTest {
  private static final long MIB = 1 << 20;

  private final DiskGuard disk =
      new DiskGuard("n2", Path.of("/data"), StoreLimits.DEFAULT.withFreeDisk(2048 * MIB, 0.05));

  @Test
  void loadsPauseWhileOtherWritesAreStillAccepted() {
    disk.update(6_249 * MIB, 100_000 * MIB);
    assertEquals(
        new StorageReply.Overloaded(
            "The disk of storage node n2 has 6249 MiB free at /data, and restores and imports need 6250 MiB. Add disk space or a node, delete tables, or cancel the job."),
        disk.refusal(Kind.LOAD));
    assertNull(disk.refusal(Kind.DATA));
    disk.update(4_999 * MIB, 100_000 * MIB);
    assertNotNull(disk.refusal(Kind.LOAD));
    disk.update(6_250 * MIB, 100_000 * MIB);
    assertNull(disk.refusal(Kind.LOAD));
  }

  @Test
  void deletionsAreAcceptedUntilAlmostNothingIsFree() {
    disk.update(5_000 * MIB, 100_000 * MIB);
    assertNull(disk.refusal(Kind.DATA));
    disk.update(4_999 * MIB, 100_000 * MIB);
    assertEquals(
        new StorageReply.Overloaded(
            "The disk of storage node n2 is nearly full: 4999 MiB are free at /data, and writes need 5000 MiB. Delete items or tables, or add disk space.",
            OverloadCause.DISK_FULL),
        disk.refusal(Kind.DATA));
    assertNull(disk.refusal(Kind.DERIVED));
    assertNull(disk.refusal(Kind.DELETION));
    disk.update(63 * MIB, 100_000 * MIB);
    assertNotNull(disk.refusal(Kind.DELETION));
    assertEquals(DiskNotice.Level.EXHAUSTED, disk.notice().level());
    assertTrue(String.valueOf(disk.refusal(Kind.DATA)).contains("drain the node"));
  }

  private ReplicaWriteRefusal refusal(DiskNotice follower) {
    var tables = Map.of(Commands.TABLE.tableId(), Commands.streamed(StreamView.KEYS_ONLY, 1));
    return new ReplicaWriteRefusal(
        disk::refusal, disk, () -> Map.of("n3", follower), tables::get, List::of);
  }

  @Test
  void aRefilledRangeRefusesABatchFromBeforeTheLoss() {
    var table = new LoadTarget("1", "a", "Orders", "uuid");
    var copy = new CopyBack(table, 7, 1, 100, KeyRange.ALL, 5L, 20, Map.of(), false);
    var refusal =
        new ReplicaWriteRefusal(disk::refusal, disk, Map::of, _ -> null, () -> List.of(copy));
    var rows = List.of(new ReplicaCommand.StampedRow(Bytes.ofHex("ab"), new Stamp(1, "b"), null));
    assertNotNull(refusal.replyToCommand(new ReplicaCommand.Replicate(7, 1, 20, rows)));
    assertNull(refusal.replyToCommand(new ReplicaCommand.Replicate(7, 1, 21, rows)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRangeThatWaitsForOtherRegionsEvaluatesNoCondition(boolean floorsOnly) {
    var table = new LoadTarget("1", "a", "Orders", "uuid");
    var copy =
        new CopyBack(
            table, Commands.TABLE.tableId(), 1, 100, KeyRange.ALL, 5L, 20, Map.of(), floorsOnly);
    var refusal =
        new ReplicaWriteRefusal(disk::refusal, disk, Map::of, _ -> null, () -> List.of(copy));
    for (var write :
        List.of(Commands.putIfAbsent("a", 1), Commands.add("a", 1), Commands.delete("a"))) {
      var reply = String.valueOf(refusal.replyToCommand(new LogCommand.WriteItem(write)));
      assertTrue(reply.contains("accepts no writes"), reply);
    }
  }

  @Test
  void aFollowersDiskCountsLikeTheLeaders() {
    var low = refusal(new DiskNotice(DiskNotice.Level.LOW, Set.of()));
    assertTrue(String.valueOf(low.replyTo(Kind.DATA)).contains("storage node n3 is nearly full"));
    assertNull(low.replyTo(Kind.DELETION));
    assertNull(low.replyTo(Kind.DERIVED));
    assertNotNull(
        refusal(new DiskNotice(DiskNotice.Level.EXHAUSTED, Set.of())).replyTo(Kind.DELETION));
  }

  @Test
  void aHeldTableAcceptsOnlyDeletionsAndTheErrorNamesTheCommand() {
    var put = new LogCommand.WriteItem(Commands.put("a", 1));
    var held = Set.of(Commands.TABLE.tableId());
    var byFollower = refusal(new DiskNotice(DiskNotice.Level.ENOUGH, held));
    var reply = String.valueOf(byFollower.replyToCommand(put));
    assertTrue(
        reply.contains("n3")
            && reply.contains("'stator stream trim " + Commands.TABLE.name() + "'"),
        reply);
    assertNull(byFollower.replyToCommand(new LogCommand.WriteItem(Commands.delete("a"))));
    assertNull(byFollower.replyTo(Kind.DATA));

    disk.holdTables(Set.of(1));
    assertNull(refusal(DiskNotice.NONE).replyToCommand(put));
    disk.holdTables(held);
    disk.update(6_000 * MIB, 100_000 * MIB);
    assertNotNull(refusal(DiskNotice.NONE).replyToCommand(put));
  }
}
