package dev.stator.storage.encryption;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUsage;
import dev.stator.model.table.Derived;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.StreamView;
import dev.stator.model.table.VectorIndex;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.Peer;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.PartitionHistory;
import dev.stator.storage.fixture.TestKeys;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.store.KeyUse;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.StoreView;
import dev.stator.storage.store.ValueRewriter;
import dev.stator.storage.store.resources.StoreSizes;
import dev.stator.storage.stream.StreamRows;
import dev.stator.storage.vector.index.BlockCache;
import dev.stator.storage.vector.index.FileKeys;
import dev.stator.storage.vector.index.IndexEntry;
import dev.stator.storage.vector.index.IndexFiles;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Background passes over real stores, and the report that allows old keys to be destroyed. */
class ReencryptionTest {
  private static final int TABLE = Commands.TABLE.tableId();
  private static final int FIRST_CLUSTER_KEY = 1;
  private static final int FIRST_TABLE_KEY = 2;
  private static final StoreSizes SIZES = new StoreSizes(32 << 20, 16 << 20);
  private static final int ITEMS = 400;

  private final Random random = new Random(Seeds.get());
  private final TestKeys keys = new TestKeys(TABLE);
  private final EncryptingCodec codec = new EncryptingCodec(keys);
  @AutoClose private final StoreResources encrypted = StoreResources.open(SIZES, codec);
  @AutoClose private final StoreResources plain = StoreResources.open(SIZES);
  @TempDir Path root;

  private TestReplica replica(String name, StoreResources resources) throws IOException {
    var replica = TestReplica.make(root.resolve(name), resources);
    replica.configure("n1", "n2", "n3");
    replica.apply(Commands.set(Commands.streamed(StreamView.NEW_AND_OLD_IMAGES, 1)));
    return replica;
  }

  /** Writes rows, stream records and deduplication outcomes with item images. */
  private void fill(TestReplica replica) {
    for (int i = 0; i < ITEMS; i++) {
      replica.apply(Commands.command(Commands.putRandom("k" + i, 64, random), i, 0));
    }
  }

  private void runPass(TestReplica replica) throws InterruptedException {
    new RewritePass(codec, replica.current()).run(() -> {});
  }

  private KeyUsage usage(TestReplica replica) {
    var report = new UsageReport(codec, keys.state());
    report.add(replica.current(), Integer.MAX_VALUE, 0);
    return report.build(false);
  }

  private static Map<Bytes, Bytes> contents(TestReplica replica) {
    var rows = new TreeMap<Bytes, Bytes>();
    StoreView.RowVisitor add = (key, value) -> rows.put(Bytes.wrap(key), Bytes.wrap(value));
    try (var view = replica.store().view()) {
      view.visitMetadata(add);
      view.visit(TestReplica.EVERYTHING, add);
      view.visit(StreamRows.RECORD, add);
    }
    return rows;
  }

