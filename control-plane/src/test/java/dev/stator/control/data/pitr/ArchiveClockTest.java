package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.pitr.PitrArchive;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Archives under wrong clocks. Restores are compared with the true times of the writes. */
class ArchiveClockTest {
  private static final long MINUTE = 60_000;
  private static final long YEAR = 365 * 24 * 60 * MINUTE;

  private final PitrFixture pitr;
  private final FakeCluster cluster;

  ArchiveClockTest(@TempDir Path scratch) {
    pitr = new PitrFixture("cluster", new MemoryStore(), scratch);
    cluster = pitr.cluster;
  }

  @ParameterizedTest
  @ValueSource(longs = {YEAR, 2 * MINUTE, -2 * MINUTE, -YEAR})
  void aJumpOfAllClocksKeepsEarlierAndLaterTimesRestorable(long jump)
      throws IOException, InterruptedException {
    var table = pitr.archivedTable("live", 1);
    var deleted = pitr.archivedTable("deleted", 1);
    var deletedDuringJump = pitr.archivedTable("deleted-later", 1);
    pitr.advance(Duration.ofHours(1));
    long beforeDeletion = cluster.nowMillis;
    cluster.remove(deleted);
    var instants = write(table, 3);

    cluster.allAheadMillis = jump;
    cluster.remove(deletedDuringJump);
    write(table, 6);
    cluster.allAheadMillis = 0;
    write(table, 4);
    for (int term = 0; term < 3; term++) {
      instants.addAll(write(table, 3));
      assertEquals(cluster.nowMillis, pitr.latest(table));
      pitr.failOver();
      pitr.rounds(25);
    }

    assertRestores(table, instants);
    assertRestores(deleted, List.of(beforeDeletion));
    assertRestores(deletedDuringJump, List.of(beforeDeletion));
    assertEquals(0, pitr.leader.failures().count());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void aNewLeaderCompletesAReset(int rounds) throws IOException, InterruptedException {
    var table = pitr.archivedTable("live", 1);
    var instants = write(table, 2);
    cluster.allAheadMillis = MINUTE;
    write(table, 2);
    cluster.allAheadMillis = 0;
    write(table, rounds);
    pitr.failOver();
    write(table, 4);
    instants.addAll(write(table, 2));

    assertEquals(cluster.nowMillis, pitr.latest(table));
    assertRestores(table, instants);
  }

  @Test
  void aRestoreHasTheWritesOfAPartitionWhoseClockIsAhead()
      throws IOException, InterruptedException {
    pitr.mergeEvery(4);
    var table = pitr.archivedTable("live", 1);
    var instants = write(table, 2);
    cluster.movePartitionClockAhead(Duration.ofMillis(YEAR));
    cluster.hasSlowPartition = true;
    instants.addAll(write(table, 10));
    pitr.rounds(2);
    long manifests = manifests(table);
    pitr.rounds(20);
    assertEquals(manifests, manifests(table));
    instants.add(cluster.nowMillis);
    instants.addAll(write(table, 2));
    assertRestores(table, instants);

    cluster.write(table, "last", "write");
    cluster.store(table.withStatus(TableRecord.Status.DELETING));
    pitr.rounds(2);
    assertEquals(PitrArchive.State.DELETED, pitr.archives(table).getFirst().state());
    assertEquals(
        cluster.itemsBefore(table, Long.MAX_VALUE), pitr.restore(table, pitr.latest(table)));
  }

  @Test
  void beforeFinalizationALeadStopsTheWindow() throws IOException, InterruptedException {
    cluster.clusterVersion = 2;
    var table = pitr.archivedTable("live", 1);
    long latest = pitr.latest(table);
    cluster.movePartitionClockAhead(Duration.ofMillis(YEAR));
    var instants = write(table, 3);
    assertEquals(latest, pitr.latest(table));
    assertTrue(pitr.leader.failures().count() > 0);

    cluster.clusterVersion = 3;
    cluster.store(table);
    pitr.rounds(1);
    assertRefused(table, instants);
    assertRestores(table, write(table, 2));
  }

  @ParameterizedTest
  @CsvSource({"2, 60", "3, 60", "3, 200000"})
  void historySurvivesAReturnInTwoSteps(int version, long minutesBehind)
      throws IOException, InterruptedException {
    cluster.clusterVersion = version;
    var table = pitr.archivedTable("live", 1);
    var instants = write(table, 3);
    pitr.advance(Duration.ofHours(2));
    instants.addAll(write(table, 3));
    for (long error : List.of(-YEAR, -minutesBehind * MINUTE, 0L)) {
      cluster.allAheadMillis = error;
      write(table, 5);
    }
    instants.addAll(write(table, 2));
    assertRestores(table, instants);
  }

  @ParameterizedTest
  @CsvSource({"2, 3", "3, 3", "2, 40", "3, 40"})
  void noRestoreOmitsWritesAfterACorrection(int version, int wrongRounds)
      throws IOException, InterruptedException {
    cluster.clusterVersion = version;
    var table = pitr.archivedTable("live", 1);
    var before = write(table, 2);
    cluster.allAheadMillis = 2 * MINUTE;
    var during = write(table, wrongRounds);
    cluster.allAheadMillis = 0;
    var refused = write(table, 1);
    if (wrongRounds * ArchiveLoop.ROUND_INTERVAL_MILLIS < 2 * MINUTE) {
      refused.addAll(during);
    }
    assertRefused(table, refused);

    var after = write(table, 40);
    pitr.rounds(20);
    assertRefused(table, refused);
    assertRestores(table, after.stream().filter(millis -> isOffered(table, millis)).toList());
    assertRestores(table, before);
    assertRestores(table, write(table, 2));
  }

  @ParameterizedTest
  @CsvSource({"2, 30, false", "2, 30, true", "3, 30, false", "3, 30, true", "3, 5, false"})
  void anOutageDuringALeadIsAGap(int version, int rounds, boolean newLeader)
      throws IOException, InterruptedException {
    cluster.clusterVersion = version;
    var table = pitr.archivedTable("live", 1);
    var before = write(table, 2);
    cluster.movePartitionClockAhead(Duration.ofMinutes(1));
    write(table, 3);
    cluster.unavailable.add("live");
    var during = write(table, rounds);
    cluster.unavailable.clear();
    if (newLeader) {
      pitr.failOver();
    }
    pitr.rounds(2);

    assertRefused(table, during);
    assertRestores(table, before);
    assertRestores(table, write(table, 2));
  }

  @ParameterizedTest
  @CsvSource({"lead, false", "lead, true", "sleep, false", "sleep, true"})
  void aWrongClockThatEndsWithinAnOutageIsAGap(String cause, boolean newLeader)
      throws IOException, InterruptedException {
    var table = pitr.archivedTable("live", 35);
    var before = write(table, 2);
    cluster.unavailable.add("live");
    if (cause.equals("lead")) {
      cluster.movePartitionClockAhead(Duration.ofMinutes(1));
    } else {
      cluster.ignoredMillis = Duration.ofDays(31).toMillis();
      cluster.nowMillis += cluster.ignoredMillis;
    }
    var during = write(table, 5);
    cluster.ignoredMillis = 0;
    write(table, 30);
    cluster.unavailable.clear();
    if (newLeader) {
      pitr.failOver();
    }
    pitr.rounds(2);

    assertRefused(table, during);
    assertRestores(table, before);
    assertRestores(table, write(table, 2));
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 18, 40})
  void timesThatWereShownTwiceWithoutALeaderAreAGap(int writesWithoutLeader)
      throws IOException, InterruptedException {
    var table = pitr.archivedTable("live", 1);
    var before = write(table, 2);
    pitr.rounds(1);
    cluster.allAheadMillis = 10_000;
    write(table, 2);
    for (int step = 2; step <= 6; step++) {
      cluster.allAheadMillis = step * 10_000L; // Small steps do not count as skipped periods.
      write(table, 1);
    }
    cluster.allAheadMillis = 0;
    var during = new ArrayList<Long>();
    for (int i = 0; i < writesWithoutLeader; i++) {
      cluster.nowMillis += 5_000;
      cluster.write(table, "the counter", "without a leader " + i);
      during.add(cluster.nowMillis);
    }
    for (int term = 0; term < 2; term++) {
      pitr.failOver();
      write(table, 6);
      assertRefused(table, during.subList(0, 6));
    }
    pitr.rounds(20);

    assertRestores(table, during.stream().filter(millis -> isOffered(table, millis)).toList());
    assertRestores(table, before);
    assertRestores(table, write(table, 2));
  }

