package dev.stator.router.request.pipeline;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.stator.model.stream.ItemChange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.item.ChangePage;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.request.table.StreamArn;
import dev.stator.router.request.table.TableStream;
import dev.stator.runtime.memory.MemoryBudget;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Executes the reads of streams. */
final class StreamReads {
  private static final int HEAP_FRACTION = 128;
  private static final int KNOWN_SHARD_BYTES = 600;

  private final StorageClient storage;
  private final Function<StreamArn, TableStream> streams;
  private final ShardPages pages = new ShardPages(System::nanoTime);
  private final Cache<StreamShard, Boolean> knownShards =
      Caffeine.newBuilder()
          .maximumSize(MemoryBudget.heapBytes() / HEAP_FRACTION / KNOWN_SHARD_BYTES)
          .executor(Runnable::run)
          .build();

  /** A shard that was found in a stream's list of shards. */
  private record StreamShard(String tableUuid, String label, ShardId shard) {
    StreamShard(TableStream stream, ShardId shard) {
      this(stream.table().tableUuid(), stream.label(), shard);
    }
  }

  StreamReads(StorageClient storage, Function<StreamArn, TableStream> streams) {
    this.storage = storage;
    this.streams = streams;
  }

  TableStream find(StreamArn arn) {
    return streams.apply(arn);
  }

  List<Shard> shards(TableStream stream) {
    return storage.shards(stream.table().schema(), stream.label());
  }

  List<Shard> shardPage(TableStream stream, StreamPlan.ShardPage page) {
    if (!storage.hasOrderedShardIds()) {
      return page.select(shardPrefix(stream));
    }
    var key = new ShardPages.Key(stream.table().tableUuid(), stream.label(), stream.status());
    return pages.read(key, page, () -> shardPrefix(stream));
  }

  private List<Shard> shardPrefix(TableStream stream) {
    return storage.shardPrefix(
        stream.table().schema(), stream.label(), stream.status() == TableStream.Status.ENABLING);
  }

  Optional<Shard> shard(TableStream stream, String id, RequestContext request) {
    var parsed = ShardId.parse(id);
    if (parsed == null) {
      return Optional.empty();
    }
    return request.access().isEnforced()
        ? findAndRemember(stream, parsed)
        : findShard(stream, parsed);
  }

  private Optional<Shard> findShard(TableStream stream, ShardId id) {
    return storage.shard(stream.table().schema(), stream.label(), id);
  }

  /**
   * Permissions name streams, but storage reads a shard by its ID alone. A caller can put any shard
   * into an iterator, so the shard must be shown to belong to the stream that was authorized.
   */
  private boolean isInStream(StreamPlan.ReadRecords plan) {
    var stream = streams.apply(plan.stream());
    return knownShards.getIfPresent(new StreamShard(stream, plan.shard())) != null
        || findAndRemember(stream, plan.shard()).isPresent();
  }

  private Optional<Shard> findAndRemember(TableStream stream, ShardId id) {
    var shard = findShard(stream, id);
    shard.ifPresent(_ -> knownShards.put(new StreamShard(stream, id), true));
    return shard;
  }

  ChangePage records(StreamPlan.ReadRecords plan, RequestContext request) {
    if (request.access().isEnforced() && !isInStream(plan)) {
      return ChangePage.NO_SHARD;
    }
    var memory = request.memory();
    var page =
        storage.changes(plan.shard(), plan.from(), plan.recordsMax(), plan.bytesMax(), memory);
    var shard = page.shard();
    if (!plan.skipTrimmed() && shard != null && shard.isTrimmedFrom(plan.from())) {
      throw TableStream.trimmed();
    }
    return page;
  }

  SequenceNumber latest(Shard shard) {
    return storage.changes(shard.id(), SequenceNumber.LAST, 0, 0).next();
  }

  /** Uses a binary search, because the records of a shard are in time order. */
  SequenceNumber firstSince(Shard shard, long millis) {
    long low = shard.start().index();
    long high = latest(shard).index() + 1;
    while (low < high) {
      long middle = low + (high - low) / 2;
      var changes = firstRecord(shard, middle, high).changes();
      if (!changes.isEmpty() && ItemChange.decode(changes.getFirst().change()).millis() < millis) {
        low = changes.getFirst().at().index() + 1;
      } else {
        high = middle;
      }
    }
    var found = SequenceNumber.of(low);
    return found.compareTo(shard.start()) < 0 ? shard.start() : found;
  }

  /**
   * Reads the first record from an index on, and may give up at {@code endIndex}. In a global
   * table, writes that changed nothing can leave pages empty.
   */
  private ChangePage firstRecord(Shard shard, long index, long endIndex) {
    var page = storage.changes(shard.id(), SequenceNumber.of(index), 1, 0);
    while (page.changes().isEmpty() && page.more() && page.next().index() < endIndex) {
      page = storage.changes(shard.id(), page.next(), 1, 0);
    }
    return page;
  }
}
