package dev.stator.client.experiment.run;

import dev.stator.client.HostPort;
import dev.stator.client.experiment.application.Application;
import dev.stator.client.experiment.bench.BenchWorkload;
import dev.stator.client.experiment.bench.LoadMeasurement;
import dev.stator.client.experiment.plan.Experiment;
import dev.stator.client.experiment.plan.Experiment.Load;
import dev.stator.client.experiment.result.Check;
import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.tables.InitReader;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.client.experiment.traffic.TrafficLog;
import dev.stator.client.experiment.workload.run.CreatedTables;
import dev.stator.client.experiment.workload.run.WorkloadRun;
import dev.stator.client.support.discovery.Routers;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of an experiment: starts the servers, runs the load and the timeline, ends the faults,
 * and checks the results. Closing it, or the exit of this process, stops everything that it
 * started.
 */
public final class ExperimentRun implements AutoCloseable {
  private final Experiment experiment;
  private final Consumer<String> progress;
  private final TimelineRecorder recorder = new TimelineRecorder();
  private final TemporaryDeployment deployment;
  private final TimelineRunner timeline;
  private final TrafficLog traffic;
  private final List<Check> checks = new ArrayList<>();
  private final List<String> details = new ArrayList<>();
  private @Nullable WorkloadRun patterns;

  /**
   * @param progress receives lines from several threads
   */
  public ExperimentRun(Experiment experiment, Consumer<String> progress) {
    this(experiment, null, progress);
  }

  /**
   * @param logs receives the servers' logs, also if they do not start; null for no copies
   */
  ExperimentRun(Experiment experiment, @Nullable Path logs, Consumer<String> progress) {
    this.experiment = experiment;
    this.traffic = new TrafficLog(experiment.expected().allowedErrors());
    this.progress = progress;
    this.deployment = new TemporaryDeployment(experiment.cluster(), logs, recorder, progress);
    this.timeline =
        new TimelineRunner(
            experiment.timeline(),
            new StepActions(deployment, progress)::perform,
            traffic,
            recorder,
            progress);
  }

  /** Starts the servers and creates the tables. Returns the routers of the first region. */
  public Routers prepare() throws IOException, InterruptedException {
    var tables = readTables(experiment, progress);
    deployment.start(clusterSettings());
    var routers = deployment.regions().getFirst().routers();
    var created = new CreatedTables(routers, progress);
    for (var each : tables) {
      each.creator().create(routers, /* mayThrottle= */ true, created::add);
    }
    if (experiment.load() instanceof Load.Bench(var workload)) {
      workload.createTable(routers);
    } else if (experiment.load() instanceof Load.Patterns(var plan)) {
      patterns = WorkloadRun.check(plan, routers, WorkloadRun.Generator.DEFAULT, progress);
      patterns.loadData(created);
    }
    new Tables(deployment.regions(), progress).replicateAll();
    return routers;
  }

  /** Reads the tables of the cluster and of a workload file, and checks its requests. */
  static List<InitReader.InitialTables> readTables(Experiment experiment, Consumer<String> notes)
      throws InterruptedException {
    var ofCluster = InitReader.of(experiment.cluster().initSource(), notes);
    if (!(experiment.load() instanceof Load.Patterns(var plan))) {
      return List.of(ofCluster);
    }
    plan.notes().forEach(notes);
    var ofWorkload = InitReader.of(plan.tables(), notes);
    var schemas = new HashMap<>(ofWorkload.schemas());
    schemas.putAll(ofCluster.schemas());
    plan.checkAgainstOnly(schemas);
    return List.of(ofCluster, ofWorkload);
  }

  private Map<String, String> clusterSettings() {
    return switch (experiment.load()) {
      case Load.Bench(var workload) -> workload.clusterSettings();
      case Load.Patterns(var plan) -> plan.clusterSettings(experiment.cluster().settings());
      case Load.Program _ -> experiment.cluster().settings();
    };
  }

  /** Runs the experiment, after {@link #prepare}. */
  public ExperimentReport execute() throws IOException, InterruptedException {
    var last = new FinalChecks(deployment, experiment.expected(), progress);
    var measurement =
        switch (experiment.load()) {
          case Load.Bench(var workload) -> runWorkload(workload, last);
          case Load.Patterns _ -> runPatterns(last);
          case Load.Program(String script) -> runCommand(script, last);
        };
    last.countItems();
    last.runCommand(application());
    last.compareReplicas();
    deployment.pollJobs();
    checks.addAll(Checks.ofLoad(experiment.expected(), measurement));
    checks.addAll(last.checks());
    details.addAll(last.details());
    if (!experiment.timeline().isEmpty()) {
      checks.add(timeline.check());
    }
    deployment
        .failures()
        .forEach(failure -> checks.add(Check.of("servers", "stop only in a step", failure, false)));
    return new ExperimentReport(info(), checks, measurement, details, recorder.timeline());
  }

  private RunInfo info() {
    var cluster = experiment.cluster();
    var settings = new HashMap<>(clusterSettings());
    settings.put(
        "cluster",
        cluster.singleNode() ? "single node" : Figures.count(cluster.nodes(), "storage node"));
    settings.put("regions", String.join(", ", cluster.regions()));
    switch (experiment.load()) {
      case Load.Bench(var workload) -> settings.putAll(workload.describe());
      case Load.Patterns(var plan) -> settings.putAll(plan.describe());
      case Load.Program(String script) -> settings.put("command", script);
    }
    int scale = experiment.load() instanceof Load.Patterns(var plan) ? plan.scale() : 1;
    return RunInfo.of(experiment.name(), recorder.elapsedNanos() / 1e9, scale, settings);
  }

  private LoadMeasurement runWorkload(BenchWorkload workload, FinalChecks last)
      throws InterruptedException {
    var run = workload.run(deployment.routers(), timeline, traffic, recorder, progress);
    recover(last);
    var writes = run.readBack();
    if (writes != null) {
      last.readBack(workload, writes);
    }
    return run.measurement();
  }

  private LoadMeasurement runPatterns(FinalChecks last) throws InterruptedException {
    timeline.runInitialSteps();
    var outcome = Objects.requireNonNull(patterns).send(timeline, recorder, traffic);
    details.addAll(outcome.warnings());
    recover(last);
    return outcome.measurement();
  }

  private LoadMeasurement runCommand(String script, FinalChecks last)
      throws IOException, InterruptedException {
    long originNanos = System.nanoTime();
    recorder.setOrigin(originNanos);
    timeline.runInitialSteps();
    timeline.start(originNanos);
    progress.accept("running the command");
    var outcome = application().measure(script, traffic, recorder, timeline::loadEnded);
    timeline.finish();
    var expected = experiment.expected();
    checks.add(
        Checks.exitCode(
            "exit-code", expected.exitCode(), outcome.exitCode(), expected.commandTimeout()));
    outcome.lastLines().forEach(line -> details.add("command | " + line));
    recover(last);
    return outcome.measurement();
  }

  private void recover(FinalChecks last) throws InterruptedException {
    timeline.endFaults();
    boolean recovered = last.awaitRecovery();
    timeline.endRecoveries();
    if (recovered) {
      timeline.confirm();
    }
  }

  private Application application() {
    var routers = new LinkedHashMap<String, Supplier<List<HostPort>>>();
    deployment.regions().forEach(region -> routers.put(region.name(), region::endpoints));
    return new Application(
        routers, experiment.directory(), experiment.expected().commandTimeout(), progress);
  }

  void copyLogs() {
    deployment.copyLogs();
  }

  @Override
  public void close() {
    timeline.close();
    deployment.close();
  }
}