  @Test
  void aNewLeaderKeepsTheTimesOfAnIdleTableWhoseClockIsAhead()
      throws IOException, InterruptedException {
    var table = pitr.archivedTable("live", 1);
    var instants = new ArrayList<Long>();
    for (int lead = 0; lead < 2; lead++) {
      pitr.rounds(40);
      cluster.movePartitionClockAhead(Duration.ofMinutes(1));
      pitr.rounds(4);
      instants.add(cluster.nowMillis);
    }
    pitr.rounds(2);
    pitr.failOver();
    pitr.rounds(3);
    assertRestores(table, instants);
  }

  @Test
  void anUnconfirmedLeaderDoesNotBackdateADeletedTablesArchive() throws InterruptedException {
    var table = pitr.archivedTable("live", 1);
    long slow = cluster.nowMillis - YEAR;
    cluster.fixedTime = () -> new ClusterTime(slow, 0, slow);
    cluster.remove(table);
    pitr.failOver();
    pitr.rounds(1);
    cluster.fixedTime = null;
    pitr.rounds(1);
    assertEquals(
        List.of(cluster.nowMillis),
        pitr.archives(table).stream().map(PitrArchive::endedMillis).toList());
  }

  @Test
  void timesWithLaggingVersionsAreAGap() throws IOException, InterruptedException {
    var table = pitr.archivedTable("live", 35);
    var before = write(table, 2);
    long asleep = cluster.nowMillis + 10_000;
    long sleep = Duration.ofDays(31).toMillis();
    cluster.allAheadMillis = sleep;
    cluster.ignoredMillis = sleep;
    var during = write(table, 4).stream().map(millis -> millis + sleep).toList();
    cluster.ignoredMillis = 0;
    pitr.failOver();
    write(table, 2);

    assertRefused(table, during);
    assertRefused(table, List.of(asleep));
    assertRestores(table, before);
    assertEquals(
        cluster.itemsBefore(table, Long.MAX_VALUE), pitr.restore(table, cluster.nowMillis + sleep));
  }

