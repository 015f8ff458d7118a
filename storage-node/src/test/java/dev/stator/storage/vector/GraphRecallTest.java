package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.table.DistanceFunction;
import dev.stator.storage.vector.Embeddings.Shape;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Zeros, duplicates, mixed lengths and deletions do not lower a graph's recall. */
@ProductionJvm
class GraphRecallTest {
  private static final int QUERIES = 100;

  private final Embeddings embeddings = new Embeddings(Seeds.get());
  private final Random random = new Random(Seeds.get());

  @TempDir Path root;

  @Slow
  @ParameterizedTest
  @CsvSource({"EUCLIDEAN, COMBINED", "COSINE, COMBINED", "DOT_PRODUCT, SOME_LONG"})
  void awkwardVectorsAreFoundWithoutAnExactSearch(DistanceFunction distance, Shape shape)
      throws IOException {
    double comparisons = check(distance, shape, 3_000).comparisons();
    assertTrue(comparisons < 2_000, comparisons + " comparisons");
  }

  @Soak
  @ParameterizedTest
  @EnumSource
  void everyShapeHasAHighRecall(Shape shape) throws IOException {
    for (var distance : DistanceFunction.values()) {
      check(distance, shape, 6_000);
    }
  }

  /** Checks a new graph, deletes special vectors, and extends it. Returns the first result. */
  private ModelledIndex.Measured check(DistanceFunction distance, Shape shape, int items)
      throws IOException {
    try (var index =
        new ModelledIndex(root.resolve(distance.name()), Embeddings.DIMENSIONS, distance)) {
      for (int item = 0; item < items; item++) {
        index.put(item, embeddings.next(shape, item));
      }
      index.merge();
      var first = assertRecall(index, distance + ", new");
      for (int item = 0; item < items; item += 20) {
        index.delete(item);
      }
      assertRecall(index, distance + ", after deletions");
      for (int item = items; item < items + items / 20; item++) {
        index.put(item, embeddings.next(shape, item));
      }
      index.merge();
      assertRecall(index, distance + ", extended");
      return first;
    }
  }

  private ModelledIndex.Measured assertRecall(ModelledIndex index, String stage)
      throws IOException {
    var measured = index.search(Stream.generate(embeddings::next).limit(QUERIES).toList(), 10);
    assertTrue(measured.recall() >= 0.95, stage + ": " + measured);
    var stored = IntStream.range(0, QUERIES).mapToObj(i -> index.model.get(20 * i + 1)).toList();
    var own = index.search(stored, 1);
    assertTrue(own.recall() >= 0.95, stage + ", stored vectors: " + own);
    return measured;
  }

  @Test
  void duplicatesAreFoundWhileTheOthersAreDeleted() throws IOException {
    try (var index = new ModelledIndex(root, Embeddings.DIMENSIONS, DistanceFunction.COSINE)) {
      for (int item = 0; item < 4_000; item++) {
        index.put(item, embeddings.next(Shape.ONLY_DUPLICATES, item));
      }
      var stored = IntStream.range(0, 100).mapToObj(index.model::get).toList();
      for (int copies = 40; copies > 20; copies -= 5) {
        index.merge();
        var measured = index.search(stored, copies);
        assertEquals(1, measured.recall());
        assertTrue(measured.comparisons() < 1_000, measured::toString);
        for (int item = 100 * (copies - 5); item < 100 * copies; item++) {
          index.delete(item);
        }
        assertEquals(1, index.search(stored, copies - 5).recall());
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void zerosAreFoundIfAllOtherVectorsPointAway(DistanceFunction distance) throws IOException {
    try (var index = new ModelledIndex(root, 3, distance)) {
      for (int item = 0; item < 1_500; item++) {
        index.put(item, item % 100 == 0 ? new float[3] : uniform(3, 1, 2));
      }
      index.merge();
      assertEquals(1, index.search(List.of(uniform(3, -2, -1)), 15).recall());
    }
  }

  @ParameterizedTest
  @EnumSource
  void aGraphCanHaveOnlyZerosOrExtremeValues(DistanceFunction distance) throws IOException {
    try (var index = new ModelledIndex(root, 3, distance)) {
      for (int item = 0; item < 1_500; item++) {
        index.put(item, new float[3]);
      }
      index.merge();
      var queries = List.of(new float[3], uniform(3, -1, 1));
      assertEquals(1, index.search(queries, 10).recall());
      for (int item = 0; item < 100; item++) {
        float bound = item % 2 == 0 ? 1e38f : 1e-42f;
        index.put(item, uniform(3, -bound, bound));
      }
      index.merge();
      assertEquals(1, index.search(queries, 10).recall());
    }
  }

  /** Vectors without any structure are the worst case for a graph. */
  @Slow
  @Test
  void aGraphWithALowRecallIsSearchedMoreWidely() throws IOException {
    Supplier<float[]> next = () -> uniform(64, -1, 1);
    try (var index = new ModelledIndex(root, 64, DistanceFunction.COSINE)) {
      for (int item = 0; item < 4_000; item++) {
        index.put(item, next.get());
      }
      index.merge();
      var measured = index.search(Stream.generate(next).limit(QUERIES).toList(), 10);
      assertTrue(measured.recall() >= 0.95, measured::toString);
      try (var snapshot = index.files.snapshot()) {
        assertEquals(4_000, snapshot.itemsWithWiderSearch());
      }
    }
  }

  private float[] uniform(int dimensions, float from, float to) {
    var vector = new float[dimensions];
    for (int i = 0; i < dimensions; i++) {
      vector[i] = random.nextFloat(from, to);
    }
    return vector;
  }
}
