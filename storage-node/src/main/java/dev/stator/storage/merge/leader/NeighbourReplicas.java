package dev.stator.storage.merge.leader;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.FaultCauseCodec;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.LeaderSearch;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeClient.Copied;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls the replicas of the right partition of a merge. Used by one thread. */
final class NeighbourReplicas {
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** A healthy replica learns of a commit within this time. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

  private final Scheduler scheduler;
  private final PartitionRecord neighbour;
  private final Supplier<ClusterImage> map;
  private final Function<String, @Nullable NodeClient> clients;

  /** The neighbour's replicas, starting with the one that answered the last read. */
  private final List<String> nodeIds;

  /** The job for which a replica must be frozen to be read, or 0 to accept any state. */
  private long frozenFor;

  /**
   * @param clients returns null for a node whose address is unknown
   */
  NeighbourReplicas(
      Scheduler scheduler,
      PartitionRecord neighbour,
      Supplier<ClusterImage> map,
      Function<String, @Nullable NodeClient> clients) {
    this.scheduler = scheduler;
    this.neighbour = neighbour;
    this.map = map;
    this.clients = clients;
    this.nodeIds = new ArrayList<>(neighbour.replicas());
  }

  /** Restricts later reads to replicas that are frozen for this job. */
  void mustBeFrozenFor(long jobId) {
    frozenFor = jobId;
  }

  /** Reads from the first replica that can answer. */
  <T> Copied<T> read(Function<NodeClient, Copied<T>> request)
      throws JobAttemptException, InterruptedException {
    long deadline = scheduler.nanoTime() + READ_TIMEOUT.toNanos();
    boolean needsKey = false;
    do {
      for (int tried = 0; tried < nodeIds.size(); tried++) {
        try {
          var node = clients.apply(nodeIds.getFirst());
          var copied = node == null ? null : request.apply(node);
          if (copied != null && (frozenFor == 0 || copied.frozenFor() == frozenFor)) {
            return copied;
          }
        } catch (NodeUnreachableException e) {
          // Another replica may answer.
          needsKey |= FaultCauseCodec.decode(String.valueOf(e.getMessage())).needsKey();
        }
        Collections.rotate(nodeIds, -1);
      }
      scheduler.sleep(PAUSE);
    } while (scheduler.nanoTime() < deadline);
    throw needsKey
        ? JobAttemptException.missingKey(neighbour.partitionId())
        : JobAttemptException.retry("waits for a replica of partition " + neighbour.partitionId());
  }

  static boolean isRefusedForKey(OrderResult result) {
    return result instanceof OrderResult.Refused(var why) && FaultCauseCodec.decode(why).needsKey();
  }

  /**
   * Sends an order to each node until the leader accepts it. Returns the leader's reply, or the
   * last reply after the timeout. A leader that is working on the order is not asked again.
   */
  OrderResult order(Function<NodeClient, OrderResult> order, Duration timeout)
      throws InterruptedException {
    long deadline = scheduler.nanoTime() + timeout.toNanos();
    OrderResult last = new OrderResult.Unreachable("no node is known");
    do {
      var search = new LeaderSearch(map.get(), nodeIds);
      for (String nodeId = search.nextId(); nodeId != null; nodeId = search.nextId()) {
        var node = clients.apply(nodeId);
        if (node == null) {
          continue;
        }
        last = order.apply(node);
        if (last instanceof OrderResult.Done
            || last instanceof OrderResult.Working
            || isRefusedForKey(last)) {
          return last;
        }
        if (last instanceof OrderResult.NotLeader(var leader)) {
          search.hint(leader);
        }
      }
      scheduler.sleep(PAUSE);
    } while (scheduler.nanoTime() < deadline);
    return last;
  }
}
