package dev.stator.client.experiment.workload.command;

import dev.stator.admin.advisor.cost.PriceFile;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.HostPort;
import dev.stator.client.experiment.fault.FaultSchedule;
import dev.stator.client.experiment.result.ResultFile;
import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.result.report.RunReport;
import dev.stator.client.experiment.tables.InitReader;
import dev.stator.client.experiment.timeline.ReportFile;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.client.experiment.workload.WorkloadFile;
import dev.stator.client.experiment.workload.WorkloadPlan;
import dev.stator.client.experiment.workload.run.CreatedTables;
import dev.stator.client.experiment.workload.run.WorkloadRun;
import dev.stator.client.experiment.yaml.YamlSource;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.SingleNodeServer;
import dev.stator.client.support.cluster.StartupSettingOptions;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.discovery.SecurityOption;
import dev.stator.client.support.http.ConnectTimeout;
import dev.stator.model.settings.ClusterSettings;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator workload run}. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Runs a workload, and reports throttling, latency, consumed units and cost for each pattern.",
      "Without --endpoint, starts a temporary cluster that enforces capacity limits."
    },
    footer = {
      "",
      "A small workload file:",
      "  tables: tables                  # anything that 'stator local --init' reads",
      "  values:",
      "    product: {zipf: 1000}",
      "  patterns:",
      "    restock:",
      "      PutItem: {TableName: Shop, Item: {PK: PRODUCT#<product>, SK: STOCK}}",
      "  stages:",
      "    - {rate: 1000..10000, for: 30s}",
      "  scale: 100",
      "  expect: {throttled: 0}",
      "",
      "Exit codes: 0 if every expectation is met; 1 if one is missed; 2 for a mistake in the file.",
      "",
      "Examples:",
      "  stator workload run shop.yaml --report shop.html",
      "  stator workload run shop.yaml --endpoint 127.0.0.1:8000 --scale 1 --results run.json"
    })
