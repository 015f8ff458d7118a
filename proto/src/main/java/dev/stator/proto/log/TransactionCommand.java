package dev.stator.proto.log;

import dev.stator.model.Bytes;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands of the transaction protocol. Each can be applied any number of times, in any order,
 * without a request ID.
 */
public sealed interface TransactionCommand extends LogCommand.Body {
  /** The cluster version that added Execute, Claim and Release. */
  int EXECUTE_VERSION = 3;

  /** The cluster version from which two-phase commit can decide in a ledger row beside an item. */
  int DECISION_BESIDE_ITEM_VERSION = 5;

  @Override
  default int minSemanticsVersion() {
    return 2;
  }

  /** Only the commands that evaluate writes do. A full disk must not keep locks or tokens held. */
  @Override
  default boolean addsData() {
    return this instanceof Prepare || this instanceof Execute;
  }

  @Override
  default boolean completesTransaction() {
    return this instanceof Decide
        || this instanceof Finish
        || this instanceof Complete
        || this instanceof Release;
  }

  /**
   * Decides each write and locks its item. The outcome is Each, with Applied for a lock; its
   * version is that of the lock.
   *
   * @param notAfterMillis the attempt can neither lock nor commit once a partition's clock is past
   *     this
   */
  record Prepare(TransactionId id, long notAfterMillis, List<ItemWrite> writes)
      implements TransactionCommand {
    public Prepare {
      writes = List.copyOf(writes);
    }

    @Override
    public int minSemanticsVersion() {
      return id.hasPrefix()
          ? DECISION_BESIDE_ITEM_VERSION
          : TransactionCommand.super.minSemanticsVersion();
    }
  }

  /**
   * Has the ledger decide an attempt. The first such command of an attempt wins. The outcome is
   * Decided, Claimed, or Expired for a commit that is so late that the ledger may have forgotten
   * the attempt.
   *
   * @param commit null to abort
   */
  record Decide(TransactionId id, long notAfterMillis, @Nullable CommitRecord commit)
      implements TransactionCommand {}

  /**
   * Releases an attempt's locks, and applies the write of each lock whose version matches. The
   * outcome is Each, with Applied for an item that changed and otherwise Done.
   *
   * @param id the attempt, with its own ledger key or that of its token
   * @param commitVersion the highest version of all locks of the transaction, in any partition.
   *     With 0, each change gets its own version as its commit version
   */
  record Finish(TransactionId id, List<LockRef> locks, long commitVersion)
      implements TransactionCommand {
    public Finish {
      locks = List.copyOf(locks);
    }

    /** A command without a commit version. */
    public Finish(TransactionId id, List<LockRef> locks) {
      this(id, locks, 0);
    }
  }

  /**
   * Tells the ledger that all locks of a committed attempt are finished. The token's ten minutes
   * start now.
   */
  record Complete(TransactionId id) implements TransactionCommand {
    @Override
    public boolean background() {
      return true;
    }
  }

  /**
   * Decides an attempt and applies all its writes or none, without locks. The outcome is one of:
   *
   * <ul>
   *   <li>Each with only Applied: the attempt has committed. A duplicate gets the same outcome.
   *   <li>Each with only Moved: it is aborted, because one command cannot write these items.
   *   <li>Any other Each: it is aborted for these reasons.
   *   <li>Decided or Claimed: it is aborted, and its writes were not evaluated.
   *   <li>Expired: this copy had no effect.
   * </ul>
   *
   * @param fingerprint a hash of the request, which a replay of the token must match
   */
  record Execute(TransactionId id, long notAfterMillis, Bytes fingerprint, List<ItemWrite> writes)
      implements TransactionCommand {
    public Execute {
      writes = List.copyOf(writes);
    }

    /**
     * Whether its items and its ledger row belong to one table. An encrypted cluster requires this,
     * because a replay without that table's key must not change the results of other tables.
     */
    public boolean isOfOneTable() {
      return id.hasPrefix()
          && writes.stream().allMatch(write -> write.tableId() == writes.getFirst().tableId());
    }

    @Override
    public int minSemanticsVersion() {
      return EXECUTE_VERSION;
    }
  }

  /**
   * Claims a token that is neither committed nor claimed. The outcome is Decided for a committed
   * token, and otherwise Claimed with the claim that the ledger now holds.
   */
  record Claim(Bytes ledgerKey, TokenClaim claim) implements TransactionCommand {
    @Override
    public int minSemanticsVersion() {
      return EXECUTE_VERSION;
    }
  }

  /** Removes the claim of an attempt, which must be unable to commit. */
  record Release(TransactionId id) implements TransactionCommand {
    @Override
    public int minSemanticsVersion() {
      return EXECUTE_VERSION;
    }
  }

  /** Deletes those of the ledger's rows that have expired by the partition's clock. */
  record ExpireLedger(List<Bytes> ledgerKeys) implements TransactionCommand {
    public ExpireLedger {
      ledgerKeys = List.copyOf(ledgerKeys);
    }
  }
}
