package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Derived;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.Peer;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.merge.PartDigest;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.ValueCodec;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An index follows its store through restarts, snapshots, splits, merges and memory pressure. */
@NullMarked
class IndexLifecycleTest extends SmallIndexFixture {
  private static final Bytes MIDDLE = Bytes.ofHex("020000001080");

  @Test
  void aRestartIndexesOnlyWhatHasChanged() throws IOException {
    try (var node = node()) {
      var replica = filled(node);
      node.paused = true;
      write(node, replica, ITEMS - 5, ITEMS + 5);
      node.delete("k0");
      node.apply(replica);
      replica.store().flush();
      replica.crash();
      node.attach(replica);
      assertFalse(node.status(replica).complete());
      assertSearchable(node, replica);
      node.paused = false;
      assertComplete(node, replica);
      assertEquals(ITEMS + 10, node.resources.written.sum());
    }
  }

  /** The store has lost its last writes in the crash, and the index follows it at first. */
  @Test
  void searchesAreRefusedUntilTheReplayedLogIsIndexed() throws IOException {
    try (var node = node()) {
      var replica = filled(node);
      replica.store().flush();
      replica.crash();
      node.replaying = true;
      node.attach(replica);
      node.awaitIndexed(replica);
      var search =
          new StorageCall.SearchVectors(
              TestReplica.ID, node.request(replica, vectors.next(), 100, null));
      assertEquals(new StorageReply.IndexIncomplete(), node.call(replica, search));

      node.paused = true;
      write(node, replica, ITEMS, 2 * ITEMS);
      node.replaying = false;
      assertEquals(new StorageReply.IndexIncomplete(), node.call(replica, search));
      node.paused = false;
      assertComplete(node, replica);

      node.paused = true;
      write(node, replica, 0, 1);
      assertFalse(node.search(replica, search.search()).matches().isEmpty());

      node.replaying = true; // after an isolation
      write(node, replica, 1, 2);
      node.replaying = false;
      assertEquals(new StorageReply.IndexIncomplete(), node.call(replica, search));
    }
  }

  @Test
  void anIndexIsAddedToExistingAndLoadedItemsAndDeletedWithItsFiles() throws IOException {
    try (var node = node()) {
      var replica = node.replica(TestReplica.EVERYTHING, Commands.TABLE);
      for (int i = 0; i < 5000; i++) { // more than one step of a reconciliation
        var item = node.item("k" + i, vectors.next(), Map.of());
        var put = new ItemWrite.Operation.Put(item);
        replica.apply(Commands.command(Commands.write(Commands.TABLE, "k" + i, put, null)));
      }
      assertNull(VectorNode.feature(replica).index(VectorNode.TABLE_ID, VectorNode.INDEX_ID));
      replica.apply(Commands.set(node.table));
      node.awaitIndexed(replica);
      var row = new LoadRows.Row(VectorNode.key("x"), node.item("x", vectors.next(), Map.of()));
      var rows = LoadRows.of(VectorNode.TABLE_ID, List.of(row)).rows();
      replica.apply(Commands.command(new LoadRows(VectorNode.TABLE_ID, rows, replica.term + 1)));
      node.awaitIndexed(replica);
      assertEquals(5001, node.status(replica).items());

      var folder = VectorNode.index(replica).path();
      replica.apply(Commands.set(node.table.changed(Derived.NOTHING)));
      Await.until("the files are deleted", () -> !Files.exists(folder));
      var search = node.request(replica, vectors.next(), 1, null);
      assertEquals(
          new StorageReply.IndexIncomplete(),
          node.call(replica, new StorageCall.SearchVectors(TestReplica.ID, search)));
    }
  }

  @Test
  void aTableThatWasDroppedWhileItsIndexWasClosedLosesItsFiles() throws IOException {
    try (var node = node()) {
      var replica = filled(node);
      var folder = VectorNode.index(replica).path();
      replica.reopen();
      replica.apply(Commands.command(new LogCommand.DropTable(VectorNode.TABLE_ID)));
      assertFalse(Files.exists(folder));
    }
  }

