package dev.stator.router.console.history;

import dev.stator.model.heat.KeyPositions;
import dev.stator.model.heat.NodeProcess;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.history.HeatGrid;
import dev.stator.model.history.UsageKey;
import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.console.endpoint.ConsoleServices;
import dev.stator.rpc.control.HistoryClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves the series of the cluster, tables and nodes, the timeline, and the heat map. */
public final class HistoryEndpoints {
  private record NodeView(SeriesView charts, @Nullable NodeProcess process) {}

  private final ConsoleServices services;
  private final HistoryClient history;

  private HistoryEndpoints(ConsoleServices services) {
    this.services = services;
    this.history = new HistoryClient(services.controlPlane());
  }

  public static List<ConsoleEndpoint> of(ConsoleServices services) {
    var endpoints = new HistoryEndpoints(services);
    return List.of(
        ConsoleEndpoint.read("history/series", call -> ConsoleJson.of(endpoints.series(call))),
        ConsoleEndpoint.readAsUser("history/table", call -> ConsoleJson.of(endpoints.table(call))),
        ConsoleEndpoint.read("history/node", call -> ConsoleJson.of(endpoints.node(call))),
        ConsoleEndpoint.readAsUser(
            "history/events", call -> ConsoleJson.of(endpoints.events(call))),
        ConsoleEndpoint.read("history/heat", call -> ConsoleJson.of(endpoints.heatMap(call))),
        ConsoleEndpoint.read("history/range", call -> ConsoleJson.of(endpoints.range(call))));
  }

  private static Duration period(ConsoleCall call) {
    return Duration.ofSeconds(call.body().integer("seconds", 10, 3_600, 300));
  }

  private SeriesView series(ConsoleCall call) {
    return SeriesView.of(history.series(period(call)));
  }

  private TableSeriesView table(ConsoleCall call) {
    var table = call.describableTable(services.image());
    String index = call.body().text("index", "");
    if (!index.isEmpty()
        && table.schema().indexes().stream().noneMatch(each -> each.name().equals(index))) {
      throw ConsoleException.notFound(
          "Table " + table.name() + " has no index " + index + ". Choose another index.");
    }
    return TableSeriesView.of(
        history.tableSeries(new UsageKey(table.schema().tableId(), index), period(call)));
  }

  private NodeView node(ConsoleCall call) {
    var node = history.nodeSeries(call.body().text("node"), period(call));
    return new NodeView(SeriesView.of(node.series()), node.process());
  }

  /** The events of one table need only the permission to describe it. */
  private EventList events(ConsoleCall call) {
    var image = services.image();
    if (call.body().has("table")) {
      return EventList.of(
          history.events("", call.describableTable(image).schema().tableId()), image, call);
    }
    call.require(ConsoleAction.VIEW_STATUS);
    return EventList.of(history.events(call.body().text("node", ""), 0), image, call);
  }

  private HeatMapView heatMap(ConsoleCall call) {
    int rows = call.body().integer("rows", 32, 512, 240);
    var grid = history.heatGrid(period(call), metric(call), tableId(call), rows);
    return HeatMapView.of(
        grid, services.image(), table -> call.allows(ConsoleAction.VIEW_KEYS, table));
  }

  private static HeatGrid.Metric metric(ConsoleCall call) {
    String name = call.body().text("metric", "load");
    return Arrays.stream(HeatGrid.Metric.values())
        .filter(metric -> metric.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () -> ConsoleException.invalid("'metric' must be load, reads, writes or throttled."));
  }

  /** Returns 0 if the call names no table. */
  private int tableId(ConsoleCall call) {
    String name = call.body().text("table", "");
    if (name.isEmpty()) {
      return 0;
    }
    var table = services.image().table(call.principal().account(), call.principal().region(), name);
    if (table == null) {
      throw ConsoleException.notFound("Table " + name + " does not exist. Choose another table.");
    }
    return table.schema().tableId();
  }

  private RangeView range(ConsoleCall call) {
    var body = call.body();
    int id = (int) body.number("id");
    int from = body.integer("from", 0, KeyPositions.END - 1, 0);
    int to = body.integer("to", from + 1, KeyPositions.END, KeyPositions.END);
    var load =
        history.rangeLoad(id, from, to, body.number("startMillis"), body.number("endMillis"));
    var image = services.image();
    var table = TableLookup.of(image).table(id);
    if (table == null) {
      throw ConsoleException.notFound(
          "This table or index has been deleted. Choose another range.");
    }
    return RangeView.of(load, table, image, call.allows(ConsoleAction.VIEW_KEYS, table));
  }
}
