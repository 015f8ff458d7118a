package dev.stator.storage.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Decision;
import dev.stator.model.write.ItemDecider;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.FeatureSet;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationCommitter;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.RecordedImages;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.row.RowFormat.Row;
import dev.stator.storage.table.PartitionTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies Prepare and Finish.
 *
 * <p>A command may name items that the partition no longer holds, or more than one entry may touch.
 * Such items are skipped, and the sender repeats them. A command whose items are all skipped is
 * rejected as a whole, so that each repetition makes progress.
 */
final class Participant {
  static final Outcome CONFLICT =
      new Outcome.Rejected(ErrorCode.TRANSACTION_CONFLICT, "Transaction is ongoing for the item");

  private static final Outcome SAME_TOKEN =
      new Outcome.Rejected(
          ErrorCode.TRANSACTION_IN_PROGRESS, "Another request with this token holds the item");

  private final PartitionTables tables;
  private final MutationCommitter mutations;
  private final FeatureSet features;
  private final LockTable locks;
  private final LongAdder conflicts;

  Participant(PartitionCore core, LockTable locks, LongAdder conflicts) {
    this.tables = core.tables();
    this.mutations = core.mutations();
    this.features = core.features();
    this.locks = locks;
    this.conflicts = conflicts;
  }

  Outcome prepare(LogCommand command, TransactionCommand.Prepare prepare, ApplyContext entry) {
    // The attempt's deadline follows the ledger's clock, which can be far from this partition's.
    boolean hasOwnDeadline =
        command.notAfterMillis() != 0 && entry.semanticsVersion() >= HybridClock.JUMP_RULES_VERSION;
    if (entry.clockMillis()
        > (hasOwnDeadline ? command.notAfterMillis() : prepare.notAfterMillis())) {
      return new Outcome.Expired(entry.clockMillis());
    }
    return forEach(
        prepare.writes(), ItemWrite::rowKey, entry, write -> prepare(prepare, write, entry));
  }

  Outcome finish(TransactionCommand.Finish finish, ApplyContext entry) {
    // Later changes of these items, also of those that were only checked, follow the transaction.
    entry.raiseClock(finish.commitVersion());
    return forEach(finish.locks(), LockRef::rowKey, entry, lock -> finish(finish, lock, entry));
  }

  private static <T> Outcome forEach(
      List<T> items, Function<T, Bytes> key, ApplyContext entry, Function<T, Outcome> apply) {
    var outcomes = new ArrayList<Outcome>(items.size());
    boolean allSkipped = !items.isEmpty();
    for (var item : items) {
      var rowKey = key.apply(item);
      boolean here = entry.range().contains(rowKey);
      if (outcomes.isEmpty() && !here) {
        return entry.moved();
      }
      var outcome =
          !here || entry.budget().isFull(rowKey) ? Refusals.ENTRY_FULL : apply.apply(item);
      entry.endItem();
      boolean skipped = outcome.equals(Refusals.ENTRY_FULL);
      allSkipped &= skipped;
      outcomes.add(skipped ? entry.moved() : outcome);
    }
    return allSkipped ? Refusals.ENTRY_FULL : new Outcome.Each(outcomes);
  }

  private Outcome prepare(TransactionCommand.Prepare prepare, ItemWrite write, ApplyContext entry) {
    var refusal = refusal(prepare.id(), write);
    if (refusal != null) {
      return refusal;
    }
    var key = write.rowKey();
    var table = tableOf(write);
    var holder = locks.holder(key);
    // Later versions leave this limit to the leader, because it counts the locks of all tables.
    if (holder == null
        && entry.semanticsVersion() < KeylessReplay.SINCE_VERSION
        && locks.isFull()) {
      return Refusals.TOO_MANY_LOCKS;
    }
    var before = entry.row(key);
    if (!entry.budget().tryCharge(key, bytesToEvaluate(write, before, entry))) {
      return Refusals.ENTRY_FULL;
    }
    if (holder != null) {
      return check(table, key, before, locks.read(key), entry);
    }
    return decide(
        table,
        write,
        before,
        entry,
        (effect, item) -> lock(prepare, table, key, before, effect, item, entry));
  }

  /** Returns what reading an item and evaluating a write on it count against the entry's limit. */
  static long bytesToEvaluate(ItemWrite write, @Nullable Row before, ApplyContext entry) {
    return before == null ? 0 : before.size() + entry.budget().evaluationBytes(write, before);
  }

  /** Returns why an attempt cannot read the item of a write, or null. */
  @Nullable Outcome refusal(TransactionId id, ItemWrite write) {
    var table = tables.get(write.tableId());
    if (table == null) {
      return Refusals.NO_SUCH_TABLE;
    }
    if (!Keyspace.isOf(table, write.rowKey())) {
      return Refusals.KEY_OF_ANOTHER_TABLE;
    }
    if (!tables.access().isAccessible(table.tableId())) {
      return Refusals.TABLE_INACCESSIBLE;
    }
    var holder = locks.holder(write.rowKey());
    if (holder != null && !holder.id().equals(id)) {
      conflicts.increment();
      return holder.id().tokenKey().equals(id.tokenKey()) ? SAME_TOKEN : CONFLICT;
    }
    return null;
  }

  /** Returns the table of a write that has no {@link #refusal}. */
  TableSchema tableOf(ItemWrite write) {
    return Objects.requireNonNull(tables.get(write.tableId()));
  }

