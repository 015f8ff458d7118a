package dev.stator.client.experiment.workload.run;

import dev.stator.client.CommandFailure;
import dev.stator.client.TerminalText;
import dev.stator.client.experiment.bench.GapMeter;
import dev.stator.client.experiment.bench.LoadMeasurement;
import dev.stator.client.experiment.bench.Ticker;
import dev.stator.client.experiment.bench.driver.Arrivals;
import dev.stator.client.experiment.bench.driver.DriverSettings;
import dev.stator.client.experiment.bench.driver.LoadDriverPool;
import dev.stator.client.experiment.bench.driver.OpenConnections;
import dev.stator.client.experiment.bench.driver.RequestTemplate;
import dev.stator.client.experiment.bench.driver.RetryPolicy;
import dev.stator.client.experiment.bench.workload.RetryThrottled;
import dev.stator.client.experiment.fault.FaultSchedule;
import dev.stator.client.experiment.result.LoadResult;
import dev.stator.client.experiment.result.ResultRecorder;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.TrafficLog;
import dev.stator.client.experiment.workload.Requests;
import dev.stator.client.experiment.workload.WorkloadPlan;
import dev.stator.client.experiment.workload.value.DrawContext;
import dev.stator.client.experiment.workload.value.Share;
import dev.stator.client.support.cluster.ProcessCpu;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.table.TableClient;
import dev.stator.model.settings.Quantity;
import dev.stator.model.table.TableSchema;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One generator's run of a workload. Call {@link #check}, {@link #loadData} and {@link #send}. */
public final class WorkloadRun {
  /** With a short timeout, an overloaded server would work only on abandoned attempts. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration BACKLOG_MAX = Duration.ofSeconds(5);

  /** Longer than the default retries of a throttled operation take. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
  private static final int DATA_WORKERS = 32;

  /**
   * @param connections the most operations in flight
   */
  public record Generator(Share share, int connections, int threads) {
    public static final Generator DEFAULT = new Generator(Share.WHOLE, 1_000, 1);
  }

  /**
   * A finished load.
   *
   * @param cpuMicros of this process during the load
   * @param warnings about the workload
   */
  public record Outcome(LoadMeasurement measurement, long cpuMicros, List<String> warnings) {}

  private final WorkloadPlan plan;
  private final Routers routers;
  private final Generator generator;
  private final Consumer<String> progress;
  private final Requests requests;
  private final ResultRecorder recorder = new ResultRecorder();

  private WorkloadRun(
      WorkloadPlan plan, Routers routers, Generator generator, Consumer<String> progress)
      throws InterruptedException {
    this.plan = plan;
    this.routers = routers;
    this.generator = generator;
    this.progress = progress;
    var schemas = new HashMap<String, TableSchema>();
    for (var table : plan.requests(Map.of()).tables().entrySet()) {
      var client = new TableClient(routers, table.getKey());
      if (client.describe() == null) {
        throw table
            .getValue()
            .error(
                "There is no table %s at %s. Create it, or name its definition under 'tables'."
                    .formatted(table.getKey(), routers.first().url()));
      }
      schemas.put(table.getKey(), client.awaitCreated().schema());
      recorder.addTable(client.require("DescribeTable", client.request().toString()).path("Table"));
    }
    this.requests = plan.requests(schemas);
  }

  /**
   * Checks the requests against the existing tables, and changes nothing.
   *
   * @throws CommandFailure with the line of a mistake
   */
  public static WorkloadRun check(
      WorkloadPlan plan, Routers routers, Generator generator, Consumer<String> progress)
      throws InterruptedException {
    var run = new WorkloadRun(plan, routers, generator, progress);
    RequestCheck.run(routers, run.requests, plan.seed());
    return run;
  }

  /** Writes the items of {@code data}. */
  public void loadData(CreatedTables created) throws InterruptedException {
    var tables =
        requests.data().stream()
            .flatMap(data -> data.request().tables().stream())
            .distinct()
            .toList();
    created.withoutLimits(
        tables,
        () -> {
          var context = new DrawContext(plan.seed(), Share.WHOLE, Map.of());
          long before = 0;
          for (var data : requests.data()) {
            load(data, new DataWork(data, context, before));
            before += data.items();
          }
        });
  }

