package dev.stator.chaos.fault.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredFileFaultsTest {
  private static final int TRIALS = 20;

  private final Random random = new Random(Seeds.get());
  @TempDir Path directory;

  @Test
  void damageChangesExactlyOneFileAndNotOnlyItsPreallocatedSpace() throws IOException {
    var files = List.of(directory.resolve("catalog"), directory.resolve("log_inprogress_0"));
    byte[] content = log(2);
    for (var damage : FileDamage.values()) {
      for (int trial = 0; trial < TRIALS; trial++) {
        for (var file : files) {
          Files.write(file, Arrays.copyOf(content, 20_000));
        }
        var change = damage.applyToAnyFile(directory, random);
        int intact = 0;
        for (var file : files) {
          intact += Files.exists(file) && startsWith(file, content) ? 1 : 0;
        }
        assertEquals(1, intact, change);
      }
    }
  }

  @Test
  void aTornWriteAddsAnIncompleteRecordAndKeepsTheDurableOnes() throws IOException {
    var segment = directory.resolve("log_inprogress_0");
    byte[] durable = log(2);
    for (int trial = 0; trial < TRIALS; trial++) {
      int unsyncedRecords = trial % 2;
      Files.write(segment, Arrays.copyOf(log(2 + unsyncedRecords), 1_000));
      var tears = new TornWrites(directory);
      Files.write(segment, Arrays.copyOf(durable, 1_000));

      assertEquals(1, tears.apply(random));

      assertTrue(startsWith(segment, durable));
      assertTrue(FileDamage.usedBytes(Files.readAllBytes(segment)) > durable.length);
      assertFalse(startsWith(segment, log(3)));
      assertEquals(0, tears.apply(random), "a second tear could complete the record");
    }
  }

  private static boolean startsWith(Path file, byte[] prefix) throws IOException {
    return Arrays.equals(prefix, Arrays.copyOf(Files.readAllBytes(file), prefix.length));
  }

  private static byte[] log(int records) {
    byte[] entry = new byte[1 + 50];
    Arrays.fill(entry, (byte) 50);
    var checksum = new CRC32C();
    checksum.update(entry);
    byte[] bytes = new byte[8 + records * (entry.length + Integer.BYTES)];
    var log = ByteBuffer.wrap(bytes).put("RaftLog1".getBytes(StandardCharsets.US_ASCII));
    while (log.hasRemaining()) {
      log.put(entry).putInt((int) checksum.getValue());
    }
    return bytes;
  }
}
