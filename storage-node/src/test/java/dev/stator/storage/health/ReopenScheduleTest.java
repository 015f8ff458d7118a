package dev.stator.storage.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.DamagedLogException;
import dev.stator.runtime.file.DamagedFileException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ReopenScheduleTest {
  private final Throwable ioError =
      new IllegalStateException("no log", new IOException("Input/output error"));
  private final Throwable unknown = new IOException("another fault");

  private long nanos;
  private boolean open = true;
  private final ReopenSchedule schedule = new ReopenSchedule(() -> nanos);

  @Test
  void theDelayGrowsUntilTheReplicaHasRunForAWhile() {
    assertEquals(List.of(1, 4, 9, 18, 35, 66, 97), checksThatReopen(ioError, 98));
    nanos += ReopenSchedule.STABLE_AFTER.toNanos();
    assertEquals(List.of(), schedule.due(Map.of(), _ -> true));
    assertEquals(List.of(1), checksThatReopen(ioError, 2));
  }

  @Test
  void onlyDamageToTheLogIsRepairedByReopening() {
    assertEquals(List.of(), checksThatReopen(unknown, 100));
    var file = Path.of("/srv/raft/log/data/partitions/1/store.1/MANIFEST-7");
    assertEquals(List.of(), checksThatReopen(new DamagedFileException(file, "it is empty"), 100));
    assertEquals(List.of(1), checksThatReopen(new DamagedLogException(file, "it is empty"), 2));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void errorsOfTheOperatingSystemAreRecognizedWithoutTheirText(@TempDir Path dir)
      throws IOException {
    try (var full = new RandomAccessFile("/dev/full", "rw")) {
      assertTrue(ReopenSchedule.mayReopen(assertThrows(IOException.class, full.getFD()::sync)));
      assertTrue(
          ReopenSchedule.mayReopen(
              assertThrows(IOException.class, () -> full.getChannel().force(true))));
      assertFalse(
          ReopenSchedule.mayReopen(assertThrows(IOException.class, () -> full.write(1))),
          "a full disk waits for space");
    }
    var loop = Files.createSymbolicLink(dir.resolve("loop"), dir.resolve("loop"));
    assertTrue(ReopenSchedule.mayReopen(assertThrows(IOException.class, () -> Files.size(loop))));
    assertFalse(
        ReopenSchedule.mayReopen(
            assertThrows(IOException.class, () -> Files.size(dir.resolve("missing")))));
  }

  @Test
  void anUnreadableStoreFirstWaitsForARebuild() {
    assertEquals(
        List.of(30),
        checksThatReopen(new IOException("While pread: 7.sst: Input/output error"), 40));
  }

  @Test
  void theNameOfTheDataDirectoryDoesNotDelayReopening() {
    var fault = new IOException("/srv/db1.sstore/log: Input/output error");
    assertEquals(List.of(1), checksThatReopen(fault, 2));
  }

  @Test
  void aFailedAttemptIsRepeatedWhateverItsFault() {
    assertEquals(List.of(1), checksThatReopen(ioError, 2));
    assertEquals(List.of(), checksThatReopen(unknown, 3));
    open = false;
    assertEquals(List.of(2), checksThatReopen(unknown, 3));
  }

  private List<Integer> checksThatReopen(Throwable fault, int checks) {
    var reopened = new ArrayList<Integer>();
    for (int check = 0; check < checks; check++) {
      if (schedule.due(Map.of(1L, fault), _ -> open).contains(1L)) {
        reopened.add(check);
      }
      nanos += ReopenSchedule.DELAY_MIN.toNanos();
    }
    return reopened;
  }
}
