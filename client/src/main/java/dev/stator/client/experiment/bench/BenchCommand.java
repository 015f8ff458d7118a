package dev.stator.client.experiment.bench;

import static java.util.Objects.requireNonNullElse;

import dev.stator.client.Guarded;
import dev.stator.client.HostPort;
import dev.stator.client.experiment.bench.burst.BurstOptions;
import dev.stator.client.experiment.bench.burst.BurstPlan;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.RequestTemplate;
import dev.stator.client.experiment.bench.driver.RetryPolicy;
import dev.stator.client.experiment.bench.keys.DistributionOptions;
import dev.stator.client.experiment.bench.keys.KeyDistribution;
import dev.stator.client.experiment.bench.transact.TransactOptions;
import dev.stator.client.experiment.bench.transact.TransactionSettings;
import dev.stator.client.experiment.bench.workload.OperationMix;
import dev.stator.client.experiment.bench.workload.VectorSearches;
import dev.stator.client.experiment.bench.workload.YcsbWorkload;
import dev.stator.client.experiment.fault.Fault;
import dev.stator.client.experiment.result.ResultFile;
import dev.stator.client.experiment.timeline.ReportFile;
import dev.stator.client.support.cluster.StartupSettingOptions;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.discovery.SecurityOption;
import dev.stator.client.support.http.ConnectTimeout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator bench}. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures throughput, latency and CPU time per operation over HTTP.",
      "Without --endpoint, starts a temporary multi-process cluster. With --kill, injects failures,"
          + " reads back every acknowledged write and compares the replicas."
    },
    footer = {
      "",
      "The longest gap is the longest time in which no request was acknowledged.",
      "An operation that stays throttled is an error, except with --burst, --enforce-capacity, --no-retries or --no-throttling-retries.",
      "A batch with unprocessed items counts as throttled, and is retried as a whole.",
      "For transact, the figures are per committed transaction. Conflicts are counted, not retried.",
      "",
      "Exit codes: 0 if all checks pass; 1 after a lost or duplicated write, a stale read, a throttled write that was"
          + " applied, unequal replicas or a request that failed despite retries; 2 for invalid arguments."
          + " With --burst, timeouts are not failures, but any HTTP 5xx is, and so is a run that does not recover.",
      "",
      "Examples:",
      "  stator bench put --conns 64 --seconds 30",
      "  stator bench put --conns 64 --kill leader@10s --seconds 30",
      "  stator bench mix --mix get=80,put=20 --distribution zipfian --keys 1000000",
      "  stator bench query --items 100 --burst --report burst.html",
      "  stator bench ycsb-a --check --report ycsb-a.html",
      "  stator bench put --distribution moving --seconds 240 --report moving.html",
      "  stator bench transact --items 3 --placement single --contention 10",
      "  stator bench get --rate 5000 --endpoint 127.0.0.1:8000 --server-pid local=4711"
    })
