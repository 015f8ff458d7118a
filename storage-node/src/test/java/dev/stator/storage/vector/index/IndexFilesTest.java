package dev.stator.storage.vector.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.VectorIndex;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.lucene.codecs.CodecUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The layout of an index's files, and the end of long work on them when the index is closed. */
@ProductionJvm
class IndexFilesTest {
  private static final int DIMENSIONS = 1024;
  private static final VectorIndex DEFINITION =
      new VectorIndex(
          1,
          "Near",
          "v",
          DIMENSIONS,
          DistanceFunction.EUCLIDEAN,
          IndexProjection.ALL,
          null,
          List.of(),
          false);

  @TempDir Path root;

  private IndexFiles filled(int items) throws IOException {
    var random = new Random(Seeds.get());
    var files = IndexFiles.open(root.resolve("index"), DEFINITION, null);
    for (int i = 0; i < items; i++) {
      var vector = new float[DIMENSIONS];
      for (int d = 0; d < DIMENSIONS; d++) {
        vector[d] = random.nextFloat();
      }
      files.put(new IndexEntry(Bytes.ofHex("%08x".formatted(i)), i, 1, vector, Map.of()));
    }
    files.refresh();
    return files;
  }

  @Test
  void aVerificationCanBeCancelledAfterEachMegabyte() throws IOException {
    try (var files = filled(8 * 256);
        var snapshot = files.snapshot()) {
      snapshot.verifyChecksums();
      var steps = new AtomicInteger();
      assertThrows(
          CancellationException.class,
          () -> snapshot.verifyChecksums(() -> steps.incrementAndGet() == 8));
    }
  }

  @Test
  void vectorsStartWhereTheBlockLayoutExpectsThem() throws IOException {
    try (var files = filled(2)) {
      files.merge(segments -> new Segment.Merge(segments, true));
      assertEquals(
          BlockLayout.FIRST_VECTOR_OFFSET + 2 * DIMENSIONS * Float.BYTES + CodecUtil.footerLength(),
          Files.size(named("vec").getFirst()));
    }
  }

  @Test
  void aClosedDirectoryLeavesNoBlockInTheCache() {
    var cache = new BlockCache(1 << 20);
    var owner = new BlockCache.Owner();
    cache.put(owner, 1, 0, new byte[1]);
    assertNotNull(cache.get(1, 0));
    cache.remove(owner);
    cache.put(owner, 1, 1, new byte[1]);
    assertNull(cache.get(1, 0));
    assertNull(cache.get(1, 1));
  }

  /** A link keeps the file that the merge was writing, and shows that it was not finished. */
  @Soak
  @ParameterizedTest
  @CsvSource({"1, vec, 200000000", "200000000, vex, 1000"})
  void closingAbortsAMergeWhileItCopiesVectorsOrBuildsTheGraph(
      long copiedBytes, String unfinished, long bytesMax) throws Exception {
    int items = 50_000;
    var link = root.resolve("link");
    try (var merger = Executors.newSingleThreadExecutor();
        var files = filled(items)) {
      files.commit();
      // Without a pause after each megabyte, a fast machine copies all vectors before the check.
      Runnable pace = () -> LockSupport.parkNanos(Duration.ofMillis(25).toNanos());
      var _ = merger.submit(() -> files.merge(segments -> new Segment.Merge(segments, true), pace));
      Await.until(
          "the merge has copied enough",
          () -> !named(unfinished).isEmpty() && Files.size(named("vec").getFirst()) >= copiedBytes);
      Files.createLink(link, named(unfinished).getFirst());
    }
    assertTrue(Files.size(link) < bytesMax, Files.size(link) + " bytes were written");
    assertEquals(List.of(), named(unfinished));
    try (var files = IndexFiles.open(root.resolve("index"), DEFINITION, null);
        var snapshot = files.snapshot()) {
      assertEquals(items, snapshot.itemsWithoutGraph());
    }
  }

  private List<Path> named(String extension) throws IOException {
    try (var files = Files.list(root.resolve("index"))) {
      return files.filter(file -> file.toString().endsWith("." + extension)).toList();
    }
  }
}
