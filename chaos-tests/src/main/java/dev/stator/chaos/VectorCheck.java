package dev.stator.chaos;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.workload.vector.SearchedTable;
import dev.stator.chaos.workload.vector.VectorWorkload;
import dev.stator.client.CommandFailure;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Gatherers;

/**
 * The part of a run that {@code --vectors} adds: clients that write and search a table with a
 * vector index, and splits between that table's items.
 */
final class VectorCheck {
  static final String CHECKER = "vectors";

  private static final int CLIENTS = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final ClusterUnderTest cluster;
  private final boolean splitsTable;
  private final RunLog runLog;
  private final List<SearchedTable> tables;
  private final VectorWorkload workload = new VectorWorkload();
  private final TableSplitter splitter;

  VectorCheck(ClusterUnderTest cluster, boolean splitsTable, RunLog runLog) {
    this.cluster = cluster;
    this.splitsTable = splitsTable;
    this.runLog = runLog;
    this.splitter =
        new TableSplitter(
            cluster,
            runLog,
            SearchedTable.NAME,
            random -> SearchedTable.id(random.nextInt(VectorWorkload.STABLE_ITEMS)),
            Duration.ZERO);
    this.tables =
        List.of(new SearchedTable(cluster.jsonClient(0)), new SearchedTable(cluster.jsonClient(1)));
  }

  /** Creates and loads the table, and starts the clients. */
  void start(ClientThreads clients) {
    var table = tables.getFirst();
    await(SearchedTable.NAME, table::create);
    workload.stableItems().stream()
        .gather(Gatherers.windowFixed(25))
        .forEach(batch -> await("the load of " + SearchedTable.NAME, () -> table.putAll(batch)));
    cluster.awaitFollowed();
    var loaded = awaitAgreement();
    if (!loaded.passed()) {
      throw new IllegalStateException("the loaded vectors are not searchable: " + loaded);
    }
    runLog.say(SearchedTable.NAME + " is loaded: " + loaded);
    clients.add(CLIENTS, (client, random) -> workload.call(tables.get(client % 2), random));
    if (splitsTable) {
      clients.add(1, (_, random) -> splitter.splitIfDue(random));
    }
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

  boolean hasCoverage() {
    return workload.hasCoverage() && (splitter.splits() > 0 || !splitsTable);
  }

  String summary() {
    return CHECKER + ": " + splitter.splits() + " splits, " + workload.summary();
  }

  Verdict judge() {
    runLog.say(summary());
    var verdicts = List.of(workload.duringFaults(), awaitAgreement());
    runLog.say(CHECKER + " during and after the faults: " + verdicts);
    var verdict = Verdict.worst("phases", verdicts);
    return verdict.passed() && !hasCoverage()
        ? new Verdict.Undecided("too few searches, writes or splits")
        : verdict;
  }
}