  private static void installSnapshot(TestReplica follower) throws IOException {
    follower.current().fetch(new Peer("n1", "127.0.0.1:1", "127.0.0.1:1"));
    follower.current().swap();
  }

  @Test
  void anIndexFollowsSnapshots() throws IOException {
    try (var node = node()) {
      var leader = filled(node);
      var follower = node.follower(leader);
      installSnapshot(follower);
      assertComplete(node, follower);

      write(node, leader, ITEMS - 20, ITEMS + 20);
      node.delete("k0");
      node.apply(leader);
      assertComplete(node, leader);
      long written = node.resources.written.sum();
      node.paused = true;
      installSnapshot(follower);
      assertFalse(node.status(follower).complete());
      assertSearchable(node, follower);
      node.paused = false;
      assertComplete(node, follower);
      assertEquals(written + 40, node.resources.written.sum());

      var folder = VectorNode.index(follower).path();
      leader.apply(Commands.command(new LogCommand.DropTable(VectorNode.TABLE_ID)));
      installSnapshot(follower);
      assertFalse(Files.exists(folder));
    }
  }

  @Test
  void theStatusFollowsChangesAndDoesNotOpenAnUnchangedIndex() throws IOException {
    try (var node = node()) {
      var replica = filled(node);
      for (int i = 0; i < 3; i++) {
        node.delete("k" + i);
        node.put("k" + (10 + i), vectors.next(), Map.of());
        node.apply(replica);
        assertComplete(node, replica);
      }
      var index = VectorNode.index(replica);
      Await.until(
          "the index stays closed",
          () -> {
            index.evict();
            return node.status(replica).items() == ITEMS - 3 && index.files() == null;
          });
    }
  }

