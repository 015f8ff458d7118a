package dev.stator.client.experiment.result;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The part of a request that concerns one item or one query.
 *
 * @param attributes the values that the request gives, in DynamoDB's JSON
 */
record RequestPart(Resource resource, boolean write, Map<String, JsonNode> attributes) {
  private static final Pattern EQUALS_VALUE =
      Pattern.compile("(?<![\\w.#])(#?\\w+)\\s*=\\s*(:\\w+)\\b(?!\\s*[-+])");
  private static final Set<String> THROTTLING_CODES =
      Set.of("ThrottlingError", "ProvisionedThroughputExceeded", "RequestLimitExceeded");

  /** Returns the parts that a response reports as throttled, or all parts if it does not say. */
  static List<RequestPart> throttled(JsonNode request, JsonNode response) {
    if (request.has("TransactItems")) {
      return ofTransaction(request.path("TransactItems"), response.path("CancellationReasons"));
    }
    for (var batch :
        List.of(
            response.path("UnprocessedItems"),
            response.path("UnprocessedKeys"),
            request.path("RequestItems"))) {
      if (!batch.isEmpty()) {
        return ofBatch(batch);
      }
    }
    return request.has("TableName")
        ? List.of(of(request.path("TableName").asText(), request))
        : List.of();
  }

  private static List<RequestPart> ofTransaction(JsonNode items, JsonNode reasons) {
    var parts = new ArrayList<RequestPart>();
    for (int i = 0; i < items.size(); i++) {
      if (reasons.isEmpty() || THROTTLING_CODES.contains(reasons.path(i).path("Code").asText())) {
        items.path(i).forEach(action -> parts.add(of(action.path("TableName").asText(), action)));
      }
    }
    return parts;
  }

  private static List<RequestPart> ofBatch(JsonNode tables) {
    var parts = new ArrayList<RequestPart>();
    for (var table : tables.properties()) {
      if (table.getValue().isArray()) {
        table
            .getValue()
            .forEach(write -> write.forEach(action -> parts.add(of(table.getKey(), action))));
      }
      for (var key : table.getValue().path("Keys")) {
        parts.add(new RequestPart(Resource.parse(table.getKey()), false, members(key)));
      }
    }
    return parts;
  }

  private static RequestPart of(String table, JsonNode action) {
    var attributes = members(action.has("Item") ? action.path("Item") : action.path("Key"));
    for (String expression : List.of("KeyConditionExpression", "UpdateExpression")) {
      var equality = EQUALS_VALUE.matcher(action.path(expression).asText());
      while (equality.find()) {
        String name = equality.group(1);
        attributes.putIfAbsent(
            action.path("ExpressionAttributeNames").path(name).asText(name),
            action.path("ExpressionAttributeValues").path(equality.group(2)));
      }
    }
    return new RequestPart(
        new Resource(Resource.parse(table).table(), action.path("IndexName").asText()),
        action.has("Item") || action.has("UpdateExpression"),
        attributes);
  }

  private static Map<String, JsonNode> members(JsonNode item) {
    var members = new HashMap<String, JsonNode>();
    item.properties().forEach(member -> members.put(member.getKey(), member.getValue()));
    return members;
  }
}
