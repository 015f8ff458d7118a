package dev.stator.archive.cut;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.tablebackup.FileBatches;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.key.KeyRange;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Snapshots with more change files than fit in memory. */
class ChangeListTest {
  private final Random random = new Random(Seeds.get());
  private final ObjectStore store = new MemoryStore();
  private final ArchiveKeys keys = new ArchiveKeys(Security.NONE, () -> ClusterImage.EMPTY);
  private final Base base =
      new Base(
          IntStream.range(0, 10).mapToObj(i -> PagedBaseTest.chunk(100 * i, 100, 1_000)).toList());

  @Test
  void aShortListKeepsTheFormatOfEarlierReleases() throws IOException {
    var snapshot = build(files(100, 5, ""), ChangeListBuilder.BUFFER_BYTES);
    assertEquals(1, snapshot.format());
    assertFalse(new String(ArchiveJson.write(snapshot), UTF_8).contains("changeLists"));
    assertEquals(List.of(), store.list("backup/"));
  }

  @Test
  void aLongListHasOnlySmallObjectsAndLosesNoFile() throws IOException {
    var files = files(3_000, 5, "");
    var snapshot = build(files, 12_000);
    assertEquals(2, snapshot.format());
    assertEquals(32, snapshot.changeLists().size());
    store.forEach("", object -> assertTrue(object.bytes() < 10_000, object::toString));
    assertEquals(History.snapshot(base, files, 1).bytes(), snapshot.bytes());
    assertPartsHaveTheirFiles(snapshot, files);

    var verified = new ArrayList<FileRef>();
    assertNull(verify(snapshot, (_, task) -> verified.addAll(task.changeFiles())));
    assertEquals(files.size(), verified.size());
    assertEquals(Set.copyOf(files), Set.copyOf(verified));
  }

  @Test
  void everyMissingPageFailsARestoreAndAVerificationByName() throws IOException {
    var snapshot = build(files(10, 5, ""), 1_000);
    assertEquals(10, store.list("backup/").size());
    for (var page : store.list("backup/")) {
      byte[] content = store.read(page.name(), 10_000);
      store.delete(page.name());
      var error =
          assertThrows(MissingObjectException.class, () -> snapshot.parts(store, keys, "work/"));
      assertTrue(error.getMessage().contains(page.name()));
      assertEquals(error.getMessage(), verify(snapshot, (_, _) -> {}).problem());
      store.put(page.name(), content);
    }
  }

  @Test
  void partsAreCompleteIfTheOverlappingFilesExceedThePlannersMemory() throws IOException {
    var files = files(120, 900, "x".repeat(256 << 10));
    assertPartsHaveTheirFiles(History.snapshot(base, files, 1), files);
  }

  private void assertPartsHaveTheirFiles(Snapshot snapshot, List<FileRef> files)
      throws IOException {
    for (var part : snapshot.parts(store, keys, "work/")) {
      var expected = new HashSet<>(files);
      expected.removeIf(file ->
          !part.range().contains(file.lastKey())
              && !part.range().overlaps(new KeyRange(file.firstKey(), file.lastKey())));
      try (var listed = part.changes().open(FileRef.class, store, FileKey.NONE)) {
        for (var file = listed.next(); file != null; file = listed.next()) {
          assertTrue(expected.remove(file));
        }
      }
      assertEquals(0, expected.size());
    }
  }

  private FileVerifier.Damaged verify(Snapshot snapshot, FileVerifier.Reader reader) {
    return assertDoesNotThrow(() ->
        new FileVerifier(FileVerifier.Selection.ALL, reader, 1)
            .firstDamaged(0, FileBatches.of(snapshot, store, keys)));
  }

  private Snapshot build(List<FileRef> files, long bufferBytes) throws IOException {
    var builder = new ChangeListBuilder(store, FileKey.NONE, "backup/", bufferBytes);
    builder.addAll(files);
    ManifestFiles.write(store, "contents", builder.finish(History.TABLE, ArchiveKey.NONE, base, 1));
    return ManifestFiles.read(store, "contents", Snapshot.class);
  }

  private List<FileRef> files(int count, int width, String namePrefix) {
    return IntStream.range(0, count)
        .mapToObj(i -> {
          int first = random.nextInt(1_000 - width);
          return new FileRef(
              namePrefix + i, 1_000, "", 2, History.key(first), History.key(first + width));
        })
        .toList();
  }
}
