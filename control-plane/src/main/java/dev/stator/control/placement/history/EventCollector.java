package dev.stator.control.placement.history;

import dev.stator.model.history.HistoryPage;
import dev.stator.model.history.HistoryRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives the leader the events that only other members have: those from a time without a leader,
 * from the last seconds of an earlier leader, or from while this member was down. Used by one
 * thread.
 */
public final class EventCollector {
  private final LoadHistory history;
  private final BiFunction<String, HistoryPage.Cursor, @Nullable HistoryPage> fetch;
  private final Map<String, HistoryPage.Cursor> cursors = new HashMap<>();

  /**
   * @param fetch returns the next events of the member at an address, or null if it does not answer
   */
  public EventCollector(
      LoadHistory history, BiFunction<String, HistoryPage.Cursor, @Nullable HistoryPage> fetch) {
    this.history = history;
    this.fetch = fetch;
  }

  public void collectFrom(List<String> addresses) {
    cursors.keySet().retainAll(addresses);
    addresses.forEach(this::collect);
  }

  private void collect(String address) {
    HistoryPage page;
    do {
      page = fetch.apply(address, cursors.getOrDefault(address, HistoryPage.Cursor.START));
      if (page == null) {
        return;
      }
      // A new leader of an earlier release sends all its records.
      history.addTimelineRecords(
          page.records().stream().filter(HistoryRecord.Event.class::isInstance).toList());
      cursors.put(address, page.next());
    } while (page.more());
  }
}
