package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.pitr.PitrSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the object store calls of retention, and checks what it reports when it falls behind. */
class RetentionCostTest {
  private static final Duration ROUND = Duration.ofMillis(ArchiveLoop.ROUND_INTERVAL_MILLIS);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final long CALL_MILLIS = 25;

  private final MemoryStore store = new MemoryStore();
  private final PitrFixture pitr;
  private final FakeCluster cluster;

  RetentionCostTest(@TempDir Path directory) {
    pitr = new PitrFixture("c1", store, directory);
    cluster = pitr.cluster;
  }

  @Test
  void deletingTheRoundsOf2500PartitionsTakesATenthOfTheirTime() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    cluster.changesPerFile = 1;
    int rounds = 2;
    for (int round = 0; round < rounds; round++) {
      for (int partition = 0; partition < 2_500; partition++) {
        cluster.write(table, "partition " + partition, "round " + round);
      }
      pitr.advance(ROUND);
    }
    pitr.rounds(1);
    assertEquals(5_000, store.names("/changes/").size());

    int calls = collectAfter(HOUR.plusMinutes(1));

    assertEquals(List.of(), store.names("/changes/"));
    assertTrue(calls * CALL_MILLIS < rounds * ROUND.toMillis() / 10, calls + " calls");
    pitr.assertRestores(table, pitr.latest(table));
  }

  @Test
  void thePassesOfAnOldArchiveMakeNoMoreCallsThanThoseOfAYoungOne() throws Exception {
    pitr.mergeEvery(3);
    var table = pitr.archivedTable("orders", 35);
    var instants = new ArrayList<Long>();
    var calls = new ArrayList<List<Integer>>();
    for (int bases : List.of(2, 30)) {
      while (store.names("base.json").size() < bases) {
        instants.addAll(writeUntilNewBase(table));
      }
      collectAfter(HOUR.multipliedBy(25));
      int idle = collectAfter(HOUR);
      instants.addAll(writeUntilNewBase(table));
      int files = store.names("/changes/").size();
      calls.add(List.of(idle, collectAfter(HOUR.multipliedBy(2))));
      assertEquals(files - 3, store.names("/changes/").size());
    }

    assertEquals(calls.getFirst(), calls.getLast());
    assertEquals(2, calls.getLast().getFirst(), "the segments and the locators are listed");
    for (long millis : instants) {
      pitr.assertRestores(table, millis);
    }
  }

  /** Writes three rounds that are merged, and one that is not. */
  private List<Long> writeUntilNewBase(TableRecord table) throws Exception {
    var instants = new ArrayList<Long>();
    for (int i = 0; i < 4; i++) {
      instants.add(pitr.writeAndRound(table));
    }
    int bases = store.names("base.json").size();
    pitr.rounds(1);
    cluster.consumers.values().forEach(consumer -> consumer.overflowed = true);
    pitr.rounds(3);
    assertEquals(bases + 1, store.names("base.json").size());
    return instants;
  }

  @Test
  void aNewLeaderFindsWhereTheLastOneStopped() throws Exception {
    pitr.mergeEvery(2);
    var table = pitr.archivedTable("orders", 35);
    writeRounds(table, 2 * 200);
    collectAfter(HOUR.multipliedBy(2));
    writeRounds(table, 2 * 3 + 1);
    assertEquals(7, store.names("/changes/").size());

    pitr.failOver();
    int calls = collectAfter(HOUR.multipliedBy(2));

    assertEquals(1, store.names("/changes/").size());
    assertTrue(calls < 50, calls + " calls");
  }

  @Test
  void theFilesOfABaseThatIsNewerThanTheKnownManifestsAreKept() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    writeRounds(table, 4);
    var layout = ArchiveLayout.of(pitr.archives(table).getFirst());
    String abandoned = layout.baseFiles(3) + "rows";
    String newer = layout.baseFiles(1_000) + "rows";
    store.objects.put(abandoned, new byte[1]);
    store.objects.put(newer, new byte[1]);

    pitr.failOver();
    collectAfter(HOUR.multipliedBy(2));

    assertFalse(store.objects.containsKey(abandoned));
    assertTrue(store.objects.containsKey(newer));
  }

  @Test
  void aDamagedSegmentKeepsItsFilesAndNoOthers() throws Exception {
    pitr.mergeEvery(2);
    var table = pitr.archivedTable("orders", 35);
    writeRounds(table, 6);
    var files = store.names("/changes/");
    store.objects.put(store.names("/segments/").get(1), new byte[100]);

    pitr.failOver();
    collectAfter(HOUR.multipliedBy(2));

    assertEquals(files.subList(2, 4), store.names("/changes/"));
  }

  @Test
  void aSegmentWithAFutureDateDoesNotHoldBackLaterBases() throws Exception {
    pitr.mergeEvery(3);
    var table = pitr.archivedTable("orders", 35);
    cluster.fixedTime =
        () ->
            new ClusterTime(
                cluster.nowMillis,
                cluster.nowMillis,
                cluster.nowMillis + 365 * 24 * HOUR.toMillis());
    writeUntilNewBase(table);
    cluster.fixedTime = null;
    writeUntilNewBase(table);
    var files = new ArrayList<>(store.names("/changes/"));

    collectAfter(HOUR.multipliedBy(2));

    files.subList(4, 7).clear();
    assertEquals(files, store.names("/changes/"));
  }

  @Test
  void aFileThatIsUploadedLateIsDeletedWithinADay() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    var layout = ArchiveLayout.of(pitr.archives(table).getFirst());
    store.put(layout.changes(1) + "late", new byte[1]);
    store.put(layout.baseFiles(1) + "late", new byte[1]);

    collectAfter(Duration.ofDays(1));

    assertEquals(List.of(), store.names("/late"));
  }

  @Test
  void aCleanupThatIsAnHourBehindIsReported() throws Exception {
    pitr.mergeEvery(2);
    var table = pitr.archivedTable("orders", 35);
    writeRounds(table, 2);
    var lag = pitr.leader.collector().lag();
    store.refusesDeletions = true;
    collectAfter(HOUR.multipliedBy(2));
    collectAfter(HOUR);
    assertEquals(List.of(), lag.findings());

    collectAfter(ROUND);
    assertEquals(HOUR.plus(ROUND).toMillis(), lag.millis());
    assertEquals(List.of("table orders"), lag.findings().getFirst().subjects());

    store.refusesDeletions = false;
    collectAfter(ROUND);
    assertEquals(0, lag.millis());
    assertEquals(List.of(), store.names("/changes/"));
  }

  @Test
  void anArchiveThatAJobReadsIsNotReported() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    pitr.startJob(DataJob.Kind.RESTORE, table, pitr.writeAndRound(table));
    collectAfter(HOUR.multipliedBy(2));
    collectAfter(HOUR.multipliedBy(2));
    assertEquals(0, pitr.leader.collector().lag().millis());
  }

  @Test
  void anExpiredArchiveThatCannotBeDeletedIsReportedWithoutItsRecord() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    cluster.set(PitrSettings.key(table), null);
    pitr.rounds(2);
    store.refusesDeletions = true;
    pitr.advance(HOUR);
    assertEquals(List.of(), pitr.archives(table));
    pitr.advance(HOUR.multipliedBy(2));
    var lag = pitr.leader.collector().lag();
    assertFalse(lag.findings().isEmpty());

    store.refusesDeletions = false;
    pitr.advance(Duration.ofMinutes(2));
    assertEquals(List.of(), lag.findings());
    assertEquals(store.names("/heads/"), store.names(""));
  }

  /** The last round starts the merge and acknowledges the changes. */
  private void writeRounds(TableRecord table, int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      pitr.writeAndRound(table);
    }
    pitr.rounds(1);
  }

  /** Returns the number of the collector's calls. */
  private int collectAfter(Duration time) throws Exception {
    cluster.nowMillis += time.toMillis();
    pitr.leader.loop().step();
    int before = store.calls();
    pitr.leader.collector().step();
    return store.calls() - before;
  }
}
