package dev.stator.storage.globaltable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.feed.FeedRecord;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.ReplicaCommand.StampedRow;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.planted.PlantedBug;
import dev.stator.testing.Seeds;
import dev.stator.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three regions with skewed clocks write a few keys, while their partitions split, merge and crash.
 * Changes arrive in any order, repeatedly and long after the floor has passed them, or are replaced
 * by a copy. After each step, a region must hold the winner of all changes that it has seen. The
 * model never forgets a tombstone.
 */
class RandomRegionsTest {
  private static final int STEPS = Tier.choose(1_500, 15_000);
  private static final List<String> IDS = IntStream.range(0, 24).mapToObj(i -> "k" + i).toList();

  /** Counters from this value on are expiry times in the past. There are few, so puts repeat. */
  private static final int FIRST_VALUE = 100;

  private static final int VALUES = 3;
  private static final BinaryOperator<StampedRow> WINNER =
      BinaryOperator.maxBy(
          Comparator.comparing(StampedRow::stamp).thenComparing(row -> row.item() == null));

  private final Random random = new Random(Seeds.get());
  private final List<Region> regions = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();
  private final List<StampedRow> allWrites = new ArrayList<>();
  @TempDir private Path root;
  private long nowMillis = TestReplica.START_MILLIS;
  private int removedTombstones;

  private static final class Region {
    final TestRegion store;
    final Map<Bytes, StampedRow> seen = new HashMap<>();
    final List<TestRegion.Prepared> prepared = new ArrayList<>();
    long skewMillis;
    long closedVersion;
    long floor;

    Region(TestRegion store) {
      this.store = store;
    }
  }

  private static final class Link {
    final Region from;
    final Region to;
    final List<StampedRow> pending = new ArrayList<>();
    long watermark;

    Link(Region from, Region to) {
      this.from = from;
      this.to = to;
    }
  }

  @AfterEach
  void close() {
    regions.forEach(region -> region.store.close());
  }

  @Test
  void regionsConvergeOnTheWinningWrites() throws Exception {
    start(null);
    run();
    assertTrue(
        removedTombstones > 10, removedTombstones + " tombstones were removed during the run");
  }

  @Test
  void aResurrectedDeleteIsFound() throws Exception {
    start(PlantedBug.DELETE_RESURRECTED);
    assertThrows(AssertionError.class, this::run);
  }

  @Test
  void anEchoIsFound() throws Exception {
    start(PlantedBug.REPLICATED_CHANGE_ECHOED);
    var failure = assertThrows(AssertionError.class, this::run);
    assertTrue(failure.getMessage().startsWith("echo"), failure.getMessage());
  }

  private void start(@Nullable PlantedBug bug) throws Exception {
    for (var name : List.of("a", "b", "c")) {
      var region = new Region(new TestRegion(root, name));
      for (var other : regions) {
        links.add(new Link(region, other));
        links.add(new Link(other, region));
      }
      regions.add(region);
      if (bug != null) {
        region.store.partitions.first().plant(bug);
      }
    }
  }

  private void run() throws Exception {
    for (int step = 0; step < STEPS; step++) {
      nowMillis += random.nextInt(3);
      regions.forEach(region -> region.store.setClock(nowMillis + region.skewMillis));
      step(pick(regions), pick(links));
      regions.forEach(RandomRegionsTest::checkItems);
    }
    converge();
  }

  private void step(Region region, Link link) throws Exception {
    int choice = random.nextInt(1_000);
    if (choice < 330) {
      write(region);
    } else if (choice < 370) {
      expire(region);
    } else if (choice < 400) {
      prepare(region);
    } else if (choice < 500) {
      finish(region);
    } else if (choice < 770) {
      deliver(link);
    } else if (choice < 870) {
      redeliver(region);
    } else if (choice < 890) {
      replaceWithCopy(link);
    } else if (choice < 970) {
      raiseFloor(region);
    } else if (choice < 994) {
      region.skewMillis = random.nextInt(-60, 60);
    } else if (choice < 999) {
      reshape(region);
    } else {
      pick(region.store.partitions.all()).crash();
    }
  }

  /** The keys in use change with time, so that the floor can pass their tombstones. */
  private String recentId() {
    return IDS.get((int) ((nowMillis / 25 + random.nextInt(4)) % IDS.size()));
  }

  private ItemWrite randomWrite() {
    var id = recentId();
    return random.nextInt(3) == 0
        ? Commands.delete(id)
        : Commands.put(id, FIRST_VALUE + random.nextInt(VALUES));
  }

  private void write(Region region) throws Exception {
    var write = randomWrite();
    if (region.store.partitions.write(write) instanceof Outcome.Applied applied) {
      assertEquals(applied.after(), wrote(region, write.rowKey()).item());
    }
  }

  private void prepare(Region region) {
    var prepared = region.store.prepare(randomWrite());
    if (prepared != null) {
      region.prepared.add(prepared);
    }
  }

  private void finish(Region region) throws Exception {
    if (!region.prepared.isEmpty()) {
      var prepared = region.prepared.removeFirst();
      region.store.finish(prepared);
      wrote(region, prepared.lock().rowKey());
    }
  }

