package dev.stator.api.aging;

import dev.stator.model.cluster.JobSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;

/**
 * Notices that periodic tasks have run. Every {@code BackgroundLoop} of the server must be on time.
 * Other work is listed here, unless it deletes things, which a {@link Census} shows.
 */
final class PeriodicTasks {
  private static final String OVERDUE = "stator_background_task_overdue_seconds";

  /** Shorter than a night, and longer than the skips of one wait. */
  private static final Duration OVERDUE_MAX = Duration.ofHours(12);

  /** The loops that clean up, check or renew something. One that does not run has no series. */
  private static final List<String> REQUIRED_LOOPS =
      List.of(
          "balancer",
          "certificate-renewal",
          "feed-limiter",
          "keys",
          "ledger-expiry",
          "receipt-sweeper",
          "reconcile",
          "reencryption",
          "scrub-files",
          "snapshot-sweeper",
          "space-reclaimer",
          "stream-reclaimer",
          "stream-sweeper",
          "transaction-recovery",
          "ttl-sweeper",
          "vector-maintenance");

  private final AgingCluster cluster;

  /** For each task, a value that rises when it runs. A restart can set it back to 0. */
  private final Map<String, DoubleSupplier> progress = new TreeMap<>();

  private final Map<String, Double> lastValues = new HashMap<>();
  private final Set<String> ran = new HashSet<>();

  /** Some loops start with their first work, so they can be absent after a restart. */
  private final Set<String> startedLoops = new HashSet<>();

  private List<String> series = List.of();

  PeriodicTasks(AgingCluster cluster) {
    this.cluster = cluster;
    progress.put("TTL", () -> total("stator_partition_items_expired_total"));
    progress.put("the scrub", () -> total("stator_control_plane_scrubs_total"));
    progress.put("the verification of backups", () -> total("stator_backup_verified_bytes_total"));
    progress.put("the merge of partitions", this::lastMerge);
    progress.put("the rollover and trimming of shards", this::firstShard);
  }

  void observe() {
    series = cluster.series();
    var loops = loops();
    REQUIRED_LOOPS.stream()
        .filter(name -> loops.stream().anyMatch(line -> line.contains('"' + name + '"')))
        .forEach(startedLoops::add);
    progress.forEach((task, supplier) -> {
      double value = supplier.getAsDouble();
      if (value > 0 && value != lastValues.getOrDefault(task, 0.0)) {
        ran.add(task);
      }
      lastValues.put(task, value);
    });
  }

  /** Describes the tasks that have not run since the last {@link #reset}. */
  List<String> notRun() {
    var tasks = new ArrayList<>(progress.keySet());
    tasks.removeAll(ran);
    loops().stream()
        .filter(line -> AgingCluster.value(line) > OVERDUE_MAX.toSeconds())
        .forEach(tasks::add);
    REQUIRED_LOOPS.stream().filter(name -> !startedLoops.contains(name)).forEach(tasks::add);
    if (total("stator_control_plane_data_keys_retired") > 0) {
      tasks.add("the destruction of rotated keys");
    }
    return tasks.stream().map(task -> task + " has not run").toList();
  }

  void reset() {
    ran.clear();
    startedLoops.clear();
  }

  private List<String> loops() {
    return series.stream().filter(line -> line.startsWith(OVERDUE)).toList();
  }

  private double total(String metric) {
    return AgingCluster.total(series, metric);
  }

  private double lastMerge() {
    return cluster.admin.jobs().stream()
        .filter(job -> job.spec() instanceof JobSpec.Merge && !job.runs())
        .mapToDouble(job -> job.jobId())
        .max()
        .orElse(0);
  }

  /** Returns the number in the ID of the permanent table's oldest shard. */
  private double firstShard() {
    var arn =
        cluster
            .call("DescribeTable", "{`TableName`:`%s`}", AgingRun.TABLE)
            .findPath("LatestStreamArn");
    var shards = cluster.call("DescribeStream", "{`StreamArn`:%s}", arn);
    return Double.parseDouble(shards.findPath("ShardId").asText().split("-", -1)[1]);
  }
}
