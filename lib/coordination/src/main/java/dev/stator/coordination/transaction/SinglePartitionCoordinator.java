package dev.stator.coordination.transaction;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.TransactionCodec;
import dev.stator.proto.log.TransactionCommand;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one attempt at a write transaction whose items share a partition, in one or two rounds and
 * without locks.
 *
 * <p><b>One round.</b> If the token's ledger row is in that partition too, one Execute command
 * checks the row, evaluates all writes, applies all or none, and records the decision in the row.
 *
 * <p><b>Two rounds.</b> Otherwise the attempt is decided in a second ledger row, whose key is the
 * token's key after a prefix of the first item's key. That row follows the item through splits and
 * merges, and outlives its table. Claim first stores the row's key in the token's row.
 *
 * <p><b>Why not skip the claim.</b> The second row alone would apply a retry once. But a request
 * with the same token and other items must be rejected, and it looks only at the token's row.
 *
 * <p><b>The invariants.</b> At most one attempt commits a token, whichever protocols the attempts
 * use (X1).
 *
 * <ul>
 *   <li>A row's first decision for an attempt is final. An Execute that fails stores an abort, so a
 *       delayed duplicate cannot commit a transaction that was reported as cancelled.
 *   <li>A token's row holds a commit or a claim, never both. While it holds a claim, it aborts all
 *       other attempts.
 *   <li>A claim is released only when its attempt can no longer commit. An attempt that meets a
 *       claim first asks the second row to abort the claimant. If the claimant has committed, that
 *       row answers with the commit record instead.
 *   <li>A claim outlasts the commit record of its attempt. The attempt's deadline is chosen before
 *       the claim is sent, and a claim is kept for the longest deadline plus the token's lifetime.
 * </ul>
 *
 * <p><b>Crashes.</b> Nothing needs recovery. A claim blocks no item, and the next request with its
 * token resolves it.
 *
 * <p><b>Fallback.</b> If the items have been split apart, are too large for one log entry, or a
 * partition is not upgraded yet, the attempt is aborted and {@link WriteCoordinator} runs another.
 *
 * <p><b>The driver.</b> A partition does not record an Execute that it answers with Expired, Stale
 * or Rejected. The driver may pass on these outcomes only if no other copy of the command can take
 * effect, and must otherwise pass null.
 */
public final class SinglePartitionCoordinator implements StepFunction<TransactionResult> {
  private final WriteTransaction transaction;
  private final Function<WriteTransaction, WriteCoordinator> fallback;
  private final AttemptSteps steps;

  /** Where and until when Execute decides the attempt. It is sent only if {@link #claims}. */
  private final TokenClaim claim;

  private SinglePartitionCoordinator(
      WriteTransaction transaction,
      TokenClaim claim,
      Partitioner partitioner,
      Function<WriteTransaction, WriteCoordinator> fallback) {
    this.transaction = transaction;
    this.fallback = fallback;
    this.claim = claim;
    this.steps = new AttemptSteps(transaction, partitioner);
  }

  /**
   * Returns null unless the writes share a partition and fit into one command.
   *
   * @param notAfterMillis the attempt's deadline by the clock of the items' partition
   * @param alwaysClaim whether to use two rounds even if the token is in that partition
   * @param fallback creates the coordinator of an attempt that needs two-phase commit after all
   */
  public static @Nullable SinglePartitionCoordinator of(
      WriteTransaction transaction,
      long notAfterMillis,
      boolean alwaysClaim,
      Partitioner partitioner,
      Function<WriteTransaction, WriteCoordinator> fallback) {
    var writes = transaction.writes();
    if (writes.isEmpty()) {
      return null;
    }
    var firstKey = writes.getFirst().rowKey();
    long partition = partitioner.partitionOf(firstKey);
    for (var write : writes.subList(1, writes.size())) {
      if (partitioner.partitionOf(write.rowKey()) != partition) {
        return null;
      }
    }
    var decision = transaction.id();
    if (alwaysClaim || partitioner.partitionOf(decision.ledgerKey()) != partition) {
      decision = AttemptSteps.besideItem(decision, firstKey, partitioner);
    }
    if (decision == null
        || decision.ledgerKey().length()
                + writes.stream().mapToLong(TransactionCodec::encodedBytes).sum()
            > LockAcquisition.COMMAND_BYTES_MAX) {
      return null;
    }
    return new SinglePartitionCoordinator(
        transaction, new TokenClaim(decision, notAfterMillis), partitioner, fallback);
  }