  /** Every local write is replicated, and wins over everything that its region has seen. */
  private StampedRow wrote(Region region, Bytes key) throws Exception {
    var previous = region.seen.get(key);
    var changes = readFeed(region);
    assertEquals(List.of(key), changes.stream().map(StampedRow::rowKey).toList());
    var stamp = changes.getFirst().stamp();
    assertEquals(region.store.name, stamp.region());
    assertTrue(previous == null || stamp.compareTo(previous.stamp()) > 0, "stamps of a key rise");
    return changes.getFirst();
  }

  private void expire(Region region) throws Exception {
    var id = recentId();
    var previous = region.seen.get(TestRegion.row(id));
    IntStream.range(0, VALUES).forEach(n -> region.store.expire(id, FIRST_VALUE + n));
    for (var change : readFeed(region)) {
      assertEquals(TestRegion.tombstone(id, previous.stamp()), change);
    }
  }

  private List<StampedRow> readFeed(Region region) throws Exception {
    var records = new ArrayList<FeedRecord>();
    var round = region.store.partitions.round(region.store.feed, records);
    region.closedVersion = round.closedVersion();
    region.store.partitions.acknowledge(round, () -> true);
    var changes = TestRegion.outgoing(records);
    changes.forEach(change -> region.seen.merge(change.rowKey(), change, WINNER));
    allWrites.addAll(changes);
    links.stream()
        .filter(link -> link.from == region)
        .forEach(link -> link.pending.addAll(changes));
    return changes;
  }

  private void deliver(Link link) throws Exception {
    var batch = new ArrayList<StampedRow>();
    for (int left = random.nextInt(1, 14); left > 0 && !link.pending.isEmpty(); left--) {
      batch.add(link.pending.remove(random.nextInt(link.pending.size())));
    }
    // Each attempt reaches the partition of the first change.
    List<StampedRow> rest = batch;
    for (int attempts = random.nextInt(1, 8); attempts > 0; attempts--) {
      rest = receive(link.to, rest);
    }
    link.pending.addAll(rest);
    if (link.pending.isEmpty()) {
      link.watermark = link.from.closedVersion;
    }
  }

  private void redeliver(Region region) throws Exception {
    if (!allWrites.isEmpty()) {
      int back = random.nextInt(Math.min(allWrites.size(), 300));
      receive(region, List.of(allWrites.get(allWrites.size() - 1 - back)));
    }
  }

  /** Returns the changes that must be sent again. */
  private List<StampedRow> receive(Region region, List<StampedRow> batch) throws Exception {
    if (batch.isEmpty()) {
      return List.of();
    }
    var outcomes = region.store.receive(batch.toArray(StampedRow[]::new));
    var again = new ArrayList<StampedRow>();
    for (int i = 0; i < batch.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Moved || outcomes.get(i) instanceof Outcome.Rejected) {
        again.add(batch.get(i));
      } else {
        region.seen.merge(batch.get(i).rowKey(), batch.get(i), WINNER);
      }
    }
    assertEquals(List.of(), readFeed(region), "echo");
    return List.copyOf(again);
  }

  /**
   * A gap in the feed. The model knows the lost changes, so the copy must contain their winners.
   */
  private void replaceWithCopy(Link link) throws Exception {
    var lost = List.copyOf(link.pending);
    link.pending.clear();
    link.pending.addAll(link.from.store.copy(link.to.floor, random.nextInt(1, 300)));
    for (var change : lost) {
      var source = link.from.seen.get(change.rowKey());
      var target = link.to.seen.get(change.rowKey());
      assertTrue(
          link.pending.contains(source)
              || (target != null && WINNER.apply(target, change).equals(target)),
          "the copy lacks " + source);
    }
  }

  private void raiseFloor(Region region) throws Exception {
    int before = region.store.partitions.rows(StampRows.TOMBSTONE);
    region.floor = links.stream().mapToLong(link -> link.watermark).min().orElseThrow();
    region.store.setFloor(region.floor);
    removedTombstones += before - region.store.partitions.rows(StampRows.TOMBSTONE);
  }

  private void reshape(Region region) throws Exception {
    var partitions = region.store.partitions;
    var borders = List.copyOf(partitions.image().partitions().keySet());
    var key = TestRegion.row(pick(IDS));
    if (borders.size() > 1 && random.nextBoolean()) {
      partitions.merge(pick(borders.subList(1, borders.size())));
    } else if (!borders.contains(key)) {
      partitions.split(key);
    }
  }

  private static void checkItems(Region region) {
    for (var id : IDS) {
      var winner = region.seen.get(TestRegion.row(id));
      assertEquals(
          winner == null ? null : winner.item(),
          region.store.item(id),
          () -> id + " in " + region.store.name);
    }
  }

  private void converge() throws Exception {
    for (var region : regions) {
      while (!region.prepared.isEmpty()) {
        finish(region);
      }
    }
    for (var link : links) {
      while (!link.pending.isEmpty()) {
        deliver(link);
      }
    }
    var winners = new HashMap<Bytes, StampedRow>();
    allWrites.forEach(change -> winners.merge(change.rowKey(), change, WINNER));
    assertFalse(winners.isEmpty());
    for (var region : regions) {
      assertEquals(winners, region.seen);
      checkItems(region);
      region.store.setFloor((nowMillis + 1_000) << 18);
      assertEquals(
          winners.values().stream()
              .filter(row -> row.item() != null)
              .sorted(Comparator.comparing(StampedRow::rowKey))
              .toList(),
          region.store.copy(0, 100));
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