  private long filesWith(String name, Bytes part) throws IOException {
    var wanted = new String(part.toArray(), StandardCharsets.ISO_8859_1);
    long count = 0;
    try (var files = Files.walk(root.resolve(name))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        count += Files.readString(file, StandardCharsets.ISO_8859_1).contains(wanted) ? 1 : 0;
      }
    }
    return count;
  }

  @Test
  void aPlainStoreIsEncryptedAndItsOldFilesAreGone() throws Exception {
    Map<Bytes, Bytes> before;
    Bytes marker;
    try (var replica = replica("a", plain)) {
      fill(replica);
      marker = replica.item("k0").slice(24, 16);
      replica.apply(Commands.command(Commands.delete("k0")));
      before = contents(replica);
    }
    assertTrue(filesWith("a", marker) > 0);
    try (var replica = TestReplica.make(root.resolve("a"), encrypted)) {
      assertEquals(Set.of(KeyUsage.ANY_PLAINTEXT, TABLE), usage(replica).reencrypting().keySet());
      runPass(replica);
      replica.crash();
      assertFalse(new RewritePass(codec, replica.current()).hasWork());
      assertEquals(before, contents(replica));
    }
    assertEquals(0, filesWith("a", marker));
  }

  @Test
  void aRotationIsNotCompleteWhileAReplicaCannotBeRead() {
    var before = new UsageReport(codec, keys.state());
    before.addUnreadableReplica();
    assertEquals(Map.of(), before.build(false).reencrypting());

    keys.rotate(TABLE);
    var after = new UsageReport(codec, keys.state());
    after.addUnreadableReplica();
    assertEquals(Set.of(TABLE), after.build(false).reencrypting().keySet());
  }

  @Test
  void aRotationNamesThePartitionsWhoseCopiesItWaitsFor() {
    var before = new UsageReport(codec, keys.state());
    before.addCopies(9);
    assertEquals(List.of(), before.waits(false));

    keys.rotate(TABLE);
    var after = new UsageReport(codec, keys.state());
    after.addCopies(9);
    assertEquals(Set.of(FIRST_TABLE_KEY), after.build(false).neededKeyIds());
    assertEquals(
        List.of("Re-encryption of partition 9 waits for a snapshot transfer or a split."),
        after.waits(false));
  }

  @Test
  void aRotatedKeyIsNeededUntilAPassHasFinished() throws Exception {
    try (var replica = replica("a", encrypted)) {
      fill(replica);
      var before = contents(replica);
      keys.rotate(TABLE);
      keys.rotateCluster();
      var old = Set.of(FIRST_CLUSTER_KEY, FIRST_TABLE_KEY);
      assertEquals(old, usage(replica).neededKeyIds());

      var interrupted = new RewritePass(codec, replica.current());
      assertThrows(
          InterruptedException.class,
          () ->
              interrupted.run(() -> {
                throw new InterruptedException();
              }));
      replica.reopen();
      assertEquals(old, usage(replica).neededKeyIds());

      var resumed = new RewritePass(codec, replica.current());
      resumed.run(() -> {});
      assertEquals(3 * ITEMS, interrupted.rewrittenRows() + resumed.rewrittenRows());
      assertEquals(KeyUsage.NONE, usage(replica));
      old.forEach(keys::withhold);
      replica.crash();
      assertEquals(before, contents(replica));
    }
  }

  /** The replica has no node, so its index is never opened and does not follow the rotation. */
  @Test
  void aRotatedKeyIsNeededUntilTheFilesOfAVectorIndexHaveTheNewOne() throws Exception {
    var index =
        new VectorIndex(
            7,
            "Near",
            "v",
            1,
            DistanceFunction.COSINE,
            IndexProjection.ALL,
            null,
            List.of(),
            false);
    try (var replica = TestReplica.make(root.resolve("a"), encrypted)) {
      replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST)));
      var table = Commands.TABLE.changed(Derived.NOTHING.withVectorIndexes(List.of(index)));
      replica.apply(Commands.set(table));
      var folder = root.resolve("a/vectors/%x-7.encrypted".formatted(TABLE));
      var fileKeys = new FileKeys(codec, TABLE, 7, new BlockCache(0));
      try (var files = IndexFiles.open(folder, index, fileKeys)) {
        files.put(new IndexEntry(Bytes.ofHex("01"), 1, 1, new float[] {1}, Map.of()));
        files.commit();
      }
      assertEquals(KeyUsage.NONE, usage(replica));

      int secondKey = keys.rotate(TABLE);
      assertEquals(Set.of(FIRST_TABLE_KEY), usage(replica).neededKeyIds());
      assertEquals(Set.of(TABLE), usage(replica).reencrypting().keySet());
      fileKeys.rotate(folder);
      assertEquals(KeyUsage.NONE, usage(replica));

      keys.dropTable(TABLE);
      keys.withhold(secondKey);
      assertEquals(Set.of(secondKey), usage(replica).neededKeyIds());
      replica.apply(Commands.command(new LogCommand.DropTable(TABLE)));
      assertEquals(KeyUsage.NONE, usage(replica));
      assertFalse(Files.exists(folder));
    }
  }

  @Test
  void aLogEntryThatStaysUnappliedKeepsEveryOldClusterKey() throws Exception {
    try (var replica = replica("a", encrypted)) {
      int current = keys.rotateCluster();
      var last = new AtomicLong(replica.current().applied().index());
      var cleaner =
          new LogCleaner(
              last::get, _ -> CompletableFuture.completedFuture(true), replica.current());
      cleaner.step(current);
      cleaner.step(current);
      assertEquals(current, cleaner.oldestKeyId());

      last.incrementAndGet();
      cleaner.step(current);
      cleaner.step(current);
      assertTrue(cleaner.oldestKeyId() <= FIRST_CLUSTER_KEY);

      replica.apply(Commands.command(Commands.put("a", 1)));
      cleaner.step(current);
      assertEquals(current, cleaner.oldestKeyId());
    }
  }

  @Test
  void aRewriteNeverUndoesAConcurrentWrite() throws Exception {
    try (var replica = replica("a", encrypted);
        var reference = TestReplica.make(root.resolve("reference"), plain)) {
      fill(replica);
      int newKey = keys.rotate(TABLE);
      var changed = new AtomicInteger();
      // The policy runs after a row was read and before its replacement is written.
      var racing =
          new ValueRewriter.Policy() {
            @Override
            public int tableOf(RowFamily family, byte[] key, int keyId) {
              int i = changed.getAndIncrement();
              replica.apply(
                  Commands.command(
                      i % 2 == 0 ? Commands.put("k" + i, i) : Commands.delete("k" + i)));
              return TABLE;
            }

            @Override
            public int targetKeyId(int tableId, int keyId) {
              return newKey;
            }
          };
      try (var rewriter = replica.store().rewriter(racing)) {
        var rows =
            new ValueRewriter.Rows(
                CoreFamilies.ITEM, RowFamily.START_OF_KEYSPACE, RowFamily.END_OF_KEYSPACE);
        var step = rewriter.step(rows);
        assertTrue(step.rewrittenRows() > 0 && step.rewrittenRows() < step.scannedRows());
      }
      reference.follow(replica);
      assertEquals(contents(reference), contents(replica));
    }
  }

  @Test
  void aReadersSnapshotDelaysOnlyItsOwnReplicaAndOnlyUntilItIsClosed() throws Exception {
    try (var replica = replica("a", encrypted);
        var other = replica("b", encrypted)) {
      fill(replica);
      fill(other);
      keys.rotate(TABLE);
      var reencryptor = new Reencryptor(codec, () -> false, BackgroundPacer.idle());
      var replicas = new TreeMap<>(Map.of(1L, replica.current(), 2L, other.current()));
      try (var _ = replica.store().view()) {
        reencryptor.runPasses(replicas);
        reencryptor.runPasses(replicas);
      }
      assertEquals(Set.of(FIRST_TABLE_KEY), usage(replica).neededKeyIds());
      assertEquals(KeyUsage.NONE, usage(other));
      assertEquals(
          List.of(
              "Re-encryption of partition 1 waits for a scrub, verification or other long read to end."),
          reencryptor.waits());

      reencryptor.runPasses(replicas);
      assertEquals(KeyUsage.NONE, usage(replica));
      assertEquals(List.of(), reencryptor.waits());
    }
  }

  @Test
  void childrenAndSnapshotsReportTheKeysOfTheirFiles() throws Exception {
    try (var parent = replica("parent", encrypted)) {
      fill(parent);
      parent.current().checkpoint(root.resolve("snapshot"));
      var stored = parent.split(Commands.row(Commands.TABLE, "k1"), 8);
      keys.rotate(TABLE);
      runPass(parent);
      assertEquals(KeyUsage.NONE, usage(parent));
      assertTrue(parent.folder().hasCopies());
      try (var child = TestReplica.found(root.resolve("child"), encrypted, parent, stored);
          var learner =
              TestReplica.make(
                  root.resolve("learner"),
                  encrypted,
                  (_, _, to) -> Files.move(root.resolve("snapshot"), to))) {
        assertEquals(Set.of(FIRST_TABLE_KEY), usage(child).neededKeyIds());
        assertEquals(KeyUsage.NONE, usage(learner));
        learner.current().fetch(new Peer("n1", "127.0.0.1:1", "127.0.0.1:1"));
        assertTrue(learner.folder().hasCopies());
        learner.current().swap();
        assertEquals(Set.of(FIRST_TABLE_KEY), usage(learner).neededKeyIds());
      }
    }
  }

  @Test
  void theKeyOfADroppedTableIsReleasedWithoutBeingLoaded() throws Exception {
    try (var replica = TestReplica.make(root.resolve("a"), encrypted)) {
      replica.apply(Commands.setTable());
      fill(replica);
      keys.dropTable(TABLE);
      keys.withhold(FIRST_TABLE_KEY);
      runPass(replica);
      assertEquals(
          Set.of(FIRST_TABLE_KEY), usage(replica).neededKeyIds(), "the drop is not applied");
      replica.apply(Commands.command(new LogCommand.DropTable(TABLE)));
      runPass(replica);
      assertEquals(KeyUsage.NONE, usage(replica));
    }
  }

  @Test
  void digestsDoNotDependOnKeysAndMergedRowsGetTheirTablesKey() throws Exception {
    try (var open = new PartitionHistory(root.resolve("open"), plain);
        var secure =
            new PartitionHistory(root.resolve("secure"), encrypted) {
              @Override
              protected void atRest(TestReplica replica) throws InterruptedException {
                keys.rotate(TABLE);
                keys.rotateCluster();
                runPass(replica);
              }

              @Override
              protected void beforeDrop(TestReplica replica) {
                assertDoesNotThrow(() -> runPass(replica));
                assertEquals(KeyUsage.NONE, usage(replica));
                var records = KeyUse.kindOf(StreamRows.RECORD);
                assertEquals(
                    Set.of(keys.tableKey(TABLE).id()),
                    replica.store().keys().uses().stream()
                        .filter(use -> use.kind() == KeyUse.KEYSPACE || use.kind() == records)
                        .map(KeyUse::keyId)
                        .collect(Collectors.toSet()));
              }
            }) {
      open.run();
      secure.run();
      assertEquals(open.first().current().applied(), secure.first().current().applied());
    }
  }
}
