package dev.stator.api.vector;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestCluster;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * The first searches after a crash find the items that the replicas must replay from their logs.
 */
@Soak
class VectorRestartTest {
  private static final int ITEMS = 12_000;
  private static final String INDEX = "COSINE";

  @Test
  void theFirstSearchesAfterACrashMissNothing() {
    try (var cluster = new TestCluster(new ClusterSpec(1, 3, 1, null))) {
      var table = new VectorTable("Crashed", cluster.client::call).create(INDEX);
      table.put(0, ITEMS);
      table.awaitSearches(INDEX);

      cluster.nodes().forEach(ServerProcess::kill);
      var started = CompletableFuture.runAsync(() -> cluster.nodes().forEach(ServerProcess::start));
      try {
        do {
          table.assertSearches(INDEX); // The client retries until a search is answered.
        } while (!started.isDone());
      } finally {
        started.join();
      }
    }
  }
}
