package dev.stator.storage.store;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A read that periodic work repeats, and that a store answers from memory until its next write. An
 * idle store therefore costs no reads. Each store keeps one result for each instance, so declare a
 * query as a constant. Thread-safe.
 */
public final class StoreQuery<T extends @Nullable Object> {
  /** A result that includes at least the store's first {@code writes} batches. */
  record Result(long writes, @Nullable Object value) {}

  private final Function<PartitionStore, T> read;

  /**
   * @param read depends only on the store's rows, and returns a small value that nobody changes
   */
  public StoreQuery(Function<PartitionStore, T> read) {
    this.read = read;
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // The value under this key came from this query.
  public T on(PartitionStore store) {
    long writes = store.writes();
    var known = store.queryResults().get(this);
    if (known != null && known.writes() == writes) {
      return (T) known.value();
    }
    T value = read.apply(store);
    store.queryResults().put(this, new Result(writes, value));
    return value;
  }
}
