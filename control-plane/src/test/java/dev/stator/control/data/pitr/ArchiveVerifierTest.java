package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.pitr.Integrity;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.pitr.ListingPage;
import dev.stator.proto.tablebackup.BackupRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive offers exactly the times that it can restore, and recovers from damage. */
class ArchiveVerifierTest {
  private final MemoryStore store = new MemoryStore();
  private final PitrFixture pitr;
  private final TableRecord table;
  private final List<Long> times = new ArrayList<>();

  /** Builds an archive with a merged segment, and rounds after it. */
  ArchiveVerifierTest(@TempDir Path directory) throws InterruptedException {
    pitr = new PitrFixture("c1", store, directory);
    pitr.mergeEvery(6);
    table = pitr.archivedTable("orders", 35);

    for (int i = 0; i < 8; i++) {
      times.add(pitr.writeAndRound(table));
      times.add(pitr.cluster.nowMillis);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterTheLossOfAnyObjectOnlyTheRestorableTimesAreOffered(boolean corrupt) throws Exception {
    assertEquals(1, store.names("/segments/").size());
    var whole = pitr.windows(table);
    int damaging = 0;
    for (String name : store.names(ArchiveLayout.of(archive()).root())) {
      byte[] content = damage(name, corrupt);

      pitr.verify(table);

      assertOffersWhatItRestores(name);
      for (var damage : archive().integrity().damage()) {
        assertTrue(damage.problem().contains(name) || name.contains("/log/"), damage::problem);
        damaging++;
      }
      store.objects.put(name, content);
      pitr.verify(table);
      assertEquals(whole, pitr.windows(table), name);
    }
    assertTrue(damaging >= 8, "only " + damaging + " objects matter");
    assertEquals(List.of(), store.names("damage.json"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/data/", "base.json", "/changes/", "/merged/", "/segments/", "/log/"})
  void damageCausesOneNewBaseAlsoAfterAFailover(String kind) throws Exception {
    String name = store.names(kind).getLast();
    damage(name, true);
    pitr.verify(table);
    assertTrue(archive().integrity().damage().getFirst().isOpen());

    pitr.failOver();
    for (int i = 0; i < 4; i++) {
      pitr.writeAndRound(table);
    }
    times.add(pitr.cluster.nowMillis);

    assertEquals(pitr.cluster.nowMillis, pitr.latest(table));
    assertOffersWhatItRestores(name);
    pitr.verify(table);
    pitr.rounds(2);
    assertEquals(2, store.names("base.json").size());
    var other =
        new StoredArchives(store, ClusterImage.EMPTY, pitr.cluster.nowMillis)
            .list(ListingPage.request("", ""));
    assertEquals(pitr.windows(table).size(), other.found().getFirst().windows().size());
    assertEquals(archive().integrity().damage(), other.found().getFirst().integrity().damage());
  }

  @Test
  void aLeaderThatHasTheStateInMemoryReplacesItsDamagedManifest() throws Exception {
    damage(stateManifest(), true);
    pitr.verify(table);
    assertEquals(List.of(), pitr.windows(table));

    pitr.rounds(3);
    assertEquals(0, archive().integrity().verifiedMillis(), "another verification is due");
    pitr.verify(table);

    assertEquals(1, pitr.windows(table).size());
    assertOffersWhatItRestores("the state");
    pitr.assertRestores(table, times.getFirst());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewLeaderOffersAllTimesAfterTheLossOfTheStateThatAddedTheBase(boolean corrupt)
      throws Exception {
    damage(stateManifest(), corrupt);
    pitr.failOver();
    for (int i = 0; i < 3; i++) {
      pitr.writeAndRound(table);
    }
    times.add(pitr.cluster.nowMillis);
    pitr.verify(table);

    assertTrue(times.stream().allMatch(this::isOffered));
    assertOffersWhatItRestores("the state");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aNewLeaderOffersAllTimesAfterTheLossOfALaterState(int laterWrites) throws Exception {
    pitr.cluster.set(PitrSettings.key(table), new PitrSettings(archive().id(), 7).encode());
    pitr.rounds(2);
    for (int i = 0; i < laterWrites; i++) {
      times.add(pitr.writeAndRound(table));
    }
    times.add(pitr.latest(table));
    damage(stateManifest(), true);
    pitr.failOver();
    for (int i = 0; i < 3; i++) {
      pitr.writeAndRound(table);
    }
    pitr.verify(table);

    assertTrue(times.stream().allMatch(this::isOffered));
    assertOffersWhatItRestores("the state");
  }

  @Test
  void aNewLeaderContinuesAfterTheLastIntactStateIfTwoAreLost() throws Exception {
    pitr.cluster.set(PitrSettings.key(table), new PitrSettings(archive().id(), 8).encode());
    pitr.rounds(1);
    String earlier = stateManifest();
    pitr.cluster.set(PitrSettings.key(table), new PitrSettings(archive().id(), 7).encode());
    pitr.rounds(1);
    long lost = pitr.writeAndRound(table);
    damage(earlier, true);
    damage(stateManifest(), true);

    pitr.failOver();
    for (int i = 0; i < 3; i++) {
      pitr.writeAndRound(table);
    }
    pitr.verify(table);

    pitr.assertRestores(table, times.getLast());
    pitr.assertRestores(table, pitr.cluster.nowMillis);
    assertFalse(isOffered(lost));
    assertTrue(archive().integrity().damage().getLast().period().contains(lost));
    assertEquals(1, pitr.cluster.consumers.size());
  }

  @Test
  void theObjectsThatALostStateListedAreNotCollected() throws Exception {
    damage(stateManifest(), true);
    var objects = store.names(ArchiveLayout.of(archive()).root());

    pitr.failOver();
    pitr.rounds(3);
    pitr.writeAndAdvance(table, Duration.ofDays(1));

    pitr.assertRestores(table, pitr.cluster.nowMillis);
    assertTrue(store.names("").containsAll(objects));
  }

  @Test
  void anOutageOrAnUnavailableKeyIsNotDamageAndClearsNone() throws Exception {
    damage(store.names("/changes/").getLast(), false);
    pitr.verify(table);
    var before = archive().integrity();

    store.down = true;
    assertThrows(IOException.class, () -> pitr.verify(table));
    store.down = false;
    assertThrows(
        DataJobException.class,
        () ->
            verify((_, _) -> {
              throw new DataJobException(ObjectStoreException.KEY_UNAVAILABLE, "It is revoked.");
            }));

    assertEquals(before, archive().integrity());
  }

  @Test
  void aFileThatIsMergedAndCollectedDuringTheReadIsNotDamage() throws Exception {
    var collected = new AtomicBoolean();
    String file = store.names("/changes/").getLast();

    verify((_, task) -> {
      if (!collected.getAndSet(true)) {
        for (int i = 0; i < 8; i++) {
          pitr.writeAndRound(table);
        }
        pitr.advance(Duration.ofHours(2));
      }
      pitr.read(task);
    });

    assertFalse(store.objects.containsKey(file));
    assertEquals(new Integrity(pitr.cluster.nowMillis, List.of()), archive().integrity());
  }

  @Test
  void damageThatARestoreFindsDuringAPassStays() throws Exception {
    var reported = new AtomicBoolean();
    String base = store.names("/data/").getFirst();

    verify((_, task) -> {
      pitr.read(task);
      if (!reported.getAndSet(true)) {
        damage(base, true);
        pitr.verify(table);
      }
    });

    assertEquals(List.of(), pitr.windows(table));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/changes/", "pitr/tables/"})
  void theBackupOfADeletedTableFollowsItsArchive(String kind) throws Exception {
    pitr.cluster.store(table.withStatus(TableRecord.Status.DELETING));
    pitr.rounds(2);
    pitr.cluster.remove(table);
    pitr.rounds(1);
    times.add(systemBackup().createdMillis());
    String name = store.names(kind).getLast();
    byte[] content = damage(name, false);

    pitr.verify(table);
    assertEquals(BackupRecord.Status.DAMAGED, systemBackup().status());
    assertOffersWhatItRestores(name);
    store.objects.put(name, content);
    pitr.verify(table);

    assertEquals(BackupRecord.Status.AVAILABLE, systemBackup().status());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyPageAndChunkOfAPagedBaseIsVerified(boolean corrupt) throws Exception {
    pitr.cluster.pagedBases = true;
    var large = pitr.archivedTable("large", 35);
    long millis = pitr.writeAndRound(large);
    var names = store.names(ArchiveLayout.of(pitr.archives(large).getFirst()).root() + "bases/");
    assertEquals(1 + 3 + 5, names.size());
    for (String name : names) {
      byte[] content = damage(name, corrupt);
      pitr.verify(large);
      assertEquals(List.of(), pitr.windows(large));
      assertTrue(
          pitr.archives(large).getFirst().integrity().damage().getFirst().problem().contains(name));
      store.objects.put(name, content);
      pitr.verify(large);
      pitr.assertRestores(large, millis);
    }
  }

  @Test
  void theLocatorOfAGrowingArchiveIsWrittenAgain() throws Exception {
    damage(ArchiveLayout.of(archive()).locator(), true);

    pitr.verify(table);

    pitr.assertRestores(table, pitr.latest(table));
  }

  private void verify(FileVerifier.Reader reader) throws IOException, InterruptedException {
    new ArchiveVerifier(pitr.cluster)
        .verify(
            archive(),
            new FileVerifier(FileVerifier.Selection.ALL, reader, 1),
            /* complete= */ true);
  }

  private BackupRecord systemBackup() {
    return BackupRecords.all(pitr.cluster.image()).findFirst().orElseThrow();
  }

  private PitrArchive archive() {
    return pitr.archives(table).getFirst();
  }

  private String stateManifest() {
    var tip = Objects.requireNonNull(pitr.leader.loop().published(archive().id()));
    return ArchiveLayout.of(archive()).manifest(tip.head().stateSequence());
  }

  /** Corrupts or deletes an object, and returns its contents. */
  private byte[] damage(String name, boolean corrupt) {
    byte[] content = Objects.requireNonNull(store.objects.remove(name));
    if (corrupt) {
      byte[] damaged = content.clone();
      damaged[damaged.length / 2] ^= 1;
      store.objects.put(name, damaged);
    }
    return content;
  }

  private boolean isOffered(long millis) {
    return pitr.windows(table).stream().anyMatch(window -> window.contains(millis));
  }

  private void assertOffersWhatItRestores(String damaged) throws Exception {
    for (long millis : times) {
      if (isOffered(millis)) {
        pitr.assertRestores(table, millis);
      } else {
        var error =
            assertThrows(
                Exception.class, () -> pitr.restore(table, millis), damaged + " at " + millis);
        assertNotNull(TaskFailures.permanent(error));
      }
    }
  }
}
