package dev.stator.admin.advisor;

import dev.stator.admin.AdminException;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.history.LoadPeriod;
import org.jspecify.annotations.Nullable;

/**
 * The tables, period and scale to advise on.
 *
 * @param only the table, or null for all tables
 * @param fromMillis 0 for the start of the latest load
 * @param toMillis 0 for the end of the latest load
 * @param scale the factor for all measured rates, or null for the cluster's scale
 */
public record AdviceScope(
    @Nullable TableRecord only, long fromMillis, long toMillis, @Nullable Double scale) {

  private static final double SCALE_MIN = 0.001;
  private static final double SCALE_MAX = 1_000_000;

  /**
   * @throws AdminException if the period or the scale is invalid
   */
  public AdviceScope {
    if (fromMillis < 0 || toMillis < 0 || (toMillis != 0 && toMillis <= fromMillis)) {
      throw AdminException.invalidInput(
          "The period must end after it starts.", "Choose two times in the last hour.");
    }
    if (scale != null && !(scale >= SCALE_MIN && scale <= SCALE_MAX)) {
      throw AdminException.invalidInput(
          "The scale must be between 0.001 and 1000000.",
          "Use 100 if the load was a hundredth of the real one.");
    }
  }

  public AdviceScope withTable(@Nullable TableRecord table) {
    return new AdviceScope(table, fromMillis, toMillis, scale);
  }

  /** Whether the load decides both ends of the period. */
  public boolean hasDefaultPeriod() {
    return fromMillis == 0 && toMillis == 0;
  }

  LoadPeriod.Query query() {
    return new LoadPeriod.Query(fromMillis, toMillis, only == null ? 0 : only.schema().tableId());
  }
}
