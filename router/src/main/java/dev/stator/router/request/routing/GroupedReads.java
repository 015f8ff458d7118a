package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.RequestException;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.support.memory.RequestMemory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Reads items with one call for each partition, table and consistency. The calls run concurrently.
 * Belongs to the request's thread.
 *
 * <p>A key can remain unread, for example if it has moved or its row is not in the node's memory.
 * The caller reads such keys with {@link StorageClient#read}.
 */
public final class GroupedReads {
  private final StorageClient client;
  private final ClusterImage image;
  private final boolean supported;
  private final Map<Target, Group> groups = new LinkedHashMap<>();

  /** Receives at most one call for each key, on any thread. */
  public interface Listener {
    void found(int id, StorageReply.Found found);

    void failed(int id, RequestException failure);
  }

  private record Target(long partitionId, int tableId, boolean strong) {}

  private record Group(Target target, List<Integer> ids, List<Bytes> rowKeys) {
    Group(Target target) {
      this(target, new ArrayList<>(), new ArrayList<>());
    }

    StorageCall call(long partitionId) {
      var call = new StorageCall.GetMany(partitionId, target.tableId, rowKeys, target.strong);
      return rowKeys.size() == 1 ? call.get(0) : call;
    }

    void complete(Supplier<StorageReply> retries, Listener listener) {
      StorageReply reply;
      try {
        reply = retries.get();
      } catch (RequestException e) {
        ids.forEach(id -> listener.failed(id, e));
        return;
      }
      if (reply instanceof StorageReply.FoundMany(var results)) {
        results.forEach(result -> listener.found(ids.get(result.position()), result.found()));
      } else if (reply instanceof StorageReply.Found found) {
        listener.found(ids.getFirst(), found);
      }
    }
  }

  /** The client must not be {@linkplain StorageClient#limited limited}. */
  public GroupedReads(StorageClient client) {
    this.client = client;
    this.image = client.locations.image();
    this.supported = client.map.get().clusterVersion() >= StorageCall.GetMany.CLUSTER_VERSION_MIN;
  }

  /** Adds a key, whose result is reported under {@code id}. */
  public void add(int id, int tableId, Bytes rowKey, boolean consistent) {
    var partition = supported ? image.partitionOf(rowKey) : null;
    if (partition != null) {
      var group =
          groups.computeIfAbsent(
              new Target(partition.partitionId(), tableId, consistent || client.readsFromLeaders()),
              Group::new);
      group.ids.add(id);
      group.rowKeys.add(rowKey);
    }
  }

  /** Blocks until every call has succeeded or failed. */
  public void run(RequestMemory memory, Listener listener) {
    var sent = List.copyOf(groups.values());
    var calls = new ConcurrentCalls(client.timeouts);
    for (var group : sent) {
      var loop = new RetryLoop(client, group.rowKeys.getFirst(), false, memory);
      if (!group.target.strong) {
        loop.useAnyReplica(client.itemReplicas);
      }
      calls.start(loop, group::call);
    }
    calls.await((position, reply) -> sent.get(position).complete(reply, listener));
  }
}
