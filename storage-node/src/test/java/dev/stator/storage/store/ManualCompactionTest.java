package dev.stator.storage.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.StoredPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualCompactionTest {
  private static final int ROWS = 5_000;
  private static final int ATTEMPTS_MAX = 5;

  @TempDir Path root;

  /** A compaction can finish before it is cancelled, so one success in several attempts counts. */
  @Test
  void closingAStoreCancelsItsForcedCompaction() throws IOException {
    try (var resources = StoreResources.open(256 << 20, 128 << 20)) {
      try (var store = PartitionStore.open(root, resources)) {
        fill(store);
      }
      boolean cancelled = false;
      for (int attempt = 0; attempt < ATTEMPTS_MAX && !cancelled; attempt++) {
        cancelled = closeDuringCompaction(PartitionStore.open(root, resources));
      }
      assertTrue(cancelled, "Every compaction rewrote the whole store");
    }
  }

  private static void fill(PartitionStore store) {
    var random = new SplittableRandom(1);
    for (int row = 0; row < ROWS; row++) {
      var value = new byte[8_000];
      random.nextBytes(value);
      var key = ByteBuffer.allocate(17).putInt(2 << 24).put(Keyspace.KIND_BASE).putLong(row);
      var batch = store.begin(0);
      batch.put(CoreFamilies.ITEM, key.array(), value);
      store.commit(batch, StoredPosition.NONE);
    }
    compact(store);
  }

  /** Returns whether the large input files remain. */
  private boolean closeDuringCompaction(PartitionStore store) {
    var before = largeFiles();
    var compaction = CompletableFuture.runAsync(() -> compact(store));
    while (!compaction.isDone() && before.containsAll(largeFiles())) {
      Thread.onSpinWait();
    }
    store.close();
    var _ = compaction.exceptionally(_ -> null).join();
    return largeFiles().containsAll(before);
  }

  private static void compact(PartitionStore store) {
    store.compact(CoreFamilies.ITEM, List.of(KeyRange.ALL));
  }

  private Set<String> largeFiles() {
    return Stream.of(root.toFile().listFiles())
        .filter(file -> file.getName().endsWith(".sst") && file.length() > 100_000)
        .map(file -> file.getName())
        .collect(Collectors.toSet());
  }
}
