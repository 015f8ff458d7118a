package dev.stator.storage.gsi.propagation;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.heat.IndexThrottle;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.map.PartitionLocationCache;
import dev.stator.rpc.node.LeaderSearch;
import dev.stator.rpc.node.MergedPartitionPruner;
import dev.stator.rpc.node.NodeClient.IndexCommand;
import dev.stator.rpc.node.NodeClient.Shipment;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Sends commands to the leaders of the partitions that hold global index rows. */
final class GsiLeaderTransport implements GsiTransport {
  private final String nodeId;
  private final PartitionLocationCache locations;
  private final BiFunction<Long, Bytes, Shipment> local;
  private final BiFunction<String, IndexCommand, Shipment> remote;
  private final BiConsumer<Long, IndexThrottle> onThrottle;
  private final Map<Long, String> leaders = new ConcurrentHashMap<>();
  private final MergedPartitionPruner pruner = new MergedPartitionPruner(leaders);

  /**
   * @param local proposes to a replica on this node
   * @param remote proposes to a replica on the node with an address
   * @param onThrottle receives a target's partition ID and an index that is over its limit there
   */
  GsiLeaderTransport(
      String nodeId,
      Supplier<ClusterImage> map,
      BiFunction<Long, Bytes, Shipment> local,
      BiFunction<String, IndexCommand, Shipment> remote,
      BiConsumer<Long, IndexThrottle> onThrottle) {
    this.onThrottle = onThrottle;
    this.nodeId = nodeId;
    this.locations = new PartitionLocationCache(map, source -> {});
    this.local = local;
    this.remote = remote;
  }

  @Override
  public ClusterImage image() {
    return locations.image();
  }

  @Override
  public OrderResult propose(PartitionRecord target, Bytes command) {
    OrderResult last = new OrderResult.NotLeader(null);
    var search = new LeaderSearch(locations.image(), target.replicas());
    search.hint(leaders.getOrDefault(target.partitionId(), target.firstLeader()));
    for (String next = search.nextId(); next != null; next = search.nextId()) {
      var reply = propose(next, target.partitionId(), command);
      if (!reply.elsewhere().isEmpty()) {
        locations.learn(reply.elsewhere());
      }
      reply.throttles().forEach(throttle -> onThrottle.accept(target.partitionId(), throttle));
      last = reply.order();
      if (last instanceof OrderResult.Done || last instanceof OrderResult.Refused) {
        pruner.pruneIfLarge(id -> locations.image().partition(id) != null);
        leaders.put(target.partitionId(), next);
        return last;
      }
      if (last instanceof OrderResult.NotLeader(var leader)) {
        search.hint(leader);
      }
    }
    leaders.remove(target.partitionId());
    return last;
  }

  private Shipment propose(String node, long partitionId, Bytes command) {
    if (node.equals(nodeId)) {
      return local.apply(partitionId, command);
    }
    var record = locations.image().nodes().get(node);
    return record == null
        ? new Shipment(new OrderResult.Unreachable("node " + node + " is not known"))
        : remote.apply(record.serviceAddress(), new IndexCommand(partitionId, command));
  }
}
