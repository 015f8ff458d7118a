package dev.stator.client.experiment.demo;

import dev.stator.admin.balancer.BalancerAdmin;
import dev.stator.client.Guarded;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stator demo hot-partition}. */
@Command(
    name = "hot-partition",
    mixinStandardHelpOptions = true,
    description = {
      "Overloads one partition and shows the balancer splitting it until throttling ends.",
      "Starts a temporary cluster that enforces a low limit on each partition, and checks that accepted throughput reaches 4 times the start."
    },
    footer = {
      "",
      DemoRun.EXIT_CODES,
      "",
      "Examples:",
      "  stator demo hot-partition",
      "  stator demo hot-partition --hot-key"
    })
final class HotPartitionDemo implements Callable<Integer> {
  private static final int PARTITION_WRITE_UNITS = 50;
  private static final int WRITES_PER_SECOND = 300;
  private static final int TARGET_FACTOR = 4;
  private static final double HOT_KEY_FACTOR_MAX = 1.5;
  private static final String HOT_KEY = "bestseller";
  private static final Duration WARM_UP = Duration.ofSeconds(6);
  private static final Duration MEASUREMENT = Duration.ofSeconds(6);
  private static final Duration SPLIT_TIMEOUT = Duration.ofSeconds(90);

  /** Long enough for several rounds of splits, if the balancer were to make them. */
  private static final Duration HOT_KEY_OBSERVATION = Duration.ofSeconds(20);

  @Option(
      names = "--hot-key",
      description =
          "Send every write to one item. Splits cannot help, so the demo checks that the cluster reports the key.")
  private boolean hotKey;

  private final DemoReport report = new DemoReport(System.out::println);

  @Override
  public Integer call() {
    return Guarded.run(this::show);
  }

  private int show() throws InterruptedException {
    var load = hotKey ? new WriteLoad(_ -> HOT_KEY) : WriteLoad.ofNewItems();
    report.step("Starting a control plane, three storage nodes and a router");
    try (var run = DemoRun.start(report, DemoRun.spec(1, 3, 1), 3, settings(), load)) {
      report.step(
          Figures.format(
              "Sending %d writes a second to %s, with the balancer paused",
              WRITES_PER_SECOND, hotKey ? "one hot key" : "different keys"));
      run.setBalancerPaused(true);
      run.startLoad(1, WRITES_PER_SECOND);
      run.watch(WARM_UP);
      var before = load.counts();
      double start = measure(run, load);
      double throttled = load.counts().throttledPerSecondSince(before);
      report.check(
          start > 0 && throttled > 0,
          Figures.format(
              "one partition accepted %.0f writes/s and throttled %.0f/s (%s)",
              start, throttled, load.lastThrottling()));

      report.step("Resuming the balancer");
      run.setBalancerPaused(false);
      if (hotKey) {
        expectHotKey(run, load, start);
      } else {
        expectSplits(run, load, start);
      }
      int exitCode = run.finish();
      report.say(
          hotKey
              ? "One item cannot be split, so one partition's limit applies to it."
              : "Splits cannot help a single hot key. To see that: stator demo hot-partition --hot-key");
      return exitCode;
    }
  }

  private static Map<String, String> settings() {
    return Map.of(
        CapacitySettings.ENFORCE.name(),
        "true",
        CapacitySettings.PHYSICAL_PARTITIONS.name(),
        "true",
        CapacitySettings.PARTITION_WRITE_UNITS.name(),
        Integer.toString(PARTITION_WRITE_UNITS));
  }

  private void expectSplits(DemoRun run, WriteLoad load, double start) throws InterruptedException {
    long beginNanos = System.nanoTime();
    double end;
    // A new partition starts with a burst allowance, so only a period without splits counts.
    boolean settled;
    do {
      int splits = run.jobs(JobSpec.Split.class).size();
      settled = run.jobs(JobSpec.Split.class).stream().noneMatch(JobRecord::runs);
      end = measure(run, load);
      settled &= splits == run.jobs(JobSpec.Split.class).size();
    } while (!(settled && end >= TARGET_FACTOR * start)
        && System.nanoTime() - beginNanos < SPLIT_TIMEOUT.toNanos());
    report.check(
        end >= TARGET_FACTOR * start,
        outcome(run, start, end) + "; expected at least " + TARGET_FACTOR);
  }

  private void expectHotKey(DemoRun run, WriteLoad load, double start) throws InterruptedException {
    run.watch(HOT_KEY_OBSERVATION);
    run.watchUntil(SPLIT_TIMEOUT, () -> !hotKeys(run).isEmpty());
    var keys = hotKeys(run);
    report.check(
        keys.stream().anyMatch(key -> key.contains(HOT_KEY)),
        keys.isEmpty()
            ? "the cluster reported no hot key"
            : "the cluster reported: " + String.join("; ", keys));
    double end = measure(run, load);
    report.check(end < HOT_KEY_FACTOR_MAX * start, outcome(run, start, end) + "; expected no gain");
  }

  private static List<String> hotKeys(DemoRun run) {
    return new BalancerAdmin(run.admin())
        .status().findings().stream()
            .filter(finding -> finding.kind().equals("HOT_KEY"))
            .map(finding -> finding.text())
            .toList();
  }

  private static String outcome(DemoRun run, double start, double end) {
    return Figures.format(
        "after %d splits the table accepted %.0f writes/s, %.1f times the start",
        run.countDone(JobSpec.Split.class), end, end / start);
  }

  /** Returns the accepted writes per second over the next few seconds. */
  private static double measure(DemoRun run, WriteLoad load) throws InterruptedException {
    var before = load.counts();
    run.watch(MEASUREMENT);
    return load.counts().acceptedPerSecondSince(before);
  }
}
