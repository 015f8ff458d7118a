package dev.stator.chaos;

import dev.stator.chaos.balancer.AggressiveBalancer;
import dev.stator.chaos.balancer.BalancerCheck;
import dev.stator.chaos.check.History;
import dev.stator.chaos.check.HistoryWriter;
import dev.stator.chaos.check.StreamChecker.Shard;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.Driver;
import dev.stator.chaos.fault.FaultKind;
import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.chaos.fault.mistake.MistakeRunner;
import dev.stator.chaos.fault.schedule.Fault;
import dev.stator.chaos.fault.schedule.FaultSchedule;
import dev.stator.chaos.handshake.HandshakeCheck;
import dev.stator.chaos.workload.Answer;
import dev.stator.chaos.workload.CounterWorkload;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.chaos.workload.HiddenPauseCheck;
import dev.stator.chaos.workload.IndexWorkload;
import dev.stator.chaos.workload.RegisterWorkload;
import dev.stator.chaos.workload.ScanWorkload;
import dev.stator.chaos.workload.SetWorkload;
import dev.stator.chaos.workload.StreamWorkload;
import dev.stator.chaos.workload.Workload;
import dev.stator.chaos.workload.cache.CacheWorkload;
import dev.stator.chaos.workload.transaction.SdkWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * The main phase of a run without planted bugs: clients work while random faults are injected and
 * partition jobs run.
 */
final class Scenario implements AutoCloseable {
  private static final int CLIENTS_PER_WORKLOAD = 4;
  private static final int CLIENTS_PER_TRANSACTION_WORKLOAD = 3;
  private static final Duration COVERAGE_TIMEOUT = Duration.ofMinutes(3);
  private static final int REGISTERS = 4;
  private static final int CALLS_PER_REGISTER = 400;
  private static final int UNKNOWN_PER_REGISTER = 6;

  private final Options options;
  private final ClusterUnderTest cluster;
  private final Driver driver;
  private final RunLog runLog;
  private final Reshaper reshaper;
  private final KeyRotation keys;
  private final HiddenPauseCheck hiddenPauses;
  private final @Nullable RestoreCheck restores;
  private final @Nullable CacheCheck cache;
  private final @Nullable VectorCheck vectors;
  private @Nullable TriggerReceiver receiver;
  private @Nullable BalancerCheck balancerCheck;
  private @Nullable RecoveryCheck recovery;
  private @Nullable HandshakeCheck handshakes;
  private @Nullable MistakeRunner mistakes;
  private final long startNanos = History.now();
  private final SetWorkload set = new SetWorkload();
  private final List<Part<?>> parts;

  Scenario(Options options, ClusterUnderTest cluster, Driver driver, RunLog runLog) {
    this.options = options;
    this.cluster = cluster;
    this.driver = driver;
    this.runLog = runLog;
    this.parts =
        Stream.concat(
                Stream.<Part<?>>of(
                    Part.ofNumbers(
                        new RegisterWorkload(REGISTERS, CALLS_PER_REGISTER, UNKNOWN_PER_REGISTER)),
                    Part.ofNumbers(set),
                    Part.ofNumbers(new CounterWorkload()),
                    new Part<>(new ScanWorkload(), DynamoStore::entries),
                    new Part<>(new IndexWorkload(), DynamoStore::indexed),
                    new Part<>(new StreamWorkload(), DynamoStore::streamed)),
                SdkWorkload.all().stream()
                    .<Part<?>>map(workload -> new Part<DynamoStore>(workload, store -> store)))
            .filter(part -> runs(options, part.workload()))
            .toList();
    this.keys = new KeyRotation(cluster, options.seed());
    this.hiddenPauses =
        new HiddenPauseCheck(cluster.topology().routerNames(), cluster::storeOnlyBy);
    this.restores = options.restores() ? new RestoreCheck(cluster, options, runLog) : null;
    boolean splits = options.reshapings().contains(Reshaping.SPLIT);
    this.cache =
        options.cache() ? new CacheCheck(cluster, new CacheWorkload(), splits, runLog) : null;
    this.vectors =
        options.vectors() ? new VectorCheck(cluster, options.reshapings(), runLog) : null;
    this.reshaper = new Reshaper(cluster.admin(), options.reshapings(), options.seed(), runLog);
  }

  /**
   * Behind a proxy, every load has the counters, because they show a retry that is applied twice.
   */
  private static boolean runs(Options options, Workload<?> workload) {
    return options.load().includes(workload.name())
        || (options.proxy() != null && workload instanceof CounterWorkload);
  }

