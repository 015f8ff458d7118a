package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.Locator;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.pitr.ListingPage;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is kept and what is deleted, over days of a fake clock. */
class ArchiveCollectorTest {
  private static final Duration SIX_HOURS = Duration.ofHours(6);
  private static final Duration DAY = Duration.ofDays(1);

  private final MemoryStore store = new MemoryStore();
  private final PitrFixture pitr;
  private final FakeCluster cluster;

  ArchiveCollectorTest(@TempDir Path directory) {
    pitr = new PitrFixture("c1", store, directory);
    cluster = pitr.cluster;
  }

  @Test
  void onlyTheRecoveryPeriodIsKeptAndOrphansGoToo() throws Exception {
    var table = pitr.archivedTable("orders", 1);
    var layout = ArchiveLayout.of(pitr.archives(table).getFirst());
    store.put(layout.changes(4) + "of-a-failed-round", new byte[1]);
    store.put(layout.baseFiles(1) + "of-an-abandoned-base", new byte[1]);
    pitr.writeAndRound(table);
    var old = store.names(layout.root());
    for (int i = 0; i < 40; i++) {
      pitr.writeAndAdvance(table, SIX_HOURS);
      var window = pitr.windows(table).getFirst();
      assertTrue(
          i < 4 || window.equals(new Window(cluster.nowMillis - DAY.toMillis(), cluster.nowMillis)),
          window::toString);
      pitr.assertRestores(table, window.fromMillis());
      pitr.assertRestores(table, window.toMillis());
    }
    assertEquals(List.of(), old.stream().filter(store.objects::containsKey).toList());
    assertTrue(
        store.names("base.json").size() <= 2 && store.names("/changes/").size() <= 10,
        () -> store.names("").toString());
  }

  @Test
  void aLeaderWhoseClockJumpsAheadDeletesNothing() throws Exception {
    var table = pitr.archivedTable("orders", 1);
    long early = pitr.writeAndRound(table);

    cluster.leaderAheadMillis = DAY.multipliedBy(365).toMillis();
    pitr.rounds(3);
    cluster.leaderAheadMillis = 0;
    pitr.rounds(1);

    pitr.assertRestores(table, early);
  }

  @Test
  void aRunningJobKeepsItsTimeEvenAfterPitrIsDisabled() throws Exception {
    var table = pitr.archivedTable("orders", 1);
    long millis = pitr.writeAndRound(table);
    String job = pitr.startJob(DataJob.Kind.RESTORE, table, millis);
    for (int i = 0; i < 16; i++) {
      pitr.writeAndAdvance(table, SIX_HOURS);
    }
    pitr.assertRestores(table, millis);

    cluster.set(PitrSettings.key(table), null);
    pitr.failOver();
    pitr.rounds(1);
    assertEquals(Map.of(), cluster.consumers);
    assertEquals(List.of(), pitr.windows(table));
    pitr.advance(DAY);
    pitr.assertRestores(table, millis);

    cluster.set(job, null);
    pitr.rounds(1);
    assertOnlyTheHeadIndexRemains();
  }

