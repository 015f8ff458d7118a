package dev.stator.client.data.files;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves table T with the key "id" and the responses that a real server rarely gives. The first
 * write is throttled, the second leaves its items unprocessed, and the key "refused" is rejected. A
 * scan fails on its second page.
 */
final class FakeTable implements AutoCloseable {
  private static final String DESCRIPTION =
      """
      {'Table':{'KeySchema':[{'AttributeName':'id'}],
       'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'},{'AttributeName':'shelf','AttributeType':'N'}],
       'VectorIndexes':[{'IndexName':'near','VectorAttribute':{'AttributeName':'embedding'},'Dimensions':2,
        'SearchSchema':[{'AttributeName':'shelf','SearchSchemaElementType':'INLINE_FILTER'}]}]}}
      """;

  final Map<String, String> values = new ConcurrentHashMap<>();
  private final HttpServer server;
  private int writes;

  FakeTable() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  String endpoint() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      var request = new ObjectMapper().readTree(exchange.getRequestBody());
      String target = exchange.getRequestHeaders().getFirst("X-Amz-Target");
      String json =
          switch (target.substring(target.indexOf('.') + 1)) {
            case "DescribeTable" ->
                request.path("TableName").asText().equals("T")
                    ? DESCRIPTION
                    : error("ResourceNotFoundException");
            case "BatchWriteItem" -> write(request.path("RequestItems"));
            case "Scan" ->
                request.has("ExclusiveStartKey")
                    ? error("AccessDeniedException")
                    : "{'Items':[{'id':{'S':'a'}}],'LastEvaluatedKey':{'id':{'S':'a'}}}";
            default -> error("UnknownOperationException");
          };
      byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(json.contains("__type") ? 400 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private String write(JsonNode requests) {
    if (++writes <= 2) {
      return writes == 1 ? error("ThrottlingException") : "{'UnprocessedItems':" + requests + "}";
    }
    if (requests.findValuesAsText("S").contains("refused")) {
      return error("ValidationException");
    }
    requests
        .findValues("Item")
        .forEach(item -> values.put(item.at("/id/S").asText(), item.at("/v/S").asText()));
    return "{'UnprocessedItems':{}}";
  }

  private static String error(String code) {
    return "{'__type':'x#" + code + "','message':'Not allowed'}";
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
