package dev.stator.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.storage.row.StoredPosition;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreQueryTest {
  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private PartitionStore store;
  private int reads;
  private final StoreQuery<Long> index =
      new StoreQuery<>(each -> {
        reads++;
        return each.position().index();
      });

  @BeforeEach
  void open() throws IOException {
    store = PartitionStore.open(root.resolve("a"), resources);
    write(store, 1);
  }

  @AfterEach
  void close() {
    store.close();
    resources.close();
  }

  @Test
  void anIdleStoreIsReadOnceAndAgainAfterAWrite() {
    assertEquals(1, index.on(store));
    assertEquals(1, index.on(store));
    assertEquals(1, reads);
    write(store, 2);
    assertEquals(2, index.on(store));
    assertEquals(2, reads);
  }

  @Test
  void aWriteDuringTheReadIsSeenByTheNextOne() {
    var overtaken =
        new StoreQuery<>(each -> {
          long seen = each.position().index();
          write(each, seen + 1);
          return seen;
        });
    assertEquals(1, overtaken.on(store));
    assertEquals(2, overtaken.on(store));
  }

  @Test
  void eachStoreHasItsOwnResult() throws IOException {
    try (var other = PartitionStore.open(root.resolve("b"), resources)) {
      write(other, 7);
      assertEquals(1, index.on(store));
      assertEquals(7, index.on(other));
    }
  }

  @Test
  void aClosedStoreGivesNoEarlierResult() {
    assertEquals(1, index.on(store));
    store.close();
    assertThrows(StoreClosedException.class, () -> index.on(store));
  }

  private static void write(PartitionStore store, long index) {
    store.pass(new StoredPosition(1, index, 0, -1, 0));
  }
}
