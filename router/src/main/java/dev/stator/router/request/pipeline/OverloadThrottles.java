package dev.stator.router.request.pipeline;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.history.Throttles;
import dev.stator.router.request.history.TrafficRecorder;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;
import dev.stator.router.support.admission.RouterAdmission;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Reports throttling that no capacity limit caused, by table and cause: in a metric, the load
 * history and the slow-request log. Thread-safe.
 */
final class OverloadThrottles extends Collector {
  private static final int SERIES_MAX = 2_000;

  /**
   * @param table whose deletion removes the series
   */
  private record Series(@Nullable TableArn table, String name, OverloadCause cause) {}

  private final Tables tables;
  private final TrafficRecorder traffic;
  private final RouterAdmission admission;
  private final Map<Series, LongAdder> counts = new ConcurrentHashMap<>();

  OverloadThrottles(Tables tables, TrafficRecorder traffic, RouterAdmission admission) {
    this.tables = tables;
    this.traffic = traffic;
    this.admission = admission;
    for (var cause : OverloadCause.values()) {
      counts.put(new Series(null, "", cause), new LongAdder());
    }
  }

  /**
   * @param table null if the request has found none
   * @param index empty for the table itself
   */
  void record(
      @Nullable TableRecord table,
      String index,
      boolean write,
      OverloadCause cause,
      @Nullable RequestContext request) {
    traffic.throttled(table, index, write, Throttles.of(cause));
    if (request != null) {
      request.memory().timeline().setThrottleReason(cause.label());
    }
    if (cause != OverloadCause.INDEX_LAG && cause != OverloadCause.DISK_FULL) {
      admission.markOverloaded();
    }
    var series =
        table == null
            ? new Series(null, "", cause)
            : new Series(TableArn.of(table), table.name(), cause);
    if (counts.size() >= SERIES_MAX && !counts.containsKey(series)) {
      series = new Series(null, OperationMetrics.OTHER_TABLES, cause);
    }
    counts.computeIfAbsent(series, _ -> new LongAdder()).increment();
  }

  @Override
  public List<MetricFamilySamples> collect() {
    counts.keySet().removeIf(series -> series.table != null && tables.find(series.table) == null);
    var byLabels = new HashMap<List<String>, Double>(); // Regions can have tables of one name.
    counts.forEach((series, count) ->
        byLabels.merge(
            List.of(series.name, series.cause.label()), count.doubleValue(), Double::sum));
    var family =
        new CounterMetricFamily(
            "stator_router_overload_throttles_total",
            "Requests and parts of batches that were throttled without exceeding a capacity limit",
            List.of("table", "reason"));
    byLabels.forEach(family::addMetric);
    return List.of(family);
  }
}
