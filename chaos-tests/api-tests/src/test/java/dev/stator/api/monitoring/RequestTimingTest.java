package dev.stator.api.monitoring;

import static dev.stator.api.monitoring.TimedRequests.MARKER;
import static dev.stator.api.monitoring.TimedRequests.TABLE;
import static dev.stator.api.monitoring.TimedRequests.id;
import static dev.stator.api.monitoring.TimedRequests.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawClient;
import dev.stator.api.vector.VectorTable;
import dev.stator.proto.json.JsonTree;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** The slow-request log and traces of a server that logs and traces every request. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestTimingTest {
  /** An element of a search vector. A float prints as the same text. */
  private static final String ELEMENT = "0.31415";

  private final HttpClient http = HttpClient.newHttpClient();
  private OtlpReceiver receiver;
  private LocalStator stator;
  private TimedRequests requests;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    var keys = SecurityDirectory.create(folder.resolve("keys"));
    receiver = OtlpReceiver.withTls(keys.open(ProcessRole.ROUTER).tls().context());
    var headers = Files.writeString(folder.resolve("headers"), "Authorization: Bearer test\n");
    stator =
        LocalStator.singleNode(
            "--trace-endpoint=" + receiver.url(),
            "--trace-ca-file=" + keys.caCertificate(),
            "--trace-ratio=1",
            "--trace-headers-file=" + headers,
            "--set=slow-requests.threshold=0ms,slow-requests.per-second=1000");
    requests = new TimedRequests(TestClient.sdk(stator.endpoint()).build());
    requests.createTable();
    Await.until("the settings apply", () -> list("{}").number("thresholdMillis") == 0);
  }

  @AfterAll
  void stop() {
    requests.close();
    http.close();
    receiver.close();
    stator.close();
  }

  private JsonTree list(String body) throws Exception {
    var request =
        HttpRequest.newBuilder(stator.endpoint().resolve("/console/api/slow-requests/list"))
            .headers("X-Stator-Console", "1", "Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body));
    String reply = http.send(request.build(), BodyHandlers.ofString()).body();
    assertFalse(reply.contains(MARKER) || reply.contains(ELEMENT), reply);
    return JsonTree.read(reply);
  }

  private JsonTree entry(String requestId) throws Exception {
    stator.process().awaitOutput("Slow request " + requestId + " operation=");
    assertFalse(stator.process().output().contains(MARKER));
    var entries = list("{\"requestId\":\"" + requestId + "\"}").objects("requests");
    assertEquals(1, entries.size());
    assertEquals(TABLE, entries.getFirst().text("table"));
    return entries.getFirst();
  }

  @Test
  void everyKindOfRequestIsFoundByItsIdWithItsCalls() throws Exception {
    var dynamo = requests.dynamo();
    var puts =
        IntStream.range(0, 3)
            .mapToObj(i -> WriteRequest.builder().putRequest(put -> put.item(key(i))).build())
            .toList();
    var action = TransactWriteItem.builder().put(put -> put.tableName(TABLE).item(key(9))).build();
    var ids =
        Map.of(
            "GetItem", requests.get(),
            "Scan", id(dynamo.scan(scan -> scan.tableName(TABLE))),
            "BatchWriteItem", id(dynamo.batchWriteItem(b -> b.requestItems(Map.of(TABLE, puts)))),
            "TransactWriteItems", id(dynamo.transactWriteItems(t -> t.transactItems(action))));

    for (var each : ids.entrySet()) {
      var entry = entry(each.getValue());
      assertEquals(each.getKey(), entry.text("operation"));
      assertEquals("answered", entry.objects("calls").getLast().text("outcome"));
      assertTrue(TimedRequests.stages(entry).number("respond") > 0);
    }
    assertEquals(3, entry(ids.get("BatchWriteItem")).number("callCount"));
  }

  @Test
  void aVectorSearchIsLoggedWithoutItsVector() throws Exception {
    var raw = new RawClient(stator.endpoint());
    new VectorTable("Vectors", VectorTable.api(raw)).create("COSINE");
    var answer =
        raw.call(
            "SearchVectors",
            "{'TableName':'Vectors','IndexName':'COSINE','TopK':1,'SearchVector':%s}"
                .formatted(Collections.nCopies(16, "{'N':'" + ELEMENT + "'}"))
                .replace('\'', '"'));
    answer.ok();
    String id = Objects.requireNonNull(answer.header("x-amzn-RequestId"));

    stator.process().awaitOutput("Slow request " + id + " operation=SearchVectors");
    var entry = list("{\"requestId\":\"" + id + "\"}").objects("requests").getFirst();
    assertEquals("Vectors", entry.text("table"));
    assertEquals("COSINE", entry.text("index"));
    assertEquals("127.0.0.1", entry.text("sourceIp"));
    assertEquals("answered", entry.objects("calls").getLast().text("outcome"));
    receiver.awaitRequest(id);
    assertFalse((stator.process().output() + receiver.spans).contains(ELEMENT));
  }

  @Test
  void theCommandShowsAFailedRequest() throws Exception {
    var failure =
        assertThrows(
            ConditionalCheckFailedException.class,
            () ->
                requests
                    .dynamo()
                    .putItem(put ->
                        put.tableName(TABLE)
                            .item(key(1))
                            .conditionExpression("attribute_exists(a)")));
    entry(failure.requestId());

    TestClient.expect(
        TestProcess.stator(
            "slow-requests", failure.requestId(), "--endpoint", stator.endpoint().toString()),
        0,
        "ConditionalCheckFailedException",
        "writing the response to the client",
        "answered");
  }

  @Test
  void aTraceContinuesTheCallersThroughTheRouterAndTheNode() throws Exception {
    String requestId = requests.put(TimedRequests.SAMPLED);

    var root = receiver.awaitRequest(requestId);
    var node = receiver.awaitChild(root, "attempt", "node");

    assertEquals(
        List.of("stator-router", "PutItem", TimedRequests.SPAN_ID),
        List.of(root.service(), root.span().getName(), root.parentId()));
    assertEquals(
        List.of("stator-storage-node", "n1", TimedRequests.TRACE_ID),
        List.of(node.service(), node.attribute("stator.node"), node.traceId()));
    assertTrue(root.span().getStartTimeUnixNano() <= node.span().getStartTimeUnixNano());
    assertTrue(root.span().getEndTimeUnixNano() >= node.span().getEndTimeUnixNano());
    assertEquals(TimedRequests.TRACE_ID, entry(requestId).text("traceId"));
    assertEquals("Bearer test", receiver.authorizations.getFirst());
    assertFalse(receiver.spans.toString().contains(MARKER));
  }

  /** A write that is applied before its caller waits for it has only a total. */
  @Test
  void writesReportRaftAndApply() {
    Await.until(
        "a write has both stages",
        () -> {
          var stages = TimedRequests.stages(entry(requests.put()));
          return stages.number("raft") > 0 && stages.number("apply") > 0;
        });
  }

  @Test
  void aMalformedTraceparentStartsANewTrace() {
    var root = receiver.awaitRequest(requests.put(TimedRequests.SAMPLED + "-malformed"));

    assertEquals("", root.parentId());
    assertNotEquals(TimedRequests.TRACE_ID, root.traceId());
  }

  @Test
  void requestsAreServedWhileTheReceiverDoesNotAnswer() {
    receiver.pause();
    try {
      requests.get();
      Await.until("an export waits", () -> receiver.waiting.get() == 1);
      String last = IntStream.range(0, 20).mapToObj(_ -> requests.get()).toList().getLast();
      assertEquals(1, receiver.waiting.get());
      receiver.resume();
      receiver.awaitRequest(last);
    } finally {
      receiver.resume();
    }
  }
}
