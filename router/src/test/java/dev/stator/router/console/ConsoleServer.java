package dev.stator.router.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.request.dispatch.QueryRunner;
import dev.stator.router.request.http.HttpAccess;
import dev.stator.router.request.http.HttpEndpoint;
import dev.stator.router.request.http.HttpLimits;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.security.origin.OriginRules;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The console on a loopback port. Its client sends exactly the given headers, including Host. */
final class ConsoleServer implements AutoCloseable {
  private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";

  private final HttpEndpoint endpoint;

  /** For a request with an Expect header, runs when the server has asked for the body. */
  Runnable beforeBody = () -> {};

  /** A response. Header names are in lower case. */
  record Response(int status, Map<String, String> headers, Bytes body) {
    /** Returns the body with ' for ". */
    String text() {
      return body.utf8().replace('"', '\'');
    }

    Response expect(int expectedStatus, String part) {
      assertEquals(expectedStatus, status, text());
      assertTrue(text().contains(part), text());
      return this;
    }
  }

  ConsoleServer(
      TestRouter router, ConsoleAccess access, OriginRules origins, ConsoleEndpoint... endpoints)
      throws IOException {
    this(router, null, access, origins, endpoints);
  }

  ConsoleServer(
      TestRouter router,
      @Nullable QueryRunner queries,
      ConsoleAccess access,
      OriginRules origins,
      ConsoleEndpoint... endpoints)
      throws IOException {
    var api =
        new ConsoleApi(
            access, router.runner, queries, /* local= */ false, () -> List.of(endpoints));
    endpoint =
        HttpEndpoint.start(
            "127.0.0.1",
            0,
            null,
            router.runner,
            Map.of(),
            new HttpAccess(origins, null, null).withConsole(api),
            HttpLimits.forHeap(384 << 20),
            router.memory,
            new CollectorRegistry());
  }

  /** Sends a call of the console. In the body, ' stands for ". */
  Response call(String name, String json, String... headers) {
    var all = new TreeMap<>(Map.of("x-stator-console", "1", "content-type", "application/json"));
    return send("POST /console/api/" + name, json, all, headers);
  }

  /**
   * @param request the method and the path
   * @param headers of the form NAME:VALUE
   */
  Response send(String request, String json, String... headers) {
    return send(request, json, new TreeMap<>(), headers);
  }

  private Response send(String request, String json, Map<String, String> all, String... headers) {
    byte[] body = json.replace('\'', '"').getBytes(UTF_8);
    all.putAll(Map.of("host", "localhost:8000", "connection", "close"));
    for (var header : headers) {
      putHeader(all, header);
    }
    if (!all.containsKey("transfer-encoding")) {
      all.put("content-length", Integer.toString(body.length));
    }
    var head = new StringBuilder(request + " HTTP/1.1\r\n");
    all.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.port())) {
      socket.getOutputStream().write((head + "\r\n").getBytes(ISO_8859_1));
      if (all.containsKey("expect")) {
        byte[] interim = socket.getInputStream().readNBytes(CONTINUE.length());
        assertEquals(CONTINUE, new String(interim, ISO_8859_1));
        beforeBody.run();
      }
      socket.getOutputStream().write(body);
      return parse(socket.getInputStream().readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Response parse(byte[] response) {
    var text = new String(response, ISO_8859_1);
    int end = text.indexOf("\r\n\r\n");
    var headers = new TreeMap<String, String>();
    text.substring(0, end).lines().skip(1).forEach(line -> putHeader(headers, line));
    var body = Bytes.wrap(response, end + 4, response.length - end - 4);
    return new Response(Integer.parseInt(text.split(" ", 3)[1]), headers, body);
  }

  private static void putHeader(Map<String, String> headers, String line) {
    var parts = line.split(":", 2);
    headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1].strip());
  }

  @Override
  public void close() {
    endpoint.close();
  }
}
