package dev.stator.router.request.plan;

import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.item.ChangePage;
import dev.stator.router.request.table.StreamArn;
import dev.stator.router.request.table.TableStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A read from a stream. It consumes no table capacity. */
public sealed interface StreamPlan<R> extends Plan<R> {
  /**
   * Lists the shards, sorted by ID.
   *
   * @param page null for all shards. With a page, new shards are guaranteed to sort after the
   *     listed ones. That can take a write in each partition
   */
  record ListShards(TableStream stream, @Nullable ShardPage page)
      implements StreamPlan<List<Shard>> {}

  /**
   * A page of DescribeStream.
   *
   * @param after selects the shards whose IDs sort after this text, which need not be a valid ID
   * @param parent selects the children of this shard
   */
  record ShardPage(@Nullable String after, @Nullable String parent, int limit) {
    /**
     * Returns the page from a sorted list, followed by the first shard of the next page, if any.
     */
    public List<Shard> select(List<Shard> shards) {
      var parentId = parent == null ? null : ShardId.parse(parent);
      return shards.stream()
          .filter(isAfterStart())
          .filter(shard -> parent == null || (parentId != null && parentId.equals(shard.parent())))
          .limit(limit + 1L)
          .toList();
    }

    private Predicate<Shard> isAfterStart() {
      var id = after == null ? null : ShardId.parse(after);
      return id != null
          ? shard -> shard.id().compareTo(id) > 0
          : shard -> after == null || shard.id().toString().compareTo(after) > 0;
    }
  }

  /** Finds the shard with this ID. */
  record FindShard(TableStream stream, String shardId) implements StreamPlan<Optional<Shard>> {}

  /** Finds the position after the newest record of a shard. */
  record SeekLatest(TableStream stream, Shard shard) implements StreamPlan<SequenceNumber> {}

  /** Finds the position of the first record that is not older than {@code millis}. */
  record SeekTime(TableStream stream, Shard shard, long millis)
      implements StreamPlan<SequenceNumber> {}

  /**
   * Reads records of a shard.
   *
   * @param skipTrimmed if {@code from} has been trimmed, start at the oldest record instead of
   *     failing
   */
  record ReadRecords(
      StreamArn stream,
      ShardId shard,
      SequenceNumber from,
      boolean skipTrimmed,
      int recordsMax,
      long bytesMax)
      implements StreamPlan<ChangePage> {}
}
