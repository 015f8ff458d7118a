package dev.stator.client.experiment.bench;

import dev.stator.client.experiment.bench.burst.BurstResult;
import dev.stator.client.experiment.bench.check.AckViolations;
import dev.stator.client.experiment.bench.transact.TransactionSettings;
import dev.stator.client.experiment.result.Check;
import dev.stator.client.experiment.result.Expectations;
import dev.stator.client.experiment.result.LoadResult;
import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.result.report.RunReport;
import dev.stator.client.experiment.timeline.EventKind;
import dev.stator.client.experiment.timeline.Timeline;
import dev.stator.runtime.text.Figures;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The results of a benchmark run.
 *
 * @param seconds of measurement
 * @param latencies in microseconds
 * @param scannedItems the number of items that scans returned
 * @param transactions null unless the workload is transact
 * @param burst null without --burst
 * @param throttledRequests throttled attempts in the whole run, warm-up included
 * @param throttledOperations operations whose last attempt was throttled
 * @param acknowledged writes in the whole run, warm-up included; -1 if they were not recorded
 * @param findings null when nothing was read back
 * @param faults a line for each injected fault
 * @param verdicts of the comparison of replicas at the end
 */
record BenchReport(
    BenchPlan plan,
    double seconds,
    Histogram latencies,
    long scannedItems,
    @Nullable Transactions transactions,
    @Nullable BurstResult burst,
    CpuMeter.Usage cpu,
    long errors,
    List<String> firstErrors,
    long retries,
    long throttledRequests,
    long throttledOperations,
    long acknowledged,
    @Nullable AckViolations findings,
    long gapMillis,
    double gapBeganSeconds,
    List<String> faults,
    List<String> verdicts,
    boolean replicasEqual,
    Timeline timeline,
    LoadResult load,
    RunInfo info) {

  /**
   * The results that only the transact workload has.
   *
   * @param partitions that each transaction wrote to, unless the placement is "any"
   * @param conflicts transactions that were cancelled during the measurement
   */
  record Transactions(int partitions, long conflicts) {}

  long operations() {
    return latencies.getTotalCount();
  }

  double perSecond() {
    return operations() / seconds;
  }

  /** Returns the scan throughput, using DynamoDB's item sizes. */
  double scannedMegabytesPerSecond() {
    return scannedItems * (double) plan.itemBytes() / 1e6 / seconds;
  }

  double serverCpuMicros() {
    return cpu.serversTotal() / (double) Math.max(1, operations());
  }

  double generatorCpuMicros() {
    return cpu.generator() / (double) Math.max(1, operations());
  }

  boolean passed() {
    return errors == 0
        && replicasEqual
        && (findings == null || findings.none())
        && (burst == null || burst.passed());
  }

  RunResult result() {
    var checks =
        passed()
            ? List.<Check>of()
            : List.of(Check.of("run", "no errors or violations", "see the details", false));
    return new RunResult(info, load, Expectations.NONE, checks, timeline, details());
  }

  /** A plain measurement of the highest throughput has no answer to give. */
  String text() {
    boolean hasAnswer = load.paced() || throttledRequests > 0 || plan.writesReport();
    return (hasAnswer ? "\n" + new RunReport(result()).summary() : "") + details();
  }

  private String details() {
    var text = new StringBuilder();
    text.append(
        Figures.format(
            "%n%s   %d connections   %s items   %s%n",
            plan.workloadName(),
            plan.connections(),
            plan.itemBytes() + "-byte",
            plan.traffic().rate() > 0
                ? Figures.format("open loop at %.0f/s", plan.traffic().rate())
                : burst != null ? "open loop with a burst" : "closed loop"));
    if (burst != null) {
      text.append(burst.text());
    }
    text.append(
        Figures.format(
            "throughput     %s/s   (%s in %.1f s)%n",
            Figures.count(Math.round(perSecond())), Figures.count(operations()), seconds));
    if (scannedItems > 0) {
      text.append(
          Figures.format(
              "scanned        %s items/s, %s/s%n",
              Figures.count(Math.round(scannedItems / seconds)),
              Figures.size(Math.round(scannedMegabytesPerSecond() * 1e6))));
    }
    appendTransactions(text);
    text.append("latency        ").append(latencyLine(latencies)).append('\n');
    if (!cpu.servers().isEmpty()) {
      text.append(
          Figures.format(
              "server CPU     %s us/op   (%s)%n", Figures.micros(serverCpuMicros()), perProcess()));
    }
    text.append(Figures.format("generator CPU  %s us/op%n", Figures.micros(generatorCpuMicros())));
    text.append(Figures.format("retries        %d   errors %d%n", retries, errors));
    firstErrors.forEach(error -> text.append("  error: ").append(error).append('\n'));
    if (throttledRequests > 0) {
      text.append(
          Figures.format(
              "throttled      %s requests; %s operations were given up%n",
              Figures.count(throttledRequests), Figures.count(throttledOperations)));
    }
    appendEvents(text);
    appendFindings(text);
    return text.toString();
  }

  String html() {
    return new RunReport(result()).html();
  }

  private void appendEvents(StringBuilder text) {
    var counts =
        Arrays.stream(EventKind.values())
            .filter(kind -> timeline.count(kind) > 0)
            .map(kind -> kind.label() + "s " + timeline.count(kind))
            .toList();
    if (!counts.isEmpty()) {
      text.append("events         ").append(String.join("   ", counts)).append('\n');
    }
  }

  private void appendTransactions(StringBuilder text) {
    var settings = plan.transactions();
    if (settings == null || transactions == null) {
      return;
    }
    text.append(
        Figures.format(
            "transactions   items %d   partitions %s   contention %s%%%n",
            settings.items(),
            settings.placement() == TransactionSettings.Placement.ANY
                ? "any"
                : Integer.toString(transactions.partitions()),
            settings.contentionPercent()));
    text.append(
        Figures.format(
            "conflicts      %s   (%.1f%% of transactions were cancelled)%n",
            Figures.count(transactions.conflicts()),
            100.0
                * transactions.conflicts()
                / Math.max(1, transactions.conflicts() + operations())));
  }

  private void appendFindings(StringBuilder text) {
    if (findings == null) {
      return;
    }
    findings.examples().forEach(example -> text.append("  ").append(example).append('\n'));
    verdicts.forEach(line -> text.append(line).append('\n'));
    text.append(
        Figures.format(
            "read back      %s items, stale reads %d, duplicated writes %d, unreadable %d%s%n",
            Figures.count(findings.readBackCount()),
            findings.staleCount(),
            findings.doubledCount(),
            findings.unreadableCount(),
            throttledRequests == 0
                ? ""
                : ", throttled writes applied " + findings.throttledAppliedCount()));
    text.append(
        Figures.format(
            "acknowledged %d, lost %d, SDK-visible errors %d, longest gap %d ms (starting at %.2f s)%n",
            acknowledged, findings.lostCount(), errors, gapMillis, gapBeganSeconds));
  }

  static String latencyLine(Histogram latencies) {
    return Figures.format(
        "p50 %s   p90 %s   p99 %s   p99.9 %s   max %s",
        Figures.latency(latencies.getValueAtPercentile(50)),
        Figures.latency(latencies.getValueAtPercentile(90)),
        Figures.latency(latencies.getValueAtPercentile(99)),
        Figures.latency(latencies.getValueAtPercentile(99.9)),
        Figures.latency(latencies.getMaxValue()));
  }

  private String perProcess() {
    return String.join(
        "  ",
        cpu.servers().entrySet().stream()
            .map(process ->
                process.getKey()
                    + " "
                    + Figures.micros(process.getValue() / (double) Math.max(1, operations())))
            .toList());
  }

  Map<String, Long> cpuByProcess() {
    return cpu.servers();
  }
}
