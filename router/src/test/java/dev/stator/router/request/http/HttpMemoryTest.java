package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.operation.TestRouter;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Memory, deadlines and the connection limit, over real sockets. */
class HttpMemoryTest {
  private static final int MIB = 1 << 20;
  private static final String KEY = "\"p\":{\"S\":\"a\"},\"s\":{\"N\":\"1\"}";
  private static final String GET = "{\"TableName\":\"Music\",\"Key\":{" + KEY + "}}";

  private final TestRouter router = new TestRouter().withMusic();
  private final MemoryAccount memory = router.memory;
  private final CollectorRegistry metrics = new CollectorRegistry();
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<Socket> sockets = new ArrayList<>();
  private HttpEndpoint endpoint;

  private void start(int connectionsMax, Duration stallTimeout) throws IOException {
    var limits = new HttpLimits(connectionsMax, Await.TIMEOUT, stallTimeout, 1_000, Duration.ZERO);
    endpoint =
        HttpEndpoint.start(
            "127.0.0.1",
            0,
            null,
            router.runner,
            Map.of(),
            HttpAccess.OPEN,
            limits,
            memory,
            metrics);
  }

  @AfterEach
  void stop() throws IOException {
    for (var socket : sockets) {
      socket.close();
    }
    client.close();
    endpoint.close();
  }

