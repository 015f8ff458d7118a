package dev.stator.archive.cut;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.Zstd;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.key.KeyRange;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lists the files of a 100 TB backup and plans its restore, in a process with the smallest default
 * heap of a control plane member. The row and change files themselves do not exist.
 */
@Soak
class LargeBackupTest {
  private static final int PARTITIONS = 10_240;
  private static final int PARALLEL_COPIES = 128;
  private static final int CHUNKS_PER_PARTITION = 780;
  private static final int CHUNKS = PARTITIONS * CHUNKS_PER_PARTITION;
  private static final int ROUNDS = 100;
  private static final String PREFIX = "backup/";
  private static final String SHA256 = "0".repeat(64);

  @Test
  @Timeout(1_200)
  void theMetadataOf100TbFitsTheDefaultHeap(@TempDir Path directory) {
    var command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "-Xms192m",
            "-Xmx192m",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            LargeBackupTest.class.getName(),
            directory.resolve("objects").toString());
    try (var process = TestProcess.start(TestProcess.command(command))) {
      var result = process.awaitExit(Duration.ofMinutes(15));
      System.out.println(result.output());
      assertEquals(0, result.exitCode(), result.output());
    }
  }

  public static void main(String[] arguments) throws IOException {
    try (var file = new RandomAccessFile(arguments[0], "rw")) {
      var store = new MeasuringStore(file);
      ManifestFiles.write(store, "contents", backUp(store));
      var snapshot = ManifestFiles.read(store, "contents", Snapshot.class);
      store.report(
          "Backup of %.1f TB in %d files".formatted(snapshot.bytes() / 1e12, snapshot.fileCount()));
      assertTrue(snapshot.bytes() > 100_000_000_000_000L);

      var parts =
          snapshot.parts(store, new ArchiveKeys(Security.NONE, () -> ClusterImage.EMPTY), "work/");
      ManifestFiles.write(store, "plan", parts);
      store.report("Restore plan with %d parts".formatted(parts.size()));
      assertEquals(CHUNKS, parts.stream().mapToLong(part -> part.chunks().stored().count()).sum());
      assertTrue(parts.stream().mapToLong(SnapshotPart::bytes).sum() >= snapshot.bytes());
    }
  }

  private static Snapshot backUp(ObjectStore store) throws IOException {
    var base = new BaseBuilder(store, FileKey.NONE, PREFIX + "base/", BaseBuilder.PAGE_BYTES);
    int wave = PARALLEL_COPIES * CHUNKS_PER_PARTITION;
    for (int i = 0; i < CHUNKS; i++) {
      int chunk =
          i / wave * wave + i % PARALLEL_COPIES * CHUNKS_PER_PARTITION + i % wave / PARALLEL_COPIES;
      var range =
          new KeyRange(
              chunk == 0 ? Bytes.EMPTY : key(chunk), chunk + 1 == CHUNKS ? null : key(chunk + 1));
      base.add(new Base.Chunk(range, i, file("base/" + i, 12 << 20, chunk, chunk)), 12 << 20);
      base.writePages();
    }
    var changes =
        new ChangeListBuilder(store, FileKey.NONE, PREFIX, ChangeListBuilder.BUFFER_BYTES);
    for (int i = 0; i < ROUNDS * PARTITIONS; i++) {
      int first = i % PARTITIONS * CHUNKS_PER_PARTITION;
      changes.addAll(
          List.of(file("changes/" + i, 100_000, first, first + CHUNKS_PER_PARTITION - 1)));
    }
    return changes.finish(History.TABLE, ArchiveKey.NONE, base.base(), 1);
  }

  private static FileRef file(String name, long bytes, int first, int last) {
    return new FileRef(PREFIX + name, bytes, SHA256, 10_000, key(first), key(last));
  }

  /** As long as a token and a number. */
  private static Bytes key(int number) {
    return Bytes.wrap(ByteBuffer.allocate(16).putLong(number).array());
  }

  /** Keeps the objects compressed in one file, and samples the live heap while it is used. */
  private static final class MeasuringStore extends MemoryStore {
    private static final int REQUESTS_PER_SAMPLE = 997;

    private final RandomAccessFile file;
    private long startedNanos = System.nanoTime();
    private long requests;
    private long heapBytesMax;
    private int objectBytesMax;

    MeasuringStore(RandomAccessFile file) {
      this.file = file;
    }

    @Override
    byte[] pack(byte[] content) {
      sample(content);
      return assertDoesNotThrow(() -> {
        byte[] compressed = Zstd.compress(content, 1);
        long offset = file.length();
        file.seek(offset);
        file.write(compressed);
        return ByteBuffer.allocate(16)
            .putLong(offset)
            .putInt(compressed.length)
            .putInt(content.length)
            .array();
      });
    }

    @Override
    byte[] unpack(byte[] packed) {
      var place = ByteBuffer.wrap(packed);
      byte[] content =
          assertDoesNotThrow(() -> {
            file.seek(place.getLong());
            var compressed = new byte[place.getInt()];
            file.readFully(compressed);
            return Zstd.decompress(compressed, place.getInt());
          });
      sample(content);
      return content;
    }

    private void sample(byte[] content) {
      objectBytesMax = Math.max(objectBytesMax, content.length);
      if (requests++ % REQUESTS_PER_SAMPLE == 0) {
        var memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        heapBytesMax = Math.max(heapBytesMax, memory.getHeapMemoryUsage().getUsed());
      }
    }

    void report(String step) {
      System.out.printf(
          "%s: %d s, %d requests, live heap %d MiB, largest object %d KiB%n",
          step,
          Duration.ofNanos(System.nanoTime() - startedNanos).toSeconds(),
          requests,
          heapBytesMax >> 20,
          objectBytesMax >> 10);
      startedNanos = System.nanoTime();
      requests = 0;
      heapBytesMax = 0;
      objectBytesMax = 0;
    }
  }
}
