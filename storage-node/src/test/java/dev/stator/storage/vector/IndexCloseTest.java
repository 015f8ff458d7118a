package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.table.DistanceFunction;
import dev.stator.storage.vector.index.IndexFiles;
import dev.stator.testing.Await;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexCloseTest {
  @TempDir Path root;

  @Test
  void maintenanceDuringACloseKeepsTheUncommittedEntries() throws Exception {
    try (var node = new VectorNode(root, 2, DistanceFunction.EUCLIDEAN)) {
      var replica = node.replica();
      node.put("a", new float[] {1, 2}, Map.of());
      node.apply(replica);
      node.awaitIndexed(replica);
      var index = VectorNode.index(replica);

      var closer = Thread.ofPlatform().unstarted(index::close);
      var lock = lockOf(index);
      lock.lock();
      try {
        closer.start();
        Await.until("the close has begun", index::isClosed);
        index.maintain();
      } finally {
        lock.unlock();
      }
      closer.join();

      try (var files = IndexFiles.open(index.path(), node.definition, null);
          var snapshot = files.snapshot()) {
        assertEquals(1, snapshot.items());
      }
    }
  }

  private static ReentrantLock lockOf(LocalIndex index) throws ReflectiveOperationException {
    var field = LocalIndex.class.getDeclaredField("lock");
    field.setAccessible(true);
    return (ReentrantLock) field.get(index);
  }
}
