package dev.stator.storage.replica;

import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares the fencing tokens of the control plane's orders with the highest one that the catalog
 * has for their partition, and with the term of the control plane's leader. The term also stops a
 * late order on a node to which the new leader has sent none. Thread-safe.
 */
public final class OrderTokens {
  private final String nodeId;
  private final Replicas replicas;
  private final LongSupplier leaderTerm;

  public OrderTokens(String nodeId, Replicas replicas, LongSupplier leaderTerm) {
    this.leaderTerm = leaderTerm;
    this.nodeId = nodeId;
    this.replicas = replicas;
  }

  /** Returns the rejection of an order that is stale or is for another node, or null. */
  public @Nullable OrderResult check(FencingToken token, long partitionId) {
    if (!token.nodeId().isEmpty() && !token.nodeId().equals(nodeId)) {
      return new OrderResult.Refused("The order is for " + token.nodeId() + ", this is " + nodeId);
    }
    if (token.term() < leaderTerm.getAsLong()) {
      return new OrderResult.Refused("The order is from a former leader of the control plane");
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
