package dev.stator.chaos.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.stator.chaos.sim.node.Defect;
import dev.stator.chaos.sim.node.SimulatedDisk;
import dev.stator.model.version.ClusterVersion;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Search;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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

/** Runs fixed seeds of the simulator. {@code ./build sim} runs fresh ones. */
@Slow
@ProductionJvm
class SimulatorTest {
  private static final int SEEDS = 48;
  private static final int SOAK_SEEDS = 200;
  private static final int SEEDS_FOR_A_DEFECT_MAX = 300;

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

  private static final List<String> FREQUENT_EVENTS =
      List.of(
          "reads",
          "redirects",
          "routed Applied",
          "routed ConditionFailed",
          "routed Found",
          "routed grouped reads",
          "routed local pages",
          "routed batch writes",
          "routed not admitted",
          "routed THROTTLING",
          "routed INTERNAL_SERVER_ERROR",
          "crashes",
          "stalls",
          "expired items",
          "splits done",
          "merges done",
          "moves done");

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
    play(0, SEEDS);
  }

  @Search
  @Test
  void furtherSeedsPass() throws IOException {
    play(Seeds.get() + SEEDS, SOAK_SEEDS);
  }

  /** Fixed seeds, because a few others reach the known errors of these versions. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void indexesAndTtlMatchTheModelAtEarlyVersions(int version) throws IOException {
    for (long seed = 0; seed < 32; seed += 6) {
      assertNoViolation(seed, version);
    }
  }

  @Test
  void theSeedsIncludeEverySupportedVersion() {
    var versions = LongStream.range(0, SEEDS).mapToObj(Trial::defaultSemanticsVersion);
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
    var counts = new TreeMap<String, Long>();
    var background = new TreeMap<String, Long>();
    for (long seed = first; seed < first + seeds; seed++) {
      var trial = new Trial(seed, disk, Defect.NONE);
      assertNull(trial.run(), "again: ./build sim --seed " + seed);
      trial.counts().forEach((kind, count) -> counts.merge(kind, count, Long::sum));
      trial.backgroundCommands().forEach((kind, count) -> background.merge(kind, count, Long::sum));
    }
    System.out.println(counts + " " + background);
    assertTrue(background.keySet().containsAll(EXPECTED_BACKGROUND_COMMANDS), background::toString);
    assertTrue(counts.containsKey("routed not admitted again"), counts::toString);
    for (var kind : FREQUENT_EVENTS) {
      assertTrue(
          counts.getOrDefault(kind, 0L) > seeds / 10, () -> "too few " + kind + ": " + counts);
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

  /** Identity hash codes, and the order of immutable sets and maps, differ between JVMs. */
  @Test
  void aSeedReplaysInAnotherJvm() throws Exception {
    var trial = new Trial(22, disk, Defect.NONE);
    assertNull(trial.run());
    var replay =
        new ProcessBuilder(SimulatorRun.command("--seed", "22")).redirectErrorStream(true).start();
    var output = new String(replay.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, replay.waitFor(), output);
    assertTrue(output.contains("fingerprint %x".formatted(trial.fingerprint())), output);
  }

  /** The sample that CI runs. */
  @Test
  void theLocalIndexCheckFindsItsBug() throws IOException {
    aFeatureCheckFindsItsBug(Defect.LOCAL_INDEX_ROW_LEFT, "wrong local index");
  }

  @ParameterizedTest
  @CsvSource({
    "BATCH_READ_NOT_CONSISTENT, batch answered with version",
    "PAGE_NOT_CONFIRMED, page answered with version",
    "UNKNOWN_WRITE_THROTTLED, although its client received THROTTLING"
  })
  void aRouterCheckFindsItsBug(Defect defect, String message) throws IOException {
    aFeatureCheckFindsItsBug(defect, message);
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
