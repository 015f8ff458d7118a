package dev.stator.control.data.datajob;

import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.NotLeaderException;
import dev.stator.archive.task.StoreIdCache;
import dev.stator.archive.task.TaskType;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.FencingToken;
import dev.stator.rpc.node.DataTaskClient;
import dev.stator.rpc.node.DataTaskClient.Listener;
import dev.stator.rpc.node.DataTaskClient.Outcome;
import dev.stator.rpc.node.LeaderSearch;
import dev.stator.runtime.memory.MemoryBudget;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Sends tasks to storage nodes. Calls block, and an interrupt cancels the task. Thread-safe. */
public final class NodeTasks {
  /** An unexpected error can come from one node, or from a replica that closed during the task. */
  private static final int INTERNAL_ERROR_ATTEMPTS = 3;

  private static final Duration AVOIDED_AFTER_FAILURE = Duration.ofSeconds(10);

  private static final int TASKS_PER_NODE = 4;

  private static final int SMALL_HEAP_TASKS_MAX = 256;

  /** A task holds a thread, a call and its request on the leader, and several jobs can run. */
  private static final long HEAP_BYTES_PER_TASK = 1 << 20;

  private final Supplier<ClusterImage> map;
  private final NodeReports reports;
  private final Function<String, Channel> channels;
  private final StoreIdCache storeId;
  private final long fencingTerm;
  private final Map<String, Integer> running = new HashMap<>();
  private final Map<String, Long> failedAtNanos = new HashMap<>();

  public NodeTasks(
      Supplier<ClusterImage> map,
      NodeReports reports,
      Function<String, Channel> channels,
      StoreIdCache storeId,
      long fencingTerm) {
    this.fencingTerm = fencingTerm;
    this.storeId = storeId;
    this.map = map;
    this.reports = reports;
    this.channels = channels;
  }

  /** Whether a live node reports that it leads a partition. */
  public boolean hasLeader(long partitionId) {
    return reports.servingLeader(partitionId) != null;
  }

  /** Returns how many tasks one job should run at once. */
  public int parallelism() {
    return parallelism(reports.aliveCount(), MemoryBudget.heapBytes());
  }

  static int parallelism(long nodes, long heapBytes) {
    int tasksMax = Math.max(SMALL_HEAP_TASKS_MAX, (int) (heapBytes / HEAP_BYTES_PER_TASK));
    return Math.clamp(TASKS_PER_NODE * nodes, TASKS_PER_NODE, tasksMax);
  }

  /**
   * Runs a task on the live node that has the fewest.
   *
   * @throws IOException if another attempt can succeed
   * @throws DataJobException if none can
   */
  public <Q, R> R runAnywhere(TaskType<Q, R> type, Q request, Listener listener)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      var node = reserveNode();
      boolean failed = false;
      try {
        var outcome =
            DataTaskClient.run(
                channels.apply(node.serviceAddress()),
                token(node),
                type.name(),
                ArchiveJson.write(request),
                storeIdFor(type),
                listener);
        failed = !(outcome instanceof Outcome.Done);
        if (!isInternalError(outcome) || attempt == INTERNAL_ERROR_ATTEMPTS) {
          return result(type, node, outcome);
        }
      } finally {
        release(node, failed);
      }
    }
  }

  /**
   * Runs a task on a partition's leader, trying each replica at most once. The task itself must
   * check that it is on the leader, and that the partition still has the range that it expects.
   *
   * @throws IOException if another attempt can succeed
   * @throws DataJobException if none can
   */
  public <Q, R> R runOnLeader(
      PartitionRecord partition, TaskType<Q, R> type, Q request, Listener listener)
      throws IOException, InterruptedException {
    var search = new LeaderSearch(map.get(), partition.replicas());
    search.hint(reports.servingLeader(partition.partitionId()));
    for (var node = search.next(); node != null; node = search.next()) {
      var outcome = runOn(node, type, ArchiveJson.write(request), listener);
      if (outcome instanceof Outcome.NotLeader(var leader)) {
        search.hint(leader);
      } else if (!(outcome instanceof Outcome.Unreachable)) {
        return result(type, node, outcome);
      }
    }
    throw new NotLeaderException(partition.partitionId(), null);
  }

  private Outcome runOn(NodeRecord node, TaskType<?, ?> type, byte[] request, Listener listener)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      var outcome =
          DataTaskClient.run(
              channels.apply(node.serviceAddress()),
              token(node),
              type.name(),
              request,
              storeIdFor(type),
              listener);
      if (!isInternalError(outcome) || attempt == INTERNAL_ERROR_ATTEMPTS) {
        return outcome;
      }
      Thread.sleep(Duration.ofSeconds(attempt));
    }
  }

  /** Tasks run concurrently, so they have no steps. */
  private FencingToken token(NodeRecord node) {
    return new FencingToken(fencingTerm, 0, node.nodeId());
  }

  private String storeIdFor(TaskType<?, ?> type) throws IOException {
    return type.usesStore() ? storeId.get() : "";
  }

  private static boolean isInternalError(Outcome outcome) {
    return outcome instanceof Outcome.Failed(var code, _) && code.equals(DataJobException.INTERNAL);
  }

  private static <R> R result(TaskType<?, R> type, NodeRecord node, Outcome outcome)
      throws IOException {
    return switch (outcome) {
      case Outcome.Done(var json) -> ArchiveJson.read(json.toArray(), type.result());
      case Outcome.Failed(var code, var message) -> throw new DataJobException(code, message);
      case Outcome.Retry(var why) -> throw new IOException("Node " + node.nodeId() + ": " + why);
      case Outcome.Unreachable(var why) ->
          throw new IOException("Node " + node.nodeId() + " is unreachable: " + why);
      case Outcome.NotLeader _ ->
          throw new IOException("Node " + node.nodeId() + " did not find a partition's leader");
    };
  }

  private synchronized NodeRecord reserveNode() throws IOException {
    long now = System.nanoTime();
    failedAtNanos.values().removeIf(at -> now - at > AVOIDED_AFTER_FAILURE.toNanos());
    var node =
        map.get().nodes().values().stream()
            .filter(each -> each.replacedBy() == null && reports.alive(each.nodeId()))
            .min(
                Comparator.comparing((NodeRecord each) -> failedAtNanos.containsKey(each.nodeId()))
                    .thenComparing(each -> running.getOrDefault(each.nodeId(), 0)))
            .orElseThrow(() -> new IOException("No storage node is alive"));
    running.merge(node.nodeId(), 1, Integer::sum);
    return node;
  }

  private synchronized void release(NodeRecord node, boolean failed) {
    running.computeIfPresent(node.nodeId(), (_, count) -> count == 1 ? null : count - 1);
    if (failed) {
      failedAtNanos.put(node.nodeId(), System.nanoTime());
    }
  }
}
