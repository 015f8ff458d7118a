package dev.stator.rpc.node;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.node.OrderResult;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends idempotent calls to partitions' leaders. Each call is one {@link LeaderSearch}, which
 * starts at the last known leader. Thread-safe.
 */
public final class LeaderFinder {
  private final LongFunction<@Nullable String> reported;
  private final Map<Long, String> last = new ConcurrentHashMap<>();
  private final MergedPartitionPruner pruner = new MergedPartitionPruner(last);

  /** Sends one storage call to one node. */
  public interface Attempt {
    StorageReply send(NodeRecord node) throws InterruptedException;
  }

  public LeaderFinder() {
    this(_ -> null);
  }

  /**
   * @param reported returns the node to ask first for a partition, or null
   */
  public LeaderFinder(LongFunction<@Nullable String> reported) {
    this.reported = reported;
  }

  /**
   * Sends an order to the partition's leader, trying each replica at most once.
   *
   * @param failure creates the reply if the map has none of the partition's nodes
   * @return the leader's reply, or the last reply if no leader was found
   */
  public <T> T call(
      ClusterImage image,
      PartitionRecord partition,
      Function<NodeRecord, T> call,
      Function<T, OrderResult> resultOf,
      Function<OrderResult, T> failure) {
    long id = partition.partitionId();
    var search = new LeaderSearch(image, partition.replicas());
    search.hint(partition.firstLeader());
    search.hint(last.get(id));
    search.hint(reported.apply(id));
    T reply = failure.apply(new OrderResult.Unreachable("partition " + id + " has no leader"));
    for (var node = search.next(); node != null; node = search.next()) {
      reply = call.apply(node);
      switch (resultOf.apply(reply)) {
        case OrderResult.Done(), OrderResult.Working _ -> {
          remember(image, id, node);
          return reply;
        }
        case OrderResult.Refused _, OrderResult.Impossible _ -> {
          return reply;
        }
        case OrderResult.NotLeader(var leader) -> search.hint(leader);
        case OrderResult.Unreachable _ -> {}
      }
    }
    return reply;
  }

  /**
   * Sends a storage call to the partition's leader, trying each replica at most once.
   *
   * @param endsSearch whether a reply is the result, so that no other replica is asked. It is not
   *     called for NotLeader and NoPartition.
   * @return that reply, or else the last failure. NotLeader and NoPartition state that nothing
   *     happened, so they never replace another failure.
   */
  public StorageReply send(
      ClusterImage image,
      PartitionRecord partition,
      Attempt attempt,
      Predicate<StorageReply> endsSearch)
      throws InterruptedException {
    long id = partition.partitionId();
    var search = new LeaderSearch(image, partition.replicas());
    search.hint(last.get(id));
    search.hint(reported.apply(id));
    StorageReply failure = new StorageReply.NotLeader(null);
    for (var node = search.next(); node != null; node = search.next()) {
      var reply = attempt.send(node);
      if (reply instanceof StorageReply.NotLeader(var leader)) {
        search.hint(leader);
      } else if (!(reply instanceof StorageReply.NoPartition)) {
        if (endsSearch.test(reply)) {
          remember(image, id, node);
          return reply;
        }
        failure = reply;
      }
    }
    return failure;
  }

  private void remember(ClusterImage image, long partitionId, NodeRecord leader) {
    pruner.pruneIfLarge(id -> image.partition(id) != null);
    last.put(partitionId, leader.nodeId());
  }
}
