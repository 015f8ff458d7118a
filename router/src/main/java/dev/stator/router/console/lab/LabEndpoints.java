package dev.stator.router.console.lab;

import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.runtime.net.LabAccess;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The lab's endpoints. The control server checks the values of their fields. */
public final class LabEndpoints {
  private static final int TEXT_LENGTH_MAX = 32;

  private enum Type {
    TEXT,
    NUMBER,
    FLAG
  }

  private final Optional<LabClient> client;

  private LabEndpoints(Optional<LabClient> client) {
    this.client = client;
  }

  /** Returns whether {@code stator cluster start --lab} started this process. */
  public static boolean isAvailable() {
    return LabAccess.from(System.getenv()).isPresent();
  }

  /** Without a lab, the endpoints say how to get one. */
  public static List<ConsoleEndpoint> all() {
    var lab = new LabEndpoints(LabAccess.from(System.getenv()).map(LabClient::new));
    return List.of(
        ConsoleEndpoint.read(
            "lab/status", ConsoleAction.USE_LAB, call -> lab.forward("status", Map.of(), call)),
        lab.change(
            "start-load",
            Map.of(
                "distribution", Type.TEXT,
                "rate", Type.NUMBER,
                "readPercent", Type.NUMBER,
                "seconds", Type.NUMBER,
                "partitionLimits", Type.FLAG)),
        lab.change("stop-load", Map.of("skipReadBack", Type.FLAG)),
        lab.change("control", Map.of("action", Type.TEXT, "process", Type.TEXT, "zone", Type.TEXT)),
        lab.change(
            "start-io-fault",
            Map.of(
                "kind",
                Type.TEXT,
                "process",
                Type.TEXT,
                "zone",
                Type.TEXT,
                "peer",
                Type.TEXT,
                "delayMillis",
                Type.NUMBER)),
        lab.change("end-io-fault", Map.of("id", Type.NUMBER)),
        lab.change("add-node", Map.of("zone", Type.TEXT)));
  }

  private ConsoleEndpoint change(String operation, Map<String, Type> fields) {
    return ConsoleEndpoint.change(
        "lab/" + operation, ConsoleAction.USE_LAB, call -> forward(operation, fields, call));
  }

  private JsonOutput forward(String operation, Map<String, Type> fields, ConsoleCall call) {
    var lab =
        client.orElseThrow(() ->
            ConsoleException.refused(
                "This cluster has no lab. Start one with 'stator cluster start --lab'."));
    var request = new LinkedHashMap<String, Object>();
    for (String name : call.body().names()) {
      Object value =
          switch (fields.get(name)) {
            case TEXT -> shortText(call, name);
            case NUMBER -> call.body().number(name);
            case FLAG -> call.body().flag(name);
            case null ->
                throw ConsoleException.invalid(
                    "This call accepts only " + fields.keySet().stream().sorted().toList() + ".");
          };
      request.put(name, value);
      call.audit(name, value.toString());
    }
    return ConsoleJson.raw(lab.call(operation, ConsoleJson.of(request).toString()));
  }

  private static String shortText(ConsoleCall call, String name) {
    String text = call.body().text(name);
    if (text.length() > TEXT_LENGTH_MAX) {
      throw ConsoleException.invalid("'" + name + "' is too long.");
    }
    return text;
  }
}
