package dev.stator.chaos.availability;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.NetnsDriver;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Injects one fault after another into a database, and judges service and health during each. */
final class FaultTrials {
  private static final Duration CONDITION_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration STATUS_INTERVAL = Duration.ofSeconds(2);
  private static final int ROUND_SECONDS = 5;

  private final Database database;
  private final NetnsDriver driver;
  private final FixedRateLoad load;
  private final Map<String, Verdict> verdicts = new LinkedHashMap<>();

  FaultTrials(Database database, NetnsDriver driver, FixedRateLoad load) {
    this.database = database;
    this.driver = driver;
    this.load = load;
  }

  /**
   * Keeps each fault until health names it and a round of requests has no failure. The result does
   * not depend on the machine's speed.
   */
  Map<String, Verdict> check(List<GrayFault> faults) throws IOException, InterruptedException {
    for (var fault : faults) {
      var members = database.prepare(fault);
      try (var _ = inject(fault, members)) {
        long deadline = System.nanoTime() + CONDITION_TIMEOUT.toNanos();
        boolean served = false;
        boolean named = false;
        while (!(served && named) && System.nanoTime() - deadline < 0) {
          var history = load.run(database, ROUND_SECONDS);
          served = served || report(fault + " service", history.judge());
          named = named || checkFinding(fault);
        }
      }
    }
    return verdicts;
  }

  /**
   * Keeps each fault for a fixed time, in which no request may fail, and writes the results to a
   * folder.
   */
  Map<String, Verdict> measure(List<GrayFault> faults, int seconds, Path folder)
      throws IOException, InterruptedException, ExecutionException {
    // Without a warm-up, a slow baseline would lower every ratio.
    load.warmUp(database, seconds);
    var table = new ResultTable(folder.resolve("table.md"), seconds * 1000 / 2.0);
    if (!measureBaseline("before", seconds / 2, table, folder)) {
      return verdicts;
    }
    for (var fault : faults) {
      var members = database.prepare(fault);
      var termsBefore = database.terms();
      try (var _ = inject(fault, members)) {
        var finding = new FutureTask<>(() -> secondsToFinding(seconds));
        Thread.startVirtualThread(finding);
        var history = load.run(database, seconds);
        history.write(folder.resolve(fault + ".tsv"));
        long elections = electionsSince(termsBefore);
        table.add(fault, history, elections, finding.get());
        report(fault + " service", history.judge());
        checkFinding(fault);
        if (fault.target == GrayFault.Target.ALL_DISKS && elections > termsBefore.size()) {
          report(
              fault + " leaders",
              new Verdict.Violation(elections + " elections in " + termsBefore.size() + " groups"));
        }
      }
    }
    database.awaitRecovery();
    measureBaseline("after", seconds / 2, table, folder);
    return verdicts;
  }

  private boolean measureBaseline(String when, int seconds, ResultTable table, Path folder)
      throws IOException, InterruptedException {
    var history = load.run(database, seconds);
    history.write(folder.resolve(when + ".tsv"));
    table.addBaseline(when, history);
    return report("service " + when + " the faults", history.judge());
  }

  private Closeable inject(GrayFault fault, List<String> members) throws IOException {
    log(fault + " starts on " + members);
    int delaysBefore = driver.ioDelays();
    var injected = fault.effect.inject(driver, members);
    return () -> {
      injected.close();
      log(fault + " ends");
      if (fault.effect.affectsDisk() && driver.ioDelays() == delaysBefore) {
        report(fault + " effect", new Verdict.Undecided("no disk call was delayed"));
      }
    };
  }

  /** Returns infinity if the finding does not appear, and nothing if none is required. */
  private OptionalDouble secondsToFinding(int secondsMax) throws InterruptedException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(secondsMax)) {
      Thread.sleep(STATUS_INTERVAL);
      var verdict = database.checkFinding();
      if (verdict.isEmpty()) {
        return OptionalDouble.empty();
      }
      if (verdict.get().passed()) {
        return OptionalDouble.of((System.nanoTime() - start) / 1e9);
      }
    }
    return OptionalDouble.of(Double.POSITIVE_INFINITY);
  }

  private long electionsSince(Map<Long, Long> termsBefore) {
    return database.terms().entrySet().stream()
        .mapToLong(now -> now.getValue() - termsBefore.getOrDefault(now.getKey(), now.getValue()))
        .sum();
  }

  private boolean checkFinding(GrayFault fault) throws InterruptedException {
    return database.checkFinding().map(verdict -> report(fault + " finding", verdict)).orElse(true);
  }

  /** Replaces the checker's verdict, and returns whether it is a pass. */
  private boolean report(String checker, Verdict verdict) {
    verdicts.put(checker, verdict);
    log(checker + ": " + verdict);
    return verdict.passed();
  }

  /** Prints the wall clock, for comparison with the servers' logs. */
  static void log(String event) {
    System.out.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + event);
  }
}