  void play() throws IOException, InterruptedException {
    var topology = cluster.topology();
    if (options.load().includes("stream")) {
      addTrigger();
    }
    // A misconfigured process repeats its handshakes until the mistake is undone.
    if (options.secure() && options.mistakes().isEmpty()) {
      handshakes =
          new HandshakeCheck(topology, driver, options.faults().contains(FaultKind.CLOCK_JUMP));
      handshakes.start();
    }
    var schedule =
        options.powerCuts() > 0
            ? FaultSchedule.powerCuts(options.seed(), options.powerCuts(), topology)
            : FaultSchedule.draw(
                options.seed(),
                options.duration(),
                possible(options.faults()),
                options.overlap(),
                topology,
                options.balancer());
    try (var first = cluster.store(0);
        var second = cluster.store(1);
        var clients = new ClientThreads(options.seed(), options.load().pauseMillisMax());
        var balancer = new AggressiveBalancer(cluster.admin(), runLog::say);
        keys;
        reshaper) {
      if (vectors != null) {
        vectors.start(clients);
      }
      if (restores != null) {
        restores.start(clients, first, second);
      }
      if (cache != null) {
        cache.start(clients);
      }
      for (var part : parts) {
        clients.add(
            part.workload() instanceof SdkWorkload
                ? CLIENTS_PER_TRANSACTION_WORKLOAD
                : CLIENTS_PER_WORKLOAD,
            (client, random) -> part.call(client % 2 == 0 ? first : second, client, random));
      }
      reshaper.start();
      if (options.secure()) {
        keys.start();
      }
      if (options.balancer()) {
        balancer.start();
      }
      recovery =
          new RecoveryCheck(
              cluster,
              driver,
              runLog,
              hiddenPauses,
              client -> set.add(client % 2 == 0 ? first : second, client),
              this::faultEnded);
      if (!options.mistakes().isEmpty()) {
        mistakes = new MistakeRunner((NetnsDriver) driver, topology, recovery);
        mistakes.run(options.mistakes());
      }
      schedule.run(driver, topology, recovery);
      if (options.balancer()) {
        balancerCheck = new BalancerCheck(cluster.excludeLostNode());
      }
      if (schedule.rounds().isEmpty() && mistakes == null) {
        Thread.sleep(options.duration());
      }
      clients.useFullRate();
      awaitCoverage();
      if (restores != null) {
        restores.stop();
      }
      reshaper.stop();
      clients.stop();
    }
    if (!options.secure()) {
      reportProtocols();
    }
  }

  private void faultEnded(Fault fault, Instant start) {
    if (restores != null) {
      restores.faultEnded(fault, start);
    }
    if (vectors != null) {
      vectors.awaitSearches();
    }
  }

  private void reportProtocols() {
    try {
      runLog.say("transactions since the routers last started: " + cluster.transactionCommits());
    } catch (IOException e) {
      runLog.say("the routers' metrics cannot be read: " + e);
    }
  }

  /** Lets clients and jobs continue on a slow machine until there is enough work for a verdict. */
  private void awaitCoverage() {
    var missing = missingCoverage();
    if (missing.isEmpty()) {
      return;
    }
    runLog.say("the faults have ended; waiting for more work in " + missing);
    try {
      ClusterUnderTest.await(
          "enough calls and completed jobs", COVERAGE_TIMEOUT, () -> missingCoverage().isEmpty());
    } catch (ClusterUnderTest.UnhealthyException timedOut) {
      // The checkers still run: they report either a violation or the missing coverage.
      runLog.say(timedOut.getMessage() + " in " + missingCoverage());
    }
  }

  /** Returns the checks and workloads that have too little work for a verdict. */
  private List<String> missingCoverage() {
    var missing = new ArrayList<String>();
    if (!reshaper.hasCoverage()) {
      missing.add(Reshaper.CHECKER);
    }
    if (restores != null && !restores.hasCoverage()) {
      missing.add(RestoreCheck.CHECKER);
    }
    if (cache != null && !cache.hasCoverage()) {
      missing.add(cache.summary());
    }
    if (vectors != null && !vectors.hasCoverage()) {
      missing.add(vectors.summary());
    }
    if (balancerCheck != null && !balancerCheck.hasCoverage(reshaper.jobs())) {
      missing.add(BalancerCheck.CHECKER);
    }
    for (var part : parts) {
      var workload = part.workload();
      if (!workload.hasCoverage()) {
        missing.add(workload.name() + ": " + workload.tally());
      }
    }
    return missing;
  }

