package dev.stator.admin.advisor;

import dev.stator.admin.AdminClient;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.history.RecentThrottles;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.rpc.control.RefusedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The current rate at which one cause throttles a table or index.
 *
 * @param reason the cause's name, such as {@code router_busy}
 * @param description completes "Throttled by"
 */
public record ThrottledTable(
    TableRecord table,
    @Nullable String index,
    String reason,
    String description,
    double perSecond) {

  /** Returns the highest rates first. A control plane of an earlier release reports none. */
  public static List<ThrottledTable> read(AdminClient admin, TableLookup tables) {
    return admin.ask(client -> {
      try {
        return of(new HistoryClient(client).recentThrottles(), tables);
      } catch (RefusedException earlierRelease) {
        return List.of();
      }
    });
  }

  public static List<ThrottledTable> of(RecentThrottles recent, TableLookup tables) {
    var rows = new ArrayList<ThrottledTable>();
    new TreeMap<>(recent.byKey())
        .forEach((key, throttles) -> {
          var table = tables.table(key.tableId());
          for (var cause : ThrottleCause.values()) {
            if (table != null && cause.count(throttles) > 0) {
              rows.add(
                  new ThrottledTable(
                      table,
                      key.index().isEmpty() ? null : key.index(),
                      cause.name().toLowerCase(Locale.ROOT),
                      cause.description(),
                      cause.count(throttles) * 1e3 / recent.periodMillis()));
            }
          }
        });
    rows.sort(Comparator.comparingDouble(ThrottledTable::perSecond).reversed());
    return rows;
  }
}
