package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Damage to the files of an index is detected, counted and repaired. */
@NullMarked
@ProductionJvm
class IndexDamageTest extends SmallIndexFixture {
  /** Returns a replica whose index is committed as one segment, which no merge replaces. */
  private TestReplica withOneSegment(VectorNode node) throws IOException {
    node.paused = true;
    var replica = node.replica();
    write(node, replica, 0, ITEMS);
    node.paused = false;
    assertComplete(node, replica);
    Objects.requireNonNull(VectorNode.index(replica).files()).commit();
    return replica;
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
      var replica = withOneSegment(node);
      var index = VectorNode.index(replica);
      damageChecksum(index.path());
      index.builder().suspectDamage();
      Await.until("the index is rebuilt", () -> node.resources.rebuilds.sum() == 1);
      assertComplete(node, replica);
    }
  }

  @Test
  void failedSearchesAreCountedButNotEachOfThem() throws IOException {
    try (var node = node()) {
      var replica = withOneSegment(node);
      var index = VectorNode.index(replica);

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
        int searches = 10;
        for (int i = 0; i < searches; i++) {
          assertEquals(
              new StorageReply.IndexIncomplete(),
              node.call(replica, new StorageCall.SearchVectors(TestReplica.ID, search)));
        }
        long failures = node.resources.failures.sum();
        assertTrue(failures > 0 && failures < searches, failures + " failures were counted");
      } finally {
        searched.complete(null);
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
}
