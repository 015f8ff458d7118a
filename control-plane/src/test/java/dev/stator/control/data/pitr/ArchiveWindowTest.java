package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.MapChanges;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.key.KeyRange;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.model.recovery.Refill;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The published windows are true, and cheap to keep up to date. */
class ArchiveWindowTest {
  private final MemoryStore store = new MemoryStore();
  private final PitrFixture pitr;
  private final FakeCluster cluster;

  ArchiveWindowTest(@TempDir Path directory) {
    pitr = new PitrFixture("c1", store, directory);
    cluster = pitr.cluster;
  }

  @Test
  void theCutHoldsExactlyTheWritesBeforeTheInstant() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    assertFalse(
        pitr.windows(table).getLast().wholeSeconds().isEmpty(), "usable one second after enabling");
    long instant = cluster.nowMillis + 1_000;
    cluster.nowMillis = instant - 1;
    cluster.write(table, "just before", "1");
    cluster.nowMillis = instant;
    cluster.write(table, "at the instant", "2");
    cluster.write(table, "in the base", null);
    pitr.rounds(1);
    assertEquals(cluster.nowMillis, pitr.latest(table));
    assertEquals(
        List.of(1, 2),
        List.of(pitr.restore(table, instant - 1).size(), pitr.restore(table, instant).size()));
    for (long millis = instant - 1; millis <= instant + 1; millis++) {
      pitr.assertRestores(table, millis);
    }
  }

  @Test
  void aTimeBeforeTheFirstCopyMovesToTheStartOfTheWindow() throws Exception {
    var table = cluster.createTable("orders");
    cluster.write(table, "before the request", "1");
    pitr.enable(table, 35);
    long requested = cluster.nowMillis + 1;
    var images = new ArrayDeque<>(List.of(cluster.image()));
    cluster.nowMillis += 300_000;
    pitr.rounds(2);
    long first = pitr.windows(table).getFirst().fromMillis();
    // The resolver first sees the map without a window, and is then woken.
    var changes = new AtomicReference<MapChanges>();
    changes.set(
        new MapChanges(() -> {
          changes.get().changed();
          return images.isEmpty() ? cluster.image() : images.remove();
        }));
    var resolver =
        new PitrResolver(changes.get(), store, cluster.keys, cluster::time, "work/", null);

    assertTrue(first > requested);
    assertEquals(first, resolver.awaitTimeFrom(table.tableUuid(), requested));
    assertEquals(1, pitr.restore(table, first).size());
    assertEquals(first + 1, resolver.awaitTimeFrom(table.tableUuid(), first + 1));
    var withoutPitr = cluster.createTable("other");
    assertEquals(requested, resolver.awaitTimeFrom(withoutPitr.tableUuid(), requested));
  }

  @Test
  void idleTablesAddNoObjectsAndChangeOnlyTheWatermark() throws Exception {
    var tables = IntStream.range(0, 100).mapToObj(i -> cluster.createTable("table" + i)).toList();
    tables.forEach(table -> pitr.enable(table, 35));
    pitr.rounds(3);
    var objects = store.names("");
    store.writes.set(0);
    cluster.changedKeys.clear();
    pitr.rounds(24);
    assertEquals(objects, store.names(""));
    assertEquals(2, store.writes.get(), "the head index, once a minute");
    assertEquals(Collections.nCopies(24, PitrProperties.WATERMARK), cluster.changedKeys);
    assertEquals(cluster.nowMillis, pitr.latest(tables.getLast()));
    pitr.rounds(1);
    pitr.failOver();
    pitr.assertRestores(tables.getLast(), cluster.nowMillis);
  }

  @Test
  void aTableThatFallsBehindNeitherFollowsNorHoldsTheWatermark() throws Exception {
    var healthy = pitr.archivedTable("healthy", 35);
    var stuck = pitr.archivedTable("stuck", 35);
    pitr.rounds(2);
    long stuckAt = pitr.latest(stuck);
    cluster.unavailable.add("stuck");
    long written = pitr.writeAndRound(stuck);
    pitr.rounds(3);
    assertEquals(
        List.of(cluster.nowMillis, stuckAt), List.of(pitr.latest(healthy), pitr.latest(stuck)));
    var metrics = new PitrMetrics("m", pitr.leader.failures(), () -> cluster, () -> null).collect();
    assertEquals(
        List.of(0.0, 20.0),
        metrics.getFirst().samples.stream().map(sample -> sample.value).toList());
    assertEquals(4.0, metrics.getLast().samples.getFirst().value);

    cluster.unavailable.clear();
    pitr.rounds(1);
    assertEquals(cluster.nowMillis, pitr.latest(stuck));
    pitr.assertRestores(stuck, written);
  }

  @Test
  void aWriterThatOpensLateDoesNotClaimTheNewWatermark() throws Exception {
    pitr.archivedTable("healthy", 35);
    var slow = pitr.archivedTable("slow", 35);
    pitr.rounds(2);
    var record = pitr.archives(slow).getFirst();
    cluster.unavailable.add("slow");
    pitr.writeAndRound(slow);

    var writer = ArchiveWriter.open(cluster, record, pitr.leader.loop().heads());

    assertEquals(pitr.windows(slow), writer.tip().windows());
  }

  @Test
  void anOutageLeavesNoGapUnlessTheFeedOverflows() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    pitr.rounds(1);
    var before = pitr.windows(table);
    store.down = true;
    long duringOutage = pitr.writeAndRound(table);
    pitr.rounds(20);
    assertEquals(before, pitr.windows(table));
    store.down = false;
    pitr.rounds(2);
    assertEquals(
        List.of(new Window(before.getFirst().fromMillis(), cluster.nowMillis)),
        pitr.windows(table));

    before = pitr.windows(table);
    store.down = true;
    long inGap = pitr.writeAndRound(table);
    cluster.consumers.values().forEach(consumer -> consumer.overflowed = true);
    pitr.rounds(20);
    store.down = false;
    pitr.rounds(4);
    assertEquals(2, pitr.windows(table).size());
    assertEquals(before.getFirst(), pitr.windows(table).getFirst());
    assertEquals(1, cluster.consumers.size(), "the overflowed consumer is removed");
    assertThrows(DataJobException.class, () -> pitr.restore(table, inGap));
    assertThrows(
        DataJobException.class,
        () -> pitr.resolver().resolve(table.tableUuid(), duringOutage, cluster.nowMillis));
    pitr.assertRestores(table, duringOutage);
    pitr.assertRestores(table, cluster.nowMillis);
  }

  @Test
  void noTimeIsRestorableAtWhichARefilledGlobalTableLackedItems() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    pitr.rounds(1);
    var before = pitr.windows(table);
    var copy = CopyBack.of(table, new Refill(3, 100, KeyRange.ALL, 0, List.of(), ""));
    cluster.set(copy.property(), copy.put().value());
    cluster.consumers.values().forEach(consumer -> consumer.overflowed = true);
    pitr.rounds(5);
    long incomplete = pitr.writeAndRound(table);
    assertEquals(before, pitr.windows(table));

    cluster.set(copy.property(), null);
    pitr.rounds(4);

    assertThrows(DataJobException.class, () -> pitr.restore(table, incomplete));
    pitr.assertRestores(table, before.getLast().toMillis());
    pitr.assertRestores(table, cluster.nowMillis);
  }

  @Test
  void aClusterThatReturnsToAnOlderCopyStartsANewWindow() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    pitr.rounds(2);
    String watermark = cluster.image().properties().get(PitrProperties.WATERMARK);
    pitr.writeAndAdvance(table, Duration.ofHours(1));
    cluster.set(PitrProperties.WATERMARK, watermark);
    pitr.failOver();
    pitr.rounds(2);
    assertEquals(2, pitr.windows(table).size());
  }

  @Test
  void leadersThatFailToPublishAfterAnOutageLeaveNoGap() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    pitr.rounds(2);
    cluster.proposalFails = () -> true;
    long duringOutage = pitr.writeAndAdvance(table, Duration.ofHours(22));
    pitr.failOver();
    pitr.writeAndAdvance(table, Duration.ofHours(1));
    cluster.proposalFails = () -> false;
    pitr.failOver();
    pitr.rounds(2);

    assertEquals(1, pitr.windows(table).size());
    assertEquals(1, store.names("base.json").size());
    pitr.assertRestores(table, duringOutage);
    pitr.assertRestores(table, cluster.nowMillis);
  }

  @Test
  void anUnpublishedRoundDoesNotHideAnOlderCopyOfTheCluster() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    pitr.rounds(2);
    String watermark = cluster.image().properties().get(PitrProperties.WATERMARK);
    pitr.writeAndAdvance(table, Duration.ofHours(1));
    cluster.proposalFails = () -> true;
    pitr.writeAndAdvance(table, Duration.ofHours(1));
    cluster.proposalFails = () -> false;
    cluster.set(PitrProperties.WATERMARK, watermark);
    pitr.failOver();
    pitr.rounds(2);
    assertEquals(2, pitr.windows(table).size());
  }

  @Test
  void aStoreThatReturnsToAnOlderCopyNeverRestoresAnEarlierState() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    long inCopy = pitr.writeAndRound(table);
    var copy = Map.copyOf(store.objects);
    long afterCopy = pitr.writeAndAdvance(table, Duration.ofHours(1));
    pitr.rounds(1);

    store.objects.clear();
    store.objects.putAll(copy);

    assertThrows(DataJobException.class, () -> pitr.restore(table, cluster.nowMillis));
    pitr.failOver();
    pitr.rounds(3);
    assertTrue(
        pitr.windows(table).stream().noneMatch(window -> window.contains(afterCopy + 10_000)));
    pitr.assertRestores(table, inCopy);
    pitr.assertRestores(table, cluster.nowMillis);
  }

  @Test
  void aFullMapStopsOnlyNewArchives() throws Exception {
    var running = pitr.archivedTable("running", 35);
    var disabled = pitr.archivedTable("disabled", 35);
    var waiting = cluster.createTable("waiting");
    pitr.enable(waiting, 35);
    cluster.set(PitrSettings.key(disabled), null);
    cluster.full = true;

    pitr.rounds(14);

    assertEquals(cluster.nowMillis, pitr.latest(running));
    assertEquals(List.of(), pitr.archives(disabled));
    cluster.full = false;
    pitr.rounds(2);
    assertEquals(cluster.nowMillis, pitr.latest(waiting));
  }

  @Test
  void anExportDoesNotWaitForTheNextRound() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    pitr.rounds(1);
    cluster.write(table, "exported", "1");
    cluster.nowMillis += 100;
    pitr.startJob(DataJob.Kind.EXPORT, table, cluster.nowMillis);
    pitr.leader.step();
    assertEquals(cluster.nowMillis, pitr.latest(table));
    pitr.assertRestores(table, cluster.nowMillis);
  }

  /** A deposed leader keeps writing to the store and the feed, but its proposals fail. */
  @Test
  void everyPublishedInstantRestoresAfterFailoversAndFailedWrites() throws Exception {
    var random = new Random(Seeds.get());
    var table = pitr.archivedTable("orders", 35);
    pitr.mergeEvery(3);
    var deposed = pitr.leader;
    var published = new TreeSet<Long>();
    for (int step = 0; step < 300; step++) {
      store.writeFails = () -> random.nextInt(15) == 0;
      cluster.nowMillis += random.nextInt(3_000);
      cluster.write(
          table,
          "item number " + random.nextInt(20),
          random.nextInt(4) == 0 ? null : "step " + step);
      cluster.nowMillis += random.nextInt(3_000);
      if (random.nextInt(20) == 0) {
        deposed = pitr.leader;
        pitr.failOver();
      } else if (random.nextInt(80) == 0) {
        cluster.consumers.values().forEach(consumer -> consumer.overflowed = true);
      }
      boolean stale = !deposed.equals(pitr.leader) && random.nextInt(4) == 0;
      cluster.proposalFails = () -> stale || random.nextInt(15) == 0;
      (stale ? deposed : pitr.leader).step();
      store.writeFails = () -> false;
      if (published.add(pitr.latest(table))) {
        pitr.assertRestores(table, pitr.latest(table));
      }
    }
    assertTrue(published.size() > 30, published::toString);
    assertTrue(store.names("/segments/").size() > 10, () -> store.names("").toString());
    cluster.proposalFails = () -> false;
    pitr.advance(Duration.ofHours(2)); // deletes the files that were merged
    for (long millis : published) {
      pitr.assertRestores(table, millis);
    }
  }
}
