package dev.stator.storage.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.OutcomeCodec;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.row.StoredLong;
import dev.stator.storage.store.PartitionStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides the attempts of the tokens whose ledger keys lie in a partition. Only the apply thread
 * changes it; any thread may call {@link #incomplete}.
 */
final class Ledger {
  /**
   * A request to commit that arrives this long after its deadline gets no decision. An earlier copy
   * may have committed and expired since, so a missing row does not prove an abort. An attempt's
   * deadline must be less than this far ahead.
   */
  private static final long LATE_COMMIT_MILLIS = LedgerRow.TOKEN_MILLIS / 2;

  /** Earlier versions record only the size of an item after the write. */
  private static final int REPLAY_SIZE_VERSION = 4;

  private final PartitionStore store;
  private final EntryRows rows;

  /** The commits that may still have locks. */
  private final Set<TransactionId> incomplete = ConcurrentHashMap.newKeySet();

  Ledger(PartitionStore store) {
    this.store = store;
    this.rows = new EntryRows(store, TransactionRows.LEDGER);
  }

  /** Adds the incomplete commits of a range that the partition holds from now on. */
  void load(KeyRange range) {
    TransactionRows.take(
        store,
        TransactionRows.INCOMPLETE,
        range,
        (key, value) -> {
          incomplete.add(new TransactionId(key, StoredLong.decode(value, 0)));
          return true;
        });
  }

  /** Forgets the commits that a split gives to the child. */
  void forgetFrom(Bytes key) {
    rows.clearCache();
    incomplete.removeIf(id -> id.ledgerKey().compareTo(key) >= 0);
  }

  Set<TransactionId> incomplete() {
    return Collections.unmodifiableSet(incomplete);
  }

  Outcome decide(TransactionCommand.Decide command, ApplyContext entry) {
    var key = command.id().ledgerKey();
    if (!entry.range().contains(key)) {
      return entry.moved();
    }
    if (command.commit() != null
        && entry.clockMillis() - command.notAfterMillis() > LATE_COMMIT_MILLIS) {
      return new Outcome.Expired(entry.clockMillis());
    }
    return update(key, entry, row -> row.decide(command, entry.clockMillis())).answer();
  }

  /**
   * Decides an Execute whose ledger key is in the range.
   *
   * @param writes applies all writes or none, and returns Each. Any other outcome leaves the
   *     attempt undecided
   */
  Outcome execute(
      TransactionCommand.Execute command, ApplyContext entry, Supplier<Outcome> writes) {
    var key = command.id().ledgerKey();
    long attempt = command.id().attempt();
    var stored = read(key);
    var row = withoutExpired(stored, entry);
    if (row.hasCommitted(attempt) && !row.outcomes().isEmpty()) {
      return OutcomeCodec.decode(row.outcomes());
    }
    if (entry.clockMillis() > command.notAfterMillis()) {
      return new Outcome.Expired(entry.clockMillis());
    }
    if (!row.mayCommit(attempt)) {
      write(key, stored, row.abort(attempt, command.notAfterMillis()), entry);
      return row.answer();
    }
    var result = writes.get();
    if (!(result instanceof Outcome.Each each)) {
      return result;
    }
    var itemSizes = new ArrayList<Integer>(each.outcomes().size());
    for (var outcome : each.outcomes()) {
      if (!(outcome instanceof Outcome.Applied applied)) {
        write(key, stored, row.abort(attempt, command.notAfterMillis()), entry);
        return each;
      }
      itemSizes.add(
          entry.semanticsVersion() >= REPLAY_SIZE_VERSION
              ? applied.replaySize()
              : applied.sizeAfter());
    }
    var commit = new CommitRecord(attempt, command.fingerprint(), itemSizes, List.of());
    var outcomes = Bytes.wrap(OutcomeCodec.encode(each));
    write(key, stored, row.executed(commit, outcomes, entry.clockMillis()), entry);
    return each;
  }

  Outcome claim(TransactionCommand.Claim command, ApplyContext entry) {
    if (!entry.range().contains(command.ledgerKey())) {
      return entry.moved();
    }
    return update(
            command.ledgerKey(), entry, row -> row.claim(command.claim(), entry.clockMillis()))
        .answer();
  }

  Outcome release(TransactionId id, ApplyContext entry) {
    if (!entry.range().contains(id.ledgerKey())) {
      return entry.moved();
    }
    update(id.ledgerKey(), entry, row -> row.release(id.attempt()));
    return new Outcome.Done();
  }

  Outcome complete(TransactionId id, ApplyContext entry) {
    if (!entry.range().contains(id.ledgerKey())) {
      return entry.moved();
    }
    update(id.ledgerKey(), entry, row -> row.complete(id.attempt(), entry.clockMillis()));
    return new Outcome.Done();
  }

  Outcome expire(List<Bytes> keys, ApplyContext entry) {
    keys.stream().filter(entry.range()::contains).forEach(key -> update(key, entry, row -> row));
    return new Outcome.Done();
  }

  /** Changes a row, after removing what has expired in it. */
  private LedgerRow update(Bytes key, ApplyContext entry, UnaryOperator<LedgerRow> change) {
    var before = read(key);
    var after = change.apply(withoutExpired(before, entry));
    write(key, before, after, entry);
    return after;
  }

  void addPrefetchKey(Bytes key, Set<Bytes> keys) {
    rows.addPrefetchKey(key, keys);
  }

  private LedgerRow read(Bytes key) {
    byte[] value = rows.get(key);
    return value == null ? LedgerRow.EMPTY : LedgerRow.decode(value);
  }

  private static LedgerRow withoutExpired(LedgerRow row, ApplyContext entry) {
    return entry.clockJumpedWithin(row.lifetimeMillis()) ? row : row.at(entry.clockMillis());
  }

  private void write(Bytes key, LedgerRow before, LedgerRow after, ApplyContext entry) {
    if (after.equals(before)) {
      return;
    }
    if (after.equals(LedgerRow.EMPTY)) {
      rows.delete(key, entry);
    } else if (after.incompleteAttempt() != null) {
      rows.putAndCache(key, after.encode(), entry);
    } else {
      rows.put(key, after.encode(), entry);
    }
    trackIncomplete(key, before.incompleteAttempt(), after.incompleteAttempt(), entry);
  }

  private void trackIncomplete(
      Bytes key, @Nullable Long before, @Nullable Long after, ApplyContext entry) {
    var family = TransactionRows.INCOMPLETE;
    if (before == null && after != null) {
      entry.batch().put(family, family.key(key), StoredLong.encode(after));
      incomplete.add(new TransactionId(Bytes.wrap(key.toArray()), after));
    } else if (before != null && after == null) {
      entry.batch().delete(family, family.key(key));
      incomplete.remove(new TransactionId(key, before));
    }
  }

  void endEntry() {
    rows.endEntry();
  }
}
