package dev.stator.storage.dedup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.memory.MemoryUse;
import dev.stator.testing.Seeds;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class OutcomeIndexTest {
  @TempDir Path folder;

  /** Three IDs share each fingerprint. */
  private static long colliding(int id) {
    return OutcomeIndex.fingerprint(0, id / 3);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 30_000, 1 << 20})
  void findsTheNewestLiveRowWithinAnyBudget(long limitBytes) {
    var random = new Random(Seeds.get());
    var account = new MemoryAccount(limitBytes);
    var rows = new TreeMap<Long, List<Integer>>();
    var newest = new HashMap<Integer, Long>();
    try (var index = new OutcomeIndex(account, folder)) {
      for (long now = 0; now < 5_000; now++) {
        var ids = random.ints(1 + random.nextInt(8), 0, 3_000).boxed().toList();
        rows.put(now, ids);
        index.addRow(now, now + 600, ids.size());
        for (int id : ids) {
          newest.put(id, now);
          index.add(
              colliding(id),
              older -> rows.get(older).stream().allMatch(each -> each == id || each / 3 != id / 3));
        }
        long removed = now > 600 ? rows.pollFirstEntry().getKey() : OutcomeIndex.ABSENT;
        assertEquals(removed, index.removeExpired(now, Long.MAX_VALUE));

        int wanted = random.nextInt(3_000);
        long expected = newest.getOrDefault(wanted, OutcomeIndex.ABSENT);
        assertEquals(
            rows.containsKey(expected) ? expected : OutcomeIndex.ABSENT,
            index.find(colliding(wanted), row -> rows.get(row).contains(wanted)));
        assertTrue(account.usedBytes() <= limitBytes);
      }
    }
    assertEquals(limitBytes < 1 << 20, account.refusals() > 0);
    assertEquals(0, account.usedBytes());
    assertEquals(0, folder.toFile().list().length);
  }

  @Test
  void fiftyThousandWritesASecondFitTheDefaultHeapWithoutSpilling() {
    var account = MemoryBudget.forStorageNode(512L << 20).account(MemoryUse.DEDUPLICATION);
    long id = 0;
    long peakBytes = 0;
    try (var index = new OutcomeIndex(account, folder)) {
      for (long millis = 0; millis < 100_000; millis++) {
        index.addRow(millis, millis + 30_000, 50);
        for (int i = 0; i < 50; i++) {
          index.add(OutcomeIndex.fingerprint(0, id++), older -> false);
        }
        index.removeExpired(millis, Long.MAX_VALUE);
        peakBytes = Math.max(peakBytes, account.usedBytes());
      }
    }
    assertEquals(0, account.refusals());
    assertTrue(peakBytes < 25 * 1_500_000, peakBytes + " bytes for 1,500,000 outcomes");
  }

  @Test
  void aFolderThatCannotBeWrittenLosesNothing() {
    var account = new MemoryAccount(0);
    try (var index = new OutcomeIndex(account, folder.resolve("missing"))) {
      index.addRow(7, 100, 1);
      index.add(42, older -> false);
      assertEquals(7, index.find(42, row -> true));
      assertTrue(account.usedBytes() > 0);
    }
    assertEquals(0, account.usedBytes());
  }
}
