package dev.stator.client.experiment.workload.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.workload.Requests;
import dev.stator.client.experiment.workload.request.CompiledRequest;
import dev.stator.client.experiment.workload.value.DrawContext;
import dev.stator.client.experiment.workload.value.Share;
import dev.stator.client.experiment.yaml.YamlValue;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.DynamoClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Lets the server validate one sample of each request before the load, and changes no item. A read
 * is sent as it is. A write names a table that does not exist: DynamoDB validates expressions and
 * values before it looks for the table.
 */
final class RequestCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Set<String> INVALID =
      Set.of("ValidationException", "SerializationException");

  private final DynamoClient client;
  private final DrawContext context;
  private final String missingPrefix = "stator-check-" + UUID.randomUUID() + "-";

  private RequestCheck(Routers routers, DrawContext context) {
    this.client = routers.client(TIMEOUT, TIMEOUT);
    this.context = context;
  }

  /**
   * @throws CommandFailure with the line of the first invalid request
   */
  static void run(Routers routers, Requests requests, long seed) {
    var check = new RequestCheck(routers, new DrawContext(seed, Share.WHOLE, requests.loaded()));
    requests.data().forEach(data -> check.check(data.request(), data.place()));
    requests.patterns().forEach(pattern -> check.check(pattern.request(), pattern.place()));
  }

  private void check(CompiledRequest request, YamlValue place) {
    var sample = request.sample(context);
    if (request.op().isWrite()) {
      renameTables(sample, request.tables());
    } else if (request.op() == Op.QUERY || request.op() == Op.SCAN) {
      sample.put("Limit", Math.min(1, sample.path("Limit").asInt(1))); // Saves capacity.
    }
    var reply = client.call(request.op().operation(), sample.toString());
    if (INVALID.contains(reply.errorCode())) {
      throw place.error(
          "The server rejects this request: " + reply.errorMessage().replaceFirst("\\.?$", "."));
    }
  }

  private void renameTables(ObjectNode request, List<String> tables) {
    var named = new ArrayList<JsonNode>(List.of(request));
    request.path("TransactItems").forEach(item -> item.forEach(named::add));
    for (var node : named) {
      if (node instanceof ObjectNode object && object.has("TableName")) {
        object.put("TableName", missingPrefix + tables.indexOf(object.path("TableName").asText()));
      }
    }
    if (request.remove("RequestItems") instanceof ObjectNode byTable) {
      var renamed = request.putObject("RequestItems");
      byTable.forEachEntry(
          (table, writes) -> renamed.set(missingPrefix + tables.indexOf(table), writes));
    }
  }
}
