package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.table.DistanceFunction;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.vector.index.EarlierRelease;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GraphUpgradeTest {
  private static final int ITEMS = 4_100;

  @TempDir Path root;

  @Slow
  @Test
  void anOldGraphIsRebuiltWithoutAWriteAndStaysReadableAfterARollback() throws IOException {
    var embeddings = new Embeddings(Seeds.get());
    try (var node = new VectorNode(root, Embeddings.DIMENSIONS, DistanceFunction.EUCLIDEAN)) {
      node.spareDiskBytes = 0;
      var replica = node.replica();
      for (int item = 0; item < ITEMS; item++) {
        node.put("k" + item, embeddings.next(Embeddings.Shape.MIXED_LENGTHS, item), Map.of());
      }
      node.apply(replica);
      node.awaitIndexed(replica);
      var folder = VectorNode.index(replica).path();
      VectorNode.index(replica).close();
      EarlierRelease.buildGraph(folder);

      replica.reopen();
      node.attach(replica);
      node.awaitIndexed(replica);
      var searches =
          Stream.generate(() -> node.request(replica, embeddings.next(), 10, null))
              .limit(50)
              .toList();
      assertEquals(ITEMS, uncheckedItems(replica));
      double before = node.recall(replica, searches);
      assertTrue(before < 0.9, "the old graph has a recall of " + before);

      node.spareDiskBytes = Long.MAX_VALUE;
      Await.until("the graph is rebuilt", () -> uncheckedItems(replica) == 0);
      node.awaitGraph(replica, 0);
      double after = node.recall(replica, searches);
      assertTrue(after >= 0.95, "the new graph has a recall of " + after);
      assertEquals(0, node.resources.failures.sum() + node.resources.rebuilds.sum());

      VectorNode.index(replica).close();
      int found = EarlierRelease.percentFound(folder);
      assertTrue(found >= 90, "Lucene's search finds " + found + "%");
    }
  }

  private static long uncheckedItems(TestReplica replica) throws IOException {
    try (var snapshot = VectorNode.index(replica).files().snapshot()) {
      return snapshot.itemsInUncheckedGraphs();
    }
  }
}
