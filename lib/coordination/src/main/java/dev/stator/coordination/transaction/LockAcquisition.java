package dev.stator.coordination.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCodec;
import dev.stator.proto.log.TransactionCommand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends Prepare for all writes of an attempt, in as many rounds as it takes. */
final class LockAcquisition {
  /** Leaves room for the framing of 100 writes in one command. */
  static final long COMMAND_BYTES_MAX = LogCommand.BYTES_MAX - (4 << 10);

  private final WriteTransaction transaction;
  private final Partitioner partitioner;
  private final @Nullable Outcome[] outcomes;
  private final long[] sizes;

  /** The positions of the writes in each request of the next round. */
  private List<List<Integer>> groups = List.of();

  /** The positions of the writes that wait until the next round is answered. */
  private List<Integer> deferred = List.of();

  LockAcquisition(WriteTransaction transaction, Partitioner partitioner) {
    this.transaction = transaction;
    this.partitioner = partitioner;
    this.outcomes = new Outcome[transaction.writes().size()];
    this.sizes = transaction.writes().stream().mapToLong(TransactionCodec::encodedBytes).toArray();
    var sendable = new ArrayList<Integer>();
    for (int i = 0; i < sizes.length; i++) {
      if (sizes[i] > COMMAND_BYTES_MAX) {
        outcomes[i] =
            new Outcome.Rejected(
                ErrorCode.VALIDATION, "The action is larger than 1 MB with its expression values");
      } else {
        sendable.add(i);
      }
    }
    planRound(sendable);
  }

  /**
   * Asks unresponsive partitions first. An attempt that fails on them then has locked nothing
   * elsewhere.
   */
  private void planRound(List<Integer> positions) {
    var all = group(positions);
    var first = new ArrayList<List<Integer>>();
    var others = new ArrayList<Integer>();
    for (var group : all) {
      if (partitioner.isUnresponsive(rowKey(group.getFirst()))) {
        first.add(group);
      } else {
        others.addAll(group);
      }
    }
    groups = first.isEmpty() ? all : first;
    deferred = first.isEmpty() ? List.of() : others;
  }

  private List<List<Integer>> group(List<Integer> positions) {
    var all = new ArrayList<List<Integer>>();
    var open = new HashMap<Long, List<Integer>>();
    long bytesMax = COMMAND_BYTES_MAX - transaction.id().ledgerKey().length();
    for (int position : positions) {
      long partition = partitioner.partitionOf(rowKey(position));
      var group = open.get(partition);
      if (group == null
          || group.stream().mapToLong(each -> sizes[each]).sum() + sizes[position] > bytesMax) {
        group = new ArrayList<>();
        open.put(partition, group);
        all.add(group);
      }
      group.add(position);
    }
    return all;
  }

  private Bytes rowKey(int position) {
    return transaction.writes().get(position).rowKey();
  }

  /** Returns the requests of the next round, or none at the end. */
  List<Request> requests() {
    return groups.stream()
        .map(group ->
            new Request(
                rowKey(group.getFirst()),
                new TransactionCommand.Prepare(
                    transaction.id(),
                    transaction.notAfterMillis(),
                    group.stream().map(transaction.writes()::get).toList())))
        .toList();
  }

  void accept(List<? extends @Nullable Outcome> replies) {
    var skipped = new ArrayList<>(deferred);
    boolean answered = true;
    for (int i = 0; i < groups.size(); i++) {
      var group = groups.get(i);
      Outcome reply = replies.get(i);
      answered &= reply != null;
      for (int k = 0; k < group.size(); k++) {
        var outcome = reply instanceof Outcome.Each(var each) ? each.get(k) : reply;
        if (outcome instanceof Outcome.Moved) {
          skipped.add(group.get(k));
        } else {
          outcomes[group.get(k)] = outcome;
        }
      }
    }
    planRound(answered ? skipped : List.of());
  }

  /** Whether a partition has refused a Prepare because it is not upgraded yet. */
  boolean needsUpgrade() {
    return Arrays.stream(outcomes).anyMatch(Outcome.Stale.class::isInstance);
  }

  /** Returns the outcomes of the writes that hold a lock, in their order. */
  List<Outcome.Applied> locked() {
    var locked = new ArrayList<Outcome.Applied>(outcomes.length);
    for (var outcome : outcomes) {
      if (outcome instanceof Outcome.Applied applied) {
        locked.add(applied);
      }
    }
    return locked;
  }

  /** Returns the record that commits the attempt, or null unless every write holds its lock. */
  @Nullable CommitRecord commitRecord() {
    var locked = locked();
    if (locked.isEmpty() || locked.size() < outcomes.length) {
      return null;
    }
    var itemSizes = new ArrayList<Integer>(locked.size());
    var locks = new ArrayList<LockRef>(locked.size());
    for (int i = 0; i < locked.size(); i++) {
      itemSizes.add(locked.get(i).replaySize());
      locks.add(new LockRef(rowKey(i), locked.get(i).version()));
    }
    return new CommitRecord(
        transaction.id().attempt(), transaction.fingerprint(), itemSizes, locks);
  }

  /**
   * Returns references that discard the locks that are known to be held. Recovery removes any
   * others.
   */
  List<LockRef> discards() {
    return IntStream.range(0, outcomes.length)
        .filter(i -> outcomes[i] instanceof Outcome.Applied)
        .mapToObj(i -> LockRef.discard(rowKey(i)))
        .toList();
  }

  /**
   * Returns the result of an attempt that did not commit, for a token that no other attempt has
   * committed.
   */
  TransactionResult failure() {
    var known = new ArrayList<Outcome>();
    for (var outcome : outcomes) {
      switch (outcome) {
        case null -> {
          return TransactionResult.Aborted.NO_ANSWER;
        }
        case Outcome.Rejected rejected
            when rejected.error() == ErrorCode.TRANSACTION_IN_PROGRESS -> {
          return new TransactionResult.InProgress();
        }
        case Outcome.Applied _, Outcome.ConditionFailed _, Outcome.Rejected _ -> known.add(outcome);
        case Outcome.Stale(var why) -> {
          return new TransactionResult.Aborted(why);
        }
        case Outcome.Expired(var clockMillis) -> {
          return TransactionResult.Aborted.expired(clockMillis);
        }
        default -> {
          return TransactionResult.Aborted.expired(0);
        }
      }
    }
    return outcomes.length > 0 && locked().size() == outcomes.length
        ? TransactionResult.Aborted.BY_LEDGER
        : new TransactionResult.Cancelled(known);
  }
}
