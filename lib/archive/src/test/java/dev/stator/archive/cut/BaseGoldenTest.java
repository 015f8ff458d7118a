package dev.stator.archive.cut;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The stored forms of a base, and what earlier releases do with them. */
class BaseGoldenTest {
  private static final Base FLAT = new Base(List.of(PagedBaseTest.chunk(0, 2, 2)));
  private static final StoredPage PAGE = new StoredPage(FLAT, 100);
  private static final Base PAGED = new Base(List.of(), List.of(PAGE.entry("page")));

  private final ObjectStore store = new MemoryStore();

  /** A base as releases up to cluster version 3 declare it. */
  record EarlierBase(List<Base.Chunk> chunks) {}

  @Test
  void documentsMatchTheRecordedBytes() throws IOException {
    var golden = GoldenBytes.open("bases");
    golden.check("base without pages", FLAT, this::encode, bytes -> decode(bytes, Base.class));
    golden.check("base with pages", PAGED, this::encode, bytes -> decode(bytes, Base.class));
    golden.check("page", PAGE, this::encode, bytes -> decode(bytes, StoredPage.class));
    var changes = new ChangeList.Page(List.of(FLAT.chunks().getFirst().file()));
    golden.check(
        "page of change files",
        changes,
        this::encode,
        bytes -> decode(bytes, ChangeList.Page.class));
    golden.check(
        "list of change files",
        new ChangeList("list/", 1, 2, 3),
        this::encode,
        bytes -> decode(bytes, ChangeList.class));
    golden.verify();
  }

  @Test
  void onlyABaseWithPagesNeedsANewerRelease() throws IOException {
    assertArrayEquals(encode(new EarlierBase(FLAT.chunks())), encode(FLAT));
    var error =
        assertThrows(ObjectStoreException.class, () -> decode(encode(PAGED), EarlierBase.class));
    assertEquals(ObjectStoreException.NEWER_FORMAT, error.code());
  }

  private byte[] encode(Object document) throws IOException {
    ManifestFiles.write(store, "name", document);
    return store.read("name", 1_000);
  }

  private <T> T decode(byte[] bytes, Class<T> type) throws IOException {
    store.put("name", bytes);
    return ManifestFiles.read(store, "name", type);
  }
}
