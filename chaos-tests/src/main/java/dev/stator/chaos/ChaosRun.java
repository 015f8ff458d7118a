package dev.stator.chaos;

import com.github.dockerjava.api.exception.DockerException;
import dev.stator.chaos.Options.DriverKind;
import dev.stator.chaos.Options.PlantedBug;
import dev.stator.chaos.balancer.AggressiveBalancer;
import dev.stator.chaos.balancer.BalancerCheck;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.DockerDriver;
import dev.stator.chaos.fault.DockerImage;
import dev.stator.chaos.fault.Driver;
import dev.stator.chaos.fault.FaultKind;
import dev.stator.chaos.fault.LargeServerJvm;
import dev.stator.chaos.fault.NamespaceSandbox;
import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.chaos.fault.Program;
import dev.stator.chaos.fault.Topology;
import dev.stator.chaos.fault.disk.IoControl;
import dev.stator.chaos.fault.mistake.MistakeKind;
import dev.stator.chaos.fault.mistake.Scope;
import dev.stator.chaos.proxy.LoadBalancer;
import dev.stator.chaos.workload.transaction.PartitionOutageCheck;
import dev.stator.runtime.health.LoggedExceptions;
import dev.stator.runtime.pki.IssueOptions;
import dev.stator.runtime.pki.SecurityDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs one chaos test from the command line: starts a cluster, runs clients while injecting faults,
 * heals the cluster, compares its replicas and checks the clients' histories. {@link Options#USAGE}
 * lists the arguments and exit codes.
 */
public final class ChaosRun {
  /** Exit codes. */
  public static final int FINE = 0;

  public static final int VIOLATED = 1;
  public static final int WRONG_ARGUMENTS = 2;
  public static final int UNDECIDED = 3;
  public static final int UNABLE = 77;

  private static final int ROUTERS = 2;
  static final String PROCESSES = "processes";
  private static final String NESTED = "STATOR_CHAOS_NESTED";

  /** Long, so that the time in which two members believe to lead is long, too. */
  private static final Duration STALE_READ_ELECTION_TIMEOUT = Duration.ofSeconds(4);

  private static final long MIN_FREE_DISK_BYTES = 32L << 20;

