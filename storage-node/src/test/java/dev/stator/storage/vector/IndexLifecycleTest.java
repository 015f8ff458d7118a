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
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.Peer;
import dev.stator.storage.encryption.EncryptingCodec;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestKeys;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.merge.PartDigest;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.KeyUse;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An index follows its store through everything that can happen to a replica. */
@NullMarked
class IndexLifecycleTest {
  private static final int DIMENSIONS = 8;
  private static final int ITEMS = 300;

  /** No pool of background threads is larger. */
  private static final int THREADS_MAX = 16;

  private static final Bytes MIDDLE = Bytes.ofHex("020000001080");
  private static final String SECRET = "a-filter-value-that-must-stay-secret";

  private final Clusters vectors = new Clusters(DIMENSIONS, Seeds.get());
  @TempDir Path root;

  private VectorNode node(ValueCodec codec, long memoryBytes) {
    return new VectorNode(root, DIMENSIONS, DistanceFunction.EUCLIDEAN, codec, memoryBytes);
  }

  private VectorNode node() {
    return node(ValueCodec.PLAIN, 64 << 20);
  }

  /** Writes the items of an ID range that the replica holds. */
  private void write(VectorNode node, TestReplica replica, int from, int to) {
    for (int i = from; i < to; i++) {
      if (Objects.requireNonNull(replica.current().range()).contains(VectorNode.key("k" + i))) {
        node.put("k" + i, vectors.next(), Map.of("s", VectorNode.string(SECRET)));
      }
    }
    node.apply(replica);
  }

  private TestReplica filled(VectorNode node) throws IOException {
    var replica = node.replica();
    write(node, replica, 0, ITEMS);
    assertComplete(node, replica);
    return replica;
  }

  private void assertSearchable(VectorNode node, TestReplica replica) {
    for (int i = 0; i < 3; i++) {
      node.assertExact(replica, node.request(replica, vectors.next(), 100, null));
    }
  }

  private void assertComplete(VectorNode node, TestReplica replica) {
    node.awaitIndexed(replica);
    var status = node.status(replica);
    assertTrue(status.complete());
    assertEquals(node.items(replica), status.items());
    assertEquals(node.entryBytes(replica), status.bytes());
    assertSearchable(node, replica);
  }

