package dev.stator.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fetched snapshot that is not installed is deleted, because it holds space and old keys. */
@Slow
class UnusedSnapshotTest {
  @TempDir Path dir;

  @Test
  void aSnapshotThatIsTooOldIsDeleted() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).manualElections()) {
      var peers = cluster.peers();
      cluster.start(peers.get(0), peers);
      cluster.start(peers.get(1), peers);
      cluster.log("n1").campaign();
      long index = cluster.put("first").position().index();
      cluster.await("n1 is purged", () -> Futures.get(cluster.log("n1").purgeThrough(index)));

      var heldAtFetch = new CopyOnWriteArrayList<Boolean>();
      var source = cluster.state("n1");
      source.beforeCopies(() -> heldAtFetch.add(cluster.state("n3").hasFetched()));
      source.copyPosition(actual -> heldAtFetch.size() == 1 ? new LogPosition(1, 0) : actual);
      cluster.start(peers.get(2), peers);
      cluster.await("n3 has the entry", () -> cluster.state("n3").size() == 1);
      assertEquals(List.of(false, false), heldAtFetch.stream().limit(2).toList());
      cluster.await("no fetched copy remains", () -> !cluster.state("n3").hasFetched());
    }
  }
}
