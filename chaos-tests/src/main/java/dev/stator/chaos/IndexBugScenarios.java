package dev.stator.chaos;

import dev.stator.admin.AdminException;
import dev.stator.chaos.Options.PlantedBug;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.Driver;
import dev.stator.chaos.workload.IndexWorkload;
import dev.stator.model.cluster.JobSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Scenarios that expose planted index bugs, each with concurrent writes to indexed items. */
final class IndexBugScenarios {
  private static final int CLIENTS = 12;
  private static final int WRITES = 600;
  private static final Duration WRITES_MAX = Duration.ofSeconds(20);
  private static final int TRANSFERS = 6;

  /** Rows that were sent are sent again in less. */
  private static final Duration LATE_ROWS_COME = Duration.ofSeconds(4);

  /** With rows that are on their way: nothing is down. */
  private static final int LONG_TIMEOUT_SECONDS = 10;

  private final ClusterUnderTest cluster;
  private final Driver driver;
  private final RunLog runLog;
  private final long seed;
  private final IndexWorkload workload = new IndexWorkload(false);

  IndexBugScenarios(ClusterUnderTest cluster, Driver driver, RunLog runLog, long seed) {
    this.cluster = cluster;
    this.driver = driver;
    this.runLog = runLog;
    this.seed = seed;
  }

  private interface Event {
    void happen() throws IOException, InterruptedException;
  }

  Verdict play(PlantedBug bug) throws IOException, InterruptedException {
    switch (bug) {
      case BACKFILL_OVERWRITES -> amidWrites(this::addAnIndex);
      case INDEX_CHANGES_LOST_AT_SPLIT -> amidWrites(this::split);
      case LATE_INDEX_ROWS_TAKEN -> {
        amidWrites(this::changeLeaders);
        Thread.sleep(LATE_ROWS_COME);
      }
      default -> amidWrites(() -> {});
    }
    return IndexCheck.compare(cluster, LONG_TIMEOUT_SECONDS);
  }

  private void amidWrites(Event event) throws IOException, InterruptedException {
    try (var first = cluster.store(0);
        var second = cluster.store(1);
        var clients = new ClientThreads(seed)) {
      clients.add(
          CLIENTS,
          (client, random) ->
              workload.call((client % 2 == 0 ? first : second).indexed(), client, random));
      long enough = workload.tally().known() + WRITES;
      ClusterUnderTest.await("many writes", WRITES_MAX, () -> workload.tally().known() > enough);
      event.happen();
      clients.stop();
    }
    cluster.heal();
    cluster.awaitServing();
  }

  /** One that was there goes first. */
  private void addAnIndex() {
    try (var store = cluster.store(0)) {
      runLog.say("an index is added");
      if (!workload.addIndex(store.indexed())) {
        throw new ClusterUnderTest.UnhealthyException("the index does not come");
      }
    }
  }

  private void split() throws IOException {
    new SplitBugScenarios(cluster, driver, runLog, () -> workload.tally().known(), seed)
        .withQueuedIndexChanges();
  }

  /** So that what comes late comes from who leads no more. */
  private void changeLeaders() {
    var random = new Random(seed);
    for (int i = 0; i < TRANSFERS; i++) {
      var partitions = List.copyOf(cluster.admin().image().partitions().values());
      var partition = partitions.get(random.nextInt(partitions.size()));
      var to = partition.replicas().get(random.nextInt(partition.replicas().size()));
      var transfer = new JobSpec.Transfer(partition.partitionId(), to);
      try {
        runLog.say(transfer.text());
        cluster.carryOut(transfer);
      } catch (AdminException refused) {
        throw new ClusterUnderTest.UnhealthyException(
            transfer.text() + ": " + refused.getMessage());
      }
    }
  }
}
