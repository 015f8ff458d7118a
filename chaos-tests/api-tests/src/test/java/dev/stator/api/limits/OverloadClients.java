package dev.stator.api.limits;

import dev.stator.client.HostPort;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.client.support.http.ErrorKind;
import dev.stator.client.support.http.RequestHead;
import dev.stator.client.support.http.ResponseParser;
import dev.stator.testing.Await;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Clients that scan the table Busy and write large new items to it. They never retry, so the
 * outcome of every write is known.
 */
final class OverloadClients implements AutoCloseable {
  private static final int CLIENTS_MAX = 2_100;
  private static final int CLIENTS_PER_STEP = 70;
  private static final String VALUE = "{`S`:`" + "x".repeat(35_000) + "`}";
  private static final String ITEM = "`Item`:{`pk`:KEY,`v`:FILLER}";
  private static final String INSERT =
      "{`Statement`:`INSERT INTO Busy VALUE {'pk':?,'v':?}`,`Parameters`:[KEY,FILLER]}";

  /** The body has {@code element} once for each of its items. */
  private record Kind(String operation, int items, String body, String element) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind("Scan", 0, "{`TableName`:`Busy`,`ProjectionExpression`:`pk`%s}", ""),
          new Kind("PutItem", 1, "{`TableName`:`Busy`,%s}", ITEM),
          new Kind(
              "UpdateItem",
              1,
              "{`TableName`:`Busy`,`UpdateExpression`:`SET v = :v`,%s}",
              "`Key`:{`pk`:KEY},`ExpressionAttributeValues`:{`:v`:FILLER}"),
          new Kind(
              "BatchWriteItem",
              3,
              "{`RequestItems`:{`Busy`:[%s]}}",
              "{`PutRequest`:{" + ITEM + "}}"),
          new Kind(
              "TransactWriteItems",
              2,
              "{`TransactItems`:[%s]}",
              "{`Put`:{`TableName`:`Busy`," + ITEM + "}}"),
          new Kind("ExecuteStatement", 1, "%s", INSERT),
          new Kind("BatchExecuteStatement", 2, "{`Statements`:[%s]}", INSERT));

  private final HostPort router;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<Kind> served = ConcurrentHashMap.newKeySet();
  private final Set<Kind> throttled = ConcurrentHashMap.newKeySet();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;
  private int clients;

  OverloadClients(HostPort router) {
    this.router = router;
  }

  /**
   * Adds clients. Returns true after a failure, or once each kind was both served and throttled.
   */
  synchronized boolean growUntilOverloaded() {
    for (int i = 0; i < CLIENTS_PER_STEP && clients < CLIENTS_MAX; i++) {
      var kind = KINDS.get(clients++ % KINDS.size());
      threads.execute(() -> run(kind));
    }
    return !failures.isEmpty() || (served.containsAll(KINDS) && throttled.containsAll(KINDS));
  }

  private void run(Kind kind) {
    try {
      while (!closed) {
        try (var socket = new Socket(router.host(), router.port())) {
          socket.setSoTimeout(Math.toIntExact(Await.TIMEOUT.toMillis()));
          boolean open = true;
          while (open && !closed) {
            open = exchange(socket, kind);
          }
        }
      }
    } catch (IOException | RuntimeException e) {
      failures.add(kind.operation() + ": " + e);
    }
  }

  /** Sends one request, and returns whether the connection stays open. */
  private boolean exchange(Socket socket, Kind kind) throws IOException {
    String id = UUID.randomUUID().toString();
    var keys =
        IntStream.range(0, kind.items()).mapToObj(i -> kind.operation() + i + "-" + id).toList();
    socket.getOutputStream().write(request(kind, id, keys));
    var response = new ResponseParser();
    byte[] buffer = new byte[4096];
    int length;
    do {
      length = socket.getInputStream().read(buffer);
      if (length < 0) {
        throw new EOFException("the router closed the connection");
      }
    } while (!response.feed(ByteBuffer.wrap(buffer, 0, length)));
    count(kind, keys, new DynamoReply(response.status(), response.bodyText()));
    return response.keepAlive();
  }

  private byte[] request(Kind kind, String id, List<String> keys) {
    String elements =
        keys.stream()
            .map(key -> kind.element().replace("KEY", "{`S`:`" + key + "`}"))
            .collect(Collectors.joining(","));
    String body = kind.body().formatted(elements).replace("FILLER", VALUE).replace('`', '"');
    return (RequestHead.of(router.toString(), kind.operation(), id, body.length()) + body)
        .getBytes(StandardCharsets.UTF_8);
  }

  private void count(Kind kind, List<String> keys, DynamoReply reply) throws IOException {
    if (reply.status() == 400
        && (ErrorKind.isThrottling(reply.body())
            || Result.ofFinalError(reply.body()) == Result.THROTTLED)) {
      throttled.add(kind);
      return;
    }
    if (!reply.ok()) {
      throw new IOException(reply.toString());
    }
    served.add(kind);
    var json = reply.json();
    var unprocessed = json.path("UnprocessedItems").findValuesAsText("S");
    for (int i = 0; i < keys.size(); i++) {
      String error = json.at("/Responses/" + i + "/Error/Code").asText();
      if (error.equals("ThrottlingError") || unprocessed.contains(keys.get(i))) {
        throttled.add(kind);
      } else if (error.isEmpty()) {
        acknowledged.add(keys.get(i));
      } else {
        throw new IOException(reply.toString());
      }
    }
  }

  Set<String> acknowledgedKeys() {
    return Set.copyOf(acknowledged);
  }

  List<String> firstFailures() {
    return failures.stream().limit(5).toList();
  }

  /** Waits for the responses to all requests. */
  @Override
  public void close() {
    closed = true;
    threads.close();
  }
}
