package dev.stator.client.experiment.bench;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.admin.verify.PartitionVerdict;
import dev.stator.admin.verify.Verification;
import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.burst.BurstMeter;
import dev.stator.client.experiment.bench.burst.BurstPlan;
import dev.stator.client.experiment.bench.burst.BurstResult;
import dev.stator.client.experiment.bench.burst.CapacityProbe;
import dev.stator.client.experiment.bench.check.Ledger;
import dev.stator.client.experiment.bench.driver.DriverSettings;
import dev.stator.client.experiment.bench.driver.LoadDriverPool;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Pacer;
import dev.stator.client.experiment.bench.driver.RetryPolicy;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.keys.KeyDistribution;
import dev.stator.client.experiment.bench.transact.TransactWork;
import dev.stator.client.experiment.bench.workload.OutageTimeout;
import dev.stator.client.experiment.bench.workload.Preload;
import dev.stator.client.experiment.bench.workload.RetryThrottled;
import dev.stator.client.experiment.bench.workload.VectorSearches;
import dev.stator.client.experiment.fault.Fault;
import dev.stator.client.experiment.fault.FaultSchedule;
import dev.stator.client.experiment.fault.TableFaultInjector;
import dev.stator.client.experiment.fault.TimedFaults;
import dev.stator.client.experiment.result.LoadResult;
import dev.stator.client.experiment.result.ResultRecorder;
import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.timeline.EventKind;
import dev.stator.client.experiment.timeline.JobWatcher;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.discovery.Routers;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.DoubleUnaryOperator;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * One benchmark run: starts the cluster, loads the items, warms up, measures while injecting
 * faults, reads the writes back and compares the replicas.
 */
final class BenchRun {
  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration PHASE_PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private final BenchPlan plan;
  private final Consumer<String> progress;
  private final UnaryOperator<Work> limitWork;
  private final CpuMeter cpu = new CpuMeter();
  private final GapMeter gap = new GapMeter(System.nanoTime());
  private final List<String> faultLines = new CopyOnWriteArrayList<>();
  private final TimelineRecorder recorder;

  /** Off unless a report needs them, because they make the responses larger. */
  private final boolean measuresUnits;

  BenchRun(BenchPlan plan, Consumer<String> progress, EarlyStop stop) {
    this(plan, progress, stop::limit);
    stop.whenRequested(() -> gap.stopAt(System.nanoTime()));
  }

  /** {@code limitWork} lets a test end the measured phase by operation count instead of by time. */
  BenchRun(BenchPlan plan, Consumer<String> progress, UnaryOperator<Work> limitWork) {
    this(plan, progress, limitWork, new TimelineRecorder(), plan.writesReport());
  }

  BenchRun(
      BenchPlan plan,
      Consumer<String> progress,
      UnaryOperator<Work> limitWork,
      TimelineRecorder recorder,
      boolean measuresUnits) {
    this.measuresUnits = measuresUnits;
    this.recorder = recorder;
    this.limitWork = limitWork;
    this.plan = plan;
    this.progress = progress;
  }

  BenchReport execute() throws InterruptedException {
    plan.target().serverPids().forEach(cpu::add);
    var routers = plan.target().routers();
    if (routers != null) {
      try (var admin = plan.writesReport() ? adminOf(routers) : null) {
        return onTable(routers, null, admin);
      }
    }
    progress.accept("starting a temporary cluster");
    var spec =
        ClusterSpec.standard(plan.cluster().controlPlaneMembers(), plan.cluster().folder())
            .withSettings(plan.startupSettings());
    try (var cluster =
        ThrowawayCluster.start(
            plan.cluster().secure() ? spec.withSecurity(SecurityChoice.GENERATED) : spec,
            progress)) {
      // Reject an unknown process name before the run instead of after it.
      plan.cluster().faults().stream()
          .filter(Fault::namesProcess)
          .map(Fault::target)
          .forEach(cluster::process);
      cpu.addAll(cluster);
      var report = onTable(cluster.routers(), cluster, cluster.admin());
      if (!report.passed()) {
        cluster.keepFolder();
        progress.accept("data and logs are kept in " + cluster.folder());
      }
      return report;
    }
  }

