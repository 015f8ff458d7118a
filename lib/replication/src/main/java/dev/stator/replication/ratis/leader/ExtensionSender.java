package dev.stator.replication.ratis.leader;

import dev.stator.replication.ratis.message.ExtensionBatch.Item;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks peers for lease extensions. Each peer has at most one request outstanding, and the
 * extensions that arrive meanwhile share the next. Only a group's latest extension waits, so a
 * silent peer holds one thread and one entry for each group. Thread-safe.
 */
public final class ExtensionSender {
  private static final Logger LOG = LoggerFactory.getLogger(ExtensionSender.class);

  /** Returns the positions of the extensions that a peer has granted. */
  public interface Transport {
    BitSet send(String peerId, List<Item> batch) throws IOException;
  }

  private record Request(Item item, CompletableFuture<Boolean> granted) {}

  private final Executor executor;
  private final Transport transport;

  /** Has an entry for each peer that a thread is sending to. */
  private final Map<String, Map<UUID, Request>> queues = new HashMap<>();

  /**
   * @param executor its tasks block
   */
  public ExtensionSender(Executor executor, Transport transport) {
    this.executor = executor;
    this.transport = transport;
  }

  /** Returns whether the peer has granted the extension. Does not block. */
  public CompletableFuture<Boolean> send(String peerId, Item item) {
    var request = new Request(item, new CompletableFuture<>());
    boolean idle;
    Request replaced;
    synchronized (this) {
      idle = !queues.containsKey(peerId);
      replaced =
          queues.computeIfAbsent(peerId, _ -> new LinkedHashMap<>()).put(item.group(), request);
    }
    if (replaced != null) {
      replaced.granted.complete(false);
    }
    if (idle) {
      try {
        executor.execute(() -> drain(peerId));
      } catch (RejectedExecutionException stopping) {
        request.granted.complete(false);
      }
    }
    return request.granted;
  }

  private void drain(String peerId) {
    for (var batch = take(peerId); !batch.isEmpty(); batch = take(peerId)) {
      var granted = ask(peerId, batch.stream().map(Request::item).toList());
      for (int i = 0; i < batch.size(); i++) {
        batch.get(i).granted.complete(granted.get(i));
      }
    }
  }

  private synchronized List<Request> take(String peerId) {
    var queue = queues.remove(peerId);
    if (queue == null || queue.isEmpty()) {
      return List.of();
    }
    queues.put(peerId, new LinkedHashMap<>());
    return List.copyOf(queue.values());
  }

  private BitSet ask(String peerId, List<Item> batch) {
    try {
      return transport.send(peerId, batch);
    } catch (IOException failed) {
      LOG.debug("{} did not extend any lease: {}", peerId, failed.toString());
      return new BitSet();
    }
  }
}
