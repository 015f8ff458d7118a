package dev.stator.storage.gsi.propagation;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeClient.IndexCommand;
import dev.stator.rpc.node.NodeClient.Shipment;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Combines the index commands of all of this node's partitions into few calls to each other node.
 * Thread-safe. The callers block, and their batches are already counted in a memory account.
 *
 * <p>A command to an idle node is sent at once. While a call to the node is in flight, the next
 * command waits for a short linger, and those that arrive meanwhile join its call.
 *
 * <p>A call has one reply, so a slow partition would delay the others. The node therefore answers
 * without it after a while. That partition then gets calls of its own until one of them is fast.
 */
final class GsiNodeCalls {
  private static final int SHARED_CALLS_SINCE_VERSION = 5;
  static final Duration LINGER = Duration.ofMillis(5);
  static final int CALL_BYTES_MAX = 512 << 10;
  private static final Duration FAST_CALL = Duration.ofMillis(250);

  private final Supplier<ClusterImage> map;
  private final BiFunction<String, List<IndexCommand>, List<Shipment>> transport;
  private final Scheduler scheduler;
  private final Set<Long> slowPartitions = ConcurrentHashMap.newKeySet();

  // By the node's address.
  private final Map<String, Call> lingering = new HashMap<>();
  private final Map<String, Integer> callsInFlight = new HashMap<>();

  private static final class Call {
    final List<IndexCommand> commands = new ArrayList<>();
    final CompletableFuture<List<Shipment>> replies = new CompletableFuture<>();
    int bytes;
  }

  /**
   * @param transport makes one call to an address, and returns a result for each command
   */
  GsiNodeCalls(
      Supplier<ClusterImage> map,
      BiFunction<String, List<IndexCommand>, List<Shipment>> transport,
      Scheduler scheduler) {
    this.map = map;
    this.transport = transport;
    this.scheduler = scheduler;
  }

  /** Blocks until the node has answered for this command. */
  Shipment ship(String address, IndexCommand command) {
    if (map.get().clusterVersion() < SHARED_CALLS_SINCE_VERSION
        || slowPartitions.contains(command.partitionId())) {
      return shipAlone(address, command);
    }
    var shipment = shipShared(address, command);
    if (shipment.order() instanceof OrderResult.Working) {
      slowPartitions.removeIf(id -> map.get().partition(id) == null);
      slowPartitions.add(command.partitionId());
      return new Shipment(new OrderResult.Refused("The partition is slow"));
    }
    return shipment;
  }

  private Shipment shipAlone(String address, IndexCommand command) {
    long startNanos = scheduler.nanoTime();
    var shipment = transport.apply(address, List.of(command)).getFirst();
    if (shipment.order() instanceof OrderResult.Done
        && scheduler.nanoTime() - startNanos < FAST_CALL.toNanos()) {
      slowPartitions.remove(command.partitionId());
    }
    return shipment;
  }

  private Shipment shipShared(String address, IndexCommand command) {
    Call call;
    int position;
    boolean lingers = false;
    synchronized (this) {
      call = lingering.get(address);
      if (call == null || call.bytes + command.bytes().length() > CALL_BYTES_MAX) {
        call = new Call();
        lingers = callsInFlight.merge(address, 1, Integer::sum) > 1;
        if (lingers) {
          lingering.put(address, call);
        }
      }
      position = call.commands.size();
      call.commands.add(command);
      call.bytes += command.bytes().length();
    }
    if (position == 0) {
      send(address, call, lingers);
    }
    return call.replies.join().get(position);
  }

  private void send(String address, Call call, boolean lingers) {
    try {
      if (lingers) {
        scheduler.parkNanos(LINGER.toNanos());
      }
      synchronized (this) {
        lingering.remove(address, call);
      }
      call.replies.complete(transport.apply(address, call.commands));
    } catch (RuntimeException | Error e) {
      call.replies.completeExceptionally(e);
    } finally {
      synchronized (this) {
        callsInFlight.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
      }
    }
  }
}
