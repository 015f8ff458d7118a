package dev.stator.chaos;

import dev.stator.admin.AdminException;
import dev.stator.chaos.Options.PlantedBug;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.Driver;
import dev.stator.chaos.fault.disk.IoMode;
import dev.stator.chaos.workload.CounterWorkload;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.chaos.workload.RegisterWorkload;
import dev.stator.chaos.workload.SetWorkload;
import dev.stator.chaos.workload.StreamWorkload;
import dev.stator.chaos.workload.cache.CacheWorkload;
import dev.stator.client.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * Repeats the scenario that exposes a planted bug until its checker detects it or time runs out.
 * These are the checkers of a normal run, so a missed bug is a gap in what that run proves.
 */
final class BugHunt {
  private static final Duration HUNT_MAX = Duration.ofSeconds(90);
  private static final int CLIENTS = 12;
  private static final int WRITES_PER_ROUND = 800;
  private static final int WRITES_BEFORE_SPLIT = 200;
  private static final int WRITES_WITHOUT_A_NODE = 150;
  private static final Duration WRITES_MAX = Duration.ofSeconds(20);
  private static final int SLOW_KILOBITS = 1024;

  /** Items expire, and are renewed, several times in it. */
  private static final Duration RENEWALS = Duration.ofSeconds(10);

  /** How long rows are left out. */
  private static final Duration DIVERGES_WITHIN = Duration.ofSeconds(6);

  /** How long answers are lost: routers and clients ask again in less. */
  private static final Duration ANSWERS_LOST = Duration.ofSeconds(3);

  /** Several times the staleness bound. */
  private static final Duration CACHED_READS = Duration.ofSeconds(15);

  private static final int STALE_READERS = 3;
  private static final int STALE_WRITERS = 4;
  private static final Duration SOME_CALLS = Duration.ofSeconds(10);

  /** How long both sides go on apart: a lease that does not end shows in less. */
  private static final Duration STALE_WINDOW = Duration.ofSeconds(2);

  private static final Duration FAILOVER_MAX = Duration.ofSeconds(20);

  private final PlantedBug bug;
  private final long seed;
  private final ClusterUnderTest cluster;
  private final Driver driver;
  private final RunLog runLog;
  private final RegisterWorkload register = new RegisterWorkload(1, 4000, 10);
  private final CacheWorkload cached = new CacheWorkload();
  private final Part<?> set = Part.ofNumbers(new SetWorkload());
  private final Part<?> counter = Part.ofNumbers(new CounterWorkload());
  private final Part<?> stream = new Part<>(new StreamWorkload(), DynamoStore::streamed);

  BugHunt(PlantedBug bug, long seed, ClusterUnderTest cluster, Driver driver, RunLog runLog) {
    this.bug = bug;
    this.seed = seed;
    this.cluster = cluster;
    this.driver = driver;
    this.runLog = runLog;
  }

  /** Whether the bug was caught. */
  boolean hunt() throws IOException, InterruptedException {
    double until = runLog.seconds() + HUNT_MAX.toSeconds();
    int round = 0;
    while (round == 0 || runLog.seconds() < until) {
      round++;
      var verdict = playAndJudge(round);
      runLog.say("round " + round + ", " + checker() + ": " + verdict);
      if (verdict instanceof Verdict.Violation) {
        runLog.say("CAUGHT " + bug.flag() + " by " + checker() + " in round " + round);
        return true;
      }
    }
    runLog.say("MISSED " + bug.flag() + " by " + checker() + " in " + round + " rounds");
    return false;
  }

