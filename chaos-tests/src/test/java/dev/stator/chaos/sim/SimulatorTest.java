package dev.stator.chaos.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.stator.chaos.sim.node.Defect;
import dev.stator.chaos.sim.node.SimulatedDisk;
import dev.stator.model.version.ClusterVersion;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a few seeds of the simulator. {@code ./build sim} runs thousands. */
@Slow
class SimulatorTest {
  private static final int SEEDS = Tier.choose(40, 1_000);
  private static final int SEEDS_FOR_A_DEFECT_MAX = 2_000;

  private static final List<String> EXPECTED_BACKGROUND_COMMANDS =
      List.of(
          "IndexRows Done",
          "IndexRows Stale",
          "IndexRows Moved",
          "IndexesShipped Done",
          "IndexesShipped Done with deferred slices",
          "Reindex Done",
          "Expire Done",
          "ListExpiries Done",
          "TrimStreams Done");

  private static SimulatedDisk disk;

  @BeforeAll
  static void open() throws IOException {
    disk = SimulatedDisk.open();
  }

  @AfterAll
  static void close() {
    disk.close();
  }

  @Test
  void replicasMatchEachOtherAndTheModel() throws IOException {
    play(Seeds.get(), SEEDS);
  }

  /** Seeds in which the leader leaves, or nodes restart, during a membership change. */
  @ParameterizedTest
  @ValueSource(longs = {420_868_665, 1_099, 269_186_621})
  void aPartitionKeepsALeaderDuringMembershipChanges(long seed) throws IOException {
    assertNoViolation(seed, 1);
  }

  /** A leader is re-elected, and its log then takes the progress that it proposed before. */
  @Test
  void aResendOfIndexChangesSkipsNoDeletion() throws IOException {
    assertNoViolation(620_833_080, 3);
  }

  /** One entry repeats the oldest verification that a replica knows, and then starts another. */
  @Test
  void anEvictedVerificationIsNoViolation() throws IOException {
    assertNoViolation(584_154_874, 3);
  }

  /** Fixed seeds, because a few others reach the known errors of these versions. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void indexesAndTtlMatchTheModelAtEarlyVersions(int version) throws IOException {
    for (long seed = 0; seed < 32; seed += 2) {
      assertNoViolation(seed, version);
    }
  }

  @Test
  void theSeedsIncludeEverySupportedVersion() {
    var versions =
        LongStream.range(Seeds.get(), Seeds.get() + SEEDS).mapToObj(Trial::defaultSemanticsVersion);
    assertEquals(
        IntStream.rangeClosed(ClusterVersion.OLDEST, ClusterVersion.LATEST).boxed().toList(),
        versions.distinct().sorted().toList());
  }

  private static void assertNoViolation(long seed, int semanticsVersion) throws IOException {
    assertNull(
        new Trial(seed, disk, Defect.NONE, semanticsVersion).run(),
        "again: ./build sim --seed " + seed + " --semantics " + semanticsVersion);
  }

  private static void play(long first, int seeds) throws IOException {
    System.out.printf("seeds %d to %d%n", first, first + seeds - 1);
    long entries = 0;
    long again = 0;
    long reads = 0;
    long crashes = 0;
    long splits = 0;
    long moves = 0;
    long merges = 0;
    long expired = 0;
    var background = new TreeMap<String, Long>();
    for (long seed = first; seed < first + seeds; seed++) {
      var trial = new Trial(seed, disk, Defect.NONE);
      assertNull(trial.run(), "again: ./build sim --seed " + seed);
      entries += trial.entries();
      again += trial.comparisons();
      reads += trial.readsServed();
      crashes += trial.crashes();
      splits += trial.splits();
      moves += trial.moves();
      merges += trial.merges();
      expired += trial.expiredItems();
      trial.backgroundCommands().forEach((kind, count) -> background.merge(kind, count, Long::sum));
    }
    System.out.printf(
        "%d entries, applied %d times more, %d reads, %d crashes, %d splits, %d moves, %d merges%n",
        entries, again, reads, crashes, splits, moves, merges);
    System.out.printf("%d items expired, background commands: %s%n", expired, background);
    if (seeds > 10) {
      assertTrue(expired > seeds);
      assertTrue(
          background.keySet().containsAll(EXPECTED_BACKGROUND_COMMANDS), background::toString);
      assertTrue(entries > 10L * seeds && again > entries && reads > seeds && crashes > seeds / 4);
      assertTrue(splits > seeds / 4 && moves > seeds / 4 && merges > seeds / 20);
    }
  }

  /**
   * The offsets give one seed with plain tables and one with indexes, both with merges by default.
   */
  @ParameterizedTest
  @ValueSource(longs = {20, 21})
  void aSeedDeterminesTheRun(long offset) throws IOException {
    long seed = Seeds.get() + offset;
    var once = new Trial(seed, disk, Defect.NONE);
    var again = new Trial(seed, disk, Defect.NONE);
    assertNull(once.run(), "seed " + seed);
    assertNull(again.run(), "seed " + seed);
    assertEquals(once.fingerprint(), again.fingerprint(), "seed " + seed);
  }

  /** The sample that CI runs. */
  @Test
  void theLocalIndexCheckFindsItsBug() throws IOException {
    aFeatureCheckFindsItsBug(Defect.LOCAL_INDEX_ROW_LEFT, "wrong local index");
  }

  /** Each bug must be found by the check of its own feature, not by a side effect. */
  @Soak
  @ParameterizedTest
  @CsvSource({
    "LATE_INDEX_ROWS_TAKEN, wrong global index",
    "BACKFILL_OVERWRITES, wrong global index",
    "INDEX_CHANGES_LOST_AT_SPLIT, wrong global index",
    "LOCAL_INDEX_ROW_LEFT, wrong local index",
    "RENEWED_ITEM_EXPIRED, wrong items after TTL deletions",
    "RECORD_DOUBLED_AT_SPLIT, the stream has a duplicate"
  })
  void aFeatureCheckFindsItsBug(Defect defect, String message) throws IOException {
    // Fixed seeds, so that the time is bounded. Only even seeds have indexes and TTL.
    for (long seed = 0; seed < 200; seed += 2) {
      var violation = new Trial(seed, disk, defect).run();
      if (violation != null && violation.contains(message)) {
        System.out.println(defect + ": found by seed " + seed);
        return;
      }
    }
    fail(defect + " was not found");
  }

  @Soak
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void aPlantedDefectIsFound(Defect defect) throws IOException {
    long first = Seeds.get();
    String found = null;
    int seeds = 0;
    while (found == null && seeds < SEEDS_FOR_A_DEFECT_MAX) {
      found = new Trial(first + seeds++, disk, defect).run();
    }
    System.out.println(
        defect + ": found by seed " + (first + seeds - 1) + ", the " + seeds + "th: " + found);
    assertNotNull(found, defect + " was not found from seed " + first + " on");
  }
}