  private boolean claims() {
    return claim.decision().hasPrefix();
  }

  @Override
  public Step<TransactionResult> start() {
    return claims() ? claim() : execute();
  }

  @Override
  public Step<TransactionResult> next(List<? extends @Nullable Outcome> outcomes) {
    return steps.next(outcomes);
  }

  private Step<TransactionResult> claim() {
    var ledgerKey = transaction.id().ledgerKey();
    return steps.send(
        AttemptSteps.claim(claim),
        answer ->
            switch (answer) {
              case Outcome.Claimed(var holder) when holder.equals(claim) -> execute();
              case Outcome.Claimed _, Outcome.Decided _ ->
                  steps.afterAbort(ledgerKey, answer, TransactionResult.Aborted.BY_LEDGER);
              case Outcome.Stale _ -> twoPhaseCommit();
              case null, default -> AttemptSteps.end(TransactionResult.Aborted.TOKEN_UNAVAILABLE);
            });
  }

  private Step<TransactionResult> execute() {
    var command =
        new TransactionCommand.Execute(
            claim.decision(),
            claim.notAfterMillis(),
            transaction.fingerprint(),
            transaction.writes());
    return steps.send(
        new Request(claim.decision().ledgerKey(), command),
        answer ->
            switch (answer) {
              case Outcome.Each(var outcomes) -> evaluated(outcomes);
              case Outcome.Decided(var winner) when winner == null ->
                  fail(TransactionResult.Aborted.BY_LEDGER);
              case Outcome.Expired(var clockMillis) ->
                  afterRelease(
                      () -> AttemptSteps.end(TransactionResult.Aborted.expired(clockMillis)));
              case Outcome.Stale _ -> afterRelease(this::twoPhaseCommit);
              case Outcome.Rejected throttled -> throttled(throttled);
              case null, default ->
                  steps.afterAbort(
                      claim.decision().ledgerKey(), answer, TransactionResult.Aborted.BY_LEDGER);
            });
  }

  private Step<TransactionResult> evaluated(List<Outcome> outcomes) {
    if (outcomes.stream().allMatch(Outcome.Applied.class::isInstance)) {
      return AttemptSteps.end(
          new TransactionResult.Committed(
              outcomes.stream().map(Outcome.Applied.class::cast).toList()));
    }
    if (outcomes.getFirst() instanceof Outcome.Moved) {
      return afterRelease(this::twoPhaseCommit);
    }
    boolean inProgress =
        outcomes.stream()
            .anyMatch(outcome ->
                outcome instanceof Outcome.Rejected rejected
                    && rejected.error() == ErrorCode.TRANSACTION_IN_PROGRESS);
    return fail(
        inProgress
            ? new TransactionResult.InProgress()
            : new TransactionResult.Cancelled(outcomes));
  }

  /** A replay must not be reported as cancelled. Without a claim, the ledger has not been read. */
  private Step<TransactionResult> throttled(Outcome reason) {
    var cancelled =
        new TransactionResult.Cancelled(Collections.nCopies(transaction.writes().size(), reason));
    return claims()
        ? fail(cancelled)
        : steps.send(
            AttemptSteps.abort(claim.decision(), claim.notAfterMillis()),
            answer -> steps.afterAbort(claim.decision().ledgerKey(), answer, cancelled));
  }

  /** The release only saves the token's next request from resolving the claim. */
  private Step<TransactionResult> fail(TransactionResult result) {
    return new Step.Return<>(result, claims() ? List.of(AttemptSteps.release(claim)) : List.of());
  }

  private Step<TransactionResult> afterRelease(Supplier<Step<TransactionResult>> then) {
    return claims() ? steps.send(AttemptSteps.release(claim), _ -> then.get()) : then.get();
  }

  /** Uses the next attempt number, because the token's row may have aborted this one. */
  private Step<TransactionResult> twoPhaseCommit() {
    return steps.continueWith(fallback.apply(transaction.nextAttempt()));
  }
}
