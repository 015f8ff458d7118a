package dev.stator.client.operate.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Serves fixed Kubernetes objects on loopback, and records deletions. JSON has single quotes. */
final class FakeApiServer implements AutoCloseable {
  static final String CORE = "/api/v1/namespaces/db/";
  static final String APPS = "/apis/apps/v1/namespaces/db/";

  /** Each has the object's name and the request's body. */
  final List<String> deletions = new CopyOnWriteArrayList<>();

  private final Map<String, String> replies = new ConcurrentHashMap<>();
  private final HttpServer server;
  private final HttpClient http = HttpClient.newHttpClient();
  private final KubernetesApi api;

  FakeApiServer(Path account) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    Files.writeString(account.resolve("token"), "test");
    Files.writeString(account.resolve("namespace"), "db");
    api = new KubernetesApi(http, "http://127.0.0.1:" + server.getAddress().getPort(), account);
  }

  KubernetesApi api() {
    return api;
  }

  /** Sets the reply for a path, or for a path with its query. Other lists are empty. */
  void put(String path, String json) {
    replies.put(path, json.replace('\'', '"'));
  }

  void putList(String path, String... items) {
    put(path, "{'items': [" + String.join(",", items) + "]}");
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      var uri = exchange.getRequestURI();
      String path = uri.getPath();
      String reply = replies.get(path);
      if (exchange.getRequestMethod().equals("DELETE")) {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        deletions.add(path.substring(path.lastIndexOf('/') + 1) + " " + body.replace('"', '\''));
        reply = "{}";
      } else if (reply == null && uri.getQuery() != null) {
        reply = replies.getOrDefault(URLDecoder.decode(uri.toString(), UTF_8), "{}");
      }
      exchange.sendResponseHeaders(reply == null ? 404 : 200, 0);
      exchange.getResponseBody().write((reply == null ? "{}" : reply).getBytes(UTF_8));
    }
  }

  @Override
  public void close() {
    http.close();
    server.stop(0);
  }
}
