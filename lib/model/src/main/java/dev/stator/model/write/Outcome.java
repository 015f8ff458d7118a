package dev.stator.model.write;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.TokenClaim;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of applying a write. It is stored for deduplication and sent in replies. */
public sealed interface Outcome {
  /**
   * The write succeeded, even if it changed nothing.
   *
   * @param before encoded item before the write: null when there was none, or when not asked for
   * @param after encoded item after the write: null when there is none, or when not asked for
   * @param sizeBefore DynamoDB's size of the item before, 0 when there was none
   * @param sizeAfter DynamoDB's size of the item after, 0 when there is none
   * @param version version of the item after the write
   * @param indexes null when the table has no local indexes
   */
  record Applied(
      @Nullable Bytes before,
      @Nullable Bytes after,
      int sizeBefore,
      int sizeAfter,
      long version,
      @Nullable IndexEffects indexes)
      implements Outcome {
    /** In a table without local indexes. */
    public Applied(
        @Nullable Bytes before,
        @Nullable Bytes after,
        int sizeBefore,
        int sizeAfter,
        long version) {
      this(before, after, sizeBefore, sizeAfter, version, null);
    }

    /** Returns the write units in the table, outside a transaction. */
    public int units() {
      return indexes != null && indexes.tableUnits() != 0
          ? indexes.tableUnits()
          : (int) CapacityUnits.write(sizeBefore, sizeAfter);
    }

    /** Returns the size that the replay of a transaction is charged for reading. */
    public int replaySize() {
      return Math.max(sizeBefore, sizeAfter);
    }
  }

  /**
   * The first items of a command with several puts were written. The others were not.
   *
   * @param items at least 1
   * @param units their write units in the table
   * @param indexes the sums of their units in the indexes, or null if the table has none
   */
  record ItemsPut(int items, int units, @Nullable IndexEffects indexes) implements Outcome {}

  /**
   * The condition did not hold; nothing changed.
   *
   * @param existing the encoded item that failed the condition: null when there is none, or when
   *     not asked for
   * @param size DynamoDB's size of that item, 0 when there is none
   * @param tableUnits see {@link IndexEffects#tableUnits}
   */
  record ConditionFailed(@Nullable Bytes existing, int size, int tableUnits) implements Outcome {
    /** In a table without vector indexes. */
    public ConditionFailed(@Nullable Bytes existing, int size) {
      this(existing, size, 0);
    }

    /** Returns the write units in the table, outside a transaction. */
    public int units() {
      return tableUnits != 0 ? tableUnits : (int) CapacityUnits.write(size, 0);
    }
  }

  /** The write is invalid for this item or table; nothing changed. */
  record Rejected(ErrorCode error, String message) implements Outcome {}

  /** The row key is not, or no longer, in the partition's range; nothing changed, here or later. */
  record Moved(long rangeEpoch) implements Outcome {}

  /**
   * The command's deadline has passed, or is too far ahead of the partition clock. This copy had no
   * effect, but an earlier copy may have had one.
   *
   * @param clockMillis the partition clock, or 0 if the reply has none
   */
  record Expired(long clockMillis) implements Outcome {
    public Expired() {
      this(0);
    }
  }

  /**
   * A partition command expected another state of the partition, and changed nothing.
   *
   * @param why a message for the operator
   */
  record Stale(String why) implements Outcome {}

  /** A command that is not an item write was applied. */
  record Done() implements Outcome {}

  /**
   * The outcomes of a command for several items, in their order. Moved stands for an item that was
   * skipped and must be sent again.
   */
  record Each(List<Outcome> outcomes) implements Outcome {
    public Each {
      outcomes = List.copyOf(outcomes);
    }
  }

  /**
   * The ledger's final answer for an attempt: it has committed if and only if the record names it.
   *
   * @param commit null if no attempt has committed the token
   */
  record Decided(@Nullable CommitRecord commit) implements Outcome {}

  /**
   * An attempt has claimed the token, and another ledger row tells whether it has committed. Any
   * other attempt that gets this answer is aborted.
   */
  record Claimed(TokenClaim claim) implements Outcome {}
}
