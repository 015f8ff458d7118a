package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.stator.model.error.RequestException;
import dev.stator.model.timing.SlowRequestQuery;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.security.auth.SignatureV4;
import dev.stator.router.support.admission.RequestPermit;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.runtime.admission.AdmissionController;
import dev.stator.runtime.admission.AdmissionQueue;
import dev.stator.runtime.admission.Cost;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to a router whose capacity is in use, with a clock that the test advances. */
class AdmissionTest {
  private static final String KEY = "{'p':{'S':'a'},'s':{'N':'1'}}";
  private static final String PUT = "{'TableName':'Music','Item':" + KEY + "}";
  private static final String GET = "{'TableName':'Music','Key':" + KEY + "}";
  private static final String SELECT =
      "{'Statement':'SELECT * FROM Music WHERE p=? AND s=1','Parameters':[{'S':'a'}]}";

  private final AtomicLong nanos = new AtomicLong();
  private final AdmissionController controller =
      new AdmissionController(1, nanos::get, () -> 1, _ -> {});
  private final RouterAdmission admission = new RouterAdmission(controller, nanos::get);
  private final TestRouter router =
      new TestRouter(new SignatureV4("000000000000", "us-east-1"), admission).withMusic();
  private final List<AdmissionController.Ticket> others = new ArrayList<>();
  private final Closing closing = new Closing();
  private int port;

  @BeforeEach
  void start() throws IOException {
    var limits = new HttpLimits(10, Await.TIMEOUT, Await.TIMEOUT, 1_000, Duration.ZERO);
    port =
        closing
            .add(
                HttpEndpoint.start(
                    "127.0.0.1",
                    0,
                    null,
                    router.runner,
                    Map.of(),
                    HttpAccess.OPEN,
                    limits,
                    router.memory,
                    new CollectorRegistry()))
            .port();
    while (controller.waiting() < 100) {
      others.add(controller.submit("other", Cost.CALL));
    }
  }

