package dev.stator.client.experiment.bench;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.check.AckViolations;
import dev.stator.client.experiment.bench.check.Ledger;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.fault.FaultSchedule;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.TrafficLog;
import dev.stator.client.support.discovery.Routers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A workload of {@code stator bench}, for a caller that provides the cluster and the faults. */
public final class BenchWorkload {
  private static final String DEFAULT_TABLE = "Bench";

  /** The options that describe only the load. */
  private static final List<String> OPTIONS =
      List.of(
          "--seconds",
          "--warmup",
          "--conns",
          "--rate",
          "--size",
          "--keys",
          "--rows",
          "--table",
          "--partitions",
          "--mix",
          "--distribution",
          "--hot-period",
          "--hot-keys",
          "--items",
          "--placement",
          "--token-placement",
          "--contention",
          "--eventual",
          "--check",
          "--no-throttling-retries",
          "--attempt-header",
          "--attempt-timeout-ms",
          "--threads",
          "--seed");

  private final BenchPlan plan;

  /**
   * A finished load.
   *
   * @param readBack null unless the workload {@link #keepsLedger}
   */
  public record Run(LoadMeasurement measurement, @Nullable WriteCheck readBack) {}

  /** Compares the stored items with the outcomes of a load's writes. */
  public interface WriteCheck {
    long acknowledged();

    /** Reads the written items, and adds to the {@link #violations}. */
    void readFrom(Routers routers) throws InterruptedException;

    AckViolations violations();
  }

  private BenchWorkload(BenchPlan plan) {
    this.plan = plan;
  }

  /**
   * Parses the arguments of {@code stator bench}. There is no warm-up by default, and writes are
   * checked if the workload allows it.
   *
   * @throws CommandFailure if they are invalid
   */
  public static BenchWorkload parse(List<String> arguments, Map<String, String> clusterSettings) {
    var command = new BenchCommand();
    var given = parse(command, arguments);
    for (var option : given.matchedOptions()) {
      if (!OPTIONS.contains(option.longestName())) {
        throw CommandFailure.usage(
            option.longestName() + " cannot be used here.",
            "The options are " + String.join(", ", OPTIONS) + ".");
      }
    }
    var defaults = new LinkedHashMap<String, String>();
    defaults.put("--warmup", "0");
    defaults.put("--table", DEFAULT_TABLE);
    defaults.put("--check", Boolean.toString(command.operations().isCheckable()));
    defaults.keySet().removeIf(given::hasMatchedOption);
    var all = new ArrayList<String>();
    defaults.forEach((name, value) -> all.add(name + "=" + value));
    clusterSettings.forEach((name, value) -> all.add("--set=" + name + "=" + value));
    all.addAll(arguments);
    var complete = new BenchCommand();
    parse(complete, all);
    return new BenchWorkload(complete.plan());
  }

  private static CommandLine.ParseResult parse(BenchCommand command, List<String> arguments) {
    try {
      return new CommandLine(command)
          .setExpandAtFiles(false)
          .parseArgs(arguments.toArray(String[]::new));
    } catch (CommandLine.ParameterException e) {
      throw CommandFailure.usage(e.getMessage() + ".", "See: stator bench --help");
    }
  }

  public String name() {
    return plan.workloadName();
  }

  public String table() {
    return Objects.requireNonNull(plan.table().name());
  }

  public Duration duration() {
    return plan.timing().duration();
  }

  /** Returns the given cluster settings, and those that the workload needs. */
  public Map<String, String> clusterSettings() {
    return plan.startupSettings();
  }

  /** Returns the options that a report lists. */
  public Map<String, String> describe() {
    return plan.describe();
  }

  public boolean isPaced() {
    return plan.traffic().rate() > 0;
  }

  public boolean writes() {
    return plan.workload().weights().keySet().stream()
        .anyMatch(op -> op.isWrite() || op == Op.READ_MODIFY_WRITE);
  }

  /** Returns whether the outcomes of operations are recorded and checked. */
  public boolean keepsLedger() {
    return plan.check();
  }

  /** Returns whether the workload has reads that are checked for stale results. */
  public boolean checksReads() {
    return plan.check()
        && plan.traffic().consistentReads()
        && plan.workload().weights().keySet().stream()
            .anyMatch(op ->
                !op.isWrite() && op != Op.SCAN && (op != Op.QUERY || plan.table().rows() == 1));
  }

  /** Returns whether every operation is an unconditional put of a new item. */
  public boolean onlyInserts() {
    return plan.traffic().insertOnly() && plan.workload().only(Op.PUT);
  }

  public void createTable(Routers routers) throws InterruptedException {
    BenchTable.open(routers, table(), plan, false, line -> {}).close();
  }

  /** Loads the initial items into the existing table, and measures the workload. */
  public Run run(
      Routers routers,
      FaultSchedule faults,
      TrafficLog traffic,
      TimelineRecorder recorder,
      Consumer<String> progress)
      throws InterruptedException {
    var run =
        new BenchRun(
            plan,
            progress,
            work -> new LoggedWork(work, table(), traffic),
            recorder,
            /* measuresUnits= */ true);
    var workload = run.prepare(routers, table());
    var measured = run.measure(routers, table(), workload, faults);
    var crew = measured.crew();
    // Operations that end after the measurement are the slowest ones if a fault delays them.
    measured.latencies().add(crew.takeLatencies());
    var measurement =
        new LoadMeasurement(
            measured.seconds(),
            measured.latencies(),
            traffic.results(),
            crew.firstErrors(),
            crew.retries(),
            crew.throttledRequests(),
            writes() ? Map.of(ApiCall.Access.WRITE, run.longestGapMillis()) : Map.of(),
            measured.result());
    var ledger = workload.ledger();
    return new Run(measurement, ledger == null ? null : writeCheck(run, ledger));
  }

  private WriteCheck writeCheck(BenchRun run, Ledger ledger) {
    return new WriteCheck() {
      @Override
      public long acknowledged() {
        return ledger.acknowledged();
      }

      @Override
      public void readFrom(Routers routers) throws InterruptedException {
        run.readBack(routers, table(), ledger);
      }

      @Override
      public AckViolations violations() {
        return ledger.findings();
      }
    };
  }
}
