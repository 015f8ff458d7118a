package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.table.DistanceFunction;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.row.ValueCodec;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;

/** Fills an index that is too small for a graph, and compares it with exact search. */
@NullMarked
abstract class SmallIndexFixture {
  static final int ITEMS = 300;

  /** No pool of background threads is larger. */
  static final int THREADS_MAX = 16;

  /** Every item has this filter value. */
  static final String SECRET = "a-filter-value-that-must-stay-secret";

  private static final int DIMENSIONS = 8;

  final Clusters vectors = new Clusters(DIMENSIONS, Seeds.get());
  @TempDir Path root;

  VectorNode node(ValueCodec codec, long memoryBytes) {
    return new VectorNode(root, DIMENSIONS, DistanceFunction.EUCLIDEAN, codec, memoryBytes);
  }

  VectorNode node() {
    return node(ValueCodec.PLAIN, 64 << 20);
  }

  /** Writes the items of an ID range that the replica holds. */
  void write(VectorNode node, TestReplica replica, int from, int to) {
    for (int i = from; i < to; i++) {
      if (Objects.requireNonNull(replica.current().range()).contains(VectorNode.key("k" + i))) {
        node.put("k" + i, vectors.next(), Map.of("s", VectorNode.string(SECRET)));
      }
    }
    node.apply(replica);
  }

  TestReplica filled(VectorNode node) throws IOException {
    var replica = node.replica();
    write(node, replica, 0, ITEMS);
    assertComplete(node, replica);
    return replica;
  }

  void assertSearchable(VectorNode node, TestReplica replica) {
    for (int i = 0; i < 3; i++) {
      node.assertExact(replica, node.request(replica, vectors.next(), 100, null));
    }
  }

  void assertComplete(VectorNode node, TestReplica replica) {
    node.awaitIndexed(replica);
    var status = node.status(replica);
    assertTrue(status.complete());
    assertEquals(node.items(replica), status.items());
    assertEquals(node.entryBytes(replica), status.bytes());
    assertSearchable(node, replica);
  }

  static List<Path> files(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }
}
