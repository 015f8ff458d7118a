package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeMergerTest {
  private final MemoryStore store = new MemoryStore();
  private final PitrFixture pitr;
  private final FakeCluster cluster;

  ChangeMergerTest(@TempDir Path directory) {
    pitr = new PitrFixture("c1", store, directory);
    cluster = pitr.cluster;
  }

  @Test
  void aTableThatIsWrittenIn200PartitionsNeedsNoNewBase() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    cluster.changesPerFile = 1;
    var instants = new ArrayList<Long>();
    for (int round = 0; round < 56; round++) {
      for (int partition = 0; partition < 200; partition++) {
        cluster.write(table, "partition " + partition, "round " + round);
      }
      pitr.advance(Duration.ofSeconds(30));
      instants.add(cluster.nowMillis);
      if (round == 40) {
        pitr.rounds(1); // acknowledges the last round, so that the next leader does not repeat it
        pitr.failOver();
      }
    }

    assertEquals(1, store.names("base.json").size());
    assertEquals(
        2 * 10 + 6 * 200,
        pitr.resolver().resolve(table.tableUuid(), pitr.latest(table)).changes().size());
    for (int round : List.of(0, 24, 25, 55)) {
      pitr.assertRestores(table, instants.get(round));
    }
  }

  @Test
  void aTableThatIsWrittenInThousandsOfPartitionsHasFewerRoundsAndPagedLists() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    cluster.changesPerFile = 1;
    cluster.mergesFail = true;
    for (int round = 0; round < 2; round++) {
      for (int partition = 0; partition < 10_000; partition++) {
        cluster.write(table, "partition " + partition, "round " + round);
      }
      pitr.advance(Duration.ofSeconds(20));
    }
    long lastRound = pitr.latest(table);
    long written = pitr.writeAndRound(table);
    pitr.rounds(2);
    assertEquals(lastRound, pitr.latest(table));
    pitr.rounds(1);
    assertEquals(cluster.nowMillis, pitr.latest(table));
    pitr.rounds(1);
    assertEquals(cluster.nowMillis, pitr.latest(table));

    assertEquals(List.of(), pitr.resolver().resolve(table.tableUuid(), written).changes());
    pitr.assertRestores(table, written);
    store.objects.remove(store.names("/changes/").getLast());
    pitr.verify(table);
    assertEquals(lastRound, pitr.latest(table), "The damage is in the second page");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void filesThatCannotBeMergedCauseANewBase(boolean hang) throws Exception {
    var table = pitr.archivedTable("orders", 35);
    cluster.changesPerFile = 1;
    cluster.mergesFail = !hang;
    cluster.mergesHang = hang;
    for (int round = 0; round < 12; round++) {
      for (int partition = 0; partition < 1_000; partition++) {
        cluster.write(table, "partition " + partition, "round " + round);
      }
      pitr.advance(Duration.ofMinutes(2));
    }
    pitr.rounds(1);

    assertEquals(2, store.names("base.json").size());
    assertEquals(
        1_000, pitr.resolver().resolve(table.tableUuid(), pitr.latest(table)).changes().size());
  }

  @Test
  void mergedFilesAreDeletedAfterAnHourUnlessAJobIsRunning() throws Exception {
    pitr.mergeEvery(4);
    var table = pitr.archivedTable("orders", 35);
    var instants = writeRounds(table, 10);
    pitr.rounds(1); // acknowledges the last round, so that the next leader does not repeat it
    pitr.failOver();
    pitr.advance(Duration.ofMinutes(58));
    assertEquals(10, store.names("/changes/").size());

    String job = pitr.startJob(DataJob.Kind.RESTORE, table, instants.getFirst());
    pitr.advance(Duration.ofHours(2));
    assertEquals(10, store.names("/changes/").size());

    cluster.set(job, null);
    pitr.advance(Duration.ofHours(2));
    assertEquals(
        List.of(2, 2), List.of(store.names("/changes/").size(), store.names("/merged/").size()));
    for (long millis : instants) {
      pitr.assertRestores(table, millis);
    }
  }

  @Test
  void aMissingOrCorruptSegmentFailsTheRestoreByName() throws Exception {
    pitr.mergeEvery(4);
    var table = pitr.archivedTable("orders", 35);
    long millis = writeRounds(table, 6).getLast();
    var originals = store.names("/changes/");
    pitr.advance(Duration.ofHours(2));
    String segment = store.names("/segments/").getFirst();

    for (String name : List.of(segment, store.names("/merged/").getFirst())) {
      byte[] content = store.objects.put(name, new byte[100]);
      var failure = assertThrows(Exception.class, () -> pitr.restore(table, millis));
      assertTrue(failure.getMessage().contains(name), failure::toString);
      store.objects.put(name, content);
    }
    store.objects.remove(segment);
    var failure = assertThrows(Exception.class, () -> pitr.restore(table, millis));
    assertTrue(originals.stream().anyMatch(failure.getMessage()::contains), failure::toString);
  }

  /**
   * A copy of a running store can have newer segments than manifests. With two rounds in the copy,
   * one of those segments starts at the number of the next base.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void segmentsOfLostManifestsAreIgnored(int roundsInCopy) throws Exception {
    pitr.mergeEvery(2);
    var table = pitr.archivedTable("orders", 35);
    var instants = writeRounds(table, roundsInCopy);
    var copy = new HashMap<>(store.objects);
    writeRounds(table, 20);
    for (String part : List.of("/segments/", "/merged/")) {
      store.names(part).forEach(name -> copy.put(name, store.objects.get(name)));
    }
    store.objects.clear();
    store.objects.putAll(copy);

    pitr.failOver();
    pitr.rounds(3);
    instants.addAll(writeRounds(table, 6));
    pitr.advance(Duration.ofHours(2));

    for (long millis : instants) {
      pitr.assertRestores(table, millis);
    }
  }

  @Test
  void segmentsAreCollectedWithTheirBase() throws Exception {
    pitr.mergeEvery(2);
    var table = pitr.archivedTable("orders", 1);
    for (int i = 0; i < 40; i++) {
      pitr.writeAndAdvance(table, Duration.ofHours(6));
      var window = pitr.windows(table).getFirst();
      pitr.assertRestores(table, window.fromMillis());
      pitr.assertRestores(table, window.toMillis());
    }
    int segments = store.names("/segments/").size();
    assertTrue(
        segments > 0 && segments <= 5 && store.names("/merged/").size() == segments,
        () -> store.names("").toString());
  }

  private List<Long> writeRounds(TableRecord table, int count) throws InterruptedException {
    var instants = new ArrayList<Long>();
    for (int i = 0; i < count; i++) {
      instants.add(pitr.writeAndRound(table));
    }
    return instants;
  }
}
