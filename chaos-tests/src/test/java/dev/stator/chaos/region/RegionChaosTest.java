package dev.stator.chaos.region;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminException;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.check.region.LastWriterChecker;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.runtime.net.SimulatedLink;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Three regions with skewed clocks write the same keys of a global table during faults. {@code
 * -Dchaos.seconds} sets the duration. See docs/internals/chaos.md.
 */
@Soak
@Isolated("the servers of three regions need all cores")
class RegionChaosTest {
  private static final int WRITES_PER_FAULT = 150;
  private static final int ECHO_WRITES = 40;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private static final String OVERFLOWS = "stator_partition_feed_overflows_total";

  private enum Fault {
    CUT,
    ONE_WAY,
    STALL,
    ISOLATE,
    KILL,
    OVERFLOW
  }

  private final Random random = new Random(Seeds.get());
  private final PairedRegions regions = new PairedRegions();
  private final ConflictingWrites writes = new ConflictingWrites();
  private final long startNanos = System.nanoTime();
  @TempDir private Path root;
  private LastWriterChecker checker;
  private int markers;

  @AfterEach
  void close() {
    try (regions) {
      writes.stop();
    }
  }

  @Test
  void regionsConvergeOnTheWinningWrites() throws Exception {
    start();
    assertPassed(checkForEcho());

    writes.start(regions.all(), random);
    long endNanos =
        System.nanoTime() + Duration.ofSeconds(Integer.getInteger("chaos.seconds", 60)).toNanos();
    do {
      for (var fault : shuffled(List.of(Fault.values()))) {
        reshape(shuffled(regions.all()).getFirst());
        inject(fault);
        writes.await(WRITES_PER_FAULT / 2);
      }
    } while (System.nanoTime() < endNanos);
    writes.stop();
    Await.until(
        "a split is done", () -> regions.all().stream().anyMatch(RegionChaosTest::hasSplit));
    assertPassed(awaitWinners(regions.all(), Await.TIMEOUT));
    for (var region : regions.all()) {
      Await.until(
          region + " has no tombstones", () -> region.metric("stator_global_tombstones") == 0);
    }
    assertPassed(awaitWinners(regions.all(), Duration.ZERO));

    loseARegion();
  }

  @Test
  void aResurrectedDeleteIsCaught() throws Exception {
    start("--planted-bug=delete-resurrected");
    writes.start(regions.all(), random);
    inject(Fault.ISOLATE);
    writes.stop();
    exchangeMarkers(regions.all());

    var verdict = awaitWinners(regions.all(), Duration.ofSeconds(5));
    var violation = assertInstanceOf(Verdict.Violation.class, verdict).what();
    log(violation);
    assertTrue(violation.contains("lost against"), violation);
  }

  @Test
  void anEchoIsCaught() throws Exception {
    start("--planted-bug=replicated-change-echoed");
    log(assertInstanceOf(Verdict.Violation.class, checkForEcho()).what());
  }

  private void start(String... flags) throws Exception {
    regions.start(root, random, List.of(flags));
    log("the regions are paired");
    ReplicatedTable.create(regions.all());
    var offsets = new HashMap<String, Long>();
    regions.all().forEach(region -> offsets.put(region.name, region.clockOffset.toMillis()));
    checker =
        new LastWriterChecker(
            offsets, System.currentTimeMillis() + Collections.max(offsets.values()));
    log("the replicas are active; clock offsets in ms: " + offsets);
  }

  /** While one region writes, the others must send nothing but their markers. */
  private Verdict checkForEcho() throws IOException {
    exchangeMarkers(regions.all());
    var writer = regions.all().getFirst();
    for (int i = 0; i < ECHO_WRITES; i++) {
      writes.put(writer, "echo" + i, 0);
    }
    assertPassed(awaitWinners(regions.all(), Await.TIMEOUT));
    exchangeMarkers(regions.all());
    for (var region : regions.all().subList(1, regions.all().size())) {
      double sent = region.metric("stator_feed_delivered_changes_total");
      if (sent >= ECHO_WRITES) {
        return new Verdict.Violation(region + " wrote two items, but sent " + sent + " changes");
      }
    }
    return new Verdict.Pass("no echo");
  }

