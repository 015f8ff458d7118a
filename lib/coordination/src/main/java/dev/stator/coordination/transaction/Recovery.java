package dev.stator.coordination.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ends an attempt whose coordinator may have stopped. It asks the ledger to abort the attempt. If
 * the attempt has committed, it finishes all its locks instead. Any number of recoveries and the
 * coordinator can run at once. The result tells whether it got to the end.
 */
public final class Recovery implements StepFunction<Boolean> {
  private final OpenTransaction open;
  private final Partitioner partitioner;
  private @Nullable LockRelease release;
  private boolean completes;

  /**
   * An attempt that has locks in a partition, or that has committed in its ledger and is not
   * complete.
   *
   * @param lockedKeys the items that it has locked in that partition
   */
  public record OpenTransaction(TransactionId id, long notAfterMillis, List<Bytes> lockedKeys) {}

  public Recovery(OpenTransaction open, Partitioner partitioner) {
    this.open = open;
    this.partitioner = partitioner;
  }

  @Override
  public Step<Boolean> start() {
    return new Step.Send<>(List.of(AttemptSteps.abort(open.id, open.notAfterMillis)));
  }

  @Override
  public Step<Boolean> next(List<? extends @Nullable Outcome> outcomes) {
    var current = release;
    if (current != null) {
      current.accept(outcomes);
    } else if (outcomes.getFirst() instanceof Outcome.Decided
        || outcomes.getFirst() instanceof Outcome.Claimed) {
      // A lock that exists after its attempt is complete comes from a duplicate prepare, and is
      // discarded too.
      var locks =
          outcomes.getFirst() instanceof Outcome.Decided(var winner)
                  && winner != null
                  && winner.attempt() == open.id.attempt()
              ? winner.locks()
              : List.<LockRef>of();
      completes = !locks.isEmpty();
      current =
          new LockRelease(
              open.id,
              completes ? locks : open.lockedKeys.stream().map(LockRef::discard).toList(),
              partitioner);
      release = current;
    } else {
      return new Step.Return<>(false, List.of());
    }
    var requests = current.requests();
    if (!requests.isEmpty()) {
      return new Step.Send<>(requests);
    }
    return new Step.Return<>(
        !current.failed(),
        completes && !current.failed() ? List.of(current.completion()) : List.of());
  }
}
