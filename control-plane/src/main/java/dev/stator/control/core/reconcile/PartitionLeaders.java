package dev.stator.control.core.reconcile;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.LeaderFinder;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Sends orders to a partition's leader, which it finds from node reports, the last known leader and
 * leader hints. Thread-safe.
 */
public final class PartitionLeaders {
  private final LeaderFinder finder;

  public PartitionLeaders(NodeReports reports) {
    this.finder = new LeaderFinder(reports::servingLeader);
  }

  /** Asks the partition's leader to change the voters, which may take longer than one step. */
  public OrderResult changeVoters(
      ReconcileContext context,
      ClusterImage image,
      PartitionRecord partition,
      List<String> nodeIds,
      PolledOperation.Progress progress)
      throws InterruptedException {
    var voters =
        nodeIds.stream().map(image.nodes()::get).filter(Objects::nonNull).map(Keys::peer).toList();
    return PolledOperation.poll(
        context.scheduler(),
        () ->
            order(
                image,
                partition,
                node -> context.orders().changeVoters(node, partition.partitionId(), voters)),
        progress);
  }

  /**
   * Sends an order to the partition's leader, trying each replica at most once.
   *
   * @return the leader's answer, or the last answer if no leader was found
   */
  public OrderResult order(
      ClusterImage image, PartitionRecord partition, Function<NodeRecord, OrderResult> order) {
    return call(image, partition, order, result -> result, result -> result);
  }

  /** Like {@link #order}, for a reply with more content. See {@link LeaderFinder#call}. */
  public <T> T call(
      ClusterImage image,
      PartitionRecord partition,
      Function<NodeRecord, T> call,
      Function<T, OrderResult> resultOf,
      Function<OrderResult, T> failure) {
    return finder.call(image, partition, call, resultOf, failure);
  }
}
