package dev.stator.storage.stream;

import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.settings.StreamShardSettings;
import dev.stator.model.stream.ItemChange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.store.PartitionStore;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the shards of a partition that are old enough to be closed. Callable from any thread.
 *
 * <p>A shard's age counts from its first record. No consumer can have a checkpoint in a shard that
 * never had one, so it stays open, and an idle stream costs no log entries.
 */
public final class ShardRollover {
  /** Bounds the size of one entry. Further shards are closed by the next command. */
  private static final int SHARDS_PER_COMMAND_MAX = 2_000;

  private ShardRollover() {}

  /**
   * Returns the command to propose, or null if there is nothing to do.
   *
   * @param nowMillis the timestamp that the partition's next entry would get
   */
  public static LogCommand.@Nullable RollShards plan(
      PartitionStore store, long nowMillis, long ageMillis) {
    if (store.semanticsVersion() < StreamShardSettings.SINCE_VERSION) {
      return null;
    }
    var open = openShards(store);
    List<ShardId> due =
        open.stream()
            .filter(shard -> isDue(store, shard, nowMillis, ageMillis))
            .limit(SHARDS_PER_COMMAND_MAX)
            .map(StoredShard::id)
            .toList();
    boolean usesIndexBasedIds =
        !open.isEmpty() && store.get(Bytes.wrap(StreamRows.SHARD_NUMBERS.key())) == null;
    return due.isEmpty() && !usesIndexBasedIds ? null : new LogCommand.RollShards(due);
  }

  /** Like {@link #plan}, for the shards whose untrimmed part starts at or before an index. */
  public static LogCommand.@Nullable RollShards planOpenedUpTo(PartitionStore store, long index) {
    var due =
        openShards(store).stream()
            .filter(shard -> shard.trimmed().index() <= index)
            .limit(SHARDS_PER_COMMAND_MAX)
            .map(StoredShard::id)
            .toList();
    return due.isEmpty() || store.semanticsVersion() < StreamShardSettings.SINCE_VERSION
        ? null
        : new LogCommand.RollShards(due);
  }

  /**
   * Returns a frozen neighbour's facts with each open shard closed and continued in a child. The
   * merge then rolls the shards in the entry that commits it, before any write can reach them.
   *
   * <p>A child's ID has its parent's partition ID. After the merge, no partition allocates such
   * IDs.
   */
  static LogCommand.CopiedFacts rollNeighbour(
      LogCommand.CopiedFacts facts, long survivorClock, long sequenceGap) {
    if (facts.semanticsVersion() < StreamShardSettings.SINCE_VERSION) {
      return facts;
    }
    long clock = Math.max(survivorClock, facts.clock());
    var end = SequenceNumber.of(facts.sequence() + sequenceGap);
    var start = SequenceNumber.of(end.index() + 1);
    var shards = new TreeMap<ShardId, StoredShard>();
    for (var encoded : facts.shards()) {
      var shard = StoredShard.decode(encoded.toArray());
      shards.put(shard.id(), shard);
    }
    for (var shard : List.copyOf(shards.values())) {
      if (shard.open() && !shard.feedOnly()) {
        long lowest = Math.max(HybridClock.physicalMillis(clock), shard.childFloor() + 1);
        var id = new ShardId(lowest, shard.id().partitionId());
        while (shards.containsKey(id)) {
          id = new ShardId(id.number() + 1, id.partitionId());
        }
        shards.put(shard.id(), shard.closed(end, clock));
        shards.put(
            id,
            StoredShard.openedWithTimedId(
                id, shard.tableId(), shard.label(), shard.range(), shard.id(), start));
      }
    }
    return facts.withShards(
        shards.values().stream().map(shard -> Bytes.wrap(shard.encode())).toList(), start.index());
  }

  private static List<StoredShard> openShards(PartitionStore store) {
    return StreamRows.shards(store).values().stream()
        .filter(shard -> shard.open() && !shard.feedOnly())
        .toList();
  }

  private static boolean isDue(
      PartitionStore store, StoredShard shard, long nowMillis, long ageMillis) {
    if (shard.toShard().isTrimmedFrom(SequenceNumber.FIRST)) {
      // The first record is gone, so only the ID can tell the age.
      long number = shard.id().number();
      if (nowMillis - number >= ageMillis || ShardNumbers.isFarAhead(number, nowMillis)) {
        return true;
      }
    }
    try (var cursor = new ShardCursor(store, shard.id())) {
      return cursor.seek(shard.trimmed())
          && nowMillis - HybridClock.physicalMillis(ItemChange.version(cursor.feedRecord()))
              >= ageMillis;
    } catch (KeyUnavailableException e) {
      // The table takes no writes. The shard is closed when the key returns.
      return false;
    }
  }
}