  private HttpResponse<byte[]> post(String operation, BodyPublisher body, String... headers)
      throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + endpoint.port()))
            .header("X-Amz-Target", "DynamoDB_20120810." + operation)
            .header("Authorization", TestRouter.AUTHORIZATION)
            .header("X-Amz-Date", "20260101T000000Z")
            .header("Content-Type", "application/x-amz-json-1.0")
            .POST(body);
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private String call(String operation, BodyPublisher body, String... headers) throws Exception {
    return new String(post(operation, body, headers).body(), UTF_8);
  }

  /** Sends the headers and the beginning of a body, and reads nothing. */
  private Socket begin(String operation, String framing, String body) throws IOException {
    var socket = SocketChannel.open().socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), endpoint.port()));
    var head =
        "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Date: 20260101T000000Z\r\nX-Amz-Target: DynamoDB_20120810.%s\r\nAuthorization: %s\r\n%s\r\n\r\n"
            .formatted(operation, TestRouter.AUTHORIZATION, framing);
    socket.getOutputStream().write((head + body).getBytes(UTF_8));
    return socket;
  }

  private static String response(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }

  private static String padded(int bytes) {
    return GET + " ".repeat(bytes - GET.length());
  }

  private static BodyPublisher gzipped(String text) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return BodyPublishers.ofByteArray(bytes.toByteArray());
  }

  private void awaitInFlight(int requests) {
    Await.until(
        requests + " requests",
        () -> router.registry.getSampleValue("stator_router_requests_in_flight") == requests);
  }

  private void awaitAllMemoryReleased() {
    Await.until("all memory is released", () -> memory.usedBytes() == 0);
  }

  /** Stores an item of 390 KB whose JSON has 17 MB, and returns the response to GetItem. */
  private String putExpandingItem() {
    var item = "{" + KEY + ",\"l\":{\"L\":[%s]}}";
    var stored =
        item.formatted(String.join(",", Collections.nCopies(130_000, "{\"N\":\"1E125\"}")));
    assertEquals("{}", router.call("PutItem", "{\"TableName\":\"Music\",\"Item\":" + stored + "}"));
    return "{\"Item\":" + stored.replace("E125", "0".repeat(125)) + "}";
  }

  @Test
  void stalledUploadsHoldOnlyWhatTheyHaveSent() throws Exception {
    start(100, Await.TIMEOUT);
    for (int i = 0; i < 20; i++) {
      begin("GetItem", "Content-Length: " + 16 * MIB, "{");
    }
    awaitInFlight(20);
    assertEquals("{}", call("GetItem", BodyPublishers.ofString(padded(16 * MIB))));
    Await.until("only the uploads hold memory", () -> memory.usedBytes() < MIB);
  }

  @Test
  void aCompressedBodyIsChargedAsItInflates() throws Exception {
    start(100, Await.TIMEOUT);
    memory.charge(memory.limitBytes() - MIB);
    assertEquals("{}", call("GetItem", gzipped(GET), "Content-Encoding", "gzip"));
    assertTrue(
        call("GetItem", gzipped(padded(2 * MIB)), "Content-Encoding", "gzip")
            .contains("ThrottlingException"));
  }

  @Test
  void aThrottledUploadGetsItsErrorWithAnyFraming() throws Exception {
    start(100, Await.TIMEOUT);
    var body = padded(10 * MIB);
    var twoChunks = "a00000\r\n" + body + "\r\n100000\r\n" + " ".repeat(MIB) + "\r\n0\r\n\r\n";
    assertTrue(response(begin("GetItem", "Transfer-Encoding: chunked", twoChunks)).endsWith("{}"));
    awaitAllMemoryReleased();
    long taken = memory.limitBytes() - MIB;
    memory.charge(taken);
    assertTrue(call("GetItem", BodyPublishers.ofString(body)).contains("ThrottlingException"));
    assertEquals("{}", call("GetItem", BodyPublishers.ofString(GET)));
    assertTrue(
        response(begin("GetItem", "Transfer-Encoding: chunked", twoChunks))
            .contains("ThrottlingException"));
    memory.release(taken);
    awaitAllMemoryReleased();
  }

  /**
   * With enough memory it fills the pool and further heap buffers. Otherwise it is produced twice.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVeryLargeResponseArrivesIntact(boolean memoryIsShort) throws Exception {
    start(100, Await.TIMEOUT);
    var expected = putExpandingItem();
    memory.charge(memoryIsShort ? memory.limitBytes() / 2 - MIB : 0);
    for (var encoding : List.of("identity", "gzip")) {
      var response = post("GetItem", BodyPublishers.ofString(GET), "Accept-Encoding", encoding);
      var crc = new CRC32();
      crc.update(response.body());
      assertEquals(
          crc.getValue(), response.headers().firstValueAsLong("x-amz-crc32").orElseThrow());
      var in = new ByteArrayInputStream(response.body());
      byte[] plain = (encoding.equals("gzip") ? new GZIPInputStream(in) : in).readAllBytes();
      assertArrayEquals(expected.getBytes(UTF_8), plain, encoding);
    }
  }

  @Test
  void anUnreadResponseIsChargedUntilItsClientLeaves() throws Exception {
    start(100, Await.TIMEOUT);
    putExpandingItem();
    var socket = begin("GetItem", "Content-Length: " + GET.length(), GET);
    assertEquals('H', socket.getInputStream().read());
    assertTrue(memory.usedBytes() > 390_000);
    socket.close();
    awaitAllMemoryReleased();
    Await.until("no connection", () -> metrics.getSampleValue("stator_router_connections") == 0);
  }

  @Test
  void readingPausesBehindAnUnreadResponse() throws Exception {
    start(100, Await.TIMEOUT);
    putExpandingItem();
    var socket = begin("GetItem", "Content-Length: " + GET.length(), GET);
    assertEquals('H', socket.getInputStream().read());

    var channel = socket.getChannel();
    var input = ByteBuffer.allocate(MIB);
    try (var selector = Selector.open()) {
      channel.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
      long sent = 0;
      while (selector.select(_ -> {}, 1_000) > 0) {
        sent += channel.write(input.clear());
        assertTrue(sent < 64 * MIB, "more was sent than the buffers of the sockets hold");
      }
    }
  }

  @Test
  void stalledClientsAreDisconnected() throws Exception {
    start(100, Duration.ofMillis(100));
    putExpandingItem();
    begin("GetItem", "Content-Length: " + GET.length(), GET);
    begin("GetItem", "Content-Length: 100", "{");
    var labels = new String[] {"reason"};
    Await.until(
        "two timeouts",
        () ->
            metrics.getSampleValue(
                    "stator_router_connections_dropped_total", labels, new String[] {"timeout"})
                == 2);
    awaitAllMemoryReleased();
  }

  @Test
  void aConnectionBeyondTheLimitGetsAThrottlingError() throws Exception {
    start(2, Await.TIMEOUT);
    var first = begin("GetItem", "Content-Length: 100", "{");
    begin("GetItem", "Content-Length: 100", "{");
    awaitInFlight(2);
    assertTrue(call("GetItem", BodyPublishers.ofString(GET)).contains("limit of 2 connections"));
    first.close();
    Await.until(
        "a free connection", () -> metrics.getSampleValue("stator_router_connections") == 1);
    assertEquals("{}", call("GetItem", BodyPublishers.ofString(GET)));
  }
}
