package dev.stator.storage.replica;

import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Compares the fencing tokens of the control plane's orders with the highest one that the catalog
 * has for their partition, and with the node's {@link TermFence} (INV-12). Thread-safe.
 */
public final class OrderTokens {
  private final String nodeId;
  private final Replicas replicas;
  private final TermFence fence;

  public OrderTokens(String nodeId, Replicas replicas, TermFence fence) {
    this.fence = fence;
    this.nodeId = nodeId;
    this.replicas = replicas;
  }

  /** Returns the rejection of an order that is stale or is for another node, or null. */
  public @Nullable OrderResult check(FencingToken token, long partitionId) {
    var refused = checkSender(token);
    if (refused != null) {
      return refused;
    }
    var entry = replicas.catalog().get(partitionId);
    if (entry != null
        && token.compareTo(new FencingToken(entry.tokenTerm(), entry.tokenStep(), nodeId)) < 0) {
      return new OrderResult.Refused("The order is older than one that was already applied");
    }
    return null;
  }

  /**
   * Like {@link #check}, for an order that operators, peers or earlier releases send without a
   * token.
   */
  public @Nullable OrderResult checkIfPresent(FencingToken token, long partitionId) {
    return token.equals(FencingToken.NONE) ? null : check(token, partitionId);
  }

  /**
   * Like {@link #checkIfPresent}, for an order that may run concurrently with others of its term.
   */
  public @Nullable OrderResult checkTerm(FencingToken token) {
    return token.equals(FencingToken.NONE) ? null : checkSender(token);
  }

  private @Nullable OrderResult checkSender(FencingToken token) {
    if (!token.nodeId().isEmpty() && !token.nodeId().equals(nodeId)) {
      return new OrderResult.Refused("The order is for " + token.nodeId() + ", this is " + nodeId);
    }
    return fence.admits(token.term())
        ? null
        : new OrderResult.Refused("The order is from a former leader of the control plane");
  }

  /** Like {@link #check}, and stores the token durably, so that earlier orders are rejected. */
  public @Nullable OrderResult raise(FencingToken token, long partitionId) throws IOException {
    synchronized (replicas.lifecycleLock()) {
      var refused = check(token, partitionId);
      var entry = replicas.catalog().get(partitionId);
      if (refused == null && entry != null) {
        replicas.catalog().put(entry.fencedBy(token.term(), token.step()));
      }
      return refused;
    }
  }
}