  /** Writes a new key in each region, and waits until all regions have them. */
  private void exchangeMarkers(List<ChaosRegion> among) {
    var keys = new ArrayList<String>();
    for (var region : among) {
      keys.add("marker" + markers++);
      // A region that has just restarted may still reject writes.
      Await.until(region + " accepts its marker", () -> writes.put(region, keys.getLast(), 0));
    }
    for (var region : among) {
      Await.until(
          region + " has " + keys, () -> ReplicatedTable.read(region).keySet().containsAll(keys));
    }
  }

  private void inject(Fault fault) throws IOException {
    var chosen = shuffled(regions.all());
    var victim = chosen.get(0);
    var peer = chosen.get(1);
    log(fault + " of " + victim);
    switch (fault) {
      case CUT -> regions.between(victim, peer, SimulatedLink::cut);
      case ONE_WAY -> regions.link(victim, peer).cut();
      case STALL -> regions.between(victim, peer, SimulatedLink::stall);
      case ISOLATE -> regions.isolate(victim);
      case KILL -> {
        victim.kill();
        victim.start();
      }
      case OVERFLOW -> overflow(victim);
    }
    writes.await(WRITES_PER_FAULT);
    regions.heal();
  }

  /** The small writes before and after the overflow then reach the other regions only by a copy. */
  private void overflow(ChaosRegion region) throws IOException {
    // A consumer that has already overflowed records nothing until its link copies again.
    exchangeMarkers(regions.all());
    double before = region.metric(OVERFLOWS);
    regions.isolate(region);
    Await.until(
        "the backlog of " + region + " overflows",
        () -> {
          writes.put(region, "large", 64 << 10);
          return region.metric(OVERFLOWS) > before;
        });
  }

  /** Submits a split within the table, or sometimes a merge, and does not wait for it. */
  private void reshape(ChaosRegion region) {
    try (var admin = region.admin()) {
      log(admin.submit(randomJob(admin.image())).spec().text() + " in " + region);
    } catch (AdminException rejected) {
      log("no job in " + region + ": " + rejected.getMessage());
    }
  }

  private JobSpec randomJob(ClusterImage image) {
    var table = image.tables().values().iterator().next().schema();
    var key = new ItemWriter().beginItem().name("id").string("s" + random.nextLong()).endItem();
    var at = Keyspace.baseRow(table, key.take());
    var partition = image.partitionOf(at);
    return Keyspace.isOf(table, partition.start()) && random.nextBoolean()
        ? new JobSpec.Merge(
            image.partitionBelow(partition.start()).partitionId(), partition.partitionId())
        : new JobSpec.Split(partition.partitionId(), at, 0);
  }

  private static boolean hasSplit(ChaosRegion region) {
    try (var admin = region.admin()) {
      return admin.jobs().stream()
          .anyMatch(
              job -> job.spec() instanceof JobSpec.Split && job.state() == JobRecord.State.DONE);
    }
  }

  /** A region's last writes reach only one peer, which must pass them on to the other. */
  private void loseARegion() {
    var chosen = shuffled(regions.all());
    var lost = chosen.get(0);
    var survivors = chosen.subList(1, 3);
    log("loss of " + lost + ", which reaches only " + chosen.get(1));
    regions.between(lost, chosen.get(2), SimulatedLink::cut);
    writes.start(chosen.subList(0, 2), random);
    writes.await(WRITES_PER_FAULT);
    writes.stop();
    assertPassed(awaitWinners(chosen.subList(0, 2), Await.TIMEOUT));
    lost.kill();

    writes.start(survivors, random);
    writes.await(WRITES_PER_FAULT / 2);
    writes.stop();
    assertPassed(awaitWinners(survivors, Await.TIMEOUT));
  }

  /** Returns the first pass, or the last violation when the time is over. */
  private Verdict awaitWinners(List<ChaosRegion> among, Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (true) {
      var replicas = new HashMap<String, Map<String, Long>>();
      among.forEach(region -> replicas.put(region.name, ReplicatedTable.read(region)));
      var verdict = checker.check(writes.history(), replicas);
      if (verdict.passed() || System.nanoTime() > deadlineNanos) {
        return verdict;
      }
      LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
    }
  }

  private void assertPassed(Verdict verdict) {
    log(assertInstanceOf(Verdict.Pass.class, verdict, verdict::toString).summary());
  }

  private <T> List<T> shuffled(List<T> choices) {
    var copy = new ArrayList<>(choices);
    Collections.shuffle(copy, random);
    return copy;
  }

  private void log(String event) {
    System.out.printf("%6.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, event);
  }
}
