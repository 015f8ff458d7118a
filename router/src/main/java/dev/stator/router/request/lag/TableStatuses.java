package dev.stator.router.request.lag;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.cluster.TableRecord.Status;
import dev.stator.proto.cluster.TableChange;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports a table as CREATING, UPDATING or DELETING for one second after this router has changed
 * it. A new global index is then backfilling for another second. The change itself completes as
 * usual. Thread-safe.
 *
 * <p>A change can complete before its request returns. Until then it is not shown as complete, or a
 * concurrent waiter would see an ACTIVE table that is CREATING again afterwards.
 */
public final class TableStatuses implements Tables.Overlay {
  private static final long STATUS_MILLIS = 1_000;

  private final Tables stored;
  private final InstantSource clock;
  private final ExpiringValues<Transition> transitions;
  private final Map<TableArn, Running> running = new ConcurrentHashMap<>();

  /**
   * @param table as the control plane accepted the change
   * @param addedIndexId the global index that the change creates, if any
   */
  private record Transition(TableRecord table, @Nullable Integer addedIndexId, long untilMillis) {}

  /** The unanswered changes of a table, and its state before the first of them. */
  private record Running(@Nullable TableRecord before, int requests) {
    @Nullable Running add(int count) {
      return requests + count == 0 ? null : new Running(before, requests + count);
    }
  }

  TableStatuses(Tables stored, InstantSource clock) {
    this.stored = stored;
    this.clock = clock;
    this.transitions =
        new ExpiringValues<>(
            clock,
            Duration.ofMillis(2 * STATUS_MILLIS),
            each -> 2L * (each.table.definition().length() + each.table.nextDefinition().length()));
  }

  /** Creates, updates or deletes a table, and starts its transitional status. */
  public TableChange change(TableArn arn, Supplier<TableChange> request) {
    var before = stored.find(arn);
    running.merge(arn, new Running(before, 1), (first, _) -> first.add(1));
    try {
      var change = request.get();
      if (change instanceof TableChange.Accepted(var accepted, _)) {
        // The reply to a retried deletion has only a summary.
        var table =
            accepted.isSummary() && before != null
                ? before.withStatus(accepted.status())
                : accepted;
        if (!table.isSummary()) {
          transitions.put(
              arn.account(),
              arn.toString(),
              new Transition(table, addedIndexId(before, table), clock.millis() + STATUS_MILLIS));
        }
      }
      return change;
    } finally {
      running.computeIfPresent(arn, (_, all) -> all.add(-1));
    }
  }

  private static @Nullable Integer addedIndexId(@Nullable TableRecord before, TableRecord after) {
    for (var index : after.schema().globalIndexes()) {
      if (before != null && before.schema().globalIndex(index.id()) == null) {
        return index.id();
      }
    }
    return null;
  }

  @Override
  public @Nullable TableRecord show(TableArn arn, @Nullable TableRecord table) {
    var unanswered = running.get(arn); // Read first: a change ends after its transition begins.
    var held = held(arn);
    if (held != null && held.status() == Status.DELETING && isSameOrGone(table, held)) {
      return held;
    }
    if (table == null) {
      var before = unanswered == null ? null : unanswered.before();
      return before == null ? null : before.withStatus(Status.DELETING);
    }
    boolean creating =
        (unanswered != null && unanswered.before() == null)
            || (held != null && held.status() == Status.CREATING && isSameOrGone(table, held));
    return creating && table.status() == Status.ACTIVE ? table.withStatus(Status.CREATING) : table;
  }

  @Override
  public Stream<String> deletedNames(String account, String region) {
    return transitions.values(account).stream()
        .filter(each -> isHeld(each) && each.table.status() == Status.DELETING)
        .filter(each -> each.table.region().equals(region))
        .map(each -> each.table.name());
  }

  /**
   * Returns the table during its last update, or the argument if that has ended. The result can be
   * outdated, so use it only to describe the table or to refuse a request.
   */
  public TableRecord duringUpdate(TableRecord table) {
    if (table.status() == Status.CREATING || table.status() == Status.DELETING) {
      return table;
    }
    var arn = TableArn.of(table);
    var unanswered = running.get(arn);
    var held = held(arn);
    if (held != null && held.status() == Status.UPDATING && isSameOrGone(table, held)) {
      return held;
    }
    var before = unanswered == null ? null : unanswered.before();
    return duringBackfill(before != null && isSameOrGone(table, before) ? before : table);
  }

  /** Returns the table, in which a global index that was just added is still backfilling. */
  public TableRecord duringBackfill(TableRecord table) {
    var transition = transitions.get(table.account(), TableArn.of(table).toString());
    if (transition == null
        || transition.addedIndexId == null
        || !isSameOrGone(table, transition.table)) {
      return table;
    }
    var index = table.schema().globalIndex(transition.addedIndexId);
    if (index == null || table.builds(index)) {
      return table;
    }
    return table.withSettling(List.of(index.id()));
  }

  void end(String account) {
    transitions.removeAll(account);
  }

  private @Nullable TableRecord held(TableArn arn) {
    var transition = transitions.get(arn.account(), arn.toString());
    return transition != null && isHeld(transition) ? transition.table : null;
  }

  private boolean isHeld(Transition transition) {
    return clock.millis() < transition.untilMillis;
  }

  /** False if another table has taken the name. */
  private static boolean isSameOrGone(@Nullable TableRecord table, TableRecord earlier) {
    return table == null || table.schema().tableId() == earlier.schema().tableId();
  }
}