  private static List<Path> files(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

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

  /** Changes the last byte of a segment in place. Only a verification reads that byte. */
  private static void damageChecksum(Path folder) throws IOException {
    var segment = files(folder).stream().filter(f -> f.toString().endsWith(".cfs")).findFirst();
    byte[] content = Files.readAllBytes(segment.orElseThrow());
    content[content.length - 1] ^= 1;
    Files.write(segment.orElseThrow(), content, StandardOpenOption.WRITE);
  }

  @Soak // The repair starts after 5 seconds.
  @Test
  void damageToAnOpenIndexIsFoundAndRepaired() throws IOException {
    try (var node = node()) {
      node.paused = true; // so that there is one segment, which no merge replaces
      var replica = node.replica();
      write(node, replica, 0, ITEMS);
      node.paused = false;
      assertComplete(node, replica);
      var index = VectorNode.index(replica);
      Objects.requireNonNull(index.files()).commit();
      damageChecksum(index.path());
      index.builder().suspectDamage();
      Await.until("the index is rebuilt", () -> node.resources.rebuilds.sum() == 1);
      assertComplete(node, replica);
    }
  }

  @Test
  void aFailedSearchIsCounted() throws IOException {
    try (var node = node()) {
      node.paused = true; // so that there is one segment, which no merge replaces
      var replica = node.replica();
      write(node, replica, 0, ITEMS);
      node.paused = false;
      assertComplete(node, replica);
      var index = VectorNode.index(replica);
      Objects.requireNonNull(index.files()).commit();

      // A verification would count a failure too, so the build threads are kept busy.
      var searched = new CompletableFuture<Void>();
      try {
        for (int i = 0; i < THREADS_MAX; i++) {
          node.resources.build(searched::join);
        }
        for (var file : files(index.path())) {
          if (file.toString().endsWith(".cfs")) {
            var content = new byte[(int) Files.size(file)];
            Arrays.fill(content, (byte) 0x7f);
            Files.write(file, content, StandardOpenOption.WRITE);
          }
        }
        var search = node.request(replica, vectors.next(), 10, null);
        assertEquals(
            new StorageReply.IndexIncomplete(),
            node.call(replica, new StorageCall.SearchVectors(TestReplica.ID, search)));
        assertTrue(node.resources.failures.sum() > 0);
      } finally {
        searched.complete(null);
      }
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

  @Test
  void closingCancelsTheVerificationOfChecksums() throws Exception {
    try (var node = node()) {
      var replica = filled(node);
      var folder = VectorNode.index(replica).path();
      replica.reopen();
      damageChecksum(folder);

      var updating = new CountDownLatch(1);
      node.beforeUpdate =
          () -> {
            if (Thread.currentThread().getName().startsWith("vector-open")) {
              var index = node.resources.indexes().iterator().next();
              updating.countDown();
              Await.until("the index is being closed", index::isClosed);
            }
          };
      node.attach(replica);
      assertTrue(updating.await(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      replica.reopen();
      assertEquals(0, node.resources.rebuilds.sum() + node.resources.failures.sum());

      node.beforeUpdate = () -> {};
      node.attach(replica);
      assertComplete(node, replica);
      assertEquals(1, node.resources.rebuilds.sum());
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

  @Test
  void damagedFilesAreRebuilt() throws IOException {
    var random = new Random(Seeds.get());
    try (var node = node()) {
      var replica = filled(node);
      for (int round = 1; round <= Tier.choose(3, 60); round++) {
        var folder = VectorNode.index(replica).path();
        replica.reopen();
        var files = files(folder);
        var file = files.get(random.nextInt(files.size()));
        byte[] content = Files.readAllBytes(file);
        int at = random.nextInt(content.length);
        content[at] ^= 1;
        Files.write(file, round % 3 == 0 ? Arrays.copyOf(content, at) : content);
        node.attach(replica);
        assertComplete(node, replica);
      }
      assertTrue(node.resources.rebuilds.sum() > 0);
    }
  }

  @Test
  void filesAreEncryptedAndFollowRotationAndRevocation() throws IOException {
    var keys = new TestKeys(VectorNode.TABLE_ID);
    int firstKey = Objects.requireNonNull(keys.tableKey(VectorNode.TABLE_ID)).id();
    try (var node = node(new EncryptingCodec(keys), 64 << 20)) {
      var replica = filled(node);
      var index = VectorNode.index(replica);
      Objects.requireNonNull(index.files()).commit();
      for (var file : files(index.path())) {
        String content = new String(content(file), StandardCharsets.ISO_8859_1);
        assertFalse(content.contains(SECRET) || content.contains("Lucene"), file.toString());
      }

      int secondKey = keys.rotate(VectorNode.TABLE_ID);
      Await.until(
          "the files have the new key",
          () -> {
            index.maintain();
            return files(index.path()).stream().allMatch(file -> keyId(file) == secondKey);
          });
      write(node, replica, 0, ITEMS); // so that the store no longer needs the first key
      keys.withhold(firstKey);
      assertComplete(node, replica);
      Objects.requireNonNull(index.files()).commit();

      keys.withhold(secondKey);
      Await.until(
          "the files are closed",
          () -> {
            index.maintain();
            return index.files() == null;
          });
      var search = node.request(replica, vectors.next(), 1, null);
      assertInstanceOf(
          StorageReply.Unavailable.class,
          node.call(replica, new StorageCall.SearchVectors(TestReplica.ID, search)));
      keys.restore(secondKey);
      assertComplete(node, replica);
      assertEquals(2 * ITEMS, node.resources.written.sum());
      assertEquals(0, node.resources.rebuilds.sum());
    }
  }

  private static Set<Integer> neededKeys(TestReplica replica, int currentKey) {
    return VectorNode.feature(replica).keyUses(use -> use.keyId() != currentKey).stream()
        .map(KeyUse::keyId)
        .collect(Collectors.toSet());
  }

  @Test
  void aClosedIndexFollowsRotationsAndARevokedOneIsDeletedWithItsTable() throws IOException {
    var keys = new TestKeys(VectorNode.TABLE_ID);
    try (var node = node(new EncryptingCodec(keys), 64 << 20)) {
      var replica = filled(node);
      var index = VectorNode.index(replica);
      Await.until(
          "the files are closed",
          () -> {
            index.evict();
            return index.files() == null;
          });
      int secondKey = keys.rotate(VectorNode.TABLE_ID);
      Await.until(
          "only the new key is needed",
          () -> {
            index.maintain();
            return neededKeys(replica, secondKey).equals(Set.of(secondKey));
          });
      assertTrue(files(index.path()).stream().allMatch(file -> keyId(file) == secondKey));

      int thirdKey = secondKey + 1;
      keys.withhold(thirdKey);
      keys.rotate(VectorNode.TABLE_ID);
      assertEquals(Set.of(secondKey), neededKeys(replica, thirdKey));
      replica.apply(Commands.command(new LogCommand.DropTable(VectorNode.TABLE_ID)));
      Await.until("the files are deleted", () -> !Files.exists(index.path()));
      assertEquals(Set.of(), neededKeys(replica, thirdKey));
    }
  }

  /** Reads the key ID of the envelope in a file's header. */
  private static int keyId(Path file) {
    return ByteBuffer.wrap(Arrays.copyOf(content(file), 7)).getInt(3);
  }

  /** Returns nothing for a file that a merge has just deleted. */
  private static byte[] content(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException merged) {
      return new byte[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
