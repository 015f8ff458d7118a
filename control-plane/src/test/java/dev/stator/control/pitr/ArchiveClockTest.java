package dev.stator.control.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

  private void assertRestores(TableRecord table, List<Long> instants)
      throws IOException, InterruptedException {
    for (long millis : instants) {
      assertTrue(
          pitr.windows(table).stream().anyMatch(window -> window.contains(millis)),
          millis + " in " + pitr.windows(table));
      pitr.assertRestores(table, millis);
    }
  }
}
