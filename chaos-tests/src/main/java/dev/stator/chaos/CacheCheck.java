package dev.stator.chaos;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.check.cache.CacheChecker;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.chaos.workload.cache.CacheWorkload;
import dev.stator.chaos.workload.cache.CachedTable;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * The part of a run that {@code --cache} adds: clients of a cached table on every router, and
 * splits between that table's items.
 */
final class CacheCheck implements AutoCloseable {
  static final String CHECKER = "cache";

  private static final int CLIENTS_PER_ROUTER = 3;
  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(90);

  private final boolean splitsTable;
  private final RunLog runLog;
  private final List<DynamoStore> stores;
  private final CacheWorkload workload;
  private final TableSplitter splitter;

  CacheCheck(ClusterUnderTest cluster, CacheWorkload workload, boolean splitsTable, RunLog runLog) {
    this.workload = workload;
    this.splitsTable = splitsTable;
    this.runLog = runLog;
    this.splitter = new TableSplitter(cluster, runLog, CachedTable.NAME, CacheWorkload::randomItem);
    // Read-your-writes holds per router, so a retry must not go to another one.
    this.stores =
        IntStream.range(0, cluster.topology().routers()).mapToObj(cluster::storeOnlyBy).toList();
  }

  /** Creates the table and starts the clients. */
  void start(ClientThreads clients) {
    var tables = stores.stream().map(store -> new CachedTable(store.client())).toList();
    ClusterUnderTest.await(CachedTable.NAME, CREATE_TIMEOUT, () -> isCreated(tables.getFirst()));
    clients.add(
        CLIENTS_PER_ROUTER * tables.size(),
        (client, random) ->
            workload.call(tables.get(client % tables.size()), client % tables.size(), random));
    if (splitsTable) {
      clients.add(1, (_, random) -> splitter.splitIfDue(random));
    }
  }

  private static boolean isCreated(CachedTable table) {
    try {
      return table.create();
    } catch (SdkException notYet) {
      return false;
    }
  }

  boolean hasCoverage() {
    return workload.hasCoverage() && (splitter.splits() > 0 || !splitsTable);
  }

  String summary() {
    return CHECKER + ": " + splitter.splits() + " splits, " + workload.summary();
  }

  Verdict judge() {
    runLog.say(summary());
    var verdict = CacheChecker.check(workload.calls());
    return verdict.passed() && !hasCoverage()
        ? new Verdict.Undecided("too few writes, cache hits or splits")
        : verdict;
  }

  @Override
  public void close() {
    stores.forEach(DynamoStore::close);
  }
}
