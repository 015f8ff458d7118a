package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.ExchangeFailedException;
import dev.stator.router.request.routing.exchange.ItemExchanges;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Nodes with scripted replies, which record the calls that they receive. */
final class ScriptedNodes implements ItemExchanges {
  final List<String> asked = new CopyOnWriteArrayList<>();
  final Set<String> relayed = ConcurrentHashMap.newKeySet();
  final List<StorageCall> calls = new CopyOnWriteArrayList<>();
  final List<CallContext> contexts = new CopyOnWriteArrayList<>();
  final Map<String, ReplicaVersion> followerVersions = new ConcurrentHashMap<>();
  final Map<String, Long> voterTerms = new ConcurrentHashMap<>();
  private final Map<String, Function<StorageCall, CompletableFuture<StorageReply>>> behaviour =
      new ConcurrentHashMap<>();

  /** One partition of nodes n1, n2 and n3 over the whole keyspace; n1 is to lead first. */
  static ClusterImage onePartition() {
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    partitions.put(
        Bytes.EMPTY,
        new PartitionRecord(7, Bytes.EMPTY, null, 1, List.of("n1", "n2", "n3"), "n1", true));
    return new ClusterImage("test", 1, Map.of(), partitions, Map.of());
  }

  void when(String node, Function<StorageCall, CompletableFuture<StorageReply>> answer) {
    behaviour.put(node, answer);
  }

  void answers(String node, StorageReply reply) {
    when(node, call -> CompletableFuture.completedFuture(reply));
  }

  void isDown(String node) {
    when(node, call -> CompletableFuture.failedFuture(new ExchangeFailedException(node, "down")));
  }

  void isSilent(String node) {
    when(node, call -> new CompletableFuture<>());
  }

  @Override
  public boolean isRelayed(String nodeId) {
    return relayed.contains(nodeId);
  }

  @Override
  public boolean shouldAvoid(String nodeId) {
    return isRelayed(nodeId);
  }

  @Override
  public @Nullable ItemExchange with(String nodeId) {
    var answer = behaviour.get(nodeId);
    return answer == null
        ? null
        : new ItemExchange() {
          @Override
          public @Nullable ReplicaVersion followerVersion(long partitionId) {
            return followerVersions.get(nodeId);
          }

          @Override
          public long voterTerm(long partitionId, String leader) {
            return voterTerms.getOrDefault(nodeId, 0L);
          }

          @Override
          public CompletableFuture<StorageReply> call(StorageCall call) {
            return call(call, CallContext.NONE);
          }

          @Override
          public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
            contexts.add(context);
            asked.add(nodeId);
            calls.add(call);
            return answer.apply(call);
          }
        };
  }
}
