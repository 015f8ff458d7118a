package dev.stator.chaos;

import dev.stator.chaos.check.History;
import dev.stator.chaos.check.HistoryWriter;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.Driver;
import dev.stator.chaos.workload.CounterWorkload;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.chaos.workload.NumberStore;
import dev.stator.chaos.workload.RegisterWorkload;
import dev.stator.chaos.workload.SetWorkload;
import dev.stator.chaos.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs light register, set and counter workloads through every router while the caller injects
 * faults.
 */
public final class SafetyCheck implements AutoCloseable {
  private static final Duration COVERAGE_TIMEOUT = Duration.ofMinutes(3);

  private final ClusterUnderTest cluster;
  private final Driver driver;
  private final long startNanos = History.now();
  private final ClientThreads clients;
  private final List<DynamoStore> stores = new ArrayList<>();
  private final Workload<NumberStore> register = new RegisterWorkload(4, 400, 6);
  private final List<Workload<NumberStore>> workloads =
      List.of(register, new SetWorkload(), new CounterWorkload());

  /** Starts the clients. Each pauses for up to {@code pauseMillisMax} between calls. */
  public SafetyCheck(ClusterUnderTest cluster, Driver driver, long seed, int pauseMillisMax) {
    this.cluster = cluster;
    this.driver = driver;
    clients = new ClientThreads(seed, pauseMillisMax);
    for (int router = 0; router < cluster.topology().routers(); router++) {
      var store = cluster.store(router);
      stores.add(store);
      for (var workload : workloads) {
        clients.add(
            workload.equals(register) ? 3 : 1,
            (client, random) -> workload.call(store, client, random));
      }
    }
  }

  /** Waits until this many more calls of the register workload have succeeded. */
  public void awaitRegisterCalls(int count) {
    long target = register.tally().known() + count;
    ClusterUnderTest.await(
        count + " register calls", COVERAGE_TIMEOUT, () -> register.tally().known() >= target);
  }

  /** Stops the clients, and returns the verdicts by checker. All faults must have ended. */
  public Map<String, Verdict> judge() throws IOException, InterruptedException {
    clients.useFullRate();
    cluster.awaitFollowed();
    ClusterUnderTest.await(
        "enough calls for a verdict",
        COVERAGE_TIMEOUT,
        () -> workloads.stream().allMatch(Workload::hasCoverage));
    clients.stop();
    var verdicts = new LinkedHashMap<String, Verdict>();
    workloads.forEach(each -> verdicts.put(each.name(), each.judge(stores.getFirst())));
    writeHistory();
    verdicts.put(ReplicaCheck.CHECKER, ReplicaCheck.compare(cluster, driver.logs(), false));
    verdicts.put(ChaosRun.PROCESSES, ChaosRun.processes(driver));
    return verdicts;
  }

  private void writeHistory() throws IOException {
    try (var out = new HistoryWriter(driver.logs().resolveSibling("history.jsonl"), startNanos)) {
      for (var workload : workloads) {
        workload.export(out);
      }
    }
  }

  @Override
  public void close() {
    clients.close();
    stores.forEach(DynamoStore::close);
  }
}
