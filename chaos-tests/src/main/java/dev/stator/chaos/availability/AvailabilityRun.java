package dev.stator.chaos.availability;

import dev.stator.chaos.ChaosRun;
import dev.stator.chaos.ClusterUnderTest;
import dev.stator.chaos.SafetyCheck;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.FaultKind;
import dev.stator.chaos.fault.NamespaceSandbox;
import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.chaos.fault.Program;
import dev.stator.chaos.fault.Topology;
import dev.stator.chaos.fault.disk.IoControl;
import dev.stator.chaos.proxy.ProxyKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code ./build availability}. Its exit codes are those of {@link ChaosRun}. */
@Command(
    name = "./build availability",
    description = "Measures service and health findings while one machine or link is faulty.",
    sortOptions = false,
    exitCodeOnExecutionException = ChaosRun.UNDECIDED)
public final class AvailabilityRun implements Callable<Integer> {
  /** The default of both Stator and etcd. */
  static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  /** Enough for the default limit on free space. Only written pages use memory. */
  private static final long DISK_BYTES = 32L << 30;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "FAULT",
      description = "Faults to inject, in this order. Default: ${COMPLETION-CANDIDATES}.")
  List<GrayFault> faults = List.of(GrayFault.values());

  @Option(names = "--seconds", description = "Duration of each fault. Default: ${DEFAULT-VALUE}.")
  int seconds = 60;

  @Option(
      names = "--short",
      description =
          "Measure nothing, and end each fault once requests succeed and health names it.")
  boolean shortForm;

  @Option(
      names = "--servers",
      description = "Run three 'stator server' processes. The load goes to one that has no fault.")
  boolean servers;

  @Option(
      names = "--proxy",
      description =
          "Send the load through haproxy or nginx, with its file from deploy/examples/proxy.")
  @Nullable ProxyKind proxy;

  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "Measure this etcd instead, under the faults that apply to it.")
  @Nullable String etcd;

  @Option(
      names = "--folder",
      description = "Directory for results and server logs. Default: a new temporary one.")
  @Nullable Path folder;

  @Option(names = "--seed", description = "Seed of the clients' choices.")
  long seed = 1;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  private final List<String> arguments;

  private AvailabilityRun(List<String> arguments) {
    this.arguments = arguments;
  }

  public static void main(String[] arguments) {
    Logger.getLogger("").setLevel(Level.WARNING);
    System.exit(
        new CommandLine(new AvailabilityRun(List.of(arguments)))
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    if (seconds < 4) {
      System.err.println("--seconds must be at least 4.");
      return ChaosRun.WRONG_ARGUMENTS;
    }
    if (etcd != null) {
      faults = faults.stream().filter(GrayFault::appliesToEtcd).toList();
      if (faults.isEmpty()) {
        System.err.println("With --etcd, choose from all-disks-slow, disk-stall and disk-slow.");
        return ChaosRun.WRONG_ARGUMENTS;
      }
    }
    if (proxy != null && etcd != null) {
      System.err.println("--proxy does not apply to --etcd.");
      return ChaosRun.WRONG_ARGUMENTS;
    }
    if (proxy != null && !proxy.unable().isEmpty()) {
      System.out.println("SKIPPED: " + proxy.unable());
      return ChaosRun.UNABLE;
    }
    if (!NamespaceSandbox.inside()) {
      return ChaosRun.runInSandbox(AvailabilityRun.class, arguments);
    }
    var results =
        (folder == null
                ? Files.createTempDirectory("stator-availability-")
                : Files.createDirectories(folder))
            .toAbsolutePath();
    FaultTrials.log("results and logs are in " + results);
    var command =
        etcd == null
            ? Program.stator().prefix()
            : List.of(IoControl.compileLauncher(results).toString(), etcd);
    try (var driver =
            new NetnsDriver(
                new Program(command, Program.stator().rolePrefixes(), DISK_BYTES),
                results,
                Set.of(FaultKind.SLOW_DISK),
                FaultTrials::log);
        var load = new FixedRateLoad(shortForm ? 15 : 30)) {
      return ChaosRun.conclude(
          seed,
          etcd == null
              ? runStator(driver, load, results)
              : run(new FaultTrials(new EtcdDatabase(driver, load), driver, load), results));
    }
  }

  private Map<String, Verdict> runStator(NetnsDriver driver, FixedRateLoad load, Path results)
      throws IOException, InterruptedException, ExecutionException {
    try (var cluster = new ClusterUnderTest(driver, topology())) {
      cluster.start();
      if (proxy != null) {
        cluster.startProxy(proxy, results.resolve("proxy"));
      }
      FaultTrials.log("the cluster serves");
      try (var safety = new SafetyCheck(cluster, driver, seed, shortForm ? 1000 : 2000)) {
        var database = new StatorDatabase(cluster, driver, load, seed);
        var availability = run(new FaultTrials(database, driver, load), results);
        var verdicts = new LinkedHashMap<>(safety.judge());
        verdicts.forEach((checker, verdict) -> FaultTrials.log(checker + ": " + verdict));
        verdicts.putAll(availability);
        return verdicts;
      }
    }
  }

  private Map<String, Verdict> run(FaultTrials trials, Path results)
      throws IOException, InterruptedException, ExecutionException {
    return shortForm ? trials.check(faults) : trials.measure(faults, seconds, results);
  }

  /**
   * The short form starts only the processes that its faults need, and allows for a busy machine.
   */
  private Topology topology() {
    var targets = faults.stream().map(fault -> fault.target).toList();
    int members =
        servers || !shortForm || targets.contains(GrayFault.Target.CONTROL_LEADER) ? 3 : 1;
    int routers = !shortForm || targets.contains(GrayFault.Target.OTHER_ROUTER) ? 2 : 1;
    var electionTimeout = ELECTION_TIMEOUT.multipliedBy(shortForm ? 2 : 1);
    return new Topology(
        members,
        3,
        3,
        servers ? 3 : routers,
        8,
        electionTimeout,
        List.of(),
        List.of(),
        null,
        servers);
  }
}
