package dev.stator.storage.node;

import dev.stator.replication.LogUsage;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.health.ClockGuard;
import dev.stator.storage.health.DiskGuard;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.store.StoreResources;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import java.util.List;
import java.util.function.Supplier;

/** Collects a node's metrics on each scrape. */
final class NodeMetrics extends Collector {

  private static final double NANOS_PER_SECOND = 1e9;

  private final String nodeId;
  private final Replicas replicas;
  private final List<FeatureService> services;
  private final StoreResources resources;
  private final DiskGuard disk;
  private final ClockGuard clock;
  private final BackgroundPacer pacer;
  private final Supplier<LogUsage> logs;

  NodeMetrics(
      String nodeId,
      Replicas replicas,
      List<FeatureService> services,
      StoreResources resources,
      DiskGuard disk,
      ClockGuard clock,
      Supplier<LogUsage> logs,
      BackgroundPacer pacer) {
    this.pacer = pacer;
    this.nodeId = nodeId;
    this.replicas = replicas;
    this.services = services;
    this.resources = resources;
    this.disk = disk;
    this.clock = clock;
    this.logs = logs;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var families = new ReplicaMetrics(nodeId, replicas);
    applied(families);
    services.forEach(service -> service.collectMetrics(families));
    raft(families);
    stores(families);
    families.nodeCounter(
        "stator_node_background_pause_seconds",
        "Pauses of background tasks that yielded to requests, summed over the tasks",
        pacer.pauseNanos() / NANOS_PER_SECOND);
    families.node(
        "stator_node_disk_full",
        "1 if writes are rejected because disk space is low, otherwise 0",
        disk.full() ? 1 : 0);
    families.node(
        "stator_node_clock_trusted",
        "0 if clock skew or a clock jump prevents this node from leading, otherwise 1",
        clock.trusted() ? 1 : 0);
    families.node(
        "stator_node_deletion_hold_seconds",
        "Time for which deletion by age is still held back after a clock jump, or 0",
        clock.holdRemainingMillis() / 1e3);
    families.gauge(
        "stator_partition_clock_lead_seconds",
        "How far the partition clock is ahead of this node's clock, or 0",
        r -> r.state().clockLeadMillis() / 1e3);
    return families.samples();
  }

  private void applied(ReplicaMetrics to) {
    to.counter(
        "stator_partition_commands_applied", "Commands applied", r -> r.state().meter().commands());
    to.counter(
        "stator_partition_entries_applied",
        "Log entries applied",
        r -> r.state().meter().entries());
    to.counter(
        "stator_partition_apply_seconds",
        "Time spent applying log entries",
        r -> r.state().meter().nanos() / NANOS_PER_SECOND);

    to.gauge(
        "stator_partition_semantics_version",
        "Semantics version that this replica has applied",
        r -> r.state().semanticsVersion());
    to.counter("stator_partition_reads", "Reads served", r -> r.partition().readsServed());
    to.gauge(
        "stator_partition_commands_waiting",
        "Commands proposed but not yet completed",
        r -> r.partition().admission().commandsWaiting());
    to.gauge(
        "stator_partition_bytes_waiting",
        "Bytes of commands proposed but not yet completed",
        r -> r.partition().admission().bytesWaiting());
  }

  private void raft(ReplicaMetrics to) {
    to.gauge("stator_raft_term", "Current Raft term", r -> r.partition().log().status().term());
    to.gauge(
        "stator_raft_committed_index",
        "Index of the last log entry known to be committed",
        r -> r.partition().log().status().committedIndex());
    to.gauge(
        "stator_raft_applied_index",
        "Index of the last applied log entry",
        r -> r.partition().log().status().appliedIndex());
    to.gauge(
        "stator_raft_serving",
        "1 if this replica is the serving leader, otherwise 0",
        r -> r.partition().log().status().serving() ? 1 : 0);
    to.gauge(
        "stator_raft_alive",
        "0 if a failure has stopped this replica, otherwise 1",
        r -> r.partition().log().status().alive() ? 1 : 0);
    to.gauge(
        "stator_raft_vote_restricted",
        "1 while this replica waits for the repair of its Raft log, otherwise 0",
        r -> r.partition().log().isVoteRestricted() ? 1 : 0);
    to.gauge(
        "stator_raft_leader_contact_seconds",
        "Time since the last contact with the leader",
        r -> r.partition().log().status().leaderContactMillis() / 1e3);
    var usage = logs.get();
    to.node(
        "stator_raft_log_bytes", "Size of the node's Raft logs on disk", (double) usage.bytes());
    to.node(
        "stator_raft_log_held_bytes",
        "Part of the Raft logs that is only kept for followers that are catching up",
        (double) usage.heldBytes());
  }

  private void stores(ReplicaMetrics to) {
    rocks(
        to, "stator_rocksdb_sst_bytes", "Total size of SST files", "rocksdb.total-sst-files-size");
    rocks(
        to,
        "stator_rocksdb_memtable_bytes",
        "Size of unflushed memtables",
        "rocksdb.cur-size-all-mem-tables");
    rocks(
        to,
        "stator_rocksdb_pending_compaction_bytes",
        "Estimated bytes awaiting compaction",
        "rocksdb.estimate-pending-compaction-bytes");
    rocks(
        to,
        "stator_rocksdb_rows_estimate",
        "Estimated number of rows",
        "rocksdb.estimate-num-keys");
    to.node(
        "stator_rocksdb_block_cache_bytes",
        "Memory used by the node's shared block cache",
        (double) resources.blockCacheBytesUsed());
  }

  private void rocks(ReplicaMetrics to, String name, String help, String property) {
    to.gauge(name, help, r -> r.state().store().property(property));
  }
}
