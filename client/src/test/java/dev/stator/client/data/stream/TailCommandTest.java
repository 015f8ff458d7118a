package dev.stator.client.data.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code stator stream tail} at a server that says what a test wants. */
class TailCommandTest {
  private static final String SHARD = "shardId-" + "0".repeat(20) + "-00000001";

  private final StringWriter shown = new StringWriter();
  private final StringWriter said = new StringWriter();

  /** A stream may be found before it has shards. */
  @Test
  void goesOnUntilTheStreamIsDisabled() throws IOException {
    var descriptions = new AtomicInteger();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", exchange -> answer(exchange, descriptions));
    server.start();
    try {
      assertEquals(0, tail("127.0.0.1:" + server.getAddress().getPort(), new PrintWriter(said)));
    } finally {
      server.stop(0);
    }
    assertEquals("1970-01-01T00:00:07Z INSERT {\"p\":{\"S\":\"a\"}}", shown.toString().strip());
    assertEquals(
        "The stream has ended: it was disabled, or its table deleted.", said.toString().strip());
  }

  private static void answer(HttpExchange exchange, AtomicInteger descriptions) throws IOException {
    var target = exchange.getRequestHeaders().getFirst("X-Amz-Target");
    var json =
        switch (target.substring(target.indexOf('.') + 1)) {
          case "ListStreams" -> "{'Streams':[{'StreamArn':'arn'}]}";
          case "DescribeStream" ->
              switch (descriptions.incrementAndGet()) {
                case 1, 2 -> "{'StreamDescription':{'StreamStatus':'ENABLING','Shards':[]}}";
                default ->
                    "{'StreamDescription':{'StreamStatus':'DISABLED','Shards':[{'ShardId':'"
                        + SHARD
                        + "','SequenceNumberRange':{'EndingSequenceNumber':'1'}}]}}";
              };
          case "GetShardIterator" -> "{'ShardIterator':'first'}";
          default ->
              "{'Records':[{'eventName':'INSERT','dynamodb':{'ApproximateCreationDateTime':7,"
                  + "'Keys':{'p':{'S':'a'}},'SequenceNumber':'1'}}]}";
        };
    respond(exchange, 200, json);
  }

  /** The second listing has a new shard, which has lost its first records or its unread parent. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failsIfRecordsExpiredBeforeTheirShardWasListed(boolean parentExpired) throws IOException {
    var descriptions = new AtomicInteger();
    String shard =
        "{'ShardId':'%s',%s'SequenceNumberRange':{'StartingSequenceNumber':'9'}}"
            .formatted(SHARD, parentExpired ? "'ParentShardId':'expired'," : "");
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          var request =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          var target = exchange.getRequestHeaders().getFirst("X-Amz-Target");
          if (!parentExpired && request.contains("AT_SEQUENCE_NUMBER")) {
            respond(exchange, 400, "{'__type':'TrimmedDataAccessException'}");
          } else if (target.endsWith("DescribeStream") && descriptions.get() > 0) {
            respond(
                exchange,
                200,
                "{'StreamDescription':{'StreamStatus':'DISABLED','Shards':[" + shard + "]}}");
          } else {
            answer(exchange, descriptions);
          }
        });
    server.start();
    try {
      assertEquals(1, tail("127.0.0.1:" + server.getAddress().getPort(), new PrintWriter(said)));
    } finally {
      server.stop(0);
    }
    assertEquals("", shown.toString());
  }

  /** If the oldest remaining record predates the command, no new record was trimmed. */
  @ParameterizedTest
  @CsvSource({
    "true, true, 7, 1",
    "true, false, 7, 0",
    "false, true, 9999999999, 1",
    "false, false, 9999999999, 0",
    "false, true, 7, 0"
  })
  void failsIfUnreadRecordsWereTrimmedWhileTheFirstIteratorExpired(
      boolean fromStart, boolean trimmed, long oldestSeconds, int exitCode) throws IOException {
    var expired = new AtomicBoolean();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          var request =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          var target = exchange.getRequestHeaders().getFirst("X-Amz-Target");
          boolean gone = trimmed && expired.get();
          if (target.endsWith("DescribeStream")) {
            respond(
                exchange,
                200,
                "{'StreamDescription':{'StreamStatus':'DISABLED','Shards':[{'ShardId':'"
                    + SHARD
                    + "','SequenceNumberRange':{'StartingSequenceNumber':'111'}}]}}");
          } else if (gone && request.contains("111")) {
            respond(exchange, 400, "{'__type':'TrimmedDataAccessException'}");
          } else if (!target.endsWith("GetRecords")) {
            answer(exchange, new AtomicInteger());
          } else if (!request.contains("Limit") && !expired.getAndSet(true)) {
            respond(exchange, 400, "{'__type':'ExpiredIteratorException'}");
          } else {
            respond(
                exchange,
                200,
                "{'Records':[{'eventName':'INSERT','dynamodb':{'ApproximateCreationDateTime':"
                    + oldestSeconds
                    + ",'Keys':{'p':{'S':'a'}},'SequenceNumber':'%d'}}]}"
                        .formatted(gone ? 222 : 111));
          }
        });
    server.start();
    try {
      String endpoint = "127.0.0.1:" + server.getAddress().getPort();
      assertEquals(exitCode, tail(endpoint, new PrintWriter(said), fromStart), said::toString);
    } finally {
      server.stop(0);
    }
    assertEquals(trimmed ? 0 : 1, shown.toString().lines().count());
  }

  private static void respond(HttpExchange exchange, int status, String json) throws IOException {
    byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Test
  void saysThatNoRouterAnswers() throws Exception {
    int port = TestPorts.reserve();
    var line = new CountDownLatch(1);
    var err =
        new PrintWriter(said) {
          @Override
          public void println(String text) {
            super.println(text);
            line.countDown();
          }
        };
    var tail = Thread.ofVirtual().start(() -> tail("127.0.0.1:" + port, err));
    assertTrue(line.await(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS), "it says something");
    tail.interrupt();
    tail.join();
    assertEquals("No router answers at 127.0.0.1:" + port + ". Retrying.", said.toString().strip());
  }

  private int tail(String endpoint, PrintWriter err) {
    return tail(endpoint, err, /* fromStart= */ false);
  }

  private int tail(String endpoint, PrintWriter err, boolean fromStart) {
    return new CommandLine(new TailCommand())
        .setOut(new PrintWriter(shown))
        .setErr(err)
        .execute("Music", "--endpoint", endpoint, "--from-start=" + fromStart);
  }
}