  private @Nullable AdminClient adminOf(Routers routers) {
    try {
      return routers.connectAdmin();
    } catch (CommandFailure e) {
      progress.accept(
          "warning: the endpoint names no Stator control plane, so the report shows no splits or moves");
      return null;
    }
  }

  private BenchReport onTable(
      Routers routers, @Nullable ThrowawayCluster cluster, @Nullable AdminClient admin)
      throws InterruptedException {
    String given = plan.table().name();
    String name = given != null ? given : "bench-" + Long.toHexString(System.currentTimeMillis());
    try (var table =
            BenchTable.open(routers, name, plan, given == null && cluster == null, progress);
        var jobs = admin == null ? null : watchJobs(admin)) {
      var workload = prepare(routers, table.name());
      var injector =
          cluster == null ? null : new TableFaultInjector(cluster, table.name(), this::faultLine);
      var measurement =
          measure(
              routers, table.name(), workload, new TimedFaults(plan.cluster().faults(), injector));
      var ledger = workload.ledger();
      if (ledger != null) {
        readBack(routers, table.name(), ledger);
      }
      List<PartitionVerdict> verdicts = List.of();
      if (injector != null && admin != null && !plan.cluster().faults().isEmpty()) {
        progress.accept("restarting stopped processes and comparing replicas");
        injector.restartAll();
        verdicts = new Verification(admin, VERIFY_TIMEOUT).run();
      }
      if (jobs != null && !jobs.poll()) {
        progress.accept(
            "warning: the control plane does not respond, so splits or moves may be missing");
      }
      return report(measurement, ledger, verdicts);
    }
  }

  /** Creates the workload, and loads the items that it needs. */
  Workload prepare(Routers routers, String table) throws InterruptedException {
    var settings = settings(routers, table, plan.traffic().consistentReads());
    if (!plan.workload().usesKeys()) {
      preload(settings);
      return Workload.withoutKeys(plan, routers, table);
    }
    var workload = Workload.of(plan, settings, recorder::elapsedNanos);
    preload(settings);
    return workload;
  }

  void readBack(Routers routers, String table, Ledger ledger) throws InterruptedException {
    progress.accept("reading back acknowledged writes");
    phase(
        settings(routers, table, true), new RetryThrottled(ledger.readBack(), plan.connections()));
  }

  long longestGapMillis() {
    return gap.longestMillis();
  }

  private @Nullable JobWatcher watchJobs(AdminClient admin) {
    var watcher = new JobWatcher(admin::jobs, recorder, progress);
    try {
      watcher.start();
      return watcher;
    } catch (AdminException e) {
      watcher.close();
      progress.accept(
          "warning: the control plane does not respond, so the report shows no splits or moves");
      return null;
    }
  }

  private DriverSettings settings(Routers routers, String table, boolean consistentReads) {
    return new DriverSettings(
        routers,
        plan.template(routers.first().toString(), table, consistentReads, measuresUnits),
        RetryPolicy.SDK,
        /* expectsThrottling= */ true,
        plan.timing().attemptTimeout(),
        DRAIN_TIMEOUT,
        null);
  }

  private void preload(DriverSettings settings) throws InterruptedException {
    boolean onlyPuts =
        plan.workload().only(Op.PUT)
            || plan.workload().only(Op.BATCH_PUT)
            || plan.workload().only(Op.TRANSACT);
    if (plan.table().loaded()
        || plan.workload().has(Op.DELETE)
        || plan.traffic().insertOnly()
        || (!plan.check() && onlyPuts)) {
      return;
    }
    progress.accept("loading " + Figures.count(plan.table().keys()) + " items");
    LongFunction<String> requests =
        plan.workload().has(Op.SEARCH_VECTORS)
            ? key -> VectorSearches.putRequest(settings.template().table(), key)
            : null;
    var work = new RetryThrottled(new Preload(plan.table().keys(), requests), plan.connections());
    var crew = phase(settings, work);
    if (crew.errors() > 0) {
      throw new CommandFailure(
          "Could not load the initial items: " + crew.firstErrors() + ".",
          "Check the endpoint, and try again.");
    }
    if (work.gaveUp()) {
      throw new CommandFailure(
          "Could not load the initial items, because the table stays throttled.",
          "Raise its capacity, or reduce --conns.");
    }
  }

