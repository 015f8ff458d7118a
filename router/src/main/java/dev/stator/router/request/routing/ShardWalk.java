package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists the shards of a table's stream by visiting the table's partitions in key order. Each
 * partition returns its own shards, and those for its keys that were closed before it was split
 * off. All shards are therefore found, regardless of earlier splits and merges. One instance serves
 * one request, on its thread.
 */
final class ShardWalk {
  private final StorageClient client;
  private final TableSchema schema;
  private final String label;
  private final long deadlineNanos;
  private final long floorMin;
  private final TreeMap<ShardId, Shard> found = new TreeMap<>();
  private final List<StorageReply.Shards> replies = new ArrayList<>();

  ShardWalk(StorageClient client, TableSchema schema, String label) {
    this(client, schema, label, client.deadlineNanos(), 0);
  }

  private ShardWalk(
      StorageClient client, TableSchema schema, String label, long deadlineNanos, long floorMin) {
    this.client = client;
    this.schema = schema;
    this.label = label;
    this.deadlineNanos = deadlineNanos;
    this.floorMin = floorMin;
  }

  /**
   * Returns a prefix of the stream's shards in ID order: no other shard, present or future, sorts
   * before the last one. Consumers rely on that when they ask only for the shards after the highest
   * ID that they know.
   *
   * <p>If a partition could still open a shard with a lower number than the highest one found, a
   * second walk raises the floors to that number. Shards above it are left to a later request.
   *
   * @param enabling whether some partitions may not have opened their first shard
   */
  List<Shard> runForPrefix(boolean enabling) {
    var shards = run();
    if (shards.isEmpty()
        || (enabling && replies.stream().anyMatch(reply -> reply.shards().isEmpty()))) {
      return List.of();
    }
    long highest = shards.getLast().id().number();
    if (replies.stream().noneMatch(reply -> reply.hasFloorBelow(highest))) {
      return shards;
    }
    return upTo(highest, new ShardWalk(client, schema, label, deadlineNanos, highest).run());
  }

  /** A shard whose children are all left out is shown as open, as it was during the first walk. */
  private static List<Shard> upTo(long number, List<Shard> shards) {
    var childless = new HashSet<@Nullable ShardId>();
    shards.stream()
        .filter(shard -> shard.id().number() > number)
        .forEach(shard -> childless.add(shard.parent()));
    var listed = shards.stream().filter(shard -> shard.id().number() <= number).toList();
    listed.forEach(shard -> childless.remove(shard.parent()));
    return listed.stream()
        .map(shard -> childless.contains(shard.id()) ? shard.asOpen() : shard)
        .toList();
  }

  /** Returns all shards, sorted by ID. */
  List<Shard> run() {
    var answered = new ArrayList<KeyRange>();
    for (var slice : Keyspace.tableRanges(schema)) {
      var rest = slice;
      while (rest != null) {
        var end = visit(rest.start(), answered).end();
        rest = end == null ? null : new KeyRange(end, null).intersection(slice);
      }
    }
    return new ArrayList<>(found.values());
  }

  /**
   * Collects the shards of the partition that holds {@code key}, and returns its range. A partition
   * answers for all slices of the table, so each is asked only once.
   */
  private KeyRange visit(Bytes key, List<KeyRange> answered) {
    for (var range : answered) {
      if (range.contains(key)) {
        return range;
      }
    }
    var reply = ask(key);
    replies.add(reply);
    reply.shards().forEach(this::add);
    answered.add(reply.range());
    return reply.range();
  }

  private void add(Shard shard) {
    found.merge(shard.id(), shard, ShardWalk::later);
  }

  /**
   * Chooses between two copies of a shard. Its holder has the current trim position and last
   * change, and a copy with an end is the more recent.
   */
  private static Shard later(Shard one, Shard other) {
    int order = one.start().compareTo(other.start());
    if (order != 0) {
      return order > 0 ? one : other;
    }
    if (one.end() == null || other.end() == null) {
      return other.end() == null ? one : other;
    }
    return one.end().compareTo(other.end()) <= 0 ? one : other;
  }

  private StorageReply.Shards ask(Bytes from) {
    boolean first = replies.isEmpty() && floorMin == 0; // Only a second walk has a floor.
    var attempts =
        new RetryLoop(client, image -> image.partitionOf(from), false, deadlineNanos)
            .withPurpose(RetryLoop.Purpose.ofReadStep(first));
    var reply =
        attempts.run(
            partitionId ->
                new StorageCall.Shards(partitionId, schema.tableId(), label, from, floorMin),
            true);
    if (reply instanceof StorageReply.Shards shards && shards.range().contains(from)) {
      return shards;
    }
    throw new RequestException(
        ErrorCode.INTERNAL_SERVER_ERROR, "Unexpected reply to a request for shards");
  }
}
