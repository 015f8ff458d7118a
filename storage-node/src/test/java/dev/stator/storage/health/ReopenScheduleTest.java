package dev.stator.storage.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.replication.Faults;
import dev.stator.runtime.file.DamagedFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReopenScheduleTest {
  private static final String IO_ERROR =
      Faults.describe(new IllegalStateException("no log", new IOException("Input/output error")));

  private long nanos;
  private boolean open = true;
  private final ReopenSchedule schedule = new ReopenSchedule(() -> nanos);

  @Test
  void theDelayGrowsUntilTheReplicaHasRunForAWhile() {
    assertEquals(List.of(1, 4, 9, 18, 35, 66, 97), checksThatReopen(IO_ERROR, 98));
    nanos += ReopenSchedule.STABLE_AFTER.toNanos();
    assertEquals(List.of(), schedule.due(Map.of(), _ -> true));
    assertEquals(List.of(1), checksThatReopen(IO_ERROR, 2));
  }

  @Test
  void onlyDamageToTheLogIsRepairedByReopening() {
    assertEquals(
        List.of(), checksThatReopen("digest 1 at entry 2 differs from the leader's 3", 100));
    assertEquals(List.of(), checksThatReopen(damaged("/data/partitions/1/store.1/7.sst"), 100));
    assertEquals(List.of(1), checksThatReopen(damaged("/data/raft/log/g/current/log_0-9"), 2));
  }

  @Test
  void anUnreadableStoreFirstWaitsForARebuild() {
    assertEquals(List.of(30), checksThatReopen("While pread: 7.sst: Input/output error", 40));
  }

  @Test
  void aFailedAttemptIsRepeatedWhateverItsFault() {
    assertEquals(List.of(1), checksThatReopen(IO_ERROR, 2));
    assertEquals(List.of(), checksThatReopen("another fault", 3));
    open = false;
    assertEquals(List.of(2), checksThatReopen("another fault", 3));
  }

  private static String damaged(String file) {
    return Faults.describe(new DamagedFileException(Path.of(file), "wrong checksum"));
  }

  private List<Integer> checksThatReopen(String fault, int checks) {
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
