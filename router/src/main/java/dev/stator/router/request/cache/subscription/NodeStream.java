package dev.stator.router.request.cache.subscription;

import dev.stator.proto.tail.TailBatch;
import dev.stator.proto.tail.TailProbe;
import dev.stator.rpc.tail.TailStreams;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stream to one storage node, which is reopened when it fails. Used by one thread. */
final class NodeStream {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStream.class);
  private static final long RECENT_PROBES =
      Invalidations.STALENESS_MAX.dividedBy(TailProbe.INTERVAL);

  private final String address;
  private final TailStreams streams;
  private final Consumer<TailBatch> receiver;
  private final AtomicBoolean failureLogged = new AtomicBoolean();
  private final AtomicLong probesSinceUpdate = new AtomicLong(RECENT_PROBES);
  private TailStreams.@Nullable Connection connection;
  private Set<Integer> sentSlices = Set.of();

  NodeStream(String address, TailStreams streams, Consumer<TailBatch> receiver) {
    this.address = address;
    this.streams = streams;
    this.receiver = receiver;
  }

  /** Sends a probe, with the slices if the node does not have them yet. */
  void probe(long number, Set<Integer> slices) {
    probesSinceUpdate.incrementAndGet();
    var open = connection();
    if (open.trySend(new TailProbe(number, slices.equals(sentSlices) ? null : slices))) {
      sentSlices = slices;
    }
  }

  /** Whether the node has recently sent an update, which only a leader of a watched range does. */
  boolean hasRecentUpdate() {
    return probesSinceUpdate.get() < RECENT_PROBES;
  }

  /** Reconnecting needs no backoff, because a channel without a connection fails calls at once. */
  private TailStreams.Connection connection() {
    if (connection != null) {
      String failure = connection.failure();
      if (failure == null) {
        return connection;
      }
      if (!failureLogged.getAndSet(true)) {
        LOG.info("Reconnecting the cache's subscription to {}: {}", address, failure);
      }
    }
    sentSlices = Set.of();
    connection = streams.open(address, this::receive);
    return connection;
  }

  private void receive(TailBatch batch) {
    if (!batch.updates().isEmpty()) {
      probesSinceUpdate.set(0);
    }
    receiver.accept(batch);
    failureLogged.set(false);
  }

  void close() {
    if (connection != null) {
      connection.close();
    }
  }
}
