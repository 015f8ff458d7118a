package dev.stator.control.data.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.archive.cut.Base;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.DirectoryStore;
import dev.stator.archive.tablebackup.CopyChunk;
import dev.stator.model.Bytes;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopiedChunksTest {
  @TempDir Path directory;

  @Test
  void aResumedCopyKeepsSavedChunksAndSkipsOverlaps() throws IOException {
    var first = load();
    var formerLeader = load();
    first.add(chunk("", "40"));
    first.add(chunk("80", "c0"));
    first.save();
    first.add(chunk("40", "80"));
    formerLeader.add(chunk("", "40"));
    formerLeader.save();

    var resumed = load();
    assertEquals(List.of(range("40", "80"), range("c0", null)), resumed.gaps());
    assertEquals(new JobProgress("copy", 50, 100, 2, 20, ""), resumed.progress());

    resumed.add(chunk("30", "50"));
    resumed.add(chunk("70", "90"));
    resumed.add(chunk("40", "80"));
    resumed.add(chunk("c0", null));
    assertEquals(List.of(), resumed.gaps());
    resumed.base().requireComplete();
  }

  @ParameterizedTest
  @CsvSource({"3, 3, 1", "3, 4, 2", "4, 4, 2"})
  void aLargeCopyResumesAndHasPagesFromClusterVersion4(
      int firstVersion, int laterVersion, int format) throws IOException {
    var store = new DirectoryStore(directory);
    var first = CopiedChunks.load(store, FileKey.NONE, "base/", firstVersion);
    for (int i = 1; i < 1_000; i++) {
      first.add(chunk("%04x".formatted(i), i == 999 ? null : "%04x".formatted(i + 1)));
      first.writePages();
    }
    first.save();
    var resumed = CopiedChunks.load(store, FileKey.NONE, "base/", laterVersion);
    assertEquals(List.of(range("", "0001")), resumed.gaps());
    resumed.add(chunk("", "0001"));
    resumed.base().requireComplete();
    assertEquals(new JobProgress("copy", 100, 100, 1_000, 10_000, ""), resumed.progress());
    assertEquals(1_000, resumed.base().chunkCount());
    assertEquals(format, resumed.base().format());
  }

  private CopiedChunks load() throws IOException {
    return CopiedChunks.load(new DirectoryStore(directory), FileKey.NONE, "base/", 4);
  }

  private static KeyRange range(String start, @Nullable String end) {
    return new KeyRange(Bytes.ofHex(start), end == null ? null : Bytes.ofHex(end));
  }

  private static CopyChunk.Copied chunk(String start, @Nullable String end) {
    var range = range(start, end);
    return new CopyChunk.Copied(
        new Base.Chunk(range, 1, new FileRef("file", 1, "", 1, range.start(), range.start())), 10);
  }
}