  /** Runs the work to completion without measuring it. */
  private LoadDriverPool phase(DriverSettings settings, Work work) throws InterruptedException {
    var limited = new OutageTimeout(work, System::nanoTime);
    var crew =
        LoadDriverPool.start(settings, limited, plan.unmeasuredCrew(), now -> {}, Long.MAX_VALUE);
    long items = 0;
    while (!crew.await(PHASE_PROGRESS_INTERVAL)) {
      items += crew.takeLatencies().getTotalCount();
      progress.accept(
          "  " + Figures.count(items) + " items" + Ticker.throttledNote(crew.throttledRequests()));
    }
    return crew;
  }

  /** The results of the measured phase. */
  record Measurement(
      LoadDriverPool crew,
      double seconds,
      Histogram latencies,
      long scannedItems,
      BenchReport.@Nullable Transactions transactions,
      CpuMeter.Usage usage,
      @Nullable BurstResult burst,
      LoadResult result,
      RunInfo info) {}

  Measurement measure(Routers routers, String table, Workload workload, FaultSchedule faults)
      throws InterruptedException {
    var settings =
        settings(routers, table, plan.traffic().consistentReads())
            .withDaxEndpoints(plan.target().daxEndpoints());
    var work =
        limitWork.apply(
            workload.isFinite()
                ? new OutageTimeout(workload.work(), System::nanoTime)
                : workload.work());
    var burst = plan.burst();
    ResultRecorder.loadClasses();
    if (burst == null) {
      long begin = System.nanoTime();
      var pacer = plan.traffic().rate() > 0 ? new Pacer(begin, plan.traffic().rate()) : null;
      var paced = settings.with(plan.traffic().retries(), plan.expectsThrottling(), pacer);
      return measure(paced, work, workload, faults, begin + plan.timing().warmUp().toNanos());
    }
    var probeRetries = RetryPolicy.SDK.withNumberedAttempts(true);
    double capacity =
        new CapacityProbe(settings.with(probeRetries, true, null), work, plan.crew(), progress)
            .capacity(burst, plan.timing().warmUp());
    try (var connections = settings.connections()) {
      connections.open(settings, plan.crew().workers(), progress);
      long begin = System.nanoTime();
      var meter = new BurstMeter(work, burst, capacity, begin, plan.timing().attemptTimeout());
      var scheduled =
          settings
              .with(plan.traffic().retries(), plan.expectsThrottling(), null)
              .withArrivals(meter.newArrivals());
      return measure(scheduled, meter, workload, faults, begin);
    }
  }

