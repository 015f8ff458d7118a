package dev.stator.chaos.sim;

import dev.stator.chaos.sim.node.Defect;
import dev.stator.chaos.sim.node.SimulatedDisk;
import dev.stator.model.version.ClusterVersion;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;

/** The simulator's command line: runs many seeds, or replays one. */
public final class SimulatorRun {
  private static final String USAGE =
      """
      usage: ./build sim [--minutes N | --seeds N] [--seed S] [--defect NAME] [--threads N] [--semantics V]
      Runs storage nodes and the control plane in simulated time, with faults, splits, merges and moves.
      Even seeds also have secondary indexes and TTL.
        --minutes N    run new seeds for N minutes (default 1)
        --seeds N      run N seeds
        --seed S       first seed; without --minutes or --seeds, run only this seed and print its log
        --threads N    seeds to run in parallel, each in its own JVM (default: number of cores)
        --semantics V  cluster version (default: chosen by the seed)
        --defect NAME  enable a bug that the checks must find: RETRY_TWICE, ONE_REPLICA_DIFFERS,
                       ACKNOWLEDGED_DROPPED, STALE_LEADER, CHILD_STARTS_EMPTY,
                       MOVED_KEY_WRITTEN, CHILD_RESURRECTED, OUTCOMES_LOST_AT_SPLIT,
                       FROZEN_WRITTEN, OUTCOMES_LOST_AT_MERGE, LATE_INDEX_ROWS_TAKEN,
                       BACKFILL_OVERWRITES, INDEX_CHANGES_LOST_AT_SPLIT, LOCAL_INDEX_ROW_LEFT,
                       RENEWED_ITEM_EXPIRED or RECORD_DOUBLED_AT_SPLIT
      """;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

  /** The distance between the first seeds of the workers of a timed run. */
  private static final long SEEDS_PER_WORKER = 100_000_000;

  private final SimulatedDisk disk;
  private final Options options;
  private final Map<String, Long> counts = new TreeMap<>();
  private final long begunNanos = System.nanoTime();

  private record Options(
      long firstSeed, long seeds, long minutes, Defect defect, int threads, OptionalInt semantics) {
    static Options read(String[] arguments) {
      long first = new Random().nextInt(1_000_000_000);
      long seeds = 0;
      long minutes = 0;
      boolean seedGiven = false;
      var defect = Defect.NONE;
      int threads = Runtime.getRuntime().availableProcessors();
      var semantics = OptionalInt.empty();
      for (int i = 0; i < arguments.length; i += 2) {
        if (i + 1 == arguments.length) {
          throw new IllegalArgumentException(arguments[i] + " needs a value");
        }
        var value = arguments[i + 1];
        switch (arguments[i]) {
          case "--seed" -> {
            first = Long.parseLong(value);
            seedGiven = true;
          }
          case "--seeds" -> seeds = Long.parseLong(value);
          case "--minutes" -> minutes = Long.parseLong(value);
          case "--threads" -> threads = Integer.parseInt(value);
          case "--semantics" -> semantics = OptionalInt.of(parseVersion(value));
          case "--defect" -> defect = Defect.valueOf(value.toUpperCase(Locale.ROOT));
          default -> throw new IllegalArgumentException("unknown option " + arguments[i]);
        }
      }
      if (seeds == 0 && minutes == 0) {
        seeds = seedGiven ? 1 : 0;
        minutes = seedGiven ? 0 : 1;
      }
      return new Options(first, seeds, minutes, defect, threads, semantics);
    }

    private static int parseVersion(String value) {
      int version = Integer.parseInt(value);
      if (version < ClusterVersion.OLDEST || version > ClusterVersion.LATEST) {
        throw new IllegalArgumentException(
            "--semantics must be from " + ClusterVersion.OLDEST + " to " + ClusterVersion.LATEST);
      }
      return version;
    }

    boolean wants(long ran, long elapsedNanos) {
      return seeds > 0 ? ran < seeds : elapsedNanos < minutes * 60_000_000_000L;
    }
  }

  private SimulatorRun(SimulatedDisk disk, Options options) {
    this.disk = disk;
    this.options = options;
  }

