package dev.stator.chaos;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.workload.vector.SearchedTable;
import dev.stator.chaos.workload.vector.VectorWorkload;
import dev.stator.client.CommandFailure;
import dev.stator.runtime.concurrent.Parallel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * The part of a run that {@code --vectors} adds: clients that write and search a table with a
 * vector index, and splits, moves and merges of that table's partitions.
 */
final class VectorCheck {
  static final String CHECKER = "vectors";

  private static final int WRITERS = 4;
  private static final int SEARCHERS = 6;
  private static final int LOADERS = 6;
  private static final int SAMPLE_ROWS = 32;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int SEARCHES_BETWEEN_FAULTS = 20;
  private static final Duration FAULT_DELAY_MAX = Duration.ofSeconds(45);

  private final ClusterUnderTest cluster;
  private final RunLog runLog;
  private final List<SearchedTable> tables;
  private final VectorWorkload workload = new VectorWorkload();
  private final TableReshaper reshaper;

  VectorCheck(ClusterUnderTest cluster, Set<Reshaping> reshapings, RunLog runLog) {
    this.cluster = cluster;
    this.runLog = runLog;
    this.reshaper = new TableReshaper(cluster.admin(), reshapings, runLog);
    this.tables =
        List.of(new SearchedTable(cluster.jsonClient(0)), new SearchedTable(cluster.jsonClient(1)));
  }

  /** Creates and loads the table, and starts the clients. */
  void start(ClientThreads clients) throws InterruptedException {
    var table = tables.getFirst();
    await(SearchedTable.NAME, table::create);
    var batches = workload.stableItems().stream().gather(Gatherers.windowFixed(25)).toList();
    Parallel.run(
        batches.size(),
        LOADERS,
        i -> await("the load of " + SearchedTable.NAME, () -> table.putAll(batches.get(i))));
    cluster.awaitFollowed();
    var loaded = awaitAgreement();
    if (!loaded.passed()) {
      throw new IllegalStateException("the loaded vectors are not searchable: " + loaded);
    }
    runLog.say(SearchedTable.NAME + " is loaded: " + loaded);
    // Separate clients keep searching while writes wait for a leader.
    clients.add(WRITERS, (client, random) -> workload.write(tables.get(client % 2), random));
    clients.add(SEARCHERS, (client, random) -> workload.search(tables.get(client % 2), random));
    var rows =
        IntStream.range(0, SAMPLE_ROWS)
            .mapToObj(key -> cluster.rowOf(SearchedTable.NAME, SearchedTable.id(key)))
            .toList();
    clients.add(1, (_, random) -> reshaper.step(rows, random));
  }

  private static void await(String what, BooleanSupplier request) {
    ClusterUnderTest.await(
        what,
        TIMEOUT,
        () -> {
          try {
            return request.getAsBoolean();
          } catch (CommandFailure notYet) {
            return false;
          }
        });
  }

  /** Searches are eventually consistent, so a difference counts only if it lasts. */
  private Verdict awaitAgreement() {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    Verdict verdict;
    do {
      verdict = VectorWorkload.compareWithTable(tables.getFirst());
    } while (!verdict.passed() && System.nanoTime() - deadlineNanos < 0);
    return verdict;
  }

  /**
   * Delays the next fault until some more searches have been checked. On a slow machine, the
   * cluster would otherwise be restarting for most of the run.
   */
  void awaitSearches() {
    long target = workload.searches() + SEARCHES_BETWEEN_FAULTS;
    try {
      ClusterUnderTest.await(
          "searches after a fault", FAULT_DELAY_MAX, () -> workload.searches() >= target);
    } catch (ClusterUnderTest.UnhealthyException late) {
      runLog.say("continuing, although the run " + late.getMessage());
    }
  }

  boolean hasCoverage() {
    return workload.hasCoverage() && reshaper.hasCoverage();
  }

  String summary() {
    return CHECKER + ": " + workload.summary() + ", jobs " + reshaper.summary();
  }

  Verdict judge() {
    runLog.say(summary());
    var verdicts = List.of(workload.duringFaults(), awaitAgreement());
    runLog.say(CHECKER + " during and after the faults: " + verdicts);
    var verdict = Verdict.worst("phases", verdicts);
    return verdict.passed() && !hasCoverage()
        ? new Verdict.Undecided("too few searches, writes or jobs")
        : verdict;
  }
}
