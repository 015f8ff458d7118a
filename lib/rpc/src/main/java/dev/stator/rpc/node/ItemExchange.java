package dev.stator.rpc.node;

import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The data path to one storage node: a gRPC stream, or a method call when the node lives in this
 * process. Thread-safe.
 */
public interface ItemExchange {
  /**
   * Never blocks. Completes exceptionally only when the node cannot be reached: a write is then
   * unknown.
   */
  CompletableFuture<StorageReply> call(StorageCall call);

  /** Like {@link #call(StorageCall)}, for a caller that has a deadline or can cancel. */
  default CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    return call(call);
  }

  /**
   * Returns the version of the node's replica, or null unless the node lives in this process and
   * the replica is a follower that can read pages. Never blocks.
   */
  default @Nullable ReplicaVersion followerVersion(long partitionId) {
    return null;
  }

  /**
   * Returns the term with which the node's replica confirms a read at {@code leader}. Returns 0 if
   * it has none, or the node does not live in this process. Never blocks.
   */
  default long voterTerm(long partitionId, String leader) {
    return 0;
  }

  /** Whether the node lives in this process, so that the caller can use {@link NodeTimer}. */
  default boolean isInProcess() {
    return true;
  }
}
