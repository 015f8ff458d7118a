package dev.stator.client.experiment.bench;

import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.client.experiment.bench.burst.BurstPlan;
import dev.stator.client.experiment.bench.driver.ItemKeys;
import dev.stator.client.experiment.bench.driver.LoadDriverPool;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.RequestTemplate;
import dev.stator.client.experiment.bench.driver.RetryPolicy;
import dev.stator.client.experiment.bench.keys.KeyDistribution;
import dev.stator.client.experiment.bench.transact.TransactionSettings;
import dev.stator.client.experiment.bench.workload.OperationMix;
import dev.stator.client.experiment.fault.Fault;
import dev.stator.client.experiment.timeline.ReportFile;
import dev.stator.client.support.discovery.Routers;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.settings.Quantity;
import dev.stator.runtime.text.Figures;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a benchmark run.
 *
 * @param transactions null unless the workload is transact
 * @param burst null without --burst
 * @param check whether to record the acknowledged writes and read them back at the end
 * @param report null unless an HTML report is requested
 * @param results null unless a results file is requested
 */
record BenchPlan(
    String workloadName,
    OperationMix workload,
    @Nullable TransactionSettings transactions,
    @Nullable BurstPlan burst,
    Target target,
    TemporaryCluster cluster,
    Table table,
    Traffic traffic,
    Timing timing,
    boolean check,
    @Nullable ReportFile report,
    @Nullable ReportFile results) {
  /**
   * The running servers to test.
   *
   * @param routers null to start a {@link TemporaryCluster}
   */
  record Target(@Nullable Routers routers, List<HostPort> daxEndpoints, List<String> serverPids) {}

  /** The cluster that the run starts if it has no routers, and the faults to inject into it. */
  record TemporaryCluster(
      int controlPlaneMembers,
      @Nullable Path folder,
      Map<String, String> settings,
      boolean secure,
      List<Fault> faults) {}

  /**
   * The table and its items.
   *
   * @param name null for a new table that is deleted at the end
   * @param partitions of a new table
   * @param rows items per partition key; 1 if the table has no sort key
   * @param fields the number of attributes that share an item's size
   * @param loaded whether the table already holds the items
   * @param expired whether items that are put have an expiry time in the past
   */
  record Table(
      @Nullable String name,
      int partitions,
      long keys,
      long rows,
      int itemBytes,
      int fields,
      boolean loaded,
      boolean expired) {}

  /**
   * How requests are chosen and sent.
   *
   * @param rate operations per second of an open loop, or 0 for a closed loop
   * @param requestItems items per transaction, batch or query; 0 for the default
   * @param insertOnly whether every write creates an item
   */
  record Traffic(
      int connections,
      int drivers,
      long seed,
      KeyDistribution distribution,
      double rate,
      int requestItems,
      boolean insertOnly,
      boolean consistentReads,
      RetryPolicy retries) {}

  record Timing(Duration warmUp, Duration duration, Duration attemptTimeout) {}

  BenchPlan {
    require(
        traffic.connections() > 0 && traffic.connections() <= 65_536,
        "--conns must be between 1 and 65536.");
    require(
        traffic.drivers() > 0 && traffic.drivers() <= traffic.connections(),
        "--threads must be between 1 and --conns.");
    require(timing.duration().isPositive(), "--seconds must be more than 0.");
    require(
        burst != null || table.keys() >= traffic.connections(), "--keys must be at least --conns.");
    require(table.itemBytes() <= 400_000, "--size must be at most 400000 bytes.");
    require(
        cluster.controlPlaneMembers() == 1 || cluster.controlPlaneMembers() == 3,
        "--control-planes must be 1 or 3.");
    require(
        table.rows() >= 1 && table.keys() % table.rows() == 0,
        "--keys must be a multiple of --rows.");
    require(!table.loaded() || table.name() != null, "--loaded requires --table.");
    validateOperations(workload, table, traffic, check);
    require(
        table.rows() > 1 || !workload.has(Op.RANGE_QUERY),
        "ycsb-e needs a sort key, so --rows must be at least 2.");
    require(
        target.daxEndpoints().isEmpty()
            || (target.routers() != null && workload.only(Op.GET) && !check),
        "--dax needs --endpoint and the get workload, and cannot be used with --check.");
    require(traffic.rate() >= 0, "--rate must not be negative.");
    require(
        cluster.faults().isEmpty() || target.routers() == null,
        "--kill cannot be used with --endpoint, because it starts its own cluster.");
    require(
        cluster.settings().isEmpty() || target.routers() == null,
        "--balancer, --enforce-capacity and --set cannot be used with --endpoint. Use 'stator cluster settings' for a running cluster.");
    require(
        !cluster.secure() || target.routers() == null,
        "--secure starts its own cluster. For a running one, give an https:// --endpoint.");
    require(
        table.partitions() >= 1 && table.partitions() <= 64,
        "--partitions must be between 1 and 64.");
    if (transactions != null) {
      require(table.rows() == 1, "transact cannot be used with --rows.");
      require(
          traffic.distribution().kind() == KeyDistribution.Kind.UNIFORM,
          "transact uses --contention instead of --distribution.");
      require(table.keys() <= 10_000_000, "For transact, --keys must be at most 10000000.");
      require(
          (long) transactions.items() * table.itemBytes() <= 4 << 20,
          "--items times --size must be at most 4 MiB.");
      require(
          !check || (!table.loaded() && traffic.consistentReads()),
          "With --kill or --check, transact cannot be used with --loaded or --eventual.");
    }
    for (var fault : cluster.faults()) {
      require(
          fault.atMillis() < timing.duration().toMillis(),
          "--kill " + fault.target() + " is scheduled after the run ends. Increase --seconds.");
    }
  }

  private static void validateOperations(
      OperationMix workload, Table table, Traffic traffic, boolean check) {
    require(
        table.keys() >= 1 && table.keys() <= 200_000_000,
        "--keys must be between 1 and 200000000.");
    if (!workload.usesKeys()) {
      require(
          table.rows() == 1
              && !table.expired()
              && traffic.distribution().kind() == KeyDistribution.Kind.UNIFORM,
          "stream and vector cannot be used with --rows, --expired or --distribution.");
      require(
          table.partitions() == 1 || !workload.has(Op.SEARCH_VECTORS),
          "vector needs an on-demand table, so it cannot be used with --partitions.");
    }
    require(
        !check || workload.isCheckable(),
        "--kill and --check cannot be used with deletes, batches, transact-get, stream or vector.");
    require(!check || !table.expired(), "--kill and --check cannot be used with --expired.");
    var ops = workload.weights().keySet();
    require(
        traffic.requestItems() == 0 || ops.stream().anyMatch(op -> op.items(0) > 1),
        "--items applies only to transactions, batches, queries, stream and vector.");
    for (var op : ops) {
      long most = itemsMax(op, table);
      require(
          op.items(traffic.requestItems()) <= most,
          "With this workload, --keys and --size, --items must be at most " + most + ".");
    }
  }

  /** A larger batch-get would always have unprocessed keys, and so count as throttled. */
  private static long itemsMax(Op op, Table table) {
    long keys = table.keys();
    int itemBytes = Math.max(1, table.itemBytes());
    return switch (op) {
      case BATCH_PUT -> Math.min(keys, 25);
      case BATCH_GET -> Math.min(keys, Math.min(100, 16_000_000 / itemBytes));
      case TRANSACT_GET -> Math.min(keys, Math.min(100, (4 << 20) / itemBytes));
      case SEARCH_VECTORS -> Math.min(keys, 100);
      case GET_RECORDS -> Math.min(keys, 1_000);
      default -> Long.MAX_VALUE;
    };
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw CommandFailure.usage(otherwise, "See: stator bench --help");
    }
  }

  int connections() {
    return traffic.connections();
  }

  boolean writesReport() {
    return report != null || results != null;
  }

  int itemBytes() {
    return table.itemBytes();
  }

  LoadDriverPool.Crew crew() {
    return new LoadDriverPool.Crew(traffic.connections(), traffic.drivers(), traffic.seed());
  }

  /** Returns the crew for the initial load and the read-back, which must not be an overload. */
  LoadDriverPool.Crew unmeasuredCrew() {
    int workers = burst == null ? connections() : Math.min(connections(), 128 * traffic.drivers());
    return new LoadDriverPool.Crew(workers, traffic.drivers(), traffic.seed());
  }

  /** Returns whether the options ask for throttling, so that it does not fail the run. */
  boolean expectsThrottling() {
    return burst != null
        || !traffic.retries().retriesThrottled()
        || Boolean.parseBoolean(cluster.settings().get(CapacitySettings.ENFORCE.name()));
  }

  /** Turns the balancer off by default if a split would invalidate the placement of items. */
  Map<String, String> startupSettings() {
    var settings = new HashMap<>(cluster.settings());
    if (transactions != null && transactions.placement() != TransactionSettings.Placement.ANY) {
      settings.putIfAbsent(BalancerSettings.ENABLED.name(), "false");
    }
    return settings;
  }

  /** Returns the options and cluster settings that a report lists. */
  Map<String, String> describe() {
    var settings = new HashMap<>(cluster.settings());
    var routers = target.routers();
    if (routers != null) {
      settings.put(
          "endpoint",
          routers.endpoints().stream().map(HostPort::toString).collect(Collectors.joining(",")));
    }
    settings.put("workload", workloadName);
    settings.put("connections", Figures.count(connections()));
    settings.put(
        "rate",
        burst != null
            ? "burst"
            : traffic.rate() > 0 ? Figures.rate(traffic.rate()) + "/s" : "unlimited");
    settings.put("duration", Quantity.formatMillis(timing.duration().toMillis()));
    settings.put("warm-up", Quantity.formatMillis(timing.warmUp().toMillis()));
    settings.put("item size", Figures.size(itemBytes()));
    settings.put("keys", Figures.count(table.keys()));
    settings.put("distribution", traffic.distribution().kind().name().toLowerCase(Locale.ROOT));
    settings.put("seed", Long.toString(traffic.seed()));
    return settings;
  }

  ItemKeys items() {
    return new ItemKeys(table.keys(), table.rows());
  }

  RequestTemplate.TemplateSettings template(
      String host, String tableName, boolean consistent, boolean returnsUnits) {
    return new RequestTemplate.TemplateSettings(
        host,
        tableName,
        table.itemBytes(),
        traffic.insertOnly(),
        consistent,
        items(),
        table.fields(),
        traffic.requestItems(),
        check,
        table.expired() ? Instant.now().getEpochSecond() - 1 : 0,
        returnsUnits);
  }
}
