package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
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
  private boolean started;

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

  /** Returns all shards, sorted by ID. A partition answers for all slices of the table at once. */
  List<Shard> run() {
    var cursor = new PartitionCursor(client, schema.rows(), this::retryLoop, this::call);
    var from = cursor.firstKey(Bytes.EMPTY);
    while (from != null) {
      if (!(cursor.replyAt(from) instanceof StorageReply.Shards reply)
          || !reply.range().contains(from)) {
        throw new RequestException(
            ErrorCode.INTERNAL_SERVER_ERROR, "Unexpected reply to a request for shards");
      }
      replies.add(reply);
      reply.shards().forEach(this::add);
      from = cursor.firstKey(reply.range().end());
    }
    return new ArrayList<>(found.values());
  }

  /**
   * Finds one shard of the stream. The partition that holds its records lists it, so the others are
   * asked only if the map is outdated or the stream has no such shard.
   */
  Optional<Shard> find(ShardId id) {
    var holder = client.locations.image().partitionOrSurvivor(id.partitionId());
    var reply =
        holder == null
            ? null
            : retryLoop(holder.start()).run(partitionId -> call(partitionId, holder.start()), true);
    List<Shard> held = reply instanceof StorageReply.Shards listed ? listed.shards() : List.of();
    return withId(held, id).or(() -> withId(run(), id));
  }

  private static Optional<Shard> withId(List<Shard> shards, ShardId id) {
    return shards.stream().filter(shard -> shard.id().equals(id)).findFirst();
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

  private RetryLoop retryLoop(Bytes from) {
    boolean first = !started && floorMin == 0; // Only a second walk has a floor.
    started = true;
    return new RetryLoop(client, image -> image.partitionOf(from), false, deadlineNanos)
        .withPurpose(RetryLoop.Purpose.ofReadStep(first));
  }

  private StorageCall call(long partitionId, Bytes from) {
    return new StorageCall.Shards(partitionId, schema.tableId(), label, from, floorMin);
  }
}
