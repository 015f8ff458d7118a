package dev.stator.coordination.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.TransactionCodec;
import dev.stator.proto.log.TransactionCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one attempt at a write transaction: two-phase commit with locks that never wait.
 *
 * <p><b>The idea.</b> The router coordinates, but keeps no durable state. Each partition stores an
 * item's new image in a replicated lock. One row of the ledger, which every lock names, records
 * whether the attempt has committed. Any process that finds a lock can therefore finish or abort
 * its transaction.
 *
 * <p><b>Where the decision is.</b> Locks stay while their decision is unavailable, so it must be in
 * a partition that holds one of the items. If the client's token hashes to such a partition, the
 * token's row decides. Otherwise a row beside the first item does, and the attempt claims the token
 * as in {@link SinglePartitionCoordinator}. The Claim is sent with the Prepare commands, so it adds
 * no round. The attempt asks to commit only if it holds the claim. Recovery never needs the token's
 * partition.
 *
 * <p><b>Known outages.</b> If the token's partition or that of an item is {@linkplain
 * Partitioner#isUnresponsive unresponsive}, it is asked first. An attempt that cannot commit then
 * locks no item in other partitions while it waits.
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
 *       commit point, and the first time that the deciding row hears of the attempt.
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
 * learns from its Claim or in step 2 that an earlier attempt has committed. It then discards its
 * own locks and, if the two requests have the same fingerprint, finishes those of the earlier
 * attempt. A long outage can keep a commit incomplete until after its claim has expired. A retry
 * with the same items still finds that commit, because it chooses the same row.
 *
 * <p>Items in one partition need no locks; see {@link SinglePartitionCoordinator}. The ledger
 * aborts an attempt whose token such a transaction has claimed. Read transactions take no locks;
 * see {@link ReadValidation}.
 */
public final class WriteCoordinator implements StepFunction<TransactionResult> {
  /** The framing that a command leaves room for includes a ledger key of this length. */
  private static final int SHORT_KEY_BYTES = 1 << 10;

  /** The attempt as the caller has named it, with the key of its token. */
  private final WriteTransaction requested;

  /** The attempt with the key and the deadline of the row that decides it. */
  private final WriteTransaction transaction;

  /** Null if the token's row decides. */
  private final @Nullable TokenClaim claim;

  private final Partitioner partitioner;
  private final LockAcquisition locks;
  private final AttemptSteps steps;

  /** Decides in the token's row, wherever it is. Clusters below version 5 need this. */
  public WriteCoordinator(WriteTransaction transaction, Partitioner partitioner) {
    this(transaction, null, partitioner);
  }

  private WriteCoordinator(
      WriteTransaction requested, @Nullable TokenClaim claim, Partitioner partitioner) {
    this.requested = requested;
    this.transaction =
        claim == null
            ? requested
            : new WriteTransaction(
                claim.decision(),
                requested.fingerprint(),
                claim.notAfterMillis(),
                requested.writes());
    this.claim = claim;
    this.partitioner = partitioner;
    this.locks = new LockAcquisition(transaction, partitioner);
    this.steps = new AttemptSteps(transaction, partitioner);
  }

  /**
   * Returns a coordinator that decides in the partition of one of the items.
   *
   * @param notAfterMillis returns the attempt's deadline by the clock of a key's partition
   */
  public static WriteCoordinator of(
      WriteTransaction transaction, ToLongFunction<Bytes> notAfterMillis, Partitioner partitioner) {
    var writes = transaction.writes();
    long tokenPartition = partitioner.partitionOf(transaction.id().ledgerKey());
    if (writes.stream()
        .noneMatch(each -> partitioner.partitionOf(each.rowKey()) == tokenPartition)) {
      for (var write : writes) {
        var decision = AttemptSteps.besideItem(transaction.id(), write.rowKey(), partitioner);
        if (decision != null && fitsEveryPrepare(decision.ledgerKey(), writes)) {
          var claim = new TokenClaim(decision, notAfterMillis.applyAsLong(decision.ledgerKey()));
          return new WriteCoordinator(transaction, claim, partitioner);
        }
      }
    }
    return new WriteCoordinator(transaction, partitioner);
  }