  @Test
  void aDeletedTableKeepsItsWholeWindowForTheRecoveryPeriod() throws Exception {
    var table = pitr.archivedTable("orders", 2);
    long early = pitr.writeAndAdvance(table, DAY);
    cluster.write(table, "the last write", "1");
    cluster.store(table.withStatus(TableRecord.Status.DELETING));
    var gate = new DeletionGate(_ -> List.of(), () -> 0);
    pitr.leader.step();
    assertEquals(1, gate.held(cluster.image()).size());
    pitr.advance(Duration.ofSeconds(1));
    assertEquals(Set.of(), gate.held(cluster.image()));
    cluster.remove(table);

    var successor = pitr.archivedTable("orders", 2);
    pitr.failOver();
    pitr.advance(DAY.multipliedBy(2).minusMinutes(1));
    var backup = BackupRecords.all(cluster.image()).findFirst().orElseThrow();
    assertEquals("orders$DeletedTableBackup", backup.name());
    assertEquals(3, pitr.restore(table, backup.createdMillis()).size());
    assertTrue(pitr.windows(table).getFirst().contains(early));
    pitr.assertRestores(table, early);
    assertEquals(1, cluster.consumers.size());

    pitr.advance(Duration.ofMinutes(3));
    assertEquals(List.of(), pitr.archives(table));
    assertEquals(0, BackupRecords.all(cluster.image()).count());
    assertEquals(List.of(), store.names(table.tableUuid()));
    pitr.assertRestores(successor, cluster.nowMillis);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTableThatIsDeletedDuringAnOutageKeepsItsLastChanges(boolean failOver) throws Exception {
    var table = deleteDuringOutage(failOver, /* unavailable= */ false);
    assertEquals(0, BackupRecords.all(cluster.image()).count());

    store.down = false;
    pitr.rounds(2);

    var backup = BackupRecords.all(cluster.image()).findFirst().orElseThrow();
    assertEquals(BackupRecord.Status.AVAILABLE, backup.status());
    assertEquals(
        cluster.itemsBefore(table, Long.MAX_VALUE), pitr.restore(table, backup.createdMillis()));
    assertEquals(Map.of(), cluster.consumers);
  }

  @ParameterizedTest
  @ValueSource(strings = {"overflow", "no leader before the drop", "a week without the store"})
  void lastChangesThatAreLostMakeTheBackupIncomplete(String cause) throws Exception {
    var table =
        deleteDuringOutage(/* failOver= */ false, /* unavailable= */ cause.startsWith("no leader"));
    var window = pitr.windows(table).getFirst();

    cluster.consumers.values().forEach(consumer -> consumer.overflowed = cause.equals("overflow"));
    if (cause.startsWith("a week")) {
      pitr.advance(DAY.multipliedBy(7));
      pitr.rounds(1);
    } else {
      store.down = false;
      pitr.rounds(2);
    }

    store.down = false;
    pitr.rounds(1);
    pitr.verify(table);
    assertEquals(
        BackupRecord.Status.INCOMPLETE,
        BackupRecords.all(cluster.image()).findFirst().orElseThrow().status());
    assertEquals(List.of(window), pitr.windows(table));
    pitr.assertRestores(table, window.toMillis());
    var listed =
        new StoredArchives(store, ClusterImage.EMPTY, cluster.nowMillis)
            .list(ListingPage.request("", ""))
            .found();
    assertTrue(listed.getFirst().integrity().damage().getFirst().isLost(), "other clusters see it");
  }

  private TableRecord deleteDuringOutage(boolean failOver, boolean unavailable) throws Exception {
    var table = pitr.archivedTable("orders", 35);
    pitr.writeAndRound(table);
    store.down = true;
    cluster.write(table, "during the outage", "1");
    if (failOver) {
      pitr.failOver();
    }
    if (unavailable) {
      cluster.unavailable.add("orders");
    }
    cluster.store(table.withStatus(TableRecord.Status.DELETING));
    var gate =
        new DeletionGate(_ -> List.of(), () -> Duration.ofMillis(cluster.nowMillis).toNanos());
    assertEquals(1, gate.held(cluster.image()).size());
    pitr.rounds(5);
    assertEquals(1, gate.held(cluster.image()).size());
    pitr.rounds(1);
    assertEquals(Set.of(), gate.held(cluster.image()));
    cluster.remove(table);
    if (failOver) {
      pitr.failOver();
    }
    pitr.rounds(2);
    return table;
  }

  @Test
  void theOldestRecordsOfManyDeletedTablesLeaveTheMap() throws Exception {
    var table = TableDescriptor.of(cluster.createTable("orders"));
    for (int i = 0; i < 1_200; i++) {
      var archive =
          new PitrArchive(
              "archive" + i,
              "c1",
              table,
              PitrArchive.State.DELETED,
              1,
              List.of(new Window(0, i)),
              false,
              cluster.nowMillis + i);
      cluster.set(PitrProperties.key(archive), PitrProperties.encode(archive));
    }
    pitr.leader.step();
    var kept = PitrProperties.all(cluster.image()).stream().map(PitrArchive::id).toList();
    assertTrue(kept.size() > 700 && kept.size() < 1_000, () -> kept.size() + " records");
    assertTrue(kept.contains("archive1199") && !kept.contains("archive0"));
  }

  /** A metadata restore from an older backup has this effect. */
  @Test
  void anArchiveThatTheMapHasLostExpiresLikeADeletedTable() throws Exception {
    var table = pitr.archivedTable("orders", 1);
    long millis = pitr.writeAndRound(table);
    cluster.set(PitrProperties.key(pitr.archives(table).getFirst()), null);
    cluster.set(PitrSettings.key(table), null);
    pitr.failOver();
    pitr.rounds(1);
    assertEquals(Map.of(), cluster.consumers);
    pitr.advance(SIX_HOURS);
    cluster.set(PitrProperties.LOOKUP_PREFIX + FakeCluster.key(table), "request");
    new ArchiveLookups(cluster).step();
    pitr.assertRestores(table, millis);
    pitr.advance(DAY);
    assertOnlyTheHeadIndexRemains();
  }

  @Test
  void aDeposedLeaderDoesNotEndAnArchiveThatItsMapLacks() throws Exception {
    var table = pitr.archivedTable("orders", 1);
    pitr.writeAndRound(table);
    var archive = pitr.archives(table).getFirst();
    cluster.set(PitrProperties.key(archive), null);
    cluster.set(PitrSettings.key(table), null);
    cluster.proposalFails = () -> true;
    pitr.failOver();

    assertThrows(IOException.class, pitr.leader.collector()::step);
    assertNull(Locator.find(store, ArchiveLayout.of(archive).locator()).last());
    assertEquals(1, cluster.consumers.size());
  }

  private void assertOnlyTheHeadIndexRemains() {
    assertEquals(List.of(), PitrProperties.all(cluster.image()));
    assertEquals(store.names("/heads/"), store.names(""));
  }
}