  private ChaosRun() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Logger.getLogger("").setLevel(Level.WARNING);
    System.exit(run(arguments));
  }

  private static int run(String... arguments) throws IOException, InterruptedException {
    if (arguments.length > 0 && List.of("-h", "--help", "help").contains(arguments[0])) {
      System.out.println(Options.USAGE);
      return FINE;
    }
    Options options;
    try {
      options = Options.parse(arguments);
    } catch (IllegalArgumentException wrong) {
      System.err.println(wrong.getMessage());
      System.err.println(Options.USAGE);
      return WRONG_ARGUMENTS;
    }
    var unable = unable(options);
    if (!unable.isEmpty()) {
      System.out.println("SKIPPED: " + unable);
      return UNABLE;
    }
    if (System.getenv(NESTED) == null) {
      var seeded = new ArrayList<>(List.of(arguments));
      seeded.addAll(List.of("--seed", Long.toString(options.seed())));
      return nested(ChaosRun.class, options.driver(), seeded);
    }
    return play(options);
  }

  private static String unable(Options options) throws IOException {
    var unbuilt = Program.unable();
    if (unbuilt.isEmpty()
        && options.mistakes().stream().anyMatch(m -> m.kind() == MistakeKind.PREVIOUS_BINARY)) {
      unbuilt = Program.lastReleaseUnable();
    }
    var proxy = options.proxy();
    if (unbuilt.isEmpty() && proxy != null) {
      unbuilt = proxy.unable();
    }
    if (!unbuilt.isEmpty()) {
      return unbuilt;
    }
    return switch (options.driver()) {
      case NETNS -> NamespaceSandbox.inside() ? "" : NamespaceSandbox.unable();
      case DOCKER -> DockerImage.unable();
    };
  }

  /**
   * Runs a tool that needs the distribution and a C compiler in a new sandbox, and returns its exit
   * code.
   */
  public static int runInSandbox(Class<?> main, List<String> arguments)
      throws IOException, InterruptedException {
    for (var unable : List.of(Program.unable(), NamespaceSandbox.unable(), IoControl.unable())) {
      if (!unable.isEmpty()) {
        System.out.println("SKIPPED: " + unable);
        return UNABLE;
      }
    }
    return nested(main, DriverKind.NETNS, arguments);
  }

  /** Runs a main class where the driver needs it to run. */
  private static int nested(Class<?> main, DriverKind driver, List<String> arguments)
      throws IOException, InterruptedException {
    var command = new ArrayList<String>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(
        List.of(
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--sun-misc-unsafe-memory-access=allow",
            "--enable-native-access=ALL-UNNAMED"));
    command.add("-Dstator.home=" + Program.distribution());
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith("chaos."))
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(arguments);
    var builder =
        new ProcessBuilder(
            switch (driver) {
              case NETNS -> NamespaceSandbox.enter(command);
              case DOCKER -> command;
            });
    builder.environment().put(NESTED, "1");
    if (driver == DriverKind.DOCKER) {
      builder.environment().putAll(DockerDriver.environment());
    }
    var process = builder.inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(process)));
    return process.waitFor();
  }

  /** An arena vanishes with its process; containers have to be removed by theirs. */
  private static void end(Process process) {
    process.destroy();
    try {
      if (!process.waitFor(10, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException hurried) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private static int play(Options options) throws IOException, InterruptedException {
    var kept = options.folder();
    var folder =
        kept != null ? Files.createDirectories(kept) : Files.createTempDirectory("stator-chaos-");
    System.out.println("seed " + options.seed() + ", logs in " + folder.resolve("logs"));
    int exitCode = UNDECIDED;
    try {
      exitCode = play(options, folder);
    } catch (ClusterUnderTest.UnhealthyException
        | IllegalStateException
        | DockerException unhealthy) {
      System.out.println("UNDECIDED: " + unhealthy);
      if (unhealthy.getCause() != null) {
        unhealthy.getCause().printStackTrace(System.out);
      }
    }
    if ((exitCode == FINE || exitCode == UNABLE) && kept == null) {
      delete(folder);
    }
    return exitCode;
  }

  private static int play(Options options, Path folder) throws IOException, InterruptedException {
    var runLog = new RunLog();
    var topology =
        new Topology(
            options.controlPlanes(),
            options.storageNodes(),
            options.balancer() || !options.mistakes().isEmpty()
                ? BalancerCheck.ZONES
                : options.storageNodes(),
            routers(options),
            options.splitNewTables(),
            electionTimeout(options),
            withObjectStore(storageFlags(options), options, folder),
            withObjectStore(
                options.balancer() ? AggressiveBalancer.flags() : List.of("--balancer=false"),
                options,
                folder),
            options.secure() ? createSecurityDirectory(folder, options) : null,
            options.servers());
    try (var driver = driver(options, folder, runLog);
        var cluster = new ClusterUnderTest(driver, topology)) {
      for (var kind : options.faults()) {
        if (!FaultKind.basic().contains(kind) && !driver.unable(kind).isEmpty()) {
          System.out.println("SKIPPED: fault " + kind.flag() + ": " + driver.unable(kind));
          return UNABLE;
        }
      }
      int exitCode = UNDECIDED;
      try {
        exitCode = play(options, folder, driver, cluster, runLog);
      } catch (ClusterUnderTest.UnhealthyException unhealthy) {
        var verdict = new Verdict.Undecided(String.valueOf(unhealthy.getMessage()));
        exitCode =
            conclude(
                options.seed(),
                Map.of(RecoveryCheck.CHECKER, verdict, PROCESSES, processes(driver)));
      } finally {
        driver.logs();
        if (exitCode != FINE) {
          driver.saveData(Files.createDirectories(folder.resolve("data")));
          System.out.println("the logs and the members' data are in " + folder);
        }
      }
      return exitCode;
    }
  }

  private static int play(
      Options options, Path folder, Driver driver, ClusterUnderTest cluster, RunLog runLog)
      throws IOException, InterruptedException {
    cluster.start();
    var proxy = options.proxy();
    if (proxy != null) {
      cluster.startProxy(proxy, folder.resolve("proxy"));
    }
    runLog.say("the cluster serves");
    if (options.largeJvm()) {
      runLog.say(LargeServerJvm.verify(cluster.topology(), driver.logs()));
    }
    var bug = options.plantedBug();
    if (bug != null) {
      boolean caught = new BugHunt(bug, options.seed(), cluster, driver, runLog).hunt();
      var processes = processes(driver);
      if (!processes.passed()) {
        return conclude(options.seed(), Map.of(PROCESSES, processes));
      }
      return caught ? FINE : VIOLATED;
    }
    try (var scenario = new Scenario(options, cluster, driver, runLog)) {
      try {
        return playThrough(options, driver, cluster, runLog, scenario);
      } finally {
        scenario.writeHistory(folder.resolve("history.jsonl"));
      }
    }
  }

  private static int playThrough(
      Options options, Driver driver, ClusterUnderTest cluster, RunLog runLog, Scenario scenario)
      throws IOException, InterruptedException {
    scenario.play();
    cluster.heal();
    cluster.awaitServing();
    cluster.awaitFollowed();
    runLog.say("the cluster is well again");
    Map<String, Verdict> verdicts = new LinkedHashMap<>();
    verdicts.putAll(scenario.judge());
    if (options.outage()) {
      try (var store = cluster.storeOnlyBy(0)) {
        var check = new PartitionOutageCheck(store, driver);
        verdicts.put(PartitionOutageCheck.CHECKER, check.run(cluster.admin().image()));
      }
      cluster.heal();
      cluster.awaitServing();
      cluster.awaitFollowed();
    }
    verdicts.put(ReplicaCheck.CHECKER, ReplicaCheck.compare(cluster, driver.logs(), false));
    verdicts.put(IndexCheck.CHECKER, IndexCheck.compare(cluster, IndexCheck.LONG_TIMEOUT_SECONDS));
    verdicts.put(PROCESSES, processes(driver));
    verdicts.forEach((name, verdict) -> System.out.println(name + ": " + verdict));
    return conclude(options.seed(), verdicts);
  }

  static Verdict processes(Driver driver) throws IOException {
    var exits = driver.unexplainedExits();
    return exits.isEmpty()
        ? checkLogs(driver.logs())
        : new Verdict.Violation("unexplained exits: " + exits);
  }

  /** A log covers all starts of its process. */
  static Verdict checkLogs(Path directory) throws IOException {
    var exceptions = new ArrayList<String>();
    try (var logs = Files.newDirectoryStream(directory, "*.log")) {
      for (var log : logs) {
        LoggedExceptions.first(log, 0).ifPresent(exceptions::add);
      }
    }
    return exceptions.isEmpty()
        ? new Verdict.Pass("no unexplained exit or unexpected exception")
        : new Verdict.Violation("unexpected exceptions:\n" + String.join("\n", exceptions));
  }

  private static Path createSecurityDirectory(Path folder, Options run) throws IOException {
    var options =
        IssueOptions.DEFAULTS.withHosts(Topology.routerAddresses(routers(run), run.servers()));
    return SecurityDirectory.create(folder.resolve("security"), options, null).path();
  }

  private static int routers(Options options) {
    if (options.proxy() != null) {
      return options.servers() ? LoadBalancer.ROUTERS_MAX : ROUTERS;
    }
    // A router can get a peer's disk or settings only if it has a peer. One also writes during a
    // hidden pause.
    boolean needsPeer =
        options.faults().contains(FaultKind.HIDDEN_PAUSE)
            || (!options.servers()
                && options.mistakes().stream().anyMatch(m -> m.scope() == Scope.ROUTER));
    return options.load() == Options.Load.MINIMAL && !needsPeer ? 1 : ROUTERS;
  }

  private static Driver driver(Options options, Path folder, RunLog runLog) throws IOException {
    return switch (options.driver()) {
      case NETNS ->
          new NetnsDriver(
              options.largeJvm() ? LargeServerJvm.program() : Program.stator(),
              folder,
              options.faults(),
              runLog::say);
      case DOCKER ->
          new DockerDriver(
              Program.stator(), folder, options.faults().contains(FaultKind.SKEW), runLog::say);
    };
  }

  private static Duration electionTimeout(Options options) {
    return options.plantedBug() == PlantedBug.STALE_READ
        ? STALE_READ_ELECTION_TIMEOUT
        : options.electionTimeout();
  }

  private static List<String> storageFlags(Options options) {
    var flags =
        new ArrayList<>(List.of("--min-free-disk-bytes", Long.toString(MIN_FREE_DISK_BYTES)));
    flags.addAll(List.of("--reads", options.quorumReads() ? "quorum" : "lease"));
    var bug = options.plantedBug();
    if (bug != null && bug != PlantedBug.SKIPPED_FSYNC) {
      flags.addAll(List.of("--planted-bug", bug.flag()));
    }
    return flags;
  }

  /** The object store is a directory outside the members' disks, so no fault affects it. */
  private static List<String> withObjectStore(List<String> flags, Options options, Path folder) {
    var all = new ArrayList<>(flags);
    if (options.restores()) {
      all.add("--object-store=" + folder.resolve("object-store"));
    }
    return all;
  }

  /** Prints the worst verdict, and returns its exit code. */
  public static int conclude(long seed, Map<String, Verdict> verdicts) {
    var worst = Verdict.worst("verdicts", List.copyOf(verdicts.values()));
    var repeat = "; repeat the schedule with --seed " + seed;
    return switch (worst) {
      case Verdict.Pass pass -> {
        System.out.println("PASSED, seed " + seed);
        yield FINE;
      }
      case Verdict.Violation(var what) -> {
        System.out.println("VIOLATED: " + what + repeat);
        yield VIOLATED;
      }
      case Verdict.Undecided(var why) -> {
        System.out.println("UNDECIDED: " + why + repeat);
        yield UNDECIDED;
      }
    };
  }

  private static void delete(Path folder) throws IOException {
    try (var paths = Files.walk(folder)) {
      for (var path : paths.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    }
  }
}
