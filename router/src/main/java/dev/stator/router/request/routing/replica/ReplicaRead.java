package dev.stator.router.request.routing.replica;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The choice of replicas for the attempts of one read. Belongs to the request's thread. */
public final class ReplicaRead {
  private final ReplicaSelector selector;
  private final List<String> tried = new ArrayList<>(0);
  private @Nullable TimedRead previous;
  private @Nullable TimedRead latest;
  private boolean hedged;

  public ReplicaRead(ReplicaSelector selector) {
    this.selector = selector;
  }

  /** Returns the node for the first attempt on a partition. */
  public String first(PartitionRecord partition) {
    tried.clear();
    latest = null;
    String best = selector.best(partition, _ -> false);
    return best == null ? partition.firstLeader() : best;
  }

  /** Returns the best replica that this round has not tried, or starts another round. */
  public String next(PartitionRecord partition, String asked, Predicate<String> silent) {
    tried.add(asked);
    String best = selector.best(partition, silent.or(tried::contains));
    if (best == null) {
      tried.clear();
      best = selector.best(partition, silent);
    }
    return best == null ? asked : best;
  }

  /** Sends one attempt. */
  public CompletableFuture<StorageReply> send(
      String node, ItemExchange exchange, StorageCall call, CallContext context) {
    previous = latest;
    latest = selector.begin(node, call);
    return latest.track(exchange.call(call, context), context);
  }

  /** Returns whether to ask another replica while {@code node} is overdue. True at most once. */
  public boolean tryHedge(PartitionRecord partition, String node) {
    if (hedged) {
      return false;
    }
    hedged = selector.shouldHedge(partition, node) && tryRepeat(node);
    return hedged;
  }

  /** Returns whether the budget allows repeating the read that is overdue at {@code node}. */
  public boolean tryRepeat(String node) {
    return selector.tryRepeat(node);
  }

  /** Call it when the read has its answer. */
  public void finish(PartitionRecord partition) {
    if (latest != null && latest.isServed()) {
      if (previous != null && !previous.hasEnded()) {
        previous.reads.wasSlower(previous.sentNanos, latest.endNanos());
      }
      selector.served(partition, latest);
    }
  }
}
