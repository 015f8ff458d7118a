package dev.stator.archive.cut;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.key.KeyRange;
import dev.stator.runtime.security.AesGcm;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Writing, resuming and reading the pages of a base. */
class PagedBaseTest {
  private static final long CHUNK_BYTES = 12 << 20;
  private static final long FOUR_ENTRIES = 2_200;

  private final Random random = new Random(Seeds.get());
  private final ObjectStore store = new MemoryStore();
  private final FileKey key = FileKey.of(AesGcm.newKey());

  /** Copies 2 TB in 200 partitions, eight at a time. */
  @Test
  void aLargeTableKeepsFewEntriesInMemoryAndInItsManifest() throws IOException {
    int count = 160_000;
    var builder = new BaseBuilder(store, FileKey.NONE, "base/", BaseBuilder.PAGE_BYTES);
    for (int i = 0; i < count; i++) {
      int partition = i / 6_400 * 8 + i % 8;
      builder.add(chunk(partition * 800 + i % 6_400 / 8, 1, count), 1);
      builder.writePages();
      if (i % 997 == 0) {
        assertTrue(builder.base().entries().size() < 3_200);
      }
    }
    ManifestFiles.write(store, "contents", History.snapshot(builder.base(), List.of(), 1), key);
    assertTrue(store.read("contents", 64 << 20).length < 256 << 10);

    var snapshot = ManifestFiles.read(store, "contents", Snapshot.class, key);
    assertEquals(count * CHUNK_BYTES, snapshot.bytes());
    assertEquals(count - 1, snapshot.base().latestAsOf());
    var keys = new ArchiveKeys(Security.NONE, () -> ClusterImage.EMPTY);
    var parts = snapshot.parts(store, keys, "work/");
    assertEquals(count * CHUNK_BYTES, parts.stream().mapToLong(SnapshotPart::bytes).sum());
  }

  @Test
  void chunksInAnyOrderAreReadBackInKeyOrder() throws IOException {
    for (int round = 0; round < 20; round++) {
      var chunks = chunks(1 + random.nextInt(300), 1);
      var shuffled = new ArrayList<>(chunks);
      Collections.shuffle(shuffled, random);
      var base = build(shuffled);
      base.requireComplete();
      assertEquals(chunks, read(base, KeyRange.ALL));
    }
  }

  @Test
  void aCopyResumesFromTheOverlappingPagesOfTwoLeaders() throws IOException {
    var _ = build(chunks(300, 3).subList(10, 50));
    var _ = build(chunks(300, 2).subList(30, 80));
    var resumed = new BaseBuilder(store, key, "base/", FOUR_ENTRIES);
    var loaded = new AtomicLong();
    resumed.loadPages((_, _, itemBytes) -> loaded.addAndGet(itemBytes));
    assertTrue(loaded.get() > 60);
    assertEquals(loaded.get(), resumed.base().rows());
    for (var chunk : chunks(300, 1)) {
      resumed.add(chunk, 1);
      resumed.writePages();
    }
    var flat = new Base(read(resumed.base(), KeyRange.ALL));
    flat.requireComplete();
    assertEquals(300, flat.rows());
  }

  @Test
  void aMissingOrReplacedPageFailsByNameButOnlyInItsRange() throws IOException {
    var chunks = chunks(40, 1);
    var base = build(chunks);
    for (var object : store.list("base/")) {
      String name = object.name();
      var page = ManifestFiles.read(store, name, StoredPage.class, key);
      var range = page.entry(name).range();
      ManifestFiles.write(store, name, new StoredPage(new Base(chunks), 40), key);
      assertTrue(
          assertThrows(CorruptObjectException.class, () -> read(base, range))
              .getMessage()
              .contains(name));
      store.delete(name);
      assertTrue(
          assertThrows(MissingObjectException.class, () -> read(base, range))
              .getMessage()
              .contains(name));
      for (var rest : KeyRange.ALL.minus(range)) {
        assertEquals(
            chunks.stream().filter(chunk -> chunk.range().overlaps(rest)).toList(),
            read(base, rest));
      }
      ManifestFiles.write(store, name, page, key);
    }
  }

  private Base build(List<Base.Chunk> chunks) throws IOException {
    var builder = new BaseBuilder(store, key, "base/", FOUR_ENTRIES);
    for (var chunk : chunks) {
      assertTrue(builder.add(chunk, chunk.file().count()));
      builder.writePages();
    }
    return builder.base();
  }

  private List<Base.Chunk> read(Base base, KeyRange range) throws IOException {
    var chunks = new ArrayList<Base.Chunk>();
    var cursor = new ChunkCursor(base, range, store, key);
    for (var chunk = cursor.next(); chunk != null; chunk = cursor.next()) {
      chunks.add(chunk);
    }
    return chunks;
  }

  private static List<Base.Chunk> chunks(int keys, int width) {
    return IntStream.range(0, keys / width).mapToObj(i -> chunk(i * width, width, keys)).toList();
  }

  /** Returns the chunk with {@code width} of a table's {@code keys} keys. */
  static Base.Chunk chunk(int first, int width, int keys) {
    int end = first + width;
    var range =
        new KeyRange(
            first == 0 ? Bytes.EMPTY : History.key(first), end == keys ? null : History.key(end));
    return new Base.Chunk(
        range,
        first,
        new FileRef(
            "chunk-" + first, CHUNK_BYTES, "", width, History.key(first), History.key(end - 1)));
  }
}
