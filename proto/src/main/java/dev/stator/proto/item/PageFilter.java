package dev.stator.proto.item;

import dev.stator.model.Bytes;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ConditionEvaluator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the filter of a {@link RangeRead}, and bounds its work for one page. Not thread-safe.
 *
 * <p>A page evaluates the whole filter for each of up to 50,000 items. The steps that exceed an
 * allowance for an item's size are therefore added to the page's weight, which ends the page early.
 * Ordinary filters stay within the allowance, so their pages end where DynamoDB's do.
 */
public final class PageFilter {
  private static final int STEPS_PER_BYTE = 256;

  /** Every item adds at least this much to the weight of its page, besides its attributes. */
  private static final int ITEM_OVERHEAD_BYTES = 20;

  private final List<Condition> filter;
  private long extraWeight;

  /**
   * @param filter null to accept all items
   */
  public PageFilter(@Nullable Condition filter) {
    this.filter = filter == null ? List.of() : List.of(filter);
  }

  /** Whether the page returns an item. */
  public boolean accepts(Bytes item) {
    if (filter.isEmpty()) {
      return true;
    }
    var evaluator = new ConditionEvaluator(filter, item);
    boolean holds = evaluator.holds(filter.getFirst());
    extraWeight =
        Math.max(0, evaluator.steps() / STEPS_PER_BYTE - item.length() - ITEM_OVERHEAD_BYTES);
    return holds;
  }

  /** Returns what the last call of {@link #accepts} adds to the page's weight. */
  public long extraWeight() {
    return extraWeight;
  }
}