public final class BenchCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "WORKLOAD",
      description =
          "put, get, update, cput (conditional put), delete, mix (see --mix), query (first items"
              + " of an item collection), scan (one page from a random key), select (get with PartiQL),"
              + " rmw (get, then update), batch-get, batch-put, transact-get,"
              + " stream (GetRecords), vector (SearchVectors),"
              + " transact (TransactWriteItems; see --items), churn (insert every"
              + " item, then delete all but the last 10 of each collection), or a YCSB workload:"
              + " ycsb-a (50%% updates), ycsb-b (5%% updates), ycsb-c (only reads), ycsb-d (read latest),"
              + " ycsb-e (short ranges), ycsb-f (read-modify-write).")
  private String workload = "put";

  @Option(
      names = "--mix",
      paramLabel = "SHARES",
      defaultValue = "get=50,put=50",
      description = "Operation weights for the mix workload (default: ${DEFAULT-VALUE}).")
  private String mix = "";

  @Option(
      names = "--items",
      paramLabel = "N",
      description =
          "Items per request (default: 3 for transactions, 10 for query and vector, 25 for batches, 100 for stream).")
  private @Nullable Integer items;

  @Mixin private final TransactOptions transactOptions = new TransactOptions();

  @Option(
      names = "--conns",
      paramLabel = "N",
      description = "Number of concurrent connections (default: 64; up to 4000 with --burst).")
  private @Nullable Integer givenConnections;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "Measurement time in seconds (default: 10; with --burst, 20 more than the burst).")
  private @Nullable Double givenSeconds;

  @Option(
      names = "--stop-on-input",
      description =
          "End the measurement before --seconds are over when Enter is pressed or standard input ends.")
  private boolean stopOnInput;

  @Option(
      names = "--warmup",
      paramLabel = "N",
      description =
          "Warm-up time in seconds (default: 5; 30 with --burst; otherwise 0 with --kill or churn).")
  private @Nullable Double warmUpSeconds;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      description =
          "Item size in bytes (default: 100; for YCSB, 10 fields of 100 bytes plus the key).")
  private @Nullable Integer itemBytes;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description =
          "Number of items (default: 100000; with --kill or --check and uniform keys, each put creates a new item).")
  private @Nullable Long keys;

  @Option(
      names = "--rows",
      paramLabel = "N",
      description =
          "Items per partition key; 1 means no sort key (default: --items for query, 1000 for ycsb-e, --keys for churn, otherwise 1).")
  private @Nullable Long rows;

  @Option(
      names = "--loaded",
      description = "Skip the initial load because --table already holds the items.")
  private boolean loaded;

  @Option(
      names = "--expired",
      description =
          "Put items with a time in the past in the attribute ttl, to load a --table that has TTL enabled on it.")
  private boolean expired;

  @Mixin private final DistributionOptions distributionOptions = new DistributionOptions();

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Send N operations per second and measure latency from each scheduled start"
              + " (default: each connection sends as fast as it gets responses).")
  private double rate;

  @Mixin private final BurstOptions burstOptions = new BurstOptions();

  @Option(
      names = "--eventual",
      description = "Use eventually consistent reads (default: strongly consistent).")
  private boolean eventual;

  @Option(
      names = "--endpoint",
      paramLabel = "HOST:PORT[,..]",
      description =
          "Routers or other DynamoDB-compatible servers to test (default: a temporary cluster).")
  private @Nullable String endpoint;

  @Option(
      names = "--dax",
      paramLabel = "HOST:PORT",
      split = ",",
      description =
          "Send the get workload to these DAX ports; daxs://HOST:PORT uses TLS. The table is"
              + " prepared through --endpoint. Only reads with --eventual use the cache.")
  private List<String> dax = List.of();

  @Mixin private final SecurityOption security = new SecurityOption();
  @Mixin final ConnectTimeout connectTimeout = new ConnectTimeout();

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description =
          "Table to use; its partition key must be the string pk (default: a temporary table).")
  private @Nullable String table;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description =
          "Pre-split a new table into N partitions (default: 3 for transact unless --placement is any, otherwise 1).")
  private @Nullable Integer partitions;

  @Option(
      names = "--kill",
      paramLabel = "TARGET@TIME[,..]",
      description =
          "Failures to inject, for example leader@10s. Targets: leader (of the table's first"
              + " partition), pause-leader (SIGSTOP instead of SIGKILL), node (a follower), router,"
              + " control-plane-leader, control-plane-all, all (kill and restart every process),"
              + " or a process such as n2, r1 or c1.")
  private @Nullable String kill;

  @Option(
      names = "--control-planes",
      paramLabel = "N",
      description =
          "Control-plane members of the temporary cluster, 1 or 3 (default: 3 if --kill targets one, otherwise 1).")
  private @Nullable Integer controlPlanes;

  @Option(
      names = "--secure",
      description =
          "Start the temporary cluster with TLS, verified signatures and encryption at rest.")
  private boolean secure;

  @Option(names = "--check", description = "Read back every acknowledged write. Implied by --kill.")
  private boolean check;

  @Mixin private final StartupSettingOptions clusterSettings = new StartupSettingOptions();

  @Option(
      names = "--no-throttling-retries",
      description =
          "Do not retry throttled requests or count them as errors (default: up to 10 attempts, like the AWS SDKs).")
  private boolean noThrottlingRetries;

  @Option(
      names = "--no-retries",
      description = "Make one attempt per request, also after a timeout or a server error.")
  private boolean noRetries;

  @Option(
      names = "--attempt-header",
      description =
          "Number each attempt in the header amz-sdk-request, like the AWS SDKs (always on with --burst). The cache stores only writes that are known to be first attempts.")
  private boolean attemptHeader;

  @Option(
      names = "--report",
      paramLabel = "FILE.html",
      description =
          "Write a page with the causes of throttling, the cost, and charts of load and latency with splits, moves and faults marked.")
  private @Nullable Path reportPath;

  @Option(
      names = "--results",
      paramLabel = "FILE.json",
      description = "Write the results, for 'stator results'.")
  private @Nullable Path resultsPath;

  @Option(
      names = "--server-pid",
      paramLabel = "NAME=PID",
      description = "With --endpoint, report the CPU time of this server process. May be repeated.")
  private List<String> serverPids = List.of();

  @Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of load generator threads (default: ${DEFAULT-VALUE}).")
  private int threads;

  @Option(
      names = "--attempt-timeout-ms",
      paramLabel = "MS",
      description =
          "Timeout of each request attempt, after which its connection is closed (default: 5000; 2000 with --burst).")
  private @Nullable Long attemptTimeoutMillis;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Keep the cluster's data and logs in this directory.")
  private @Nullable Path dir;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Random seed for choosing keys and operations (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--json",
      description = "Print the report as JSON; progress goes to standard error.")
  private boolean json;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var stop = new EarlyStop();
      var run = new BenchRun(plan(), BenchCommand::progress, stop);
      if (stopOnInput) {
        stop.watch(System.in);
      }
      var report = run.execute();
      System.out.print(json ? BenchJson.of(report) : report.text());
      write(report.plan().report(), report::html);
      write(report.plan().results(), () -> ResultFile.json(report.result()));
      return report.passed() ? 0 : 1;
    });
  }

  private static void write(@Nullable ReportFile file, Supplier<String> content) {
    if (file != null) {
      file.write(content.get());
      progress("wrote " + file.path());
    }
  }

  private static void progress(String line) {
    System.err.println(line);
  }

  OperationMix operations() {
    return OperationMix.of(workload, mix);
  }

  BenchPlan plan() {
    var operations = operations();
    var faults = kill == null ? List.<Fault>of() : Fault.parseAll(kill);
    boolean checked = check || !faults.isEmpty();
    var burst = burstOptions.plan(givenSeconds);
    var timing = burst == null ? timing(faults) : timing(burst);
    int connections = requireNonNullElse(givenConnections, burst == null ? 64 : 4_000);
    long keyCount = keys == null ? defaultKeyCount(operations) : keys;
    long rowCount = rowCount(operations, keyCount);
    var ycsb = YcsbWorkload.named(workload);
    var distribution =
        distributionOptions.distribution(
            ycsb == null ? KeyDistribution.Kind.UNIFORM : ycsb.distribution(), timing.duration());
    boolean insertOnly =
        checked
            && keys == null
            && rowCount == 1
            && operations.writesOnlyPuts()
            && distribution.kind() == KeyDistribution.Kind.UNIFORM;
    var transactions =
        transactOptions.settings(operations.has(Op.TRANSACT), Op.TRANSACT.items(requestItems()));
    return new BenchPlan(
        workload,
        operations,
        transactions,
        burst,
        new BenchPlan.Target(routers(), daxEndpoints(), serverPids),
        new BenchPlan.TemporaryCluster(
            controlPlaneMembers(faults), dir, clusterSettings.values(), secure, faults),
        new BenchPlan.Table(
            table,
            partitionCount(transactions),
            keyCount,
            rowCount,
            itemSize(ycsb != null, rowCount),
            ycsb == null ? 1 : YcsbWorkload.FIELDS,
            loaded,
            expired),
        new BenchPlan.Traffic(
            connections,
            threads,
            seed,
            distribution,
            rate,
            requestItems(),
            insertOnly,
            !eventual,
            retryPolicy(burst != null)),
        timing,
        checked,
        reportPath == null ? null : new ReportFile(reportPath),
        resultsPath == null ? null : new ReportFile(resultsPath));
  }

  private BenchPlan.Timing timing(List<Fault> faults) {
    double warmUp = faults.isEmpty() && !workload.equals("churn") ? 5 : 0;
    return new BenchPlan.Timing(
        duration(requireNonNullElse(warmUpSeconds, warmUp)),
        duration(requireNonNullElse(givenSeconds, 10.0)),
        Duration.ofMillis(requireNonNullElse(attemptTimeoutMillis, 5_000L)));
  }

  private BenchPlan.Timing timing(BurstPlan burst) {
    BenchPlan.require(
        rate == 0 && !stopOnInput, "--burst cannot be used with --rate or --stop-on-input.");
    BenchPlan.require(
        !(operations().has(Op.PUT) && operations().has(Op.DELETE)),
        "--burst cannot be used with churn, or with a mix of put and delete.");
    BenchPlan.require(
        warmUpSeconds == null || (warmUpSeconds >= 0 && warmUpSeconds <= 86_400),
        "With --burst, --warmup must be between 0 and 86400.");
    BenchPlan.require(
        attemptTimeoutMillis == null
            || (attemptTimeoutMillis >= 1 && attemptTimeoutMillis <= 3_600_000),
        "With --burst, --attempt-timeout-ms must be between 1 and 3600000.");
    return new BenchPlan.Timing(
        duration(requireNonNullElse(warmUpSeconds, 30.0)),
        duration(burst.seconds()),
        Duration.ofMillis(requireNonNullElse(attemptTimeoutMillis, 2_000L)));
  }

  private int requestItems() {
    BenchPlan.require(items == null || items > 0, "--items must be at least 1.");
    return requireNonNullElse(items, 0);
  }

  /** Rounds up to whole item collections. */
  private long defaultKeyCount(OperationMix operations) {
    long collection = rows == null && operations.has(Op.QUERY) ? Op.QUERY.items(requestItems()) : 1;
    return Math.ceilDiv(100_000, collection) * collection;
  }

  private RetryPolicy retryPolicy(boolean isBurst) {
    var policy = RetryPolicy.SDK.withNumberedAttempts(attemptHeader || isBurst);
    if (noRetries) {
      return policy.withoutRetries();
    }
    return noThrottlingRetries ? policy.withoutThrottlingRetries() : policy;
  }

  private List<HostPort> daxEndpoints() {
    return dax.stream()
        .map(url -> HostPort.parse(url.replaceFirst("^dax(s?)://", "http$1://")))
        .toList();
  }

  private @Nullable Routers routers() {
    var locator = security.locator();
    return endpoint == null ? null : locator.withSecurity(locator.parse(endpoint));
  }

  private int itemSize(boolean isYcsb, long rowCount) {
    if (operations().has(Op.SEARCH_VECTORS)) {
      BenchPlan.require(itemBytes == null, "vector cannot be used with --size.");
      return VectorSearches.ITEM_BYTES;
    }
    if (itemBytes != null) {
      return itemBytes;
    }
    return isYcsb
        ? RequestTemplate.overheadBytes(rowCount, YcsbWorkload.FIELDS)
            + YcsbWorkload.FIELDS * YcsbWorkload.FIELD_BYTES
        : 100;
  }

  private int partitionCount(@Nullable TransactionSettings transactions) {
    if (partitions != null) {
      return partitions;
    }
    return transactions == null || transactions.placement() == TransactionSettings.Placement.ANY
        ? 1
        : 3;
  }

  private long rowCount(OperationMix operations, long keyCount) {
    if (rows != null) {
      return rows;
    }
    if (operations.has(Op.RANGE_QUERY)) {
      return Math.min(keyCount, 1_000);
    }
    return workload.equals("churn")
        ? keyCount
        : operations.has(Op.QUERY) ? Op.QUERY.items(requestItems()) : 1;
  }

  private int controlPlaneMembers(List<Fault> faults) {
    if (controlPlanes != null) {
      return controlPlanes;
    }
    return faults.stream().anyMatch(Fault::hitsControlPlane) ? 3 : 1;
  }

  private static Duration duration(double seconds) {
    return Duration.ofMillis(Math.round(seconds * 1_000));
  }
}
