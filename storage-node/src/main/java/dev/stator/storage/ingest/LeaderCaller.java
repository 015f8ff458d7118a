package dev.stator.storage.ingest;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.map.PartitionLocationCache;
import dev.stator.rpc.node.ItemClient;
import dev.stator.rpc.node.LeaderFinder;
import dev.stator.runtime.concurrent.FlushScope;
import dev.stator.storage.feature.NodeContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Sends calls to the leaders of partitions, and learns from their redirects. Thread-safe. */
public final class LeaderCaller {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

  private final PartitionLocationCache locations;
  private final Transport transport;
  private final LeaderFinder leaders;

  /** Sends one call to one node. */
  public interface Transport {
    StorageReply call(NodeRecord node, StorageCall call) throws InterruptedException;

    /** Sends several calls, and returns their replies in the same order. */
    default List<StorageReply> callAll(NodeRecord node, List<StorageCall> calls)
        throws InterruptedException {
      var replies = new ArrayList<StorageReply>();
      for (var call : calls) {
        replies.add(call(node, call));
      }
      return replies;
    }
  }

  public LeaderCaller(Supplier<ClusterImage> map, Transport transport) {
    this(map, transport, new LeaderFinder());
  }

  private LeaderCaller(Supplier<ClusterImage> map, Transport transport, LeaderFinder leaders) {
    this.leaders = leaders;
    this.locations = new PartitionLocationCache(map, _ -> {});
    this.transport = transport;
  }

  public static LeaderCaller of(NodeContext self) {
    return new LeaderCaller(self.replicas()::map, new NodeTransport(self));
  }

  /** Like {@link #of}, but every call goes to this node first. */
  public static LeaderCaller localFirst(NodeContext self) {
    return new LeaderCaller(
        self.replicas()::map, new NodeTransport(self), new LeaderFinder(_ -> self.nodeId()));
  }

  /** Calls this node's replicas directly, and other nodes over gRPC. */
  private record NodeTransport(NodeContext self) implements Transport {
    @Override
    public StorageReply call(NodeRecord node, StorageCall call) throws InterruptedException {
      return callAll(node, List.of(call)).getFirst();
    }

    @Override
    public List<StorageReply> callAll(NodeRecord node, List<StorageCall> calls)
        throws InterruptedException {
      if (!node.nodeId().equals(self.nodeId())) {
        return new ItemClient(self.channels().apply(node.serviceAddress()), REPLY_TIMEOUT)
            .callAll(calls);
      }
      var replies = new ArrayList<CompletableFuture<StorageReply>>(calls.size());
      // The writes share a log entry. Another thread appends it, because this one can be
      // interrupted.
      FlushScope.run(
          () -> calls.forEach(call -> replies.add(self.replicas().call(call))),
          Thread::startVirtualThread);
      return ItemClient.awaitAll(replies, REPLY_TIMEOUT);
    }
  }

  /** Waits until this node's map has the table. */
  public TableSchema awaitSchema(LoadTarget target, Duration timeout)
      throws IOException, InterruptedException {
    var retries = new Retries(timeout);
    while (true) {
      var table = target.find(locations.image());
      if (table != null) {
        return table.schema();
      }
      retries.pause("Table " + target.name() + " is not in the node's map");
    }
  }

  public PartitionRecord partitionOf(Bytes rowKey) throws IOException {
    var partition = locations.image().partitionOf(rowKey);
    if (partition == null) {
      throw new IOException("The node's map has no partition for a key");
    }
    return partition;
  }

  /** Sends an idempotent call to the leader, trying each replica at most once. */
  public StorageReply call(PartitionRecord partition, StorageCall call)
      throws InterruptedException {
    return callAll(partition, List.of(call)).getFirst();
  }

  /**
   * Like {@link #call}, for a batch. Each call has its own reply, and some can fail while others
   * succeed. The next replica is tried only if all have failed.
   */
  public List<StorageReply> callAll(PartitionRecord partition, List<StorageCall> calls)
      throws InterruptedException {
    var replies = new ArrayList<StorageReply>(calls.size());
    var result =
        leaders.send(
            locations.image(),
            partition,
            node -> {
              replies.clear();
              replies.addAll(transport.callAll(node, calls));
              return replies.stream()
                  .filter(LeaderCaller::isFromLeader)
                  .findFirst()
                  .orElse(replies.getFirst());
            },
            LeaderCaller::isFromLeader);
    if (!isFromLeader(result)) {
      return Collections.nCopies(calls.size(), result);
    }
    replies.stream()
        .filter(StorageReply.Moved.class::isInstance)
        .distinct()
        .forEach(moved -> locations.learn(((StorageReply.Moved) moved).known()));
    return replies;
  }

  private static boolean isFromLeader(StorageReply reply) {
    return !(reply instanceof StorageReply.Unknown
        || reply instanceof StorageReply.Unavailable
        || reply instanceof StorageReply.NotLeader
        || reply instanceof StorageReply.NoPartition);
  }
}
