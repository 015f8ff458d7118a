package dev.stator.storage.stream;

import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.stream.ItemChange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.store.PartitionStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the expired records and shards of a partition. Callable from any thread. */
public final class StreamTrimPlanner {
  private final PartitionStore store;

  public StreamTrimPlanner(PartitionStore store) {
    this.store = store;
  }

  /**
   * Returns the command that removes what is older than a time, or null if that is not worth a log
   * entry.
   *
   * @param beforeMillis the time, since 1970
   * @param slackMillis a shard is trimmed only if its oldest record is older by this much
   */
  public LogCommand.@Nullable TrimStreams trim(long beforeMillis, long slackMillis) {
    return trim(beforeMillis, slackMillis, _ -> SequenceNumber.LAST);
  }

  /**
   * Like the other overload, but keeps records that are still needed. Closed shards are removed by
   * time, so a needed one also keeps those that were closed after it, without their records.
   *
   * @param firstNeeded returns a shard's first position to keep, or {@link SequenceNumber#LAST}
   */
  public LogCommand.@Nullable TrimStreams trim(
      long beforeMillis, long slackMillis, Function<StoredShard, SequenceNumber> firstNeeded) {
    var shards =
        StreamRows.shards(store).values().stream().filter(each -> !each.feedOnly()).toList();
    long closedBeforeMillis =
        shards.stream()
            .filter(each -> !each.open() && !firstNeeded.apply(each).equals(SequenceNumber.LAST))
            .mapToLong(each -> HybridClock.physicalMillis(each.closedAt()))
            .reduce(beforeMillis, Math::min);
    var trims = new ArrayList<LogCommand.ShardTrim>();
    boolean closed = false;
    for (var shard : shards) {
      if (!shard.open() && HybridClock.physicalMillis(shard.closedAt()) < closedBeforeMillis) {
        closed = true;
      } else if (shard.held()) {
        try (var cursor = new ShardCursor(store, shard.id())) {
          var needed = firstNeeded.apply(shard);
          if (isOlder(cursor, shard.trimmed(), beforeMillis - slackMillis)
              && cursor.at().compareTo(needed) < 0) {
            var kept = Collections.min(List.of(needed, firstNotOlder(cursor, beforeMillis)));
            trims.add(trimBefore(kept, shard, cursor));
          }
        } catch (KeyUnavailableException e) {
          // The shard is trimmed when the key returns, or removed after it is closed.
        }
      }
    }
    return closed || !trims.isEmpty()
        ? new LogCommand.TrimStreams(closedBeforeMillis, trims)
        : null;
  }

  /**
   * Returns the command that removes a table's stream records, or null if it has none that old.
   * Apply keeps the records that the change feed still needs.
   *
   * @param beforeMillis the time, since 1970, or {@link Long#MAX_VALUE} for all records
   * @throws KeyUnavailableException if the records' times are needed and cannot be decrypted
   */
  public LogCommand.@Nullable TrimStreams trimTable(int tableId, long beforeMillis) {
    var trims = new ArrayList<LogCommand.ShardTrim>();
    for (var shard : StreamRows.shards(store).values()) {
      if (shard.tableId() != tableId || shard.feedOnly() || !shard.held()) {
        continue;
      }
      try (var cursor = new ShardCursor(store, shard.id())) {
        try {
          if (isOlder(cursor, shard.trimmed(), beforeMillis)) {
            trims.add(trimBefore(firstNotOlder(cursor, beforeMillis), shard, cursor));
          }
        } catch (KeyUnavailableException e) {
          if (beforeMillis != Long.MAX_VALUE) {
            throw e;
          }
          trims.add(new LogCommand.ShardTrim(shard.id(), cursor.applied()));
        }
      }
    }
    return trims.isEmpty() ? null : new LogCommand.TrimStreams(0, trims);
  }

  /**
   * Trims exactly to the end of the last expired record, so that a consumer that has read this
   * record can continue. Records that only the change feed reads do not count as missed.
   */
  private static LogCommand.ShardTrim trimBefore(
      SequenceNumber kept, StoredShard shard, ShardCursor cursor) {
    boolean found = cursor.seekBefore(kept);
    var before = found ? cursor.at().next() : kept;
    for (; found && cursor.at().compareTo(shard.trimmed()) >= 0; found = cursor.previous()) {
      if (FeedRecordCodec.hasStreamRecord(cursor.feedRecord())) {
        return new LogCommand.ShardTrim(shard.id(), before, cursor.at().next());
      }
    }
    return new LogCommand.ShardTrim(shard.id(), before, SequenceNumber.FIRST);
  }

  /** Finds the first record to keep by binary search, because records are in time order. */
  private static SequenceNumber firstNotOlder(ShardCursor cursor, long beforeMillis) {
    long old = 0;
    long fresh = cursor.applied().index();
    while (old < fresh) {
      long middle = (old + fresh) >>> 1;
      if (isOlder(cursor, SequenceNumber.of(middle), beforeMillis)) {
        old = cursor.at().index() + 1;
      } else {
        fresh = middle;
      }
    }
    return SequenceNumber.of(old);
  }

  /** Whether the first record at or after {@code from} is older than the time. */
  private static boolean isOlder(ShardCursor cursor, SequenceNumber from, long beforeMillis) {
    return cursor.seek(from)
        && HybridClock.physicalMillis(ItemChange.version(cursor.feedRecord())) < beforeMillis;
  }
}
