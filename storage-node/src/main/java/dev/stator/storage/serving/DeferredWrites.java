package dev.stator.storage.serving;

import dev.stator.model.write.Outcome;
import dev.stator.replication.Proposal;
import dev.stator.replication.ReplicatedLog;
import dev.stator.storage.partition.ItemBudget;
import dev.stator.storage.partition.Refusals;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/**
 * Proposes a write again when its entry was too large to apply whole.
 *
 * <p>Small commands can touch large items: one entry of 512 updates could read, write and return
 * hundreds of megabytes, and the leader can only estimate this in advance. Each write therefore
 * carries a limit. When the write does not fit ({@link ItemBudget}), every replica skips it with
 * {@link Refusals#ENTRY_FULL}. It is then proposed for the start of an entry, together with the
 * other skipped writes of its table. The first write of an entry is never skipped, and a write's
 * deadline ends the repetition.
 */
final class DeferredWrites {
  private DeferredWrites() {}

  /**
   * @param proposer proposes the write in a {@linkplain ReplicatedLog#proposeInGroup group}
   * @param retryGroup returns the group of a skipped write, which is not 0
   */
  static CompletableFuture<Proposal<Outcome>> propose(
      IntFunction<CompletableFuture<Proposal<Outcome>>> proposer, IntSupplier retryGroup) {
    return propose(proposer, 0, retryGroup);
  }

  private static CompletableFuture<Proposal<Outcome>> propose(
      IntFunction<CompletableFuture<Proposal<Outcome>>> proposer,
      int group,
      IntSupplier retryGroup) {
    return proposer
        .apply(group)
        .thenCompose(proposal ->
            proposal instanceof Proposal.Committed<Outcome>(var _, var outcome)
                    && Refusals.ENTRY_FULL.equals(outcome)
                ? propose(proposer, retryGroup.getAsInt(), retryGroup)
                : CompletableFuture.completedFuture(proposal));
  }
}
