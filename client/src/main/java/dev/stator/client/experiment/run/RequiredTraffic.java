package dev.stator.client.experiment.run;

import dev.stator.client.experiment.plan.Step;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.model.fault.FaultKind;
import java.util.function.Predicate;

/**
 * The requests without which a step tests nothing.
 *
 * @param problem the report's text if there was none
 */
record RequiredTraffic(Predicate<ApiCall> filter, String problem) {
  static RequiredTraffic of(Step.Action action) {
    return switch (action) {
      case Step.Inject(var fault) when fault.kind() == FaultKind.INDEX_DELAY ->
          writes(fault.table());
      // The routers count by kind, so their counts cannot tell simultaneous faults apart.
      case Step.Inject(var fault) ->
          new RequiredTraffic(
              call -> call.mayUse(fault.table()) && fault.appliesToOperation(call.operation()),
              "It affected no request. Check its table, operations and time.");
      case Step.IoFault fault when fault.kind().isDisk() -> writes("");
      case Step.Stop _, Step.IoFault _, Step.Disconnect _ ->
          new RequiredTraffic(
              _ -> true, "The load sent no request during it. Change 'at' or 'for'.");
      case Step.Split _, Step.AddNode _ ->
          new RequiredTraffic(_ -> true, "The load sent no request after it. Change 'at'.");
    };
  }

  private static RequiredTraffic writes(String table) {
    return new RequiredTraffic(
        call -> call.access() == ApiCall.Access.WRITE && call.mayUse(table),
        "The load sent no write%s during it. Change 'at' or 'for'."
            .formatted(table.isEmpty() ? "" : " to " + table));
  }
}
