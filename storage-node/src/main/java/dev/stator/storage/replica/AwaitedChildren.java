package dev.stator.storage.replica;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Delays calls for keys that a split has given to a child that is not serving yet. Thread-safe.
 *
 * <p>If such calls were rejected immediately, their callers would retry within milliseconds, and
 * the retries would take CPU from the child's bootstrap. A rejection is therefore delayed until
 * this node's replica of the child has applied an entry of the child's own log. Only a redirect
 * that names the child is returned immediately, because the caller's next call then waits for the
 * child.
 *
 * <p>After {@link #AWAITED_MILLIS_MAX}, calls are no longer delayed, and routers try other nodes.
 */
public final class AwaitedChildren {
  /** Shorter than a router's timeout for a silent node. */
  private static final long AWAITED_MILLIS_MAX = 1_000;

  /** Further calls are rejected immediately. */
  private static final int DELAYED_CALLS_MAX = 1_024;

  private record Child(long childId, long parentId, CompletableFuture<Void> over) {}

  private final Map<Long, Child> byId = new ConcurrentHashMap<>();
  private final Semaphore permits = new Semaphore(DELAYED_CALLS_MAX);
  private final long timeoutMillis;
  private final Scheduler scheduler;

  AwaitedChildren(Scheduler scheduler) {
    this(scheduler, AWAITED_MILLIS_MAX);
  }

  AwaitedChildren(Scheduler scheduler, long timeoutMillis) {
    this.scheduler = scheduler;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * Starts delaying calls, because a split is about to be proposed or its child is being
   * bootstrapped.
   */
  public void expect(long parentId, long childId) {
    var child = new Child(childId, parentId, new CompletableFuture<>());
    if (byId.putIfAbsent(childId, child) == null) {
      scheduler.schedule(Duration.ofMillis(timeoutMillis), () -> child.over.complete(null));
      child.over.thenRun(() -> byId.remove(childId, child));
    }
  }

  /** Releases the calls, because the child is running or this attempt to create it has failed. */
  public void release(long childId) {
    var child = byId.get(childId);
    if (child != null) {
      child.over.complete(null);
    }
  }

  /** Blocks while calls for the child are delayed. */
  public void await(long childId) {
    var child = byId.get(childId);
    if (child != null) {
      child.over.join();
    }
  }

  /** Calls the replicas. If the rejection is due to a pending child, waits and calls them again. */
  CompletableFuture<StorageReply> call(StorageCall call, ItemExchange replicas) {
    var reply = replicas.call(call);
    return byId.isEmpty()
        ? reply
        : reply.thenCompose(first -> retryAfterChild(call, first, replicas));
  }

  private CompletableFuture<StorageReply> retryAfterChild(
      StorageCall call, StorageReply first, ItemExchange replicas) {
    var child = child(call.partitionId(), first);
    if (child == null || names(first, child.childId) || !permits.tryAcquire()) {
      return CompletableFuture.completedFuture(first);
    }
    return child.over.thenCompose(ignored -> {
      permits.release();
      return replicas.call(call);
    });
  }

  private static boolean names(StorageReply reply, long childId) {
    return reply instanceof StorageReply.Moved(var known)
        && known.stream().anyMatch(record -> record.partitionId() == childId);
  }

  /**
   * Returns the pending child that explains a rejection, or null if the reply is a result or names
   * another leader.
   */
  private @Nullable Child child(long partitionId, StorageReply reply) {
    return switch (reply) {
      case StorageReply.Moved _ ->
          byId.values().stream()
              .filter(child -> child.parentId == partitionId)
              .findFirst()
              .orElse(null);
      case StorageReply.NotLeader(var leader) when leader == null -> byId.get(partitionId);
      case StorageReply.NoPartition _, StorageReply.Unavailable _ -> byId.get(partitionId);
      default -> null;
    };
  }
}