  private static boolean fitsEveryPrepare(Bytes ledgerKey, List<ItemWrite> writes) {
    long bytesMax = LockAcquisition.COMMAND_BYTES_MAX - ledgerKey.length();
    return ledgerKey.length() <= SHORT_KEY_BYTES
        || writes.stream().allMatch(write -> TransactionCodec.encodedBytes(write) <= bytesMax);
  }

  @Override
  public Step<TransactionResult> start() {
    return claim == null ? prepare() : claimAndPrepare(claim);
  }

  @Override
  public Step<TransactionResult> next(List<? extends @Nullable Outcome> outcomes) {
    return steps.next(outcomes);
  }

  private Step<TransactionResult> claimAndPrepare(TokenClaim own) {
    var claiming = AttemptSteps.claim(own);
    if (partitioner.isUnresponsive(claiming.routingKey())) {
      return steps.send(claiming, answer -> afterClaim(own, answer));
    }
    var requests = new ArrayList<>(locks.requests());
    requests.add(claiming);
    return steps.send(
        requests,
        outcomes -> {
          locks.accept(outcomes);
          return afterClaim(own, outcomes.getLast());
        });
  }

  private Step<TransactionResult> afterClaim(TokenClaim own, @Nullable Outcome answer) {
    if (answer instanceof Outcome.Claimed(var holder) && holder.equals(own)) {
      return prepare();
    }
    return discardLocks(() ->
        switch (answer) {
          case Outcome.Claimed _, Outcome.Decided _ ->
              steps.afterAbort(
                  own.decision().tokenKey(),
                  answer,
                  locks.failure() instanceof TransactionResult.InProgress inProgress
                      ? inProgress
                      : TransactionResult.Aborted.BY_LEDGER);
          case Outcome.Stale(var why) -> AttemptSteps.end(new TransactionResult.Aborted(why));
          case null, default -> fail(own, TransactionResult.Aborted.TOKEN_UNAVAILABLE);
        });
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
      return discardLocks(this::afterFailedPrepare);
    }
    return decide(
        commit,
        answer ->
            answer instanceof Outcome.Decided(var winner)
                    && winner != null
                    && winner.attempt() == commit.attempt()
                ? steps.finish(
                    transaction.id().ledgerKey(),
                    winner,
                    new TransactionResult.Committed(locks.locked()))
                : discardLocks(() -> afterAbort(answer)));
  }

  /** The attempt will never ask to commit. */
  private Step<TransactionResult> afterFailedPrepare() {
    if (claim != null && locks.needsUpgrade()) {
      return steps.send(
          AttemptSteps.release(claim),
          _ -> steps.continueWith(new WriteCoordinator(requested.nextAttempt(), partitioner)));
    }
    if (claim != null && locks.failure() instanceof TransactionResult.Aborted aborted) {
      return fail(claim, aborted); // The partition that did not answer may hold the deciding row.
    }
    // A replay must not be reported as cancelled, so the deciding row must still be read.
    return decide(null, this::afterAbort);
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
    return claim != null && answer instanceof Outcome.Decided(var winner) && winner == null
        ? fail(claim, locks.failure())
        : steps.afterAbort(transaction.id().ledgerKey(), answer, locks.failure());
  }

  /** The release only saves the token's next request from resolving the claim. */
  private static Step<TransactionResult> fail(TokenClaim own, TransactionResult result) {
    return new Step.Return<>(result, List.of(AttemptSteps.release(own)));
  }

  private Step<TransactionResult> discardLocks(Supplier<Step<TransactionResult>> then) {
    return steps.unlock(new LockRelease(transaction.id(), locks.discards(), partitioner), then);
  }
}
