package dev.stator.storage.ttl;

import dev.stator.model.key.Keyspace;
import dev.stator.model.write.Expiry;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.Expiring;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationCommitter;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.table.PartitionTables;
import java.util.concurrent.atomic.LongAdder;

/**
 * Applies Expire, which deletes expired items.
 *
 * <p>The leader proposes only items that are due by its time for deletion. The item must still have
 * the proposed expiry time, and the entry's timestamp must be later. An item is therefore never
 * deleted after its expiry time was extended, even if the command is late, repeated or from a
 * deposed leader.
 */
final class ExpireApplier {
  private final PartitionTables tables;
  private final MutationCommitter mutations;
  private final LongAdder deleted;

  ExpireApplier(PartitionCore core, LongAdder deleted) {
    this.tables = core.tables();
    this.mutations = core.mutations();
    this.deleted = deleted;
  }

  Outcome apply(LogCommand.Expire command, ApplyContext entry) {
    for (var expiring : command.items()) {
      apply(expiring, entry);
      entry.endItem();
    }
    return new Outcome.Done();
  }

  private void apply(Expiring expiring, ApplyContext entry) {
    var key = expiring.rowKey();
    var table = entry.range().contains(key) ? tables.owner(Keyspace.sliceId(key)) : null;
    if (table != null && !tables.access().isAccessible(table.tableId())) {
      return;
    }
    var row = table == null ? null : entry.row(key);
    if (table == null || row == null || Expiry.seconds(table, row.item()) != expiring.seconds()) {
      // No item of this partition matches the index row.
      entry.batch().delete(TtlRows.EXPIRY, new StoredExpiry(key, expiring.seconds()).key());
    } else if (isDue(expiring.seconds(), entry)
        && mutations
                .commit(Mutation.delete(table, key, row, Mutation.Cause.EXPIRY, entry), entry)
                .refusal()
            == null) {
      deleted.increment();
    }
  }

  /** A timestamp can lead by more than five years, so only the leader applies that limit. */
  private static boolean isDue(long seconds, ApplyContext entry) {
    return entry.semanticsVersion() >= HybridClock.JUMP_RULES_VERSION
        ? seconds != Expiry.NEVER && seconds <= Expiry.newestDue(entry.physicalMillis())
        : Expiry.isDue(seconds, entry.physicalMillis());
  }
}