  private Verdict playAndJudge(int round) throws IOException, InterruptedException {
    try {
      return switch (bug) {
        case STALE_READ -> judged(Part.ofNumbers(register), () -> playStaleRead(round));
        case DROP_ACKED_WRITE -> judged(set, () -> playManyWrites(round));
        case RETRY_TWICE -> judged(counter, () -> playLostAnswers(round));
        case DIVERGE -> {
          playDivergence(round);
          yield ReplicaCheck.compare(cluster, driver.logs(), true);
        }
        case CHILD_STARTS_EMPTY -> {
          playAbsence(round);
          yield ReplicaCheck.compare(cluster, driver.logs(), true);
        }
        case MOVED_KEY_WRITTEN -> judged(set, () -> playSplits(round));
        case OUTCOMES_LOST_AT_SPLIT -> judged(counter, () -> playSplitBeforeRetries(round));
        case LOCAL_INDEX_ROW_LEFT,
            BACKFILL_OVERWRITES,
            INDEX_CHANGES_LOST_AT_SPLIT,
            LATE_INDEX_ROWS_TAKEN ->
            new IndexBugScenarios(cluster, driver, runLog, seed + round).play(bug);
        case CHILD_RESURRECTED -> {
          splits(round, set).movedAway();
          yield PlacementCheck.judge(cluster);
        }
        case RECORD_LOST_AT_LEADER_CHANGE -> judged(stream, () -> playLeaderChange(round));
        case RECORD_DOUBLED_AT_SPLIT -> judged(stream, () -> playStreamSplit(round));
        case RENEWED_ITEM_EXPIRED -> judged(stream, () -> playRenewals(round));
        case INVALIDATION_LOST -> playCachedReads(round);
        case SKIPPED_FSYNC -> judged(set, () -> playSkippedFsync(round));
      };
    } catch (ClusterUnderTest.UnhealthyException | CommandFailure | AdminException unhealthy) {
      return new Verdict.Undecided(String.valueOf(unhealthy.getMessage()));
    } finally {
      cluster.heal();
    }
  }

  private Verdict judged(Part<?> part, Play play) throws IOException, InterruptedException {
    play.play();
    cluster.heal();
    cluster.awaitServing();
    try (var store = cluster.store(0)) {
      return part.judge(store);
    }
  }

  private String checker() {
    return switch (bug) {
      case STALE_READ -> register.name();
      case DROP_ACKED_WRITE, MOVED_KEY_WRITTEN, SKIPPED_FSYNC -> set.workload().name();
      case RETRY_TWICE, OUTCOMES_LOST_AT_SPLIT -> counter.workload().name();
      case RECORD_LOST_AT_LEADER_CHANGE, RECORD_DOUBLED_AT_SPLIT, RENEWED_ITEM_EXPIRED ->
          stream.workload().name();
      case DIVERGE, CHILD_STARTS_EMPTY -> ReplicaCheck.CHECKER;
      case CHILD_RESURRECTED -> PlacementCheck.CHECKER;
      case INVALIDATION_LOST -> CacheCheck.CHECKER;
      case LOCAL_INDEX_ROW_LEFT,
          BACKFILL_OVERWRITES,
          INDEX_CHANGES_LOST_AT_SPLIT,
          LATE_INDEX_ROWS_TAKEN ->
          IndexCheck.CHECKER;
    };
  }

  /** The storage nodes acknowledge writes without an fsync, and then lose power together. */
  private void playSkippedFsync(int round) throws IOException, InterruptedException {
    var nodes = cluster.topology().storageNames();
    for (var node : nodes) {
      driver.setIo(node, IoMode.SKIP_FSYNC, 0);
    }
    withClients(set, round, () -> awaitWrites(set, CLIENTS));
    driver.cutPower(nodes);
    for (var node : nodes) {
      driver.setIo(node, IoMode.NORMAL, 0);
    }
  }

  /** One write in some hundred is dropped: many are made. */
  private void playManyWrites(int round) throws IOException, InterruptedException {
    withClients(set, round, () -> awaitWrites(set, WRITES_PER_ROUND));
  }

  /**
   * The replicas in one AZ leave rows out. A partition whose leader does so may stop: nothing is
   * waited for.
   */
  private void playDivergence(int round) throws IOException, InterruptedException {
    withClients(set, round, () -> Thread.sleep(DIVERGES_WITHIN));
  }

  /** Requests of one router reach the nodes, their answers are lost: it, and the SDK, ask again. */
  private void playLostAnswers(int round) throws IOException, InterruptedException {
    withClients(
        counter,
        round,
        () -> {
          var router = cluster.topology().routerNames().getFirst();
          runLog.say("no answer of a storage node reaches " + router);
          for (var node : cluster.topology().storageNames()) {
            driver.oneWay(node, router);
          }
          Thread.sleep(ANSWERS_LOST);
          driver.heal();
        });
  }

