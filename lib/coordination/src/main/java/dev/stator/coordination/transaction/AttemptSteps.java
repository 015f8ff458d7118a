package dev.stator.coordination.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.key.Keyspace;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.TransactionCommand;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds the next step of an attempt, and has the steps that both coordinators share. */
final class AttemptSteps {
  private final WriteTransaction transaction;
  private final Partitioner partitioner;
  private Function<List<? extends @Nullable Outcome>, Step<TransactionResult>> continuation =
      _ -> {
        throw new IllegalStateException("No request was sent");
      };

  AttemptSteps(WriteTransaction transaction, Partitioner partitioner) {
    this.transaction = transaction;
    this.partitioner = partitioner;
  }

  Step<TransactionResult> next(List<? extends @Nullable Outcome> outcomes) {
    return continuation.apply(outcomes);
  }

  Step<TransactionResult> send(
      List<Request> requests,
      Function<List<? extends @Nullable Outcome>, Step<TransactionResult>> then) {
    continuation = then;
    return new Step.Send<>(requests);
  }

  Step<TransactionResult> send(
      Request request, Function<@Nullable Outcome, Step<TransactionResult>> then) {
    return send(List.of(request), outcomes -> then.apply(outcomes.getFirst()));
  }

  /** Leaves the remaining steps to another coordinator. */
  Step<TransactionResult> continueWith(StepFunction<TransactionResult> other) {
    continuation = other::next;
    return other.start();
  }

  static Step<TransactionResult> end(TransactionResult result) {
    return new Step.Return<>(result, List.of());
  }

  /** Returns the request that aborts an attempt unless it has committed. */
  static Request abort(TransactionId id, long notAfterMillis) {
    return new Request(id.ledgerKey(), new TransactionCommand.Decide(id, notAfterMillis, null));
  }

  /**
   * Returns an attempt with a ledger key in the partition of an item, or null if there is none. The
   * whole key is needed only if a split has divided the item's collection.
   */
  static @Nullable TransactionId besideItem(
      TransactionId id, Bytes rowKey, Partitioner partitioner) {
    long partition = partitioner.partitionOf(rowKey);
    for (var prefix : List.of(rowKey.slice(0, Keyspace.FIXED_PREFIX), rowKey)) {
      var decision = id.withPrefix(prefix);
      if (partitioner.partitionOf(decision.ledgerKey()) == partition) {
        return decision;
      }
    }
    return null;
  }

  /** Returns the request that claims the token for an attempt. */
  static Request claim(TokenClaim claim) {
    var tokenKey = claim.decision().tokenKey();
    return new Request(tokenKey, new TransactionCommand.Claim(tokenKey, claim));
  }

  /** Returns the request that removes an attempt's claim on the token. */
  static Request release(TokenClaim claim) {
    var id = claim.decision().withoutPrefix();
    return new Request(id.ledgerKey(), new TransactionCommand.Release(id));
  }

  /**
   * Ends an attempt that can no longer commit, by what the ledger knows of its token.
   *
   * @param ledgerKey the row that has answered
   * @param answer its Decided or Claimed
   * @param ifUnused the result if no other attempt has committed the token
   */
  Step<TransactionResult> afterAbort(
      Bytes ledgerKey, @Nullable Outcome answer, TransactionResult ifUnused) {
    return switch (answer) {
      case Outcome.Decided(var winner) ->
          winner == null ? end(ifUnused) : replay(ledgerKey, winner);
      case Outcome.Claimed(var claim) -> resolve(claim, ifUnused);
      case null, default -> end(new TransactionResult.Unknown());
    };
  }

  /**
   * Aborts the attempt that has claimed the token, and frees the token, unless it has committed. If
   * the token is known to hold locks, the claimant is left to its coordinator or to recovery.
   */
  private Step<TransactionResult> resolve(TokenClaim claim, TransactionResult ifUnused) {
    var decision = claim.decision();
    if (ifUnused instanceof TransactionResult.InProgress) {
      // The ledger does not store an abort whose deadline has passed, so this only reads the row.
      return send(abort(decision, 0), answer -> afterAbort(decision.ledgerKey(), answer, ifUnused));
    }
    return send(
        abort(decision, claim.notAfterMillis()),
        answer ->
            answer instanceof Outcome.Decided(var winner) && winner == null
                ? send(release(claim), _ -> end(ifUnused))
                : afterAbort(decision.ledgerKey(), answer, ifUnused));
  }

  private Step<TransactionResult> replay(Bytes ledgerKey, CommitRecord winner) {
    return winner.fingerprint().equals(transaction.fingerprint())
        ? finish(ledgerKey, winner, new TransactionResult.Replayed(winner.itemSizes()))
        : end(new TransactionResult.FingerprintMismatch());
  }

  /** Applies the locks that a commit has left, and then returns the result. */
  Step<TransactionResult> finish(Bytes ledgerKey, CommitRecord winner, TransactionResult result) {
    if (winner.locks().isEmpty()) {
      return end(result);
    }
    var release =
        new LockRelease(
            new TransactionId(ledgerKey, winner.attempt()), winner.locks(), partitioner);
    return unlock(
        release,
        () ->
            release.failed()
                ? end(new TransactionResult.Unknown())
                : new Step.Return<>(result, List.of(release.completion())));
  }

  Step<TransactionResult> unlock(LockRelease release, Supplier<Step<TransactionResult>> then) {
    var requests = release.requests();
    return requests.isEmpty()
        ? then.get()
        : send(
            requests,
            outcomes -> {
              release.accept(outcomes);
              return unlock(release, then);
            });
  }
}
