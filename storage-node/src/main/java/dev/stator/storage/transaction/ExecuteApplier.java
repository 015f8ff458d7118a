package dev.stator.storage.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationCommitter;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.Refusals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Applies Execute: evaluates every write of a transaction, and then commits all of them or none.
 *
 * <p>The command cannot be spread over entries. It is skipped as a whole if it does not fit into
 * the rest of its entry, and is left to two-phase commit if its own items exceed an entry's limit.
 */
final class ExecuteApplier {
  private final Participant participant;
  private final MutationCommitter mutations;
  private final Ledger ledger;

  /** The accepted write at a position of the command. */
  private record Change(int position, StoredLock.Effect effect, Bytes item, Mutation planned) {}

  ExecuteApplier(Participant participant, MutationCommitter mutations, Ledger ledger) {
    this.participant = participant;
    this.mutations = mutations;
    this.ledger = ledger;
  }

  Outcome apply(LogCommand command, TransactionCommand.Execute execute, ApplyContext entry) {
    if (!entry.range().contains(execute.id().ledgerKey())) {
      return entry.moved();
    }
    long bytesMax = command.entryItemBytesMax() == 0 ? Long.MAX_VALUE : command.entryItemBytesMax();
    return ledger.execute(execute, entry, () -> new Execution(execute, entry).run(bytesMax));
  }

  private static Outcome applied(Mutation mutation, MutationPlan plan) {
    return new Outcome.Applied(
        null,
        null,
        mutation.sizeBefore(),
        mutation.sizeAfter(),
        mutation.version(),
        plan.indexEffects());
  }

  private final class Execution {
    private final TransactionCommand.Execute execute;
    private final ApplyContext entry;
    private final List<Outcome> outcomes = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final Map<Bytes, Long> collectionGrowth = new HashMap<>();
    private long itemBytes;

    /** All items are charged to one slice, so the command always fits at the start of an entry. */
    private final Bytes firstKey;

    Execution(TransactionCommand.Execute execute, ApplyContext entry) {
      this.execute = execute;
      this.entry = entry;
      this.firstKey =
          execute.writes().isEmpty() ? Bytes.EMPTY : execute.writes().getFirst().rowKey();
    }

    Outcome run(long bytesMax) {
      if (entry.budget().isFull(firstKey)) {
        return Refusals.ENTRY_FULL;
      }
      boolean complete = evaluateAll(bytesMax);
      if (!entry.budget().tryCharge(firstKey, itemBytes)) {
        return Refusals.ENTRY_FULL;
      }
      if (!complete) {
        return new Outcome.Each(Collections.nCopies(execute.writes().size(), entry.moved()));
      }
      if (outcomes.stream().allMatch(Outcome.Applied.class::isInstance)) {
        long commitVersion = entry.nextVersion();
        changes.forEach(change -> outcomes.set(change.position, commit(change, commitVersion)));
      }
      return new Outcome.Each(outcomes);
    }

    /** Writes nothing. Returns false if an item is in another partition or exceeds the limit. */
    private boolean evaluateAll(long bytesMax) {
      for (var write : execute.writes()) {
        if (!entry.range().contains(write.rowKey()) || itemBytes >= bytesMax || !fitsEntry()) {
          return false;
        }
        outcomes.add(evaluate(write));
      }
      return true;
    }

    /** Once this is false, the whole command is skipped, so evaluating more would be wasted. */
    private boolean fitsEntry() {
      return entry.budget().admits(firstKey, itemBytes);
    }

    private Outcome evaluate(ItemWrite write) {
      var refusal = participant.refusal(execute.id(), write);
      if (refusal != null) {
        return refusal;
      }
      var table = participant.tableOf(write);
      var before = entry.row(write.rowKey());
      itemBytes += Participant.bytesToEvaluate(write, before, entry);
      if (!fitsEntry()) {
        return Refusals.ENTRY_FULL;
      }
      return Participant.decide(
          table,
          write,
          before,
          entry,
          (effect, item) -> {
            var mutation =
                Participant.mutation(
                    table, write.rowKey(), before, effect, item, Mutation.Cause.CLIENT, entry);
            if (effect != StoredLock.Effect.NONE) {
              changes.add(new Change(outcomes.size(), effect, item, mutation));
              itemBytes += participant.bytesWithCopies(mutation) - mutation.sizeBefore();
            }
            var plan = mutations.plan(mutation, collectionGrowth, entry);
            return Objects.requireNonNullElseGet(plan.refusal(), () -> applied(mutation, plan));
          });
    }

    private Outcome commit(Change change, long commitVersion) {
      var planned = change.planned;
      var mutation =
          Participant.mutation(
                  planned.table(),
                  planned.key(),
                  planned.before(),
                  change.effect,
                  change.item,
                  Mutation.Cause.TRANSACTION,
                  entry)
              .committedAt(commitVersion);
      var plan = mutations.commit(mutation, entry);
      if (plan.refusal() != null) {
        throw new IllegalStateException("A feature refused the write of a committed transaction");
      }
      return applied(mutation, plan);
    }
  }
}
