package dev.stator.coordination.transaction;

import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.TransactionCommand;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one attempt at a write transaction: two-phase commit with locks that never wait.
 *
 * <p><b>The idea.</b> The router coordinates, but keeps no durable state. Each partition stores an
 * item's new image in a replicated lock. One row of the ledger, in the partition that the client's
 * token hashes to, records whether the attempt has committed. Any process that finds a lock can
 * therefore finish or abort its transaction.
 *
 * <p><b>Why not decide in the router.</b> In classic two-phase commit, only the coordinator knows
 * the decision, so its crash blocks the locked items until it returns. Locks that simply expire are
 * unsafe: one partition could discard a write after another has applied its part. Here a timeout
 * only asks the ledger to abort, and the ledger's log orders that request against the commit.
 * Waiting for locks would need deadlock detection, so a conflict cancels the transaction instead.
 *
 * <p><b>The steps.</b>
 *
 * <ol>
 *   <li>Prepare evaluates each condition and update, and locks the item with its new image. Other
 *       writes of a locked item are rejected, so the condition stays true. If a write fails, the
 *       attempt discards its locks and never asks to commit.
 *   <li>Decide asks the ledger to commit, with the key and version of every lock. This is the
 *       commit point, and the first time that the ledger hears of the attempt.
 *   <li>Finish writes the images and releases the locks. The client gets its answer only after
 *       this, so that its next read sees them.
 *   <li>Complete tells the ledger that no lock is left. The client does not wait for it.
 * </ol>
 *
 * <p><b>The invariants.</b> An attempt's writes are applied if and only if the ledger has committed
 * it, each once (X1).
 *
 * <ul>
 *   <li>The ledger's first decision for an attempt is final, and only one attempt per token can
 *       commit. An abort is stored until the attempt's deadline, after which the deadline rejects
 *       the commit.
 *   <li>Finish applies a lock only if the commit record names its version. A delayed duplicate of
 *       Prepare creates a lock with another version, which is discarded.
 *   <li>A commit record never expires before it is complete, however long a partition is down. It
 *       is then kept for ten minutes, to detect replays of the token.
 *   <li>Locks and ledger rows follow their keys through splits and merges.
 * </ul>
 *
 * <p><b>Crashes.</b> A partition's leader runs {@link Recovery} for an attempt that has made no
 * progress for two seconds. That is safe even if the coordinator is only slow.
 *
 * <ul>
 *   <li>If the coordinator stops before the commit point, recovery aborts the attempt in the ledger
 *       and discards the locks. A delayed request to commit is refused.
 *   <li>If it stops after the commit point, recovery gets the commit record instead, finishes all
 *       its locks and sends Complete. The ledger's partition also recovers incomplete commits,
 *       which covers a lost Complete.
 *   <li>If a partition's leader crashes, its successor has the same locks and ledger rows, and the
 *       command is sent again. A coordinator that gets no answer to Decide, or to the Finish of a
 *       commit, reports an unknown result.
 * </ul>
 *
 * <p><b>Replays.</b> A retry with the same token is a new attempt. It also starts with step 1, and
 * learns in step 2 that an earlier attempt has committed. It then discards its own locks and, if
 * the two requests have the same fingerprint, finishes those of the earlier attempt.
 *
 * <p>Items in one partition need no locks; see {@link SinglePartitionCoordinator}. The ledger
 * aborts an attempt whose token such a transaction has claimed. Read transactions take no locks;
 * see {@link ReadValidation}.
 */
public final class WriteCoordinator implements StepFunction<TransactionResult> {
  private final WriteTransaction transaction;
  private final Partitioner partitioner;
  private final LockAcquisition locks;
  private final AttemptSteps steps;

  public WriteCoordinator(WriteTransaction transaction, Partitioner partitioner) {
    this.transaction = transaction;
    this.partitioner = partitioner;
    this.locks = new LockAcquisition(transaction, partitioner);
    this.steps = new AttemptSteps(transaction, partitioner);
  }

  @Override
  public Step<TransactionResult> start() {
    return prepare();
  }

  @Override
  public Step<TransactionResult> next(List<? extends @Nullable Outcome> outcomes) {
    return steps.next(outcomes);
  }

  private Step<TransactionResult> prepare() {
    var requests = locks.requests();
    if (!requests.isEmpty()) {
      return steps.send(
          requests,
          outcomes -> {
            locks.accept(outcomes);
            return prepare();
          });
    }
    var commit = locks.commitRecord();
    if (commit == null) {
      // The attempt will never ask to commit. The ledger must still be read, because this may be a
      // replay.
      return discardLocks(() -> decide(null, this::afterAbort));
    }
    return decide(
        commit,
        answer ->
            answer instanceof Outcome.Decided(var winner)
                    && winner != null
                    && winner.attempt() == commit.attempt()
                ? steps.finish(winner, new TransactionResult.Committed(locks.locked()))
                : discardLocks(() -> afterAbort(answer)));
  }

  private Step<TransactionResult> decide(
      @Nullable CommitRecord commit, Function<Outcome, Step<TransactionResult>> then) {
    var request =
        new Request(
            transaction.id().ledgerKey(),
            new TransactionCommand.Decide(transaction.id(), transaction.notAfterMillis(), commit));
    return steps.send(
        request,
        answer ->
            switch (answer) {
              case Outcome.Decided _, Outcome.Claimed _ -> then.apply(answer);
              // The ledger's partition is not upgraded yet. A duplicate may still commit later, so
              // the locks are left to recovery.
              case Outcome.Stale(var why) when commit == null ->
                  AttemptSteps.end(new TransactionResult.Aborted(why));
              case null, default -> AttemptSteps.end(new TransactionResult.Unknown());
            });
  }

  private Step<TransactionResult> afterAbort(Outcome answer) {
    return steps.afterAbort(answer, locks.failure());
  }

  private Step<TransactionResult> discardLocks(Supplier<Step<TransactionResult>> then) {
    return steps.unlock(new LockRelease(transaction.id(), locks.discards(), partitioner), then);
  }
}