  /**
   * A leader and a router are cut off together; readers stay with them, writers with the rest. The
   * leader believes to lead for two election timeouts, the rest elects after one to two: what is
   * read in between, behind a write of the rest, is stale.
   */
  private void playStaleRead(int round) throws IOException, InterruptedException {
    register.renew();
    var leader = cluster.leaderOf(register.openKey());
    if (leader == null) {
      throw new ClusterUnderTest.UnhealthyException("no leader of " + register.openKey());
    }
    try (var writers = cluster.storeOnlyBy(0);
        var readers = cluster.storeOnlyBy(1);
        var clients = new ClientThreads(seed + round)) {
      clients.add(STALE_WRITERS, (client, random) -> register.call(writers, client, random));
      clients.add(STALE_READERS, (client, random) -> register.read(readers, client, random));
      long callsBefore = register.tally().known();
      ClusterUnderTest.await(
          "calls", SOME_CALLS, () -> register.tally().known() > callsBefore + 50);
      var side = Set.of(leader, cluster.topology().routerNames().get(1));
      var rest = new TreeSet<>(cluster.topology().names());
      rest.removeAll(side);
      long writesBefore = register.acknowledgedWrites();
      runLog.say("cut off together: " + side);
      driver.partition(side, rest);
      ClusterUnderTest.await(
          "a write on the other side",
          FAILOVER_MAX,
          () -> register.acknowledgedWrites() > writesBefore + STALE_WRITERS);
      runLog.say("the other side writes");
      Thread.sleep(STALE_WINDOW);
      driver.heal();
      clients.stop();
    }
  }

  private void playAbsence(int round) throws IOException, InterruptedException {
    withClients(
        set,
        round,
        () -> {
          awaitWrites(set, WRITES_BEFORE_SPLIT);
          splits(round, set).missedByAFollower();
        });
  }

  private void playSplits(int round) throws IOException, InterruptedException {
    withClients(
        set,
        round,
        () -> {
          awaitWrites(set, WRITES_BEFORE_SPLIT);
          splits(round, set).amongManyWrites();
        });
  }

  private void playSplitBeforeRetries(int round) throws IOException, InterruptedException {
    withClients(
        counter,
        round,
        () -> splits(round, counter).beforeRetries(CounterWorkload.keysOfRound(round)));
  }

  /** Whoever leads a partition is killed, one node after the other, while changes are made. */
  private void playLeaderChange(int round) throws IOException, InterruptedException {
    withClients(
        stream,
        round,
        () -> {
          awaitWrites(stream, WRITES_BEFORE_SPLIT);
          for (var node : cluster.topology().storageNames()) {
            runLog.say(node + " is killed");
            driver.kill(node);
            awaitWrites(stream, WRITES_WITHOUT_A_NODE);
            driver.restart(node);
            cluster.awaitFollowed();
          }
        });
  }

  private void playStreamSplit(int round) throws IOException, InterruptedException {
    withClients(
        stream,
        round,
        () -> {
          awaitWrites(stream, WRITES_BEFORE_SPLIT);
          splits(round, stream).atRandomKeys(ClusterUnderTest.STREAMED);
          awaitWrites(stream, WRITES_BEFORE_SPLIT);
        });
  }

  /** Links are slow, so that renewals go by while the removal of what is due is on its way. */
  private void playRenewals(int round) throws IOException, InterruptedException {
    withClients(
        stream,
        round,
        () -> {
          for (var node : cluster.topology().storageNames()) {
            driver.slowLink(node, SLOW_KILOBITS);
          }
          Thread.sleep(RENEWALS);
          driver.heal();
        });
  }

  private Verdict playCachedReads(int round) throws InterruptedException {
    try (var cache = new CacheCheck(cluster, cached, /* splitsTable= */ false, runLog);
        var clients = new ClientThreads(seed + round)) {
      cache.start(clients);
      Thread.sleep(CACHED_READS);
      clients.stop();
      return cache.judge();
    }
  }

  /** Also so that every partition can be split in the middle. */
  private static void awaitWrites(Part<?> part, long writes) {
    var tally = part.workload().tally();
    long enough = tally.known() + writes;
    ClusterUnderTest.await("writes", WRITES_MAX, () -> tally.known() > enough);
  }

  private SplitBugScenarios splits(int round, Part<?> part) {
    var tally = part.workload().tally();
    return new SplitBugScenarios(cluster, driver, runLog, tally::known, seed + round);
  }

  private interface Play {
    void play() throws IOException, InterruptedException;
  }

  private void withClients(Part<?> part, int round, Play faults)
      throws IOException, InterruptedException {
    try (var first = cluster.store(0);
        var second = cluster.store(1);
        var clients = new ClientThreads(seed + round)) {
      clients.add(
          CLIENTS, (client, random) -> part.call(client % 2 == 0 ? first : second, client, random));
      faults.play();
      clients.stop();
    }
  }
}
