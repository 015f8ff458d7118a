package dev.stator.chaos.sim.transaction;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.check.transaction.ItemValue;
import dev.stator.chaos.workload.transaction.TransactionWorkload;
import dev.stator.model.Bytes;
import dev.stator.model.transaction.TransactionId;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.read.RowResult;
import dev.stator.storage.transaction.TransactionRows;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One seed of the simulation. Clients run all transaction workloads under faults, and at last with
 * one partition unavailable. The faults then stop, recovery gets time to finish, and the histories
 * and the partitions are checked.
 */
final class TransactionSimulation {
  /**
   * The name of the verdict on the partitions' rows. Each workload has a verdict of its own name.
   */
  static final String CLEANUP = "cleanup";

  /** The name of the verdict of {@link OutageCheck}. */
  static final String OUTAGE = "outage";

  private static final int ACTIVE_MILLIS = 5_000;
  private static final int OUTAGE_MILLIS = 1_500;
  private static final int QUIET_MILLIS = 2_000;
  private static final int CLIENTS_PER_WORKLOAD = 3;
  private static final int THINK_MILLIS_MAX = 30;
  private static final int JOB_MILLIS_MAX = 1_200;
  private static final int FLUSH_MILLIS_MAX = 1_500;
  private static final int CRASH_MILLIS_MAX = 3_000;
  private static final int DELETE_TABLE_MILLIS_MAX = 2_500;
  private static final int JUMP_MILLIS_MAX = 3_000;
  private static final int SMALL_ENTRY_ITEM_BYTES = 100;
  private static final Duration WITHIN_TOKEN_LIFETIME = Duration.ofMinutes(8);
  private static final Duration PAST_TOKEN_LIFETIME = Duration.ofMinutes(11);

  /**
   * The result of a seed.
   *
   * @param counts how often each fault and each result occurred
   */
  record Report(Map<String, Verdict> verdicts, Map<String, Long> counts) {
    Verdict verdict() {
      return Verdict.worst("verdicts", List.copyOf(verdicts.values()));
    }
  }

  private final EventLoop loop;
  private final SimulatedCluster cluster;
  private final SimulatedTables tables;
  private final List<SimulatedRouter> routers;
  private final OperationRunner runner;
  private final SimulatedSweeper sweeper;
  private final List<TransactionWorkload> workloads = TransactionWorkload.all();
  private final OutageCheck outageCheck = new OutageCheck();
  private int runningCalls;

  private TransactionSimulation(EventLoop loop, SimulatedCluster cluster, TransactionBug bug) {
    int entryItemBytesMax =
        loop.random().nextBoolean() ? SMALL_ENTRY_ITEM_BYTES : LogCommand.ENTRY_ITEM_BYTES_MAX;
    this.loop = loop;
    this.cluster = cluster;
    this.tables = new SimulatedTables(loop, cluster);
    this.routers = List.of(new SimulatedRouter(loop, cluster), new SimulatedRouter(loop, cluster));
    this.runner = new OperationRunner(loop, tables, outageCheck, entryItemBytesMax, bug);
    this.sweeper = new SimulatedSweeper(loop, cluster, entryItemBytesMax, bug);
  }

  static Report run(long seed, TransactionBug bug) throws IOException {
    var loop = new EventLoop(seed);
    try (var cluster = new SimulatedCluster(loop, bug.features())) {
      var simulation = new TransactionSimulation(loop, cluster, bug);
      simulation.simulate();
      return simulation.check(simulation.endWithOutage());
    } catch (RuntimeException e) {
      throw new IllegalStateException("The simulation of seed " + seed + " failed", e);
    }
  }

