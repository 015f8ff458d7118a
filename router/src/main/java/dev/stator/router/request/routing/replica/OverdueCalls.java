package dev.stator.router.request.routing.replica;

import dev.stator.proto.item.StorageReply;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one request that it stopped waiting for, and that may still be answered. A node is
 * silent from the timeout of its call until that call ends. Belongs to the request's thread.
 */
public final class OverdueCalls {
  // Most requests have no overdue call, so the collections are allocated on first use.
  private Map<String, CompletableFuture<StorageReply>> byNode = Collections.emptyMap();
  private Map<String, CompletableFuture<StorageReply>> dropped = Collections.emptyMap();
  private Set<String> silent = Collections.emptySet();

  public void add(String node, CompletableFuture<StorageReply> reply) {
    if (byNode.isEmpty()) {
      byNode = new HashMap<>(4);
    }
    byNode.put(node, reply);
  }

  /** Removes and returns the node's call, if it has one. */
  public @Nullable CompletableFuture<StorageReply> take(String node) {
    return byNode.remove(node);
  }

  /**
   * Ignores the replies of the calls. Their nodes, which may also hold the next partition, stay
   * silent until the calls end.
   */
  public void dropCalls() {
    if (!byNode.isEmpty()) {
      dropped.forEach(byNode::putIfAbsent);
      dropped = byNode;
      byNode = Collections.emptyMap();
    }
  }

  public void markSilent(String node) {
    if (silent.isEmpty()) {
      silent = new HashSet<>(4);
    }
    silent.add(node);
    dropped.remove(node);
  }

  public boolean isSilent(String node) {
    return silent.contains(node);
  }

  public boolean hasSilentNodes() {
    return !silent.isEmpty();
  }

  /** Whether {@link #drainLateReplies} would end the silence of a node. */
  public boolean hasLateReply() {
    return silent.stream()
        .map(node -> byNode.getOrDefault(node, dropped.get(node)))
        .anyMatch(call -> call != null && call.isDone());
  }

  /** If all replicas are silent, makes each of them eligible again. */
  public void resetIfAllSilent(List<String> replicas) {
    if (silent.containsAll(replicas)) {
      silent.clear();
    }
  }

  /** Runs the action, on any thread, when one of the current calls gets a matching reply. */
  public void onReply(Predicate<StorageReply> matches, Runnable action) {
    for (var call : byNode.values()) {
      var _ =
          call.thenAccept(reply -> {
            if (matches.test(reply)) {
              action.run();
            }
          });
    }
  }

  /** Returns a reply that has arrived and matches, or null. */
  public @Nullable StorageReply findReply(Predicate<StorageReply> matches) {
    for (var call : byNode.values()) {
      if (call.state() == Future.State.SUCCESS && matches.test(call.resultNow())) {
        return call.resultNow();
      }
    }
    return null;
  }

  /**
   * Ends the silence of each node whose call has ended, and passes on its reply. Such a node may be
   * a slow leader, so it can be asked again.
   */
  public void drainLateReplies(Consumer<StorageReply> consumer) {
    byNode.forEach((node, call) -> {
      if (call.isDone() && silent.remove(node) && call.state() == Future.State.SUCCESS) {
        consumer.accept(call.resultNow());
      }
    });
    dropped.forEach((node, call) -> {
      if (call.isDone()) {
        silent.remove(node);
      }
    });
  }
}
