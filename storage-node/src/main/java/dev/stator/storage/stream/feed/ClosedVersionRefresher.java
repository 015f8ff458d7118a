package dev.stator.storage.stream.feed;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.stream.StoredConsumer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Logs new closed versions for the consumers that routers inspect. All consumers of a partition
 * share one entry per period, however many routers ask. Thread-safe.
 */
final class ClosedVersionRefresher {
  static final Duration PERIOD = Duration.ofSeconds(3);

  private static final Duration FORGET_AFTER = Duration.ofMinutes(1);

  /** The consumers that were inspected since the partition's last refresh. */
  private record Requests(long refreshedNanos, Set<StoredConsumer.Key> consumers) {}

  private final LongSupplier nanos;
  private final Map<Long, Requests> byPartition = new HashMap<>();
  private long prunedNanos;

  ClosedVersionRefresher(LongSupplier nanos) {
    this.nanos = nanos;
    this.prunedNanos = nanos.getAsLong();
  }

  /** Does not wait for the entry. A later inspection sees it. */
  void request(Partition partition, StoredConsumer.Key consumer) {
    for (var due : due(partition.partitionId(), consumer)) {
      var close = LogCommand.of(new FeedCommand.CloseTime(due.tableId(), due.name(), 0));
      var _ = partition.log().proposeBackground(ANY_TERM, CommandCodec.encode(close).toArray());
    }
  }

  private synchronized List<StoredConsumer.Key> due(long partitionId, StoredConsumer.Key consumer) {
    long now = nanos.getAsLong();
    var requests =
        byPartition.computeIfAbsent(
            partitionId, _ -> new Requests(now - PERIOD.toNanos(), new TreeSet<>()));
    requests.consumers.add(consumer);
    if (now - requests.refreshedNanos < PERIOD.toNanos()) {
      return List.of();
    }
    byPartition.put(partitionId, new Requests(now, new TreeSet<>()));
    if (now - prunedNanos > FORGET_AFTER.toNanos()) {
      prunedNanos = now;
      byPartition.values().removeIf(each -> now - each.refreshedNanos > FORGET_AFTER.toNanos());
    }
    return List.copyOf(requests.consumers);
  }
}
