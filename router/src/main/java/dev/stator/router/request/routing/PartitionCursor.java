package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Slices;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Returns the replies of a table's or index's partition leaders in key order. Belongs to the
 * request's thread.
 *
 * <p>The caller continues after the range that each reply states. The map only predicts those keys,
 * so that several partitions can be asked at once. A wrong prediction wastes a call.
 */
final class PartitionCursor {
  static final int CONCURRENCY = 32;

  /** Creates the call to one partition, on any thread. */
  interface Call {
    StorageCall to(long partitionId, Bytes from);
  }

  private final StorageClient client;
  private final List<KeyRange> ranges;
  private final Function<Bytes, RetryLoop> loops;
  private final Call call;
  private final TreeMap<Bytes, StorageReply> prefetched = new TreeMap<>();

  /**
   * @param loops creates the retry loop for a key
   */
  PartitionCursor(StorageClient client, Slices rows, Function<Bytes, RetryLoop> loops, Call call) {
    this.client = client;
    this.ranges =
        Keyspace.ranges(rows).stream().sorted(Comparator.comparing(KeyRange::start)).toList();
    this.loops = loops;
    this.call = call;
  }

  /**
   * Returns the first key from {@code bound} on that the rows can have, or null if there is none.
   *
   * @param bound null for the end of the keyspace
   */
  @Nullable Bytes firstKey(@Nullable Bytes bound) {
    if (bound == null) {
      return null;
    }
    for (var range : ranges) {
      if (range.start().compareTo(bound) >= 0) {
        return range.start();
      }
      if (range.contains(bound)) {
        return bound;
      }
    }
    return null;
  }

  /** Returns the reply of the partition that holds a key. Throws like {@link RetryLoop#run}. */
  StorageReply replyAt(Bytes key) {
    prefetched.headMap(key).clear();
    if (!prefetched.containsKey(key)) {
      fetch(missingKeys(key));
    }
    return Objects.requireNonNull(prefetched.remove(key));
  }

  /** Returns the first key in each of the next partitions, up to one that has already replied. */
  private List<Bytes> missingKeys(Bytes from) {
    var image = client.locations.image();
    var keys = new ArrayList<Bytes>();
    var key = from;
    while (key != null && keys.size() < CONCURRENCY && !prefetched.containsKey(key)) {
      keys.add(key);
      var partition = image.partitionOf(key);
      key = partition == null ? null : firstKey(partition.end());
    }
    return keys;
  }

  private void fetch(List<Bytes> keys) {
    var calls = new ConcurrentCalls(client.timeouts);
    for (var key : keys) {
      calls.start(loops.apply(key), partitionId -> call.to(partitionId, key));
    }
    var replies = new StorageReply[keys.size()];
    calls.await((position, reply) -> replies[position] = reply.get());
    for (int i = 0; i < replies.length; i++) {
      prefetched.put(keys.get(i), replies[i]);
    }
  }
}