  /** From its beginning the table's stream is delivered to this process. */
  private void addTrigger() throws IOException {
    var home = driver.home();
    if (home == null) {
      runLog.say("SKIPPED trigger: nobody could deliver here");
      return;
    }
    receiver = new TriggerReceiver(home, options.seed());
    var added =
        cluster.administer(
            List.of("trigger", "add", ClusterUnderTest.STREAMED, "--http", receiver.url()));
    if (added.exitCode() != 0) {
      throw new IllegalStateException("the trigger was not added: " + added.output());
    }
  }

  private Set<FaultKind> possible(Set<FaultKind> asked) {
    var kinds = EnumSet.noneOf(FaultKind.class);
    for (var kind : asked) {
      var unable = driver.unable(kind);
      if (unable.isEmpty()) {
        kinds.add(kind);
      } else {
        runLog.say("SKIPPED fault " + kind + ": " + unable);
      }
    }
    return kinds;
  }

  /** The verdict of each workload and on the jobs, by its name, in a healthy cluster. */
  Map<String, Verdict> judge() throws InterruptedException {
    var verdicts = new LinkedHashMap<String, Verdict>();
    if (recovery != null) {
      verdicts.put(RecoveryCheck.CHECKER, recovery.judge());
    }
    if (handshakes != null) {
      verdicts.put(HandshakeCheck.CHECKER, judge(handshakes));
    }
    if (options.faults().contains(FaultKind.HIDDEN_PAUSE)) {
      verdicts.put(HiddenPauseCheck.CHECKER, hiddenPauses.judge());
    }
    if (mistakes != null) {
      verdicts.put(MistakeRunner.CHECKER, mistakes.judge());
    }
    if (balancerCheck != null) {
      AggressiveBalancer.pause(cluster.admin());
    }
    if (restores != null) {
      verdicts.put(RestoreCheck.CHECKER, restores.judge());
    }
    if (cache != null) {
      verdicts.put(CacheCheck.CHECKER, cache.judge());
    }
    if (vectors != null) {
      verdicts.put(VectorCheck.CHECKER, vectors.judge());
    }
    verdicts.put(Reshaper.CHECKER, reshaper.judge());
    if (balancerCheck != null) {
      verdicts.put(
          BalancerCheck.CHECKER, balancerCheck.judge(cluster.admin().image(), reshaper.jobs()));
    }
    // A lost node keeps old versions alive until it is removed.
    if (options.secure() && !options.balancer()) {
      verdicts.put(KeyRotation.CHECKER, keys.judge());
    }
    verdicts.put(PlacementCheck.CHECKER, PlacementCheck.judge(cluster));
    try (var store = cluster.store(0)) {
      for (var part : parts) {
        var workload = part.workload();
        runLog.say(workload.name() + ": " + workload.tally());
        verdicts.put(workload.name(), part.judge(store));
        if (!workload.hasCoverage()) {
          verdicts.put(
              workload.name() + " load", new Verdict.Undecided("too few calls to prove anything"));
        }
      }
      verdicts.put("counts", counts(store));
      if (receiver != null) {
        verdicts.put(TriggerReceiver.CHECKER, delivered(store, receiver));
      }
    }
    return verdicts;
  }

  private Verdict judge(HandshakeCheck check) {
    for (String member : cluster.topology().names()) {
      ClusterUnderTest.await(
          "the metrics of " + member, COVERAGE_TIMEOUT, () -> check.read(member));
    }
    check.close();
    return check.judge();
  }

  void writeHistory(Path file) throws IOException {
    try (var out = new HistoryWriter(file, startNanos)) {
      for (var part : parts) {
        part.workload().export(out);
      }
    }
  }

  private static Verdict delivered(DynamoStore store, TriggerReceiver receiver) {
    return switch (store.streamed().stream()) {
      case Answer.Failed<List<Shard>> failed ->
          new Verdict.Undecided("the stream could not be read: " + failed.why());
      case Answer.Known<List<Shard>>(var shards) -> receiver.judge(shards);
    };
  }

  private static Verdict counts(DynamoStore store) {
    try {
      var wrong = store.miscounted();
      return wrong.isEmpty()
          ? new Verdict.Pass("every table has as many items as it says")
          : new Verdict.Violation(String.join("; ", wrong));
    } catch (SdkException failed) {
      return new Verdict.Undecided("the tables could not be counted: " + failed.getMessage());
    }
  }

  @Override
  public void close() {
    if (handshakes != null) {
      handshakes.close();
    }
    if (restores != null) {
      restores.close();
    }
    if (cache != null) {
      cache.close();
    }
    if (receiver != null) {
      receiver.close();
    }
  }
}
