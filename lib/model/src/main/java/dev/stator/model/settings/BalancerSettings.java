package dev.stator.model.settings;

import dev.stator.model.cluster.ReplicasPerNode;
import java.time.Duration;
import java.util.List;

/** The cluster settings of the balancer. */
public final class BalancerSettings {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final long UNITS_MAX = 1_000_000_000;

  public static final ClusterSetting<Boolean> ENABLED =
      ClusterSetting.flag(
          "balancer.enabled", true, "Split, merge, move and rebuild partitions automatically.");
  public static final ClusterSetting<Boolean> PAUSED =
      ClusterSetting.flag("balancer.paused", false, "Start no new balancer jobs for the moment.");

  public static final ClusterSetting<String> LEADER_ZONE =
      ClusterSetting.zone(
          "balancer.leader-zone",
          "Keep the leaders of partitions and of the control plane in this zone while it is healthy.");

  public static final ClusterSetting<Duration> NODE_TIMEOUT =
      ClusterSetting.duration(
          "balancer.node-timeout",
          Duration.ofMinutes(5),
          SECOND,
          "How long a node may be silent before its replicas are rebuilt elsewhere.");
  public static final ClusterSetting<Long> SILENT_NODES_PERCENT =
      ClusterSetting.number(
          "balancer.silent-nodes-percent",
          10,
          0,
          100,
          "Suspend rebuilds while more than this share of the nodes, and more than two, are silent.");
  public static final ClusterSetting<Long> DISK_FULL_PERCENT =
      ClusterSetting.number(
          "balancer.disk-full-percent",
          90,
          10,
          100,
          "A fuller disk sheds replicas. A disk within 5 points of this receives only rebuilds.");
  public static final ClusterSetting<Long> SPLIT_WRITE_UNITS =
      ClusterSetting.number(
          "balancer.split-write-units",
          1_000,
          1,
          UNITS_MAX,
          "Write units per second that split a partition while its table has fewer partitions than there are nodes.");
  public static final ClusterSetting<Long> SPLIT_READ_UNITS =
      ClusterSetting.number(
          "balancer.split-read-units",
          3_000,
          1,
          UNITS_MAX,
          "Read units per second that split a partition while its table has fewer partitions than there are nodes.");
  public static final ClusterSetting<Long> SPLIT_BUSY_PERCENT =
      ClusterSetting.number(
          "balancer.split-busy-percent",
          60,
          1,
          100,
          "Split a partition whose apply thread is busier than this.");
  public static final ClusterSetting<Boolean> SPLIT_REQUIRES_GAIN =
      ClusterSetting.flag(
          "balancer.split-requires-gain",
          true,
          "Split at split-write-units and split-read-units only if another node can take over part of the load.");
  public static final ClusterSetting<Duration> SPLIT_AFTER =
      ClusterSetting.duration(
          "balancer.split-after",
          Duration.ofSeconds(10),
          SECOND,
          "How long a partition must be hot before it is split.");
  public static final ClusterSetting<Long> SPLIT_BYTES =
      ClusterSetting.bytes(
          "balancer.split-bytes",
          10_000_000_000L,
          1_000,
          "Split a partition that is larger than this.");
  public static final ClusterSetting<Long> SPLIT_REPLICAS_MAX =
      ClusterSetting.number(
          "balancer.split-replicas-max",
          0,
          0,
          ReplicasPerNode.MAX,
          "Do not split a partition if one of its nodes has this many replicas. 0 means 90% of that node's limit.");
  public static final ClusterSetting<Duration> MERGE_AFTER =
      ClusterSetting.duration(
          "balancer.merge-after",
          Duration.ofHours(1),
          SECOND,
          "How long two adjacent partitions must be cold before they are merged.");
  public static final ClusterSetting<Long> MERGE_LOAD_PERCENT =
      ClusterSetting.number(
          "balancer.merge-load-percent",
          2,
          0,
          25,
          "A partition is cold up to this share of the load that would split it.");
  public static final ClusterSetting<Long> MERGE_BYTES =
      ClusterSetting.bytes(
          "balancer.merge-bytes",
          64_000_000,
          0,
          "Size of the largest partition that a merge copies. More than 256MB has no effect.");
  public static final ClusterSetting<Long> TOLERANCE_PERCENT =
      ClusterSetting.number(
          "balancer.tolerance-percent",
          10,
          1,
          1_000,
          "Rebalance when a node's load, replicas, leaders or bytes differ this much from the mean.");
  public static final ClusterSetting<Long> TOLERANCE_UNITS =
      ClusterSetting.number(
          "balancer.tolerance-units",
          100,
          1,
          UNITS_MAX,
          "The smallest tolerance for load, in write units per second.");
  public static final ClusterSetting<Duration> LOAD_WINDOW =
      ClusterSetting.duration(
          "balancer.load-window",
          Duration.ofMinutes(1),
          SECOND,
          "Time constant of the moving average of load that rebalancing and merging use.");
  public static final ClusterSetting<Duration> SETTLE_TIME =
      ClusterSetting.duration(
          "balancer.settle-time",
          Duration.ofSeconds(30),
          Duration.ZERO,
          "How long rebalancing waits after a node joins, goes silent or returns.");
  public static final ClusterSetting<Duration> COOLDOWN =
      ClusterSetting.duration(
          "balancer.cooldown",
          Duration.ofMinutes(2),
          SECOND,
          "Minimum time between two moves of one replica, and between two leader transfers or splits by size of one partition.");
  public static final ClusterSetting<Duration> RETRY_DELAY =
      ClusterSetting.duration(
          "balancer.retry-delay",
          Duration.ofSeconds(10),
          SECOND,
          "Delay after a failed job. It doubles with each further failure, up to 32 times this value.");
  public static final ClusterSetting<Long> JOBS_MAX =
      ClusterSetting.number(
          "balancer.jobs-max",
          32,
          1,
          100,
          "Concurrent jobs of each kind (rebuild, move, transfer, split, merge) in the cluster.");
  public static final ClusterSetting<Long> JOBS_PER_NODE =
      ClusterSetting.number(
          "balancer.jobs-per-node", 2, 1, 100, "Concurrent jobs of each kind on one node.");

  public static final List<ClusterSetting<?>> ALL =
      List.of(
          ENABLED,
          PAUSED,
          LEADER_ZONE,
          NODE_TIMEOUT,
          SILENT_NODES_PERCENT,
          DISK_FULL_PERCENT,
          SPLIT_WRITE_UNITS,
          SPLIT_READ_UNITS,
          SPLIT_BUSY_PERCENT,
          SPLIT_REQUIRES_GAIN,
          SPLIT_AFTER,
          SPLIT_BYTES,
          SPLIT_REPLICAS_MAX,
          MERGE_AFTER,
          MERGE_LOAD_PERCENT,
          MERGE_BYTES,
          TOLERANCE_PERCENT,
          TOLERANCE_UNITS,
          LOAD_WINDOW,
          SETTLE_TIME,
          COOLDOWN,
          RETRY_DELAY,
          JOBS_MAX,
          JOBS_PER_NODE);

  private BalancerSettings() {}
}