  private void load(Requests.Data data, DataWork work) throws InterruptedException {
    String table = data.request().tables().getFirst();
    progress.accept("loading " + Figures.count(data.items(), "item") + " into " + table);
    var drivers =
        LoadDriverPool.start(
            settings(RetryPolicy.SDK, null),
            new RetryThrottled(work, DATA_WORKERS),
            new LoadDriverPool.Crew(DATA_WORKERS, 1, plan.seed()),
            _ -> {},
            Long.MAX_VALUE);
    long items = 0;
    while (!drivers.await(PROGRESS_INTERVAL)) {
      items += drivers.takeLatencies().getTotalCount();
      progress.accept("  " + Figures.count(items, "item"));
    }
    String failure = work.failure();
    if (failure != null) {
      throw new CommandFailure(
          TerminalText.escape(
              "%s:%d: Cannot load an item: %s."
                  .formatted(data.place().source().fileName(), data.place().line(), failure)),
          "The load was not started.");
    }
  }

  private DriverSettings settings(RetryPolicy retries, @Nullable Arrivals arrivals) {
    return new DriverSettings(
        routers,
        RequestTemplate.TemplateSettings.NONE,
        retries,
        /* expectsThrottling= */ true,
        ATTEMPT_TIMEOUT,
        DRAIN_TIMEOUT,
        null,
        List.of(),
        arrivals,
        new OpenConnections());
  }

  /**
   * Sends the stages, from now on.
   *
   * @param traffic also receives each operation, unless it is null
   */
  public Outcome send(FaultSchedule faults, TimelineRecorder timeline, @Nullable TrafficLog traffic)
      throws InterruptedException {
    long[] perSecond = plan.stages().perSecond(plan.scale(), generator.share());
    var context = new DrawContext(plan.seed(), generator.share(), requests.loaded());
    announce();
    long start = System.nanoTime();
    long stop = start + plan.stages().duration().toNanos();
    var work =
        new PatternWork(requests, context, recorder, traffic, generator.connections(), start);
    var gap = new GapMeter(start);
    gap.stopAt(stop);
    recorder.start(start);
    timeline.setOrigin(start);
    long cpuBefore = cpuMicros();
    var drivers =
        LoadDriverPool.start(
            settings(
                RetryPolicy.SDK.withAttempts(plan.attempts()),
                Arrivals.withBacklog(start, perSecond, BACKLOG_MAX)),
            work,
            new LoadDriverPool.Crew(generator.connections(), generator.threads(), plan.seed()),
            gap::acknowledged,
            stop);
    faults.start(start);
    var latencies = new Ticker(drivers, timeline, progress).until(stop, "");
    faults.finish();
    drivers.await();
    long cpu = cpuMicros() - cpuBefore;
    gap.end(stop);
    latencies.add(drivers.takeLatencies());
    boolean writes = !requests.writtenTables(/* withData= */ false).isEmpty();
    var measurement =
        new LoadMeasurement(
            perSecond.length,
            latencies,
            traffic == null ? List.of() : traffic.results(),
            drivers.firstErrors(),
            drivers.retries(),
            drivers.throttledRequests(),
            writes ? Map.of(ApiCall.Access.WRITE, gap.longestMillis()) : Map.of(),
            result(perSecond));
    return new Outcome(measurement, cpu, work.warnings());
  }

  private void announce() {
    long divisor = (long) plan.scale() * generator.share().count();
    progress.accept(
        "sending up to %s/s for %s%s"
            .formatted(
                Figures.rate((double) plan.stages().peakRate() / divisor),
                Quantity.formatMillis(plan.stages().duration().toMillis()),
                divisor == 1
                    ? ""
                    : ", which is 1/%d of %s/s"
                        .formatted(divisor, Figures.count(plan.stages().peakRate()))));
  }

  private LoadResult result(long[] perSecond) {
    long[] due = new long[perSecond.length + 1];
    Arrays.setAll(due, second -> second == 0 ? 0 : due[second - 1] + perSecond[second - 1]);
    return recorder.finish(perSecond.length, seconds -> (double) due[(int) seconds]);
  }

  private static long cpuMicros() {
    return ProcessCpu.micros(ProcessHandle.current().pid());
  }
}
