package dev.stator.archive.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.Change;
import dev.stator.archive.file.ChangeFileReader;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.store.DirectoryStore;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.runtime.security.Security;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergeChangesTest {
  private static final Bytes ITEM = Bytes.wrap(new byte[400_000]);

  /** A batch holds 11 of these items, and a merged file 16 batches. */
  @ParameterizedTest
  @CsvSource({"5, 1", "22, 1", "176, 1", "180, 2", "200, 2"})
  void mergedFilesAreLargeAndKeepEveryChange(
      int changes, int files, @TempDir Path archive, @TempDir Path directory) throws Exception {
    var store = new DirectoryStore(archive);
    var scratch = new DirectoryStore(directory);
    var originals = new ChangeFiles(store, "changes/", FileKey.NONE);
    for (int version = 0; version < changes; version++) {
      originals.add(change(version));
    }
    var keys = new ArchiveKeys(Security.NONE, () -> ClusterImage.EMPTY);
    var merged =
        new MergeChanges(originals.finish(), ArchiveKey.NONE, "merged/")
            .run(store, keys, scratch, () -> {});

    assertEquals(files, merged.files().size());
    var versions = new ArrayList<Long>();
    for (var file : merged.files()) {
      var found = new ArrayList<Long>();
      try (var reader = new ChangeFileReader(store, file, FileKey.NONE)) {
        for (var change = reader.next(); change != null; change = reader.next()) {
          assertEquals(change(change.version()), change);
          found.add(change.version());
        }
      }
      assertEquals(
          found.stream()
              .sorted(Comparator.comparing(MergeChangesTest::change, ChangeFiles.ORDER))
              .toList(),
          found);
      versions.addAll(found);
    }
    assertEquals(
        LongStream.range(0, changes).boxed().toList(), versions.stream().sorted().toList());
    assertEquals(List.of(), scratch.list(""));
  }

  private static Change change(long version) {
    return new Change(Bytes.utf8("key " + version % 7), version, version, null, ITEM);
  }
}
