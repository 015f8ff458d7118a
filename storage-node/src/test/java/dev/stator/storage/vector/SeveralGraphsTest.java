package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.VectorIndex;
import dev.stator.storage.vector.index.IndexEntry;
import dev.stator.storage.vector.index.IndexFiles;
import dev.stator.storage.vector.index.Segment;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeveralGraphsTest {
  private static final int GRAPHS = 3;
  private static final int ENTRIES = 1_500;
  private static final int CANDIDATES = 60;

  @TempDir Path root;

  /** Each graph is first asked for half of the candidates. */
  @Test
  void allCandidatesCanComeFromOneGraph() throws IOException {
    var random = new Random(Seeds.get());
    var definition =
        new VectorIndex(
            1,
            "near",
            "v",
            2,
            DistanceFunction.EUCLIDEAN,
            IndexProjection.ALL,
            null,
            List.of(),
            false);
    try (var files = IndexFiles.open(root, definition, null)) {
      for (int graph = 0; graph < GRAPHS; graph++) {
        for (int i = 0; i < ENTRIES; i++) {
          float[] vector = {10 * graph + random.nextFloat(), random.nextFloat()};
          files.put(new IndexEntry(Bytes.utf8(graph + "/" + i), graph, 1, vector, Map.of()));
        }
        files.refresh();
        assertTrue(
            files.merge(all ->
                new Segment.Merge(all.stream().filter(each -> !each.hasGraph()).toList(), true)));
      }
      try (var snapshot = files.snapshot()) {
        for (long graph = 0; graph < GRAPHS; graph++) {
          var found = new ArrayList<Bytes>();
          long expected = graph;
          var candidates = snapshot.nearest(new float[] {10 * graph, 0}, CANDIDATES, null, null);
          candidates.take(entry -> {
            assertEquals(expected, entry.fingerprint());
            return found.add(entry.key());
          });
          assertEquals(CANDIDATES, found.stream().distinct().count());
          assertTrue(candidates.examinedBytes() < ENTRIES * 2 * Float.BYTES);
        }
      }
    }
  }
}