  private void simulate() {
    for (int client = 0; client < CLIENTS_PER_WORKLOAD * workloads.size(); client++) {
      runClient(client, workloads.get(client % workloads.size()));
    }
    sweeper.start();
    cluster.startJob(splitKey());
    loop.repeatWhileActive(JOB_MILLIS_MAX, () -> cluster.startJob(splitKey()));
    loop.repeatWhileActive(FLUSH_MILLIS_MAX, () -> loop.pick(cluster.partitions()).state().flush());
    loop.repeatWhileActive(CRASH_MILLIS_MAX, () -> loop.pick(cluster.partitions()).crash());
    loop.repeatWhileActive(DELETE_TABLE_MILLIS_MAX, tables::deleteTemporaryTable);
    loop.repeatWhileActive(
        JUMP_MILLIS_MAX,
        () -> {
          loop.jump(loop.pick(List.of(WITHIN_TOKEN_LIFETIME, PAST_TOKEN_LIFETIME)));
          loop.count("clock jump");
        });
    loop.runFor(ACTIVE_MILLIS);
  }

  /** One partition fails while the clients run, and returns some time after they have stopped. */
  private Verdict endWithOutage() {
    while (cluster.isJobRunning()) {
      loop.runFor(1);
    }
    var partition = loop.pick(cluster.partitions());
    partition.setAvailable(false);
    loop.runFor(OUTAGE_MILLIS);
    loop.deactivate();
    loop.runFor(QUIET_MILLIS);
    var verdict = outageCheck.check(cluster, partition);
    partition.setAvailable(true);
    loop.runFor(QUIET_MILLIS);
    return verdict;
  }

  private void runClient(int client, TransactionWorkload workload) {
    loop.within(
        THINK_MILLIS_MAX,
        () -> {
          if (!loop.active()) {
            return;
          }
          long invokedNanos = loop.nanos();
          runningCalls++;
          runner.run(
              workload.next(loop.random()),
              loop.pick(routers),
              call -> {
                runningCalls--;
                workload.record(call.recorded(client, invokedNanos, loop.nanos()));
                runClient(client, workload);
              });
        });
  }

  /** Returns a key between the items of a table, or between ledger rows. */
  private Bytes splitKey() {
    var name = "split-" + loop.random().nextInt();
    return loop.random().nextInt(4) == 0
        ? TransactionId.ledgerKey("account", "region", name)
        : SimulatedTables.rowKey(name);
  }

  private Report check(Verdict outage) {
    if (runningCalls != 0) {
      throw new IllegalStateException(runningCalls + " calls did not end");
    }
    var verdicts = new LinkedHashMap<String, Verdict>();
    workloads.forEach(
        workload -> verdicts.put(workload.name(), workload.check(finalItems(workload))));
    verdicts.put(OUTAGE, outage);
    verdicts.put(CLEANUP, checkCleanup());
    return new Report(verdicts, loop.counts());
  }

  private Map<String, ItemValue> finalItems(TransactionWorkload workload) {
    var items = new HashMap<String, ItemValue>();
    workload.groups().stream()
        .flatMap(List::stream)
        .forEach(key -> {
          var rowKey = SimulatedTables.rowKey(key);
          var row =
              ((RowResult.Found) cluster.partitionOf(rowKey).state().reader().read(rowKey, true))
                  .row();
          if (row != null) {
            items.put(key, SimulatedTables.value(row.item()));
          }
        });
    return items;
  }

  private Verdict checkCleanup() {
    for (var partition : cluster.partitions()) {
      var store = partition.state().store();
      if (!partition.openTransactions().isEmpty()
          || !store.isEmpty(TransactionRows.LOCK)
          || !store.isEmpty(TransactionRows.INCOMPLETE)) {
        return new Verdict.Violation(
            "partition "
                + partition.id()
                + " has a lock or an incomplete commit left: "
                + partition.openTransactions());
      }
      if (tables.hasDeletedItems(partition)) {
        return new Verdict.Violation(
            "partition " + partition.id() + " has an item of a deleted table");
      }
    }
    loop.jump(PAST_TOKEN_LIFETIME);
    loop.runFor(QUIET_MILLIS);
    return cluster.partitions().stream()
            .allMatch(partition -> partition.state().store().isEmpty(TransactionRows.LEDGER))
        ? new Verdict.Pass("no locks and no ledger rows")
        : new Verdict.Violation("a ledger row did not expire");
  }
}