  private Measurement measure(
      DriverSettings settings, Work work, Workload workload, FaultSchedule faults, long measureFrom)
      throws InterruptedException {
    long stopAt =
        workload.isFinite() ? Long.MAX_VALUE : measureFrom + plan.timing().duration().toNanos();
    recorder.setOrigin(measureFrom);
    markHotSpotMoves(measureFrom);
    gap.restart(System.nanoTime());
    gap.stopAt(stopAt);
    var recorded = new RecordedWork(work, plan, settings.template(), measureFrom);
    var crew = LoadDriverPool.start(settings, recorded, plan.crew(), gap::acknowledged, stopAt);
    var ticker = new Ticker(crew, recorder, progress);
    if (plan.burst() == null) {
      ticker.until(measureFrom, "warm-up");
    }

    gap.restart(measureFrom);
    cpu.start();
    long scannedBefore = workload.scannedItems();
    long conflictsBefore = workload.conflicts();
    long measuredFrom = System.nanoTime();
    faults.start(measureFrom);
    var latencies = follow(ticker, measureFrom, stopAt);
    double seconds = (System.nanoTime() - measuredFrom) / 1e9;
    // The schedule began at measureFrom, also if this thread was late.
    double scheduledSeconds = (Math.min(System.nanoTime(), stopAt) - measureFrom) / 1e9;
    var usage = cpu.stop();
    long scanned = workload.scannedItems() - scannedBefore;
    var transactions =
        workload.generator() instanceof TransactWork transact
            ? new BenchReport.Transactions(
                transact.partitionsPerTransaction(), transact.conflicts() - conflictsBefore)
            : null;

    faults.finish();
    crew.await();
    gap.end(System.nanoTime());
    var burst =
        work instanceof BurstMeter meter
            ? meter.result(crew.timeouts(), crew.serverErrors())
            : null;
    var result =
        recorded.finish(scheduledSeconds, burst != null ? burst::offeredUntil : schedule(workload));
    var info = RunInfo.of(title(), recorder.elapsedNanos() / 1e9, 1, plan.describe());
    return new Measurement(
        crew, seconds, latencies, scanned, transactions, usage, burst, result, info);
  }

  private String title() {
    String table = plan.table().name();
    return "stator bench " + plan.workloadName() + (table == null ? "" : " on " + table);
  }

  /** A finite workload runs until it has sent everything, so it leaves nothing unsent. */
  private @Nullable DoubleUnaryOperator schedule(Workload workload) {
    double rate = plan.traffic().rate();
    double duration = workload.isFinite() ? 0 : plan.timing().duration().toMillis() / 1e3;
    return rate > 0 ? seconds -> rate * Math.min(seconds, duration) : null;
  }

  /** Reports progress until the measurement ends, and returns its latencies. */
  private Histogram follow(Ticker ticker, long measureFrom, long stopAt)
      throws InterruptedException {
    var latencies = LoadDriverPool.newHistogram();
    var burst = plan.burst();
    if (burst != null) {
      latencies.add(
          ticker.until(measureFrom + TimeUnit.SECONDS.toNanos(BurstPlan.START_SECOND), ""));
      progress.accept("the burst begins");
      latencies.add(
          ticker.until(measureFrom + TimeUnit.SECONDS.toNanos(burst.endSecond()), "burst"));
    }
    latencies.add(ticker.until(stopAt, ""));
    return latencies;
  }

  private void markHotSpotMoves(long measureFrom) {
    if (plan.traffic().distribution().kind() == KeyDistribution.Kind.MOVING) {
      long period = plan.traffic().distribution().hotPeriod().toNanos();
      for (long at = period; at < plan.timing().duration().toNanos(); at += period) {
        recorder.event(
            measureFrom + at, EventKind.HOT_SPOT, "the hot spot moves to another key range");
      }
    }
  }

  private BenchReport report(
      Measurement measured, @Nullable Ledger ledger, List<PartitionVerdict> verdicts) {
    var crew = measured.crew();
    return new BenchReport(
        plan,
        measured.seconds(),
        measured.latencies(),
        measured.scannedItems(),
        measured.transactions(),
        measured.burst(),
        measured.usage(),
        crew.errors(),
        crew.firstErrors(),
        crew.retries(),
        crew.throttledRequests(),
        crew.throttledOperations(),
        ledger == null ? -1 : ledger.acknowledged(),
        ledger == null ? null : ledger.findings(),
        gap.longestMillis(),
        gap.longestBeganSeconds(),
        List.copyOf(faultLines),
        verdicts.stream().map(PartitionVerdict::line).toList(),
        verdicts.stream().allMatch(PartitionVerdict::equal),
        recorder.timeline(),
        measured.result(),
        measured.info());
  }

  private void faultLine(String line) {
    if (line.startsWith("kill ")) {
      recorder.event(System.nanoTime(), EventKind.FAULT, line);
    }
    faultLines.add(line);
    progress.accept(line);
  }
}
