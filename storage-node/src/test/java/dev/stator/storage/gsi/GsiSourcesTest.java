package dev.stator.storage.gsi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.log.LogCommand.IndexSource;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.StoreBatch;
import dev.stator.storage.store.StoreResources;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GsiSourcesTest {
  private static final int KEYS = 8 * GsiSources.CACHED_MAX;

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private final Random random = new Random(Seeds.get());

  @AfterEach
  void close() {
    resources.close();
  }

  @Test
  void aCachedSenderDoesNotRetainItsLogEntry() throws IOException {
    byte[] logEntry = {1, 2, 3};
    var range = new KeyRange(Bytes.wrap(logEntry, 0, 1), Bytes.wrap(logEntry, 1, 1));
    try (var replica = TestReplica.make(root.resolve("replica"), resources)) {
      var sources = new GsiSources(replica.store());
      commit(replica, batch -> sources.accept(new IndexSource(range, 1, 1, 1, 1), true, batch));

      var cached = sources.cached().iterator().next().range();
      assertEquals(range, cached);
      assertNotSame(logEntry, cached.start().array());
      assertNotSame(logEntry, cached.end().array());
    }
  }

  @Test
  void evictionChangesNoDecisionAndNoWrite() throws IOException {
    try (var first = TestReplica.make(root.resolve("first"), resources);
        var second = TestReplica.make(root.resolve("second"), resources)) {
      var complete = new GsiSources(first.store());
      var bounded = new GsiSources(second.store());
      for (int entry = 0; entry < 2_000; entry++) {
        int near = random.nextInt(KEYS);
        var senders = List.of(sender(near, entry), sender(near, entry), sender(near, entry));
        boolean merges = random.nextInt(200) == 0;
        assertEquals(
            apply(first, complete, senders, merges), apply(second, bounded, senders, merges));
        bounded.endEntry();
        assertTrue(bounded.cached().size() <= GsiSources.CACHED_MAX);
      }
      assertTrue(complete.cached().size() > GsiSources.CACHED_MAX);
      assertEquals(
          List.copyOf(complete.cached()), List.copyOf(GsiRows.sources(second.store()).values()));
    }
  }

  /** Returns the decisions, and the digest of the writes. */
  private static List<Long> apply(
      TestReplica replica, GsiSources sources, List<IndexSource> senders, boolean merges) {
    var results = new ArrayList<Long>();
    commit(
        replica,
        batch -> {
          for (var sender : senders) {
            if (sources.accepts(sender)) {
              results.add(sources.watermark(sender.range()));
              sources.accept(sender, true, batch);
            }
          }
          if (merges) {
            sources.merge(senders, batch);
          }
          results.add(batch.digest());
        });
    return results;
  }

  private static void commit(TestReplica replica, Consumer<StoreBatch> changes) {
    var store = replica.store();
    var batch = store.begin(0, replica.current().features().families());
    changes.accept(batch);
    store.commit(batch, store.position());
  }

  private IndexSource sender(int near, int entry) {
    int start = Math.max(0, near - random.nextInt(4));
    int end = start + 1 + random.nextInt(4);
    var range = new KeyRange(start == 0 ? Bytes.EMPTY : key(start), end >= KEYS ? null : key(end));
    return new IndexSource(range, 1, 1, entry + random.nextLong(500), entry);
  }

  private static Bytes key(int number) {
    return Bytes.ofHex("%04x".formatted(number));
  }
}
