package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Operand;
import dev.stator.model.table.DistanceFunction;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.encryption.EncryptingCodec;
import dev.stator.storage.fixture.TestKeys;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.row.ValueCodec;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An index with a graph finds nearly all of the exact results, and compares far fewer vectors. */
@NullMarked
@ProductionJvm
class GraphSearchTest {
  private static final int BATCH = 250;

  @TempDir Path root;

  @Test
  void anEncryptedIndexHasAHighRecall() throws IOException {
    check(6_000, 8, DistanceFunction.COSINE, true, false);
  }

  /**
   * With DOT_PRODUCT, the vectors have different lengths. {@code -Dstator.test.vectors=1000000x128}
   * chooses another size.
   */
  @Soak
  @ParameterizedTest
  @EnumSource
  void aLargeIndexHasAHighRecall(DistanceFunction distance) throws IOException {
    String[] size = System.getProperty("stator.test.vectors", "16000x64").split("x", 2);
    check(Integer.parseInt(size[0]), Integer.parseInt(size[1]), distance, false, true);
  }

  /**
   * A graph of 2 MB is searched with an account of 512 KiB, an eighth of which is the block cache.
   * More writes then overflow the queue, and stay without a graph.
   */
  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIndexCanExceedItsMemoryAccount(boolean encrypted) throws IOException {
    var vectors = new Clusters(64, Seeds.get());
    var memory = new MemoryAccount(512 << 10);
    var peakBytes = new AtomicLong();
    try (var node =
            new VectorNode(root, 64, DistanceFunction.EUCLIDEAN, codec(encrypted), 1L << 30);
        var small =
            new VectorResources(
                memory,
                () -> Long.MAX_VALUE,
                () -> { // called after each batch of writes, and around each update
                  peakBytes.accumulateAndGet(memory.usedBytes(), Math::max);
                  return node.paused;
                },
                BackgroundPacer.idle())) {
      var replica = node.replica();
      node.awaitIndexed(replica);
      write(node, replica, 0, 8_000, 1, vectors::next);
      node.awaitGraph(replica, 0);
      replica.reopen();
      VectorNode.feature(replica).attach(small, () -> true);
      node.awaitIndexed(replica);
      write(node, replica, 8_000, 12_000, 1, vectors::next);

      assertRecall(node, replica, vectors::next, 20);
      assertEquals(12_000, node.status(replica).items());
      assertEquals(4_000, small.written.sum());
      assertTrue(small.overflows.sum() > 0);
      assertEquals(0, small.failures.sum());
      assertTrue(peakBytes.get() <= memory.limitBytes(), peakBytes + " bytes were used");
    }
    Await.until("all memory is released", () -> memory.usedBytes() == 0);
  }

  private static ValueCodec codec(boolean encrypted) {
    return encrypted ? new EncryptingCodec(new TestKeys(VectorNode.TABLE_ID)) : ValueCodec.PLAIN;
  }

  /**
   * @param changes whether to add entries to the first graph, and then to replace half of all
   */
  private void check(
      int items, int dimensions, DistanceFunction distance, boolean encrypted, boolean changes)
      throws IOException {
    var vectors = new Clusters(dimensions, Seeds.get());
    Supplier<float[]> next =
        distance == DistanceFunction.DOT_PRODUCT ? vectors::nextScaled : vectors::next;
    try (var node = new VectorNode(root, dimensions, distance, codec(encrypted), 1L << 30)) {
      var replica = node.replica();
      node.awaitIndexed(replica);
      int first = changes ? items / 4 * 3 : items;
      write(node, replica, 0, first, 1, next);
      node.awaitGraph(replica, 2_000);
      if (changes) {
        write(node, replica, first, items, 1, next);
        node.awaitGraph(replica, 2_000);
        assertRecall(node, replica, next, 50);
        write(node, replica, 0, items, 2, next);
        node.awaitGraph(replica, 2_000);
      }
      assertRecall(node, replica, next, changes ? 50 : 20);
      long examined =
          node.search(replica, node.request(replica, next.get(), 1, null)).examinedBytes();
      long all = (long) items * dimensions * Float.BYTES;
      assertTrue(examined < all * 0.7, examined + " of " + all + " bytes were examined");
      assertEquals(0, node.resources.failures.sum());
    }
  }

  /**
   * Writes every {@code step}th item of a range. Indexing starts after the last write, and graphs
   * are built after that, so the segments and graphs depend only on the seed.
   */
  private static void write(
      VectorNode node, TestReplica replica, int from, int to, int step, Supplier<float[]> next) {
    node.paused = true;
    node.spareDiskBytes = 0;
    for (int first = from; first < to; first += BATCH * step) {
      for (int i = first; i < Math.min(to, first + BATCH * step); i += step) {
        node.put("k" + i, next.get(), Map.of("n", VectorNode.number(i / 2 % 100)));
      }
      node.apply(replica);
      VectorNode.index(replica).maintain();
    }
    node.paused = false;
    node.awaitIndexed(replica);
    node.spareDiskBytes = Long.MAX_VALUE;
  }

  private static void assertRecall(
      VectorNode node, TestReplica replica, Supplier<float[]> next, int count) {
    for (int percent : List.of(100, 50, 1)) {
      var filter =
          new Condition.Compare(
              new Operand.Attribute(AttributePath.of("n")),
              Condition.Comparator.LESS,
              new Operand.Literal(VectorNode.number(percent)));
      var searches =
          Stream.generate(() -> node.request(replica, next.get(), 10, filter))
              .limit(count)
              .toList();
      double recall = node.recall(replica, searches);
      System.out.println("recall " + recall + " with a filter of " + percent + "%");
      assertTrue(recall >= 0.95, "a recall of " + recall + " with a filter of " + percent + "%");
    }
  }
}
