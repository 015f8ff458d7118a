package dev.stator.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.client.support.http.ClientSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Answers the SDK's attempts from a script. */
class WriteAttemptsTest {
  private static final Map<String, AttributeValue> KEY = Map.of("id", AttributeValue.fromS("a"));
  private static final Response THROTTLED = error(400, "ThrottlingException");
  private static final Response SERVER_ERROR = error(500, "InternalServerError");
  private static final Response CONDITION_FAILED = error(400, "ConditionalCheckFailedException");

  private record Response(int status, String body) {}

  private final Queue<Response> script = new ConcurrentLinkedQueue<>();
  private final HttpServer server;
  private final DynamoStore store;

  WriteAttemptsTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::respond);
    server.start();
    var endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    store = new DynamoStore(List.of(endpoint), ClientSecurity.of(null), List.of(), "e", "i", "s");
  }

  @AfterEach
  void close() {
    store.close();
    server.stop(0);
  }

  @Test
  void everySecondThrottledWriteIsRetried() {
    assertEquals("THROTTLED", put(THROTTLED));
    assertEquals("CONDITION_FAILED", put(THROTTLED, CONDITION_FAILED));
    assertEquals("THROTTLED", put(error(400, "ProvisionedThroughputExceededException")));
  }

  @Test
  void anEarlierAttemptWithoutAnOutcomeMakesARejectionUnknown() {
    assertEquals("CONDITION_FAILED", put(CONDITION_FAILED));
    assertEquals("Unknown", put(SERVER_ERROR, CONDITION_FAILED));
    assertEquals("Unknown", put(SERVER_ERROR, THROTTLED, CONDITION_FAILED));
    assertEquals("Unknown", batchExecute(SERVER_ERROR, statementError("ConditionalCheckFailed")));
    assertEquals("Unknown", batchExecute(statementError("InternalServerError")));
  }

  @Test
  void aThrottledStatementIsNotAppliedWhateverCameBefore() {
    assertEquals("THROTTLED", batchExecute(SERVER_ERROR, statementError("ThrottlingError")));
  }

  private String put(Response... responses) {
    return outcome(() -> store.client().putItem(b -> b.tableName("t").item(KEY)), responses);
  }

  private String batchExecute(Response... responses) {
    var apis = new ItemApis(store.client(), KEY);
    return outcome(() -> apis.execute("t", ItemApis.insertStatement("t", KEY)), responses);
  }

  private String outcome(Runnable write, Response... responses) {
    script.addAll(List.of(responses));
    var answer = DynamoTable.write(write);
    assertEquals(List.of(), List.copyOf(script), "responses that the SDK did not ask for");
    return answer instanceof Answer.NotApplied<Boolean>(var reason, _)
        ? reason.name()
        : answer.getClass().getSimpleName();
  }

  private static Response error(int status, String type) {
    return new Response(status, "{\"__type\":\"com.amazonaws.dynamodb.v20120810#" + type + "\"}");
  }

  private static Response statementError(String code) {
    return new Response(200, "{\"Responses\":[{\"Error\":{\"Code\":\"" + code + "\"}}]}");
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      var _ = exchange.getRequestBody().readAllBytes();
      var response = script.remove();
      byte[] body = response.body.getBytes(UTF_8);
      exchange.sendResponseHeaders(response.status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