  @AfterEach
  void stop() {
    closing.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PutItem " + PUT,
        "GetItem " + GET,
        "UpdateItem " + GET,
        "Scan {'TableName':'Music'}",
        "BatchGetItem {'RequestItems':{'Music':{'Keys':[" + KEY + "]}}}",
        "BatchWriteItem {'RequestItems':{'Music':[{'PutRequest':{'Item':" + KEY + "}}]}}",
        "TransactWriteItems {'TransactItems':[{'Put':" + PUT + "}]}",
        "TransactGetItems {'TransactItems':[{'Get':" + GET + "}]}",
        "ExecuteStatement " + SELECT,
        "BatchExecuteStatement {'Statements':[" + SELECT + "]}",
        // These are refused before they are parsed, so their syntax errors are not found.
        "PutItem {'TableName':'Music', PADDING",
        "BatchGetItem {'RequestItems':{'Music':",
        "TransactGetItems {'TransactItems':[{'Get':{'TableName':'arn:aws:dynamodb:us-east-1:000000000000:table/Music'",
        "ExecuteTransaction {'TransactStatements':[{'Statement':'update \\'Music\\' SET",
        "PutItem {PADDING, 'TableName': 'Music'}",
        "BatchWriteItem {'RequestItems': {'Music': PADDING"
      })
  void aRequestThatWaitsTooLongIsThrottledAndNotApplied(String request) throws Exception {
    var socket = queue(request.replace("PADDING", "x".repeat(20_000)));
    nanos.addAndGet(AdmissionQueue.SHORT_QUEUE_WAIT_NANOS_MAX);
    finishOthers();

    assertThrottled(socket);
  }

  @Test
  void theSlowRequestLogNamesTheTableAndTheReason() throws Exception {
    var socket = queue("GetItem " + GET);
    Await.throughout(
        "the request waits", Duration.ofMillis(150), () -> controller.waiting() == 101);
    nanos.addAndGet(AdmissionQueue.SHORT_QUEUE_WAIT_NANOS_MAX);
    finishOthers();
    assertThrottled(socket);

    var entry =
        router
            .runner
            .reporter()
            .slowRequests()
            .read(SlowRequestQuery.recent(1))
            .requests()
            .getFirst();
    assertEquals("Music router_busy", entry.table() + " " + entry.throttleReason());
  }

  @Test
  void aRequestWhoseClientHasLeftIsNotApplied() throws Exception {
    var socket = queue("PutItem " + PUT);
    socket.shutdownOutput();
    awaitEveryEventLoop();
    nanos.addAndGet(Duration.ofMillis(200).toNanos());
    finishOthers();

    assertThrottled(socket);
    assertEquals(1, router.registry.getSampleValue("stator_router_abandoned_requests_total"));
  }

  @Test
  void underOverloadARequestWhoseClientLeftBeforeItWasReadGetsNoTurn() throws Exception {
    admission.markOverloaded();
    var waiting = queue("GetItem " + GET);
    finishOthers();
    assertTrue(response(waiting).startsWith("HTTP/1.1 200"));
    var permit = new RequestPermit(admission, () -> true, false, RequestTimeline.NONE);

    assertThrows(RequestException.class, () -> permit.acquire(1, Cost.CALL));
    assertEquals(0, controller.inFlightCost());
  }

  @Test
  void aRequestWithATicketDoesNotWaitForTheSocket() {
    finishOthers();
    admission.markOverloaded();
    var permit =
        new RequestPermit(
            admission,
            () -> fail("The socket was polled"),
            () -> true,
            false,
            RequestTimeline.NONE);
    nanos.addAndGet(Duration.ofMillis(200).toNanos());

    assertThrows(RequestException.class, () -> permit.acquire(1, Cost.CALL));
    assertEquals(0, controller.inFlightCost());
  }

  @Test
  void refusalsAloneDoNotKeepHalfClosedClientsOut() {
    finishOthers();
    admission.markOverloaded();

    new RequestPermit(admission, () -> true, false, RequestTimeline.NONE).acquire(1, Cost.CALL);

    assertEquals(Cost.CALL, controller.inFlightCost());
  }

  @Test
  void aWaitingRequestRunsAndReturnsItsCapacity() throws Exception {
    var socket = queue("PutItem " + PUT);
    nanos.addAndGet(Duration.ofMillis(200).toNanos());
    finishOthers();

    assertTrue(response(socket).startsWith("HTTP/1.1 200"));
    assertEquals(0, controller.inFlightCost());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pollingNeverMakesACheckThatBlocks(boolean blocks) {
    var permit = new RequestPermit(admission, () -> true, blocks, RequestTimeline.NONE);
    nanos.addAndGet(Duration.ofMillis(200).toNanos());

    assertEquals(!blocks, permit.isAbandoned());
  }

  @Test
  void aFirstAttemptOvertakesAnSdkRetry() throws Exception {
    var retry = send("PutItem " + PUT, "amz-sdk-request: attempt=2; max=3\r\n");
    awaitQueued();
    var first = send("GetItem " + GET);
    Await.until("both wait", () -> controller.waiting() == 102);
    others.subList(0, 6).forEach(AdmissionController.Ticket::close);

    assertTrue(response(first).endsWith("{}"));
    finishOthers();
    assertTrue(response(retry).startsWith("HTTP/1.1 200"));
  }

  @Test
  void tableOperationsDoNotWait() throws Exception {
    assertTrue(response(send("DescribeTable {'TableName':'Music'}")).startsWith("HTTP/1.1 200"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandshakeOutlastsARefusalUnlessItsClientHasLeft(boolean left) throws Exception {
    var handshake =
        new FutureTask<>(() -> {
          admission.awaitHandshake(() -> left);
          return true;
        });
    Thread.startVirtualThread(handshake);
    awaitQueued();
    nanos.addAndGet(AdmissionQueue.SHORT_QUEUE_WAIT_NANOS_MAX);
    finishOthers();

    if (left) {
      assertEquals(
          IOException.class,
          assertThrows(ExecutionException.class, handshake::get).getCause().getClass());
    } else {
      assertTrue(handshake.get());
    }
    assertEquals(0, controller.inFlightCost());
  }

  private void assertThrottled(Socket socket) throws IOException {
    String response = response(socket);
    assertTrue(
        response.startsWith("HTTP/1.1 400") && response.contains("#ThrottlingException"), response);
    assertEquals("{}", router.call("GetItem", GET));
    assertEquals(0, controller.inFlightCost());
    assertEquals(
        1,
        router.registry.getSampleValue(
            "stator_router_overload_throttles_total",
            new String[] {"table", "reason"},
            new String[] {"Music", "router_busy"}));
  }

  /** New connections go to the event loops in turn, and there are fewer loops than cores. */
  private void awaitEveryEventLoop() throws IOException {
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      try (var socket = send("DescribeTable {'TableName':'Music'}")) {
        response(socket);
      }
    }
  }

  private void finishOthers() {
    others.forEach(AdmissionController.Ticket::close);
  }

  private Socket queue(String request) throws Exception {
    var socket = send(request);
    awaitQueued();
    return socket;
  }

  private void awaitQueued() throws Exception {
    Await.until("the request waits", () -> controller.waiting() == 101);
  }

  private Socket send(String operationAndBody) throws IOException {
    return send(operationAndBody, "");
  }

  private Socket send(String operationAndBody, String headers) throws IOException {
    var parts = operationAndBody.replace('\'', '"').split(" ", 2);
    var socket = closing.add(new Socket(InetAddress.getLoopbackAddress(), port));
    socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
    String request =
        "POST / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Date: 20260101T000000Z\r\nX-Amz-Target: DynamoDB_20120810.%s\r\nAuthorization: %s\r\nContent-Length: %d\r\n%s\r\n%s"
            .formatted(parts[0], TestRouter.AUTHORIZATION, parts[1].length(), headers, parts[1]);
    socket.getOutputStream().write(request.getBytes(UTF_8));
    return socket;
  }

  private static String response(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }
}
