package dev.stator.storage.stream;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.model.stream.ItemChange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.item.ChangePage;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.StoreResources;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** One replica of a partition, and reads of its stream shards. */
abstract class StreamShardsFixture {
  @TempDir Path root;
  final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  TestReplica replica;

  @BeforeEach
  void open() throws Exception {
    replica = TestReplica.make(root.resolve("a"), resources);
    replica.configure("n1", "n2", "n3");
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  static List<StoredShard> open(TestReplica replica) {
    return StreamRows.shards(replica.store()).values().stream().filter(StoredShard::open).toList();
  }

  static List<ItemChange> changes(TestReplica replica, ShardId id) {
    return changesAt(replica, id).stream()
        .map(change -> ItemChange.decode(change.change()))
        .toList();
  }

  static List<ChangePage.PlacedChange> changesAt(TestReplica replica, ShardId id) {
    var page = page(replica, id, SequenceNumber.FIRST, Integer.MAX_VALUE, Long.MAX_VALUE);
    assertFalse(page.more());
    return page.changes();
  }

  static ChangePage page(
      TestReplica replica, ShardId id, SequenceNumber from, int most, long bytes) {
    try (var cursor =
        Objects.requireNonNull(
            replica.current().reader().openUnlessFrozen(store -> new ShardCursor(store, id)))) {
      return ShardReader.page(cursor, from, most, bytes);
    }
  }
}
