package dev.stator.storage.stream;

import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.write.Outcome;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.row.StoredLong;
import dev.stator.storage.store.PartitionStore;
import java.util.HashMap;
import java.util.Map;

/**
 * Numbers the records and shards of each entry. From {@link KeylessReplay#SINCE_VERSION}, the
 * records of each table are numbered separately. Used by the apply thread only.
 */
final class StreamSequence {
  private long offset;
  private final Map<Integer, Integer> recordsByTable = new HashMap<>();
  private int shards;

  StreamSequence(PartitionStore store) {
    this.offset = StreamRows.sequenceOffset(store);
  }

  /** Returns the entry's index as sequence numbers count it. */
  long index(ApplyContext entry) {
    return entry.position().index() + offset;
  }

  /** Returns the sequence number that a table's next record in the entry will get. */
  SequenceNumber peek(int tableId, ApplyContext entry) {
    return new SequenceNumber(
        index(entry), recordsByTable.getOrDefault(counterOf(tableId, entry), 0));
  }

  SequenceNumber nextRecord(int tableId, ApplyContext entry) {
    int records = recordsByTable.merge(counterOf(tableId, entry), 1, Integer::sum);
    return new SequenceNumber(index(entry), records - 1);
  }

  private static int counterOf(int tableId, ApplyContext entry) {
    return entry.semanticsVersion() >= KeylessReplay.SINCE_VERSION ? tableId : 0;
  }

  ShardId nextShard(long partitionId, ApplyContext entry) {
    return ShardId.opened(index(entry), shards++, partitionId);
  }

  /** Makes later sequence numbers start at {@code index} or higher. */
  void raise(long index, ApplyContext entry) {
    if (index(entry) < index) {
      offset = index - entry.position().index();
      entry.batch().put(StreamRows.SEQUENCE_OFFSET, StoredLong.encode(offset));
    }
  }

  Outcome skip(long entries, ApplyContext entry) {
    raise(index(entry) + entries, entry);
    return new Outcome.Done();
  }

  void endEntry() {
    recordsByTable.clear();
    shards = 0;
  }
}