  @Test
  void outagesDowntimeAndSleepLeaveNoGap() throws IOException, InterruptedException {
    var table = pitr.archivedTable("live", 35);
    cluster.unavailable.add("live");
    var instants = write(table, 10);
    cluster.unavailable.clear();
    cluster.nowMillis += Duration.ofDays(2).toMillis();
    pitr.failOver();
    instants.addAll(write(table, 2));
    cluster.allAheadMillis = Duration.ofDays(2).toMillis();
    write(table, 2);

    assertEquals(1, pitr.windows(table).size());
    assertRestores(table, instants);
  }

  @Test
  void downtimeBeforeANewSpanIsNoJumpOfTheClocks() throws IOException, InterruptedException {
    var table = pitr.archivedTable("live", 35);
    var instants = write(table, 2);
    pitr.rounds(2); // The map's watermark is now ahead of the stored head.
    cluster.consumers.values().forEach(consumer -> consumer.overflowed = true);
    cluster.nowMillis += Duration.ofMinutes(5).toMillis();
    pitr.failOver();
    pitr.rounds(2);
    instants.addAll(write(table, 3));

    assertEquals(2, pitr.store.names("base.json").size());
    assertRestores(table, instants);
  }

  @Test
  void aSpanThatEndsInTheFutureExpires() throws InterruptedException {
    var table = pitr.archivedTable("live", 1);
    cluster.allAheadMillis = YEAR;
    write(table, 2);
    cluster.allAheadMillis = 0;
    write(table, 4);
    assertEquals(2, pitr.archives(table).getFirst().windows().size());

    pitr.advance(Duration.ofDays(2));
    pitr.rounds(2);
    assertEquals(1, pitr.archives(table).getFirst().windows().size());
  }

  /** Writes once between rounds, and returns the instants just before and after each write. */
  private List<Long> write(TableRecord table, int rounds) throws InterruptedException {
    var instants = new ArrayList<Long>();
    for (int i = 0; i < rounds; i++) {
      cluster.nowMillis += 2_000;
      instants.add(cluster.nowMillis - 1);
      instants.add(pitr.writeAndAdvance(table, Duration.ofSeconds(3)));
    }
    return instants;
  }

  private long manifests(TableRecord table) {
    return pitr.leader.loop().published(pitr.archives(table).getFirst().id()).head().sequence();
  }

  private boolean isOffered(TableRecord table, long millis) {
    return pitr.windows(table).stream().anyMatch(window -> window.contains(millis));
  }

  private void assertRefused(TableRecord table, List<Long> instants) {
    assertEquals(List.of(), instants.stream().filter(millis -> isOffered(table, millis)).toList());
  }

  private void assertRestores(TableRecord table, List<Long> instants)
      throws IOException, InterruptedException {
    for (long millis : instants) {
      assertTrue(isOffered(table, millis), millis + " in " + pitr.windows(table));
      pitr.assertRestores(table, millis);
    }
  }
}
