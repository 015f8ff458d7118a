package dev.stator.storage.partition;

import dev.stator.model.Bytes;
import dev.stator.model.key.Keyspace;
import dev.stator.model.write.EvaluationCost;
import dev.stator.model.write.ItemWrite;
import dev.stator.storage.row.RowFormat.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the item bytes that one entry reads and writes, and so the memory and time of apply. An
 * item that does not fit is skipped with {@link Refusals#ENTRY_FULL}, and is proposed again.
 *
 * <p>From {@link KeylessReplay#SINCE_VERSION}, each slice of a table has a budget of its own, so
 * that the size of one table's items never decides which writes of another are skipped:
 *
 * <ul>
 *   <li>The slice of the entry's first item has the whole limit, and may exceed it by one item.
 *       That item is therefore never skipped.
 *   <li>The other slices that the entry's commands name get equal shares of the limit again, and
 *       cannot exceed them.
 * </ul>
 *
 * <p>In earlier versions, all items count as those of the first slice.
 *
 * <p>Evaluation is linear in the item, but a long expression has a larger factor. From {@link
 * #EVALUATION_SINCE_VERSION}, its {@link EvaluationCost} counts too, and so does the item of a
 * rejected write.
 */
public final class ItemBudget {
  private static final int EVALUATION_SINCE_VERSION = 6;

  private static final class Usage {
    long bytes;

    /** Whether an item did not fit. Later ones are skipped without being read. */
    boolean exhausted;
  }

  private final boolean bySlice;
  private final boolean countsEvaluation;
  private final Usage first = new Usage();
  private final Map<Integer, Usage> slices = new HashMap<>();
  private int sharingSlices;
  private long limit;

  ItemBudget(int semanticsVersion) {
    this.bySlice = semanticsVersion >= KeylessReplay.SINCE_VERSION;
    this.countsEvaluation = semanticsVersion >= EVALUATION_SINCE_VERSION;
  }

  /** Declares the rows of a command that has a limit, before the first command is applied. */
  void declare(List<Bytes> keys) {
    if (bySlice) {
      for (var key : keys) {
        slices.computeIfAbsent(sliceOf(key), _ -> slices.isEmpty() ? first : new Usage());
      }
      sharingSlices = slices.size() - 1;
    }
  }

  /** Sets the limit of the next command, or 0 for none. */
  void setLimit(long bytes) {
    limit = bytes;
  }

  /** Whether an item must be skipped, whatever its size. */
  public boolean isFull(Bytes key) {
    if (limit == 0) {
      return false;
    }
    var usage = usageOf(key);
    return usage == first ? usage.bytes >= limit : usage.exhausted || usage.bytes > share();
  }

  /** Whether an item may use this many more bytes. If not, the caller must skip it. */
  public boolean admits(Bytes key, long bytes) {
    var usage = usageOf(key);
    if (limit == 0 || usage == first) {
      return true;
    }
    usage.exhausted |= usage.bytes + bytes > share();
    return !usage.exhausted;
  }

  public void charge(Bytes key, long bytes) {
    usageOf(key).bytes += bytes;
  }

  /** Charges the bytes if the item {@link #admits may use} them. */
  public boolean tryCharge(Bytes key, long bytes) {
    if (!admits(key, bytes)) {
      return false;
    }
    charge(key, bytes);
    return true;
  }

  /** Returns the bytes to charge for a write's expressions, besides those of its item. */
  public long evaluationBytes(ItemWrite write, @Nullable Row before) {
    return countsEvaluation && before != null ? EvaluationCost.of(write, before.size()) : 0;
  }

  /** Charges the item that a write has read before it was rejected. */
  void chargeRejected(Bytes key, long bytes) {
    if (countsEvaluation) {
      charge(key, bytes);
    }
  }

  private long share() {
    return limit / Math.max(1, sharingSlices);
  }

  private Usage usageOf(Bytes key) {
    return bySlice ? slices.computeIfAbsent(sliceOf(key), _ -> new Usage()) : first;
  }

  /** A malformed key is rejected later. */
  private static int sliceOf(Bytes key) {
    return key.length() < Integer.BYTES ? 0 : Keyspace.sliceId(key);
  }
}
