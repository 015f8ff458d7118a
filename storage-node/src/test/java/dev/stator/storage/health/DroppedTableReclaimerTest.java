package dev.stator.storage.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.key.KeyRange;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.Tamper;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drops a table or an index without disk pressure, and checks the files of a real store. */
class DroppedTableReclaimerTest {
  private static final int TABLE_ID = Commands.TABLE.tableId();
  private static final int INDEX_ID = 0x03000000;
  private static final int ITEM_BYTES = 300_000;

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(128 << 20, 64 << 20);
  private final DroppedTableReclaimer reclaimer = new DroppedTableReclaimer();
  private final List<Long> purgeSteps = new ArrayList<>();
  private TestReplica replica;

  @BeforeEach
  void open() throws IOException {
    replica = TestReplica.make(root.resolve("a"), resources);
    replica.apply(Commands.setTable());
    reclaim(replica);
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  @Test
  void aLargeTableFreesItsFilesAndTheLog() {
    write(70);
    long dropIndex = replica.nextIndex();
    drop();
    for (int pass = 0; pass < 4; pass++) {
      reclaim(replica);
    }
    assertEquals(0, storedItems());
    assertEquals(List.of(dropIndex, dropIndex), purgeSteps);
  }

  @Test
  void anIndexFreesOnlyItsOwnFiles() {
    var index =
        new IndexSchema(
            "copy",
            INDEX_ID,
            false,
            List.of(Commands.TABLE.partitionKey()),
            1,
            IndexProjection.ALL);
    replica.apply(Commands.set(Commands.table(TABLE_ID, 2).with(Derived.of(List.of(index)))));
    write(10);
    var sender = new GlobalSongs.Sender(replica, TestReplica.EVERYTHING, 1);
    for (var rows = sender.next(1); rows != null; rows = sender.next(1)) {
      replica.apply(rows);
    }
    compact();
    assertEquals(20, storedItems());
    replica.apply(Commands.set(Commands.table(TABLE_ID, 9)));
    reclaim(replica);
    assertEquals(10, storedItems());
    assertEquals(List.of(), purgeSteps);
  }

  @Test
  void theCompactionWaitsForOlderSnapshots() {
    write(10);
    try (var _ = replica.store().view()) {
      drop();
      reclaim(replica);
      assertEquals(10, storedItems());
    }
    reclaim(replica);
    assertEquals(0, storedItems());
  }

  @Test
  void aDropBeforeARestartIsFreed() throws IOException {
    write(10);
    drop();
    replica.reopen();
    reclaim(replica);
    assertEquals(0, storedItems());
  }

  @Test
  void unusableStoresDoNotEndThePass() throws IOException {
    write(10);
    drop();
    try (var closed = TestReplica.make(root.resolve("b"), resources);
        var damaged = TestReplica.make(root.resolve("c"), resources)) {
      closed.current().close();
      while (damaged.nextIndex() < replica.nextIndex() - 1) {
        damaged.applyNextOf(replica);
      }
      damaged.store().compact(CoreFamilies.ITEM, List.of(KeyRange.ALL));
      damaged.follow(replica);
      Tamper.flipRawByte(damaged.folder().current(), 0.5);
      reclaim(closed, damaged, replica);
    }
    assertEquals(0, storedItems());
  }

  private void write(int items) {
    var random = new Random(Seeds.get());
    for (int i = 0; i < items; i++) {
      replica.apply(Commands.command(Commands.putRandom("k" + i, ITEM_BYTES, random)));
    }
    compact();
    assertEquals(items, storedItems());
  }

  private void compact() {
    replica.store().compact(CoreFamilies.ITEM, List.of(KeyRange.ALL));
  }

  private void drop() {
    replica.apply(Commands.command(new LogCommand.DropTable(TABLE_ID)));
  }

  private long storedItems() {
    long bytes = replica.store().approximateFileBytes(CoreFamilies.ITEM, KeyRange.ALL);
    return Math.round((double) bytes / ITEM_BYTES);
  }

  private void reclaim(TestReplica... replicas) {
    reclaimer.reclaim(
        Stream.of(replicas)
            .map(each ->
                new DroppedTableReclaimer.Replica(
                    TestReplica.ID, each.current(), this::purgeInTwoSteps))
            .toList(),
        /* underPressure= */ false);
  }

  private CompletableFuture<Boolean> purgeInTwoSteps(long index) {
    purgeSteps.add(index);
    return CompletableFuture.completedFuture(purgeSteps.size() == 2);
  }
}