  /**
   * Evaluates a write's condition and update.
   *
   * @param accepted receives the effect and the new image of a write that has no objection
   */
  static Outcome decide(
      TableSchema table,
      ItemWrite write,
      @Nullable Row before,
      ApplyContext entry,
      BiFunction<StoredLock.Effect, Bytes, Outcome> accepted) {
    var item = before == null ? null : before.item();
    return switch (ItemDecider.decide(table, write, item)) {
      case Decision.Put(var after) -> accepted.apply(StoredLock.Effect.PUT, after);
      case Decision.Remove() -> accepted.apply(StoredLock.Effect.DELETE, Bytes.EMPTY);
      case Decision.Unchanged() when ItemDecider.needsStamp(table, write, item) ->
          accepted.apply(StoredLock.Effect.RESTAMP, Bytes.EMPTY);
      case Decision.Unchanged() -> accepted.apply(StoredLock.Effect.NONE, Bytes.EMPTY);
      case Decision.ConditionFailed() ->
          MutationCommitter.conditionFailed(table, write, before, entry);
      case Decision.Rejected(var error, var message) -> new Outcome.Rejected(error, message);
    };
  }

  private Outcome lock(
      TransactionCommand.Prepare prepare,
      TableSchema table,
      Bytes key,
      @Nullable Row before,
      StoredLock.Effect effect,
      Bytes item,
      ApplyContext entry) {
    var lock =
        new StoredLock(
            prepare.id(), prepare.notAfterMillis(), entry.tick(), table.tableId(), effect, item);
    var outcome = check(table, key, before, lock, entry);
    if (outcome instanceof Outcome.Applied) {
      locks.lock(key, lock, entry);
    }
    return outcome;
  }

  /** Asks the features what the write would cost, and whether they refuse it. */
  private Outcome check(
      TableSchema table, Bytes key, @Nullable Row before, StoredLock lock, ApplyContext entry) {
    if (!entry.budget().tryCharge(key, lock.item().length())) {
      return Refusals.ENTRY_FULL;
    }
    var mutation =
        mutation(table, key, before, lock.effect(), lock.item(), Mutation.Cause.CLIENT, entry);
    var plan = mutations.plan(mutation, entry);
    return Objects.requireNonNullElseGet(
        plan.refusal(),
        () ->
            new Outcome.Applied(
                null,
                null,
                mutation.sizeBefore(),
                mutation.sizeAfter(),
                lock.version(),
                plan.indexEffects()));
  }

  /**
   * Index rows and stream records follow from the schema at this moment. The write of a dropped
   * table is discarded.
   */
  private Outcome finish(TransactionCommand.Finish finish, LockRef ref, ApplyContext entry) {
    var key = ref.rowKey();
    var holder = locks.holder(key);
    // A router of 0.4.0 that replays a token names the token's row, wherever the decision is. Locks
    // with a prefix exist only from version 5, so this changes the result of no earlier entry.
    if (holder == null
        || !(holder.id().equals(finish.id()) || holder.id().withoutPrefix().equals(finish.id()))) {
      return new Outcome.Done();
    }
    // Only a KeylessReplay of version 2 entries gives the prepared lock a lower version. A later
    // lock has a higher one, because the Finish before it has raised the clock.
    boolean prepared =
        entry.semanticsVersion() >= KeylessReplay.SINCE_VERSION
            ? holder.version() <= ref.version()
            : holder.version() == ref.version();
    var lock = prepared ? locks.read(key) : null;
    var table = lock == null ? null : tables.get(lock.tableId());
    if (lock == null || table == null || lock.effect() == StoredLock.Effect.NONE) {
      locks.unlock(key, entry);
      return new Outcome.Done();
    }
    if (!tables.access().isAccessible(table.tableId())) {
      return Refusals.TABLE_INACCESSIBLE; // the lock stays, and recovery finishes it later
    }
    var mutation =
        mutation(
            table,
            key,
            entry.row(key),
            lock.effect(),
            lock.item(),
            Mutation.Cause.TRANSACTION,
            entry);
    if (finish.commitVersion() != 0) {
      mutation = mutation.committedAt(finish.commitVersion());
    }
    if (!entry.budget().tryCharge(key, bytesWithCopies(mutation))) {
      return Refusals.ENTRY_FULL;
    }
    locks.unlock(key, entry);
    if (mutations.commit(mutation, entry).refusal() != null) {
      throw new IllegalStateException("A feature refused the write of a committed transaction");
    }
    return new Outcome.Applied(
        null, null, mutation.sizeBefore(), mutation.sizeAfter(), mutation.version());
  }

  /**
   * Admission cannot weigh the changes of a transaction, so their copies in indexes and the stream
   * count against the entry's limit.
   */
  long bytesWithCopies(Mutation mutation) {
    var table = mutation.table();
    boolean recorded =
        table.stream() != null || features.recordedImages(table.tableId()) != RecordedImages.NONE;
    long copies = 1L + table.indexes().size() + (recorded ? 1 : 0);
    return copies * (mutation.sizeBefore() + mutation.sizeAfter());
  }

  static Mutation mutation(
      TableSchema table,
      Bytes key,
      @Nullable Row before,
      StoredLock.Effect effect,
      Bytes item,
      Mutation.Cause cause,
      ApplyContext entry) {
    return switch (effect) {
      case NONE -> Mutation.unchanged(table, key, before);
      case RESTAMP -> Mutation.restamp(table, key, before, cause, entry);
      case PUT -> Mutation.put(table, key, before, item, cause, entry);
      case DELETE -> Mutation.delete(table, key, before, cause, entry);
    };
  }
}
