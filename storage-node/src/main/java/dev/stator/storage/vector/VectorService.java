package dev.stator.storage.vector;

import dev.stator.runtime.health.Finding;
import dev.stator.runtime.memory.MemoryUse;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.vector.index.IndexSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.function.ToLongFunction;

/** Gives the replicas of a node what their vector indexes need, and reports the metrics. */
public final class VectorService implements FeatureService {
  /** A replica that has caught up is at most this many election timeouts behind its leader. */
  private static final int LAG_CONTACT_LIMITS_MAX = 5;

  private final String nodeId;
  private final VectorResources resources;

  public VectorService(NodeContext node) {
    this.nodeId = node.nodeId();
    this.resources =
        new VectorResources(
            node.memory().account(MemoryUse.VECTOR_INDEXES),
            node.disk()::spareBytes,
            node.disk()::isExhausted,
            node.pacer());
  }

  @Override
  public void start() {}

  @Override
  public void replicaOpened(Partition partition) {
    partition
        .state()
        .features()
        .get(VectorFeature.class)
        .attach(resources, () -> hasCaughtUp(partition));
  }

  /** A serving leader has applied all earlier terms. Its lag is not measured continuously. */
  private static boolean hasCaughtUp(Partition partition) {
    var log = partition.log();
    if (log.servingTerm() != 0) {
      return true;
    }
    var lag = log.lag();
    return lag != null && lag.toMillis() <= LAG_CONTACT_LIMITS_MAX * log.contactLimitMillis();
  }

  @Override
  public List<Finding> findings() {
    return VectorHealth.findings(nodeId, resources.indexes());
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    var indexes = List.copyOf(resources.indexes());
    metrics.node(
        "stator_vector_indexes_incomplete",
        "Vector indexes of the node's replicas that are being built or compared with their tables",
        (double) indexes.stream().filter(VectorHealth::isIncomplete).count());
    metrics.node(
        "stator_vector_queued_items",
        "Changed items that are waiting to be indexed",
        indexes.stream().mapToInt(index -> index.backlog().keys()).sum());
    metrics.node(
        "stator_vector_lag_seconds",
        "How long the oldest changed item has been waiting to be indexed",
        indexes.stream().mapToDouble(index -> index.backlog().lagNanos() / 1e9).max().orElse(0));
    metrics.node(
        "stator_vector_items_without_graph",
        "Entries of open vector indexes that are not in a graph, and are searched exactly",
        sum(indexes, IndexSnapshot::itemsWithoutGraph));
    metrics.node(
        "stator_vector_items_with_wider_search",
        "Entries of open vector indexes whose graph needs a wider or an exact search for its recall",
        sum(indexes, IndexSnapshot::itemsWithWiderSearch));
    metrics.node(
        "stator_vector_items_in_unchecked_graphs",
        "Entries of open vector indexes in graphs of an earlier release that are yet to be rebuilt",
        sum(indexes, IndexSnapshot::itemsInUncheckedGraphs));
    metrics.node(
        "stator_vector_graph_builds",
        "Vector indexes whose segments are being merged or verified",
        (double) indexes.stream().filter(index -> index.builder().isRunning()).count());
    collectCounters(metrics);
  }

  private void collectCounters(ReplicaMetrics metrics) {
    metrics.nodeCounter(
        "stator_vector_searches",
        "Searches of one partition's vector index that the node has answered",
        resources.searches.doubleValue());
    metrics.nodeCounter(
        "stator_vector_indexed_items",
        "Entries that were added to vector indexes or replaced",
        resources.written.doubleValue());
    metrics.nodeCounter(
        "stator_vector_backpressure_writes",
        "Writes that were delayed or rejected because a vector index was over a second behind",
        resources.slowedWrites.doubleValue());
    metrics.nodeCounter(
        "stator_vector_queue_overflows",
        "Times that a queue of changed items was full, so that its index was compared with the table",
        resources.overflows.doubleValue());
    metrics.nodeCounter(
        "stator_vector_index_failures",
        "Failures to read or write the files of a vector index",
        resources.failures.doubleValue());
    metrics.nodeCounter(
        "stator_vector_index_rebuilds",
        "Vector indexes that were rebuilt because their files were damaged",
        resources.rebuilds.doubleValue());
  }

  private static double sum(List<LocalIndex> indexes, ToLongFunction<IndexSnapshot> counter) {
    return (double) indexes.stream().mapToLong(index -> count(index, counter)).sum();
  }

  private static long count(LocalIndex index, ToLongFunction<IndexSnapshot> counter) {
    var files = index.files();
    try (var snapshot = files == null ? null : files.snapshot()) {
      return snapshot == null ? 0 : counter.applyAsLong(snapshot);
    } catch (IOException e) {
      return 0;
    }
  }

  @Override
  public void close() {
    resources.close();
  }
}