final class RunCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The workload, in YAML.")
  private Path file = Path.of("");

  @Option(
      names = "--scale",
      paramLabel = "N",
      description = "Send 1/N of the rates (default: the file's 'scale').")
  private @Nullable Integer scale;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Random seed (default: the file's 'seed').")
  private @Nullable Long seed;

  @Option(names = "--report", paramLabel = "FILE.html", description = "Write the report as a page.")
  private @Nullable Path reportPath;

  @Option(
      names = "--results",
      paramLabel = "FILE.json",
      description = "Write the results, for 'stator results'.")
  private @Nullable Path resultsPath;

  @Option(
      names = "--prices",
      paramLabel = "FILE",
      description = "Price file, as for 'stator advise' (default: the built-in prices).")
  private @Nullable Path pricesPath;

  @Option(
      names = "--json",
      description = "Print the results as JSON; progress goes to standard error.")
  private boolean json;

  @Option(
      names = "--single-node",
      description = "Use one process as the temporary cluster. It starts faster.")
  private boolean singleNode;

  @Mixin private final StartupSettingOptions clusterSettings = new StartupSettingOptions();

  @Option(
      names = "--endpoint",
      paramLabel = "HOST:PORT[,..]",
      description =
          "Routers or other DynamoDB-compatible servers to test (default: a temporary cluster).")
  private @Nullable String endpoint;

  @Mixin private final SecurityOption security = new SecurityOption();
  @Mixin final ConnectTimeout connectTimeout = new ConnectTimeout();

  @Option(
      names = "--keep-tables",
      description = "Do not delete the tables that the run creates at --endpoint.")
  private boolean keepTables;

  @Option(names = "--loaded", description = "Skip 'data', because the tables already hold it.")
  private boolean loaded;

  @Option(
      names = "--yes",
      description = "Do not pause after the warning about writes to existing tables.")
  private boolean yes;

  @Mixin private final SharedRunOptions sharing = new SharedRunOptions();

  @Option(
      names = "--conns",
      paramLabel = "N",
      description = "Most operations in flight (default: ${DEFAULT-VALUE}).")
  private int connections = WorkloadRun.Generator.DEFAULT.connections();

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Number of load generator threads (default: ${DEFAULT-VALUE}).")
  private int threads = 1;

  /** After Ctrl-C, the tables or servers disappear while this thread still runs. */
  private volatile boolean interrupted;

  /** A checked workload, and how this process runs it. */
  private record Job(
      WorkloadPlan plan,
      InitReader.InitialTables tables,
      WorkloadRun.Generator generator,
      @Nullable Instant start) {}

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var job = job();
      var reportFile = reportPath == null ? null : new ReportFile(reportPath);
      requireWritable(resultsPath);
      var prices = PriceFile.read(pricesPath);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupted = true));
      RunResult result;
      try {
        result = endpoint == null ? onTemporaryCluster(job) : onEndpoint(job, endpoint);
      } finally {
        failIfInterrupted();
      }
      var report = new RunReport(result, prices);
      System.out.print(json ? ResultFile.json(result) : "\n" + report.text());
      if (resultsPath != null) {
        ResultFile.write(resultsPath, result);
        progress("wrote " + resultsPath);
      }
      if (reportFile != null) {
        reportFile.write(report.html());
        progress("wrote " + reportFile.path());
      }
      return result.passed() ? 0 : 1;
    });
  }

  private Job job() throws InterruptedException {
    require(
        scale == null || (scale >= 1 && scale <= WorkloadPlan.SCALE_MAX),
        "--scale must be from 1 to 10000.");
    require(connections >= 1 && connections <= 60_000, "--conns must be from 1 to 60000.");
    require(
        threads >= 1 && threads <= Math.min(connections, 256),
        "--threads must be from 1 to 256, and at most --conns.");
    require(
        endpoint == null || (!singleNode && clusterSettings.values().isEmpty()),
        "--single-node, --set, --balancer and --enforce-capacity cannot be used with --endpoint.");
    require(
        endpoint != null || !(keepTables || loaded), "--keep-tables and --loaded need --endpoint.");
    var generator =
        new WorkloadRun.Generator(sharing.share(endpoint != null), connections, threads);
    var start = sharing.start();
    var read = WorkloadFile.read(file, WorkloadFile.DEFAULT_REGION);
    read.notes().forEach(this::progress);
    var plan = read.with(scale == null ? read.scale() : scale, seed == null ? read.seed() : seed);
    return new Job(plan, InitReader.of(plan.tables(), this::progress), generator, start);
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw CommandFailure.usage(otherwise, "See: stator workload run --help");
    }
  }

  private static void requireWritable(@Nullable Path path) {
    if (path != null) {
      Path directory = YamlSource.directoryOf(path);
      require(
          !Files.isDirectory(path)
              && Files.isDirectory(directory)
              && Files.isWritable(Files.exists(path) ? path : directory),
          "--results must name a file in an existing, writable directory.");
    }
  }

  private RunResult onTemporaryCluster(Job job) throws IOException, InterruptedException {
    job.plan().checkAgainstOnly(job.tables().schemas());
    var settings = job.plan().clusterSettings(clusterSettings.values());
    if (singleNode) {
      progress("starting a single-node server");
      var flags = List.of("--set=" + ClusterSettings.format(settings));
      try (var server = SingleNodeServer.start(flags, _ -> {})) {
        var address = new HostPort(server.process().host(), server.process().servicePort());
        return onNewTables(job, Routers.of(List.of(address)), settings);
      }
    }
    progress("starting a temporary cluster");
    // With one router the limits are exact. Several share them only approximately.
    var spec = ClusterSpec.standard(1, 3, 1, null).withSettings(settings);
    try (var cluster = ThrowawayCluster.start(spec, this::progress)) {
      return onNewTables(job, cluster.routers(), settings);
    }
  }

  private RunResult onNewTables(Job job, Routers routers, Map<String, String> settings)
      throws IOException, InterruptedException {
    var created = new CreatedTables(routers, this::progress);
    job.tables().creator().create(routers, /* mayThrottle= */ true, created::add);
    var run = WorkloadRun.check(job.plan(), routers, job.generator(), this::progress);
    run.loadData(created);
    return measure(job, run, settings);
  }

  private RunResult onEndpoint(Job job, String address) throws IOException, InterruptedException {
    var locator = security.locator();
    var routers = locator.withSecurity(locator.parse(address));
    var created = new CreatedTables(routers, System.err::println);
    // Another generator may still be sending.
    boolean keeps = keepTables || job.generator().share().count() > 1;
    Runtime.getRuntime()
        .addShutdownHook(new Thread(keeps ? created::restoreLimitsAtExit : created::delete));
    try {
      return onEndpoint(job, routers, created);
    } finally {
      if (!keeps) {
        created.delete();
      } else if (!created.names().isEmpty()) {
        progress("created and kept: " + String.join(", ", created.names()));
      }
    }
  }

  private RunResult onEndpoint(Job job, Routers routers, CreatedTables created)
      throws IOException, InterruptedException {
    var preparation = new EndpointPreparation(routers, this::progress);
    boolean first = job.generator().share().isFirst();
    var requests = job.plan().requests(Map.of());
    if (first) {
      job.tables().creator().create(routers, /* mayThrottle= */ true, created::add);
    } else {
      preparation.awaitTables(requests.tables().keySet(), Objects.requireNonNull(job.start()));
    }
    var run = WorkloadRun.check(job.plan(), routers, job.generator(), this::progress);
    var settings = new TreeMap<>(preparation.checkSettings(job.plan().scale()));
    settings.put("--endpoint", routers.first().url());
    if (first) { // The others could see the tag while the first loads its data.
      created.warnOfExemptTables(requests.tables().keySet());
    }
    boolean loads = first && !loaded;
    var foreign = requests.writtenTables(loads);
    foreign.removeAll(created.names());
    preparation.warnOfWrites(foreign, !yes);
    if (loads) {
      run.loadData(created);
    }
    return measure(job, run, settings);
  }

  private RunResult measure(Job job, WorkloadRun run, Map<String, String> clusterSettings)
      throws InterruptedException {
    var plan = job.plan();
    var share = job.generator().share();
    var settings = new TreeMap<>(clusterSettings);
    settings.putAll(plan.describe());
    if (share.count() > 1) {
      settings.put("--generator", (share.index() + 1) + "/" + share.count());
    }
    var start = job.start();
    if (start != null) {
      SharedRunOptions.await(start, this::progress);
    }
    var info =
        RunInfo.of(plan.name(), 0, plan.scale(), settings)
            .asGenerator(share.index() + 1, share.count());
    var timeline = new TimelineRecorder();
    var outcome = run.send(FaultSchedule.NONE, timeline, null);
    var expectations = plan.expectations();
    return new RunResult(
        info,
        outcome.measurement().result(),
        expectations.overall().containsKey("failed")
            ? expectations
            : expectations.with("failed", "0"),
        List.of(),
        timeline.timeline(),
        details(outcome));
  }

  private static String details(WorkloadRun.Outcome outcome) {
    var lines = new ArrayList<>(outcome.warnings());
    outcome.measurement().firstErrors().forEach(error -> lines.add("error: " + error));
    long attempts = Math.max(1, outcome.measurement().result().total().attempts());
    lines.add(
        "generator CPU: "
            + Figures.micros((double) outcome.cpuMicros() / attempts)
            + " us per request");
    return String.join("\n", lines);
  }

  private void failIfInterrupted() throws InterruptedException {
    if (interrupted) {
      throw new InterruptedException();
    }
  }

  private void progress(String line) {
    if (!interrupted) {
      System.err.println(line);
    }
  }
}
