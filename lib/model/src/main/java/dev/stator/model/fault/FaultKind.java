package dev.stator.model.fault;

import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The effect of an {@link ApiFault}. The IDs are a public interface. */
public enum FaultKind {
  /** A throttling error, or unprocessed items in a batch. */
  THROTTLE,
  /** The request waits before it runs. */
  LATENCY,
  /** Status 500. The request has no effect. */
  ERROR_BEFORE,
  /** Status 500 after the request has run. */
  ERROR_AFTER,
  /** The connection closes without a response. The request has no effect. */
  DROP_BEFORE,
  /** The connection closes without a response after the request has run. */
  DROP_AFTER,
  /** A batch returns items as unprocessed. At least one item is processed. */
  UNPROCESSED,
  /** A page ends early and has a key at which to continue. */
  SHORT_PAGE,
  /** A page has no items, but a key at which to continue. */
  EMPTY_PAGE,
  /** The request fails as if a transaction had locked one of its items. */
  CONFLICT,
  /** Writes reach the table's global indexes late. */
  INDEX_DELAY;

  private static final List<String> WRITES = List.of("PutItem", "UpdateItem", "DeleteItem");
  private static final List<String> PAGES = List.of("Query", "Scan", "ExecuteStatement");
  private static final List<String> BATCHES = List.of("BatchGetItem", "BatchWriteItem");
  private static final List<String> TRANSACTIONS =
      List.of("TransactGetItems", "TransactWriteItems", "ExecuteTransaction");
  private static final List<String> CONFLICTING =
      sorted(WRITES, TRANSACTIONS, List.of("ExecuteStatement", "BatchExecuteStatement"));

  /** The operations that faults can affect. */
  public static final List<String> OPERATIONS =
      sorted(
          WRITES,
          PAGES,
          BATCHES,
          TRANSACTIONS,
          List.of("GetItem", "BatchExecuteStatement", "SearchVectors"));

  /** Returns the name in commands, files and the API, such as {@code error-after}. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static List<String> ids() {
    return Stream.of(values()).map(FaultKind::id).toList();
  }

  /**
   * Returns the kind with an ID.
   *
   * @throws IllegalArgumentException with a sentence for the user if there is none
   */
  public static FaultKind of(String id) {
    int index = ids().indexOf(id);
    if (index < 0) {
      throw new IllegalArgumentException(
          "There is no fault '%s'. The faults are %s.".formatted(id, String.join(", ", ids())));
    }
    return values()[index];
  }

  /** Returns the operations that this kind can affect. */
  public List<String> operations() {
    return switch (this) {
      case THROTTLE, LATENCY, ERROR_BEFORE, ERROR_AFTER, DROP_BEFORE, DROP_AFTER -> OPERATIONS;
      case UNPROCESSED -> BATCHES;
      case SHORT_PAGE, EMPTY_PAGE -> PAGES;
      case CONFLICT -> CONFLICTING;
      case INDEX_DELAY -> List.of();
    };
  }

  public boolean hasDelay() {
    return this == LATENCY || this == INDEX_DELAY;
  }

  @SafeVarargs
  private static List<String> sorted(List<String>... lists) {
    var all = new TreeSet<String>();
    for (var list : lists) {
      all.addAll(list);
    }
    return List.copyOf(all);
  }
}