  @Test
  void indexesThatAreBeingOpenedDoNotDelayTheUpdatesOfOthers() throws IOException {
    try (var node = node()) {
      var replica = filled(node);
      var index = VectorNode.index(replica);
      var opened = new CompletableFuture<Boolean>();
      try {
        for (int i = 0; i < THREADS_MAX; i++) {
          // Each blocks at its first check of the table's key.
          new LocalIndex(
                  root.resolve("slow" + i),
                  index.source(),
                  index.backlog().range(),
                  node.resources,
                  opened::join,
                  _ -> {})
              .start(null);
        }
        write(node, replica, ITEMS, ITEMS + 1);
        Await.until("the write is indexed", () -> index.backlog().keys() == 0);
      } finally {
        opened.complete(false);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIndexIsIncompleteUntilItHasTheLoadedItemsAlsoAfterASplit(boolean refill) throws Exception {
    try (var node = node()) {
      var table = refill ? node.table : Commands.TABLE.with(node.table.derived());
      var parent = node.replica(TestReplica.EVERYTHING, table);
      node.awaitIndexed(parent);
      node.paused = true;
      var rows = new ArrayList<LoadRows.Row>();
      for (int i = 0; i < 20; i++) {
        var item = node.item("k" + i, vectors.next(), Map.of());
        rows.add(new LoadRows.Row(VectorNode.key("k" + i), item));
      }
      rows.sort(Comparator.comparing(LoadRows.Row::key));
      var load = LoadRows.of(VectorNode.TABLE_ID, rows);
      if (refill) {
        load = new LoadRows(VectorNode.TABLE_ID, load.rows(), parent.term + 1);
      }
      assertEquals(new Outcome.Done(), parent.applyOne(Commands.command(load)));
      var replicas = List.of(parent, node.split(parent, MIDDLE));
      for (var replica : replicas) {
        assertFalse(node.status(replica).complete());
        var search = node.request(replica, vectors.next(), 1, null);
        assertEquals(
            new StorageReply.IndexIncomplete(),
            node.call(replica, new StorageCall.SearchVectors(TestReplica.ID, search)));
      }
      node.paused = false;
      for (var replica : replicas) {
        assertComplete(node, replica);
      }
    }
  }

  @Test
  void aChildStartsWithItsParentsFilesAndQueue() throws Exception {
    try (var node = node()) {
      var parent = filled(node);
      node.paused = true;
      write(node, parent, ITEMS, ITEMS + 20);
      var child = node.split(parent, MIDDLE);
      assertTrue(node.status(child).complete());
      assertEquals(ITEMS, node.status(parent).items() + node.status(child).items());
      node.paused = false;
      assertComplete(node, child);
      assertComplete(node, parent);
      assertEquals(ITEMS + 20, node.resources.written.sum());
      var search = node.request(child, vectors.next(), 1, null);
      assertInstanceOf(
          StorageReply.Moved.class,
          node.call(parent, new StorageCall.SearchVectors(TestReplica.ID, search)));
    }
  }

  @Test
  void aChildThatTakesTheWholeTableAlsoTakesItsIndex() throws Exception {
    try (var node = node()) {
      var parent = filled(node);
      var folder = VectorNode.index(parent).path();
      assertComplete(node, node.split(parent, Keyspace.tableStart(VectorNode.TABLE_ID)));
      assertEquals(ITEMS, node.resources.written.sum());
      Await.until("the parent's files are deleted", () -> !Files.exists(folder));
    }
  }

  @Test
  void aMergeAddsTheNeighboursItems() throws IOException {
    try (var node = node()) {
      var left = node.replica(new StoredRange(Bytes.EMPTY, MIDDLE, 1), node.table);
      var right = node.replica(new StoredRange(MIDDLE, null, 1), node.table);
      write(node, left, 0, ITEMS);
      write(node, right, 0, ITEMS);
      assertComplete(node, left);
      node.paused = true;
      var source = new MergeSource(right.current());
      var neighbour = new PartitionRecord(2, MIDDLE, null, 1, List.of("n1"), "n1", true);
      left.apply(Commands.ranged(new LogCommand.MergeBegin(1, neighbour, List.of()), 1));
      left.apply(Commands.command(new LogCommand.MergeRows(1, 0, source.part(MIDDLE, null))));
      var digest = PartDigest.over(MergeFeature.parts(left.store()).values());
      var commit = new LogCommand.MergeCommit(1, 1, digest, source.facts());
      assertEquals(new Outcome.Done(), left.applyOne(Commands.ranged(commit, 1)));
      assertFalse(node.status(left).complete());
      assertSearchable(node, left);
      node.paused = false;
      assertComplete(node, left);
      assertEquals(ITEMS, node.items(left));
    }
  }

  @Test
  void aFullQueueLosesNoChangeAndClosedIndexesReopen() throws IOException {
    try (var node = node(ValueCodec.PLAIN, 16 << 10)) {
      var left = node.replica(new StoredRange(Bytes.EMPTY, MIDDLE, 1), node.table);
      var right = node.replica(new StoredRange(MIDDLE, null, 1), node.table);
      assertComplete(node, left);
      assertComplete(node, right);
      node.paused = true;
      write(node, left, 0, ITEMS);
      write(node, right, 0, ITEMS);
      assertTrue(node.resources.overflows.sum() > 0);
      assertSearchable(node, left);
      node.paused = false;
      assertComplete(node, left);
      assertComplete(node, right);
      Await.until(
          "a search of one index closes the other",
          () -> {
            assertSearchable(node, left);
            assertSearchable(node, right);
            return VectorNode.index(left).files() == null;
          });
      assertEquals(ITEMS, node.resources.written.sum());
    }
  }

  @Test
  void aBackfillEndsWithoutTheMemoryForAGraph() throws IOException {
    try (var node = node(ValueCodec.PLAIN, 16 << 10)) {
      node.paused = true;
      var replica = node.replica();
      for (int first = 0; first < 4200; first += ITEMS) { // enough for a graph
        write(node, replica, first, first + ITEMS);
      }
      node.paused = false;
      node.awaitIndexed(replica);
      Await.until("the backfill ends", () -> node.status(replica).complete());
      assertComplete(node, replica);
    }
  }
}