  public static void main(String[] arguments) throws Exception {
    Options options;
    if (arguments.length == 1 && arguments[0].endsWith("-help")) {
      System.out.print(USAGE);
      return;
    }
    try {
      options = Options.read(arguments);
    } catch (IllegalArgumentException problem) {
      System.err.println(problem.getMessage());
      System.err.print(USAGE);
      System.exit(2);
      return;
    }
    if (options.threads > 1 && options.seeds != 1) {
      System.exit(runWorkers(options, arguments));
    }
    int status;
    try (var disk = SimulatedDisk.open()) {
      Runtime.getRuntime().addShutdownHook(new Thread(disk::deleteFiles));
      status = new SimulatorRun(disk, options).run();
    }
    System.exit(status);
  }

  /** Trials in one JVM would compete for monitors, which would change their schedules. */
  private static int runWorkers(Options options, String[] arguments)
      throws IOException, InterruptedException {
    var exits = new LinkedBlockingQueue<Process>();
    long share =
        options.seeds > 0 ? Math.ceilDiv(options.seeds, options.threads) : SEEDS_PER_WORKER;
    long workers = options.seeds > 0 ? Math.ceilDiv(options.seeds, share) : options.threads;
    for (int i = 0; i < workers; i++) {
      var command = command(arguments);
      long seeds = Math.clamp(options.seeds - i * share, 0, share);
      command.addAll(List.of("--threads", "1", "--minutes", Long.toString(options.minutes)));
      command.addAll(List.of("--seed", Long.toString(options.firstSeed + i * share)));
      command.addAll(List.of("--seeds", Long.toString(seeds)));
      var worker = new ProcessBuilder(command).inheritIO().start();
      Runtime.getRuntime().addShutdownHook(new Thread(worker::destroy));
      var _ = worker.onExit().thenAccept(exits::add);
    }
    int withoutViolation = options.defect == Defect.NONE ? 0 : 1;
    int status = withoutViolation;
    for (int i = 0; i < workers && status == withoutViolation; i++) {
      status = exits.take().exitValue();
    }
    return status;
  }

  /** Returns the command that runs the simulator in a JVM like this one. */
  static List<String> command(String... arguments) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(SimulatorRun.class.getName());
    command.addAll(List.of(arguments));
    return command;
  }

  private int run() throws IOException {
    var poll = Poll.of(Poll.NO_TIMEOUT, Duration.ZERO);
    boolean passed = true;
    long ran = 0;
    while (passed && options.wants(ran, System.nanoTime() - begunNanos)) {
      passed = passes(options.firstSeed + ran++);
      if (poll.isReportDue(PROGRESS_INTERVAL)) {
        printProgress(ran);
      }
    }
    printProgress(ran);
    if (options.defect != Defect.NONE) {
      System.out.println(options.defect + (passed ? " WAS NOT FOUND" : " was found"));
    }
    return passed == (options.defect == Defect.NONE) ? 0 : 1;
  }

  private boolean passes(long seed) throws IOException {
    int version = options.semantics.orElse(Trial.defaultSemanticsVersion(seed));
    var trial = new Trial(seed, disk, options.defect, version);
    if (options.seeds == 1) {
      trial.printLog();
    }
    var violation = trial.run();
    trial.counts().forEach((kind, count) -> counts.merge(kind, count, Long::sum));
    if (violation != null) {
      var defect = options.defect == Defect.NONE ? "" : " --defect " + options.defect;
      System.out.printf(
          "seed %d FAILED: %s%n  again: ./build sim --seed %d --semantics %d%s%n",
          seed, violation, seed, version, defect);
    } else if (options.seeds == 1) {
      System.out.printf("seed %d: no violation, fingerprint %x%n", seed, trial.fingerprint());
    }
    return violation == null;
  }

  private void printProgress(long ran) {
    long seconds = Duration.ofNanos(System.nanoTime() - begunNanos).toSeconds();
    System.out.printf("%d seeds from %d in %d s: %s%n", ran, options.firstSeed, seconds, counts);
  }
}
