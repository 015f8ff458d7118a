package dev.stator.router.console.trigger;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.console.endpoint.ConsoleServices;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.security.access.RequestAccess;
import dev.stator.router.security.access.TriggerCreator;
import dev.stator.rpc.control.TriggerClient;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** The endpoints under {@code triggers/}. Each takes the name of a table in the router's region. */
public final class TriggerEndpoints {
  private final ConsoleServices services;

  private TriggerEndpoints(ConsoleServices services) {
    this.services = services;
  }

  public static List<ConsoleEndpoint> of(ConsoleServices services) {
    var endpoints = new TriggerEndpoints(services);
    return List.of(
        ConsoleEndpoint.read("triggers/list", endpoints::list),
        ConsoleEndpoint.change("triggers/add", ConsoleAction.MANAGE_TRIGGERS, endpoints::add),
        endpoints.change("triggers/pause", TriggerClient::pause),
        endpoints.change("triggers/resume", TriggerClient::resume),
        endpoints.change("triggers/remove", TriggerClient::remove));
  }

  private JsonOutput list(ConsoleCall call) {
    boolean manages = call.allows(ConsoleAction.MANAGE_TRIGGERS);
    var views =
        triggersOf(call, call.body().text("table")).stream()
            .map(shown -> TriggerView.of(shown, manages))
            .toList();
    return ConsoleJson.of(Map.of("triggers", views));
  }

  private JsonOutput add(ConsoleCall call) {
    String name = call.body().text("table");
    call.audit("table", name);
    var request = NewTrigger.read(call.body());
    call.audit("destination", TriggerView.origin(request.target()));
    var image = services.image();
    var table = image.table(call.principal().account(), services.region(), name);
    var stream = table == null ? null : table.schema().stream();
    var arn = new TableArn(call.principal().account(), services.region(), name);
    requireStreamAccess(call, arn, stream == null ? "*" : stream.label());
    if (stream == null) {
      throw ConsoleException.refused(
          "Table " + name + " does not exist or has no stream. Turn on its stream first.");
    }
    if (request.authorization() != null
        && image.clusterVersion() < ClusterProperties.SINCE_VERSION) {
      throw ConsoleException.refused(
          "An authorization header needs cluster version 2. Run 'stator upgrade finalize' first.");
    }
    if (call.principal().identity() != null
        && image.clusterVersion() < TriggerSpec.CREATOR_SINCE_VERSION) {
      throw ConsoleException.refused(
          "A trigger of a user or role needs cluster version 6. Run 'stator upgrade finalize' first.");
    }
    // With the label, the control plane refuses any stream but the one that was authorized.
    var spec =
        new TriggerSpec(
            arn.account(),
            arn.region(),
            name,
            stream.label(),
            request.target(),
            request.options(),
            TriggerCreator.encode(call.principal()));
    return reply(call, client().addPositioned(spec, request.authorization(), _ -> {}));
  }

  private static void requireStreamAccess(ConsoleCall call, TableArn table, String label) {
    var access = new RequestAccess(call.principal());
    for (var check : TriggerCreator.streamChecks(call.authorizer(), table, label)) {
      call.authorizer().require(access, check);
    }
  }

  private ConsoleEndpoint change(
      String name, BiFunction<TriggerClient, Long, TriggerRecord> change) {
    return ConsoleEndpoint.change(
        name,
        ConsoleAction.MANAGE_TRIGGERS,
        call -> {
          String table = call.body().text("table");
          long id = call.body().number("trigger");
          call.audit("table", table);
          call.audit("trigger", "t" + id); // also recorded if the outcome is unknown
          if (triggersOf(call, table).stream()
              .noneMatch(shown -> shown.trigger().triggerId() == id)) {
            throw ConsoleException.notFound("Table " + table + " has no trigger t" + id + ".");
          }
          return reply(call, change.apply(client(), id));
        });
  }

  private static JsonOutput reply(ConsoleCall call, TriggerRecord trigger) {
    call.audit("trigger", trigger.name());
    return ConsoleJson.of(Map.of("name", trigger.name()));
  }

  private List<ShownTrigger> triggersOf(ConsoleCall call, String table) {
    String key = ClusterImage.tableKey(call.principal().account(), services.region(), table);
    return client().list().stream()
        .filter(shown -> shown.trigger().spec().tableKey().equals(key))
        .toList();
  }

  private TriggerClient client() {
    return services.controlPlane().triggers();
  }
}
