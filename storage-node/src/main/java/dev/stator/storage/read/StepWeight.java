package dev.stator.storage.read;

import dev.stator.model.Bytes;
import dev.stator.model.item.PageWeight;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PageWeight} of one step's items. Weighing reads every value, so an item is weighed
 * only once the result matters. It never does for a page that ends at its Limit, far below 1 MB.
 */
final class StepWeight {
  private record Unweighed(Bytes item, int size) {}

  private final @Nullable Bytes sortKey;
  private final List<Unweighed> unweighed = new ArrayList<>();
  private long weighed;
  private long unweighedMin;
  private long unweighedMax;

  /**
   * @param sortKey the name of the table's sort key, if it has one
   */
  StepWeight(@Nullable Bytes sortKey) {
    this.sortKey = sortKey;
  }

  void addItem(Bytes item, int size) {
    unweighed.add(new Unweighed(item, size));
    unweighedMin += size;
    unweighedMax += PageWeight.upperBound(item);
  }

  void addBytes(long bytes) {
    weighed += bytes;
  }

  boolean reaches(long limit) {
    return weighed + unweighedMax >= limit && exact() >= limit;
  }

  long lowerBound() {
    return weighed + unweighedMin;
  }

  long exact() {
    for (var each : unweighed) {
      weighed += PageWeight.of(each.item, each.size, sortKey);
    }
    unweighed.clear();
    unweighedMin = 0;
    unweighedMax = 0;
    return weighed;
  }
}
