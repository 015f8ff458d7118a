package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.console.AllowedHosts;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.security.origin.AllowedOrigins;
import dev.stator.router.security.origin.OriginRules;
import dev.stator.router.security.origin.TrustedProxies;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an open router that is started with a list of origins. */
class AllowedOriginsTest {
  @Test
  void requestsOfOtherOriginsAreRefusedAndHaveNoEffect() throws Exception {
    var router = new TestRouter().withMusic();
    var origins = AllowedOrigins.parse(List.of("https://app.example"));
    try (var client = HttpClient.newHttpClient();
        var endpoint =
            start(
                router,
                new HttpAccess(new OriginRules(origins, TrustedProxies.NONE), null, null))) {
      var url = "http://127.0.0.1:" + endpoint.port();
      for (var origin : List.of("https://other.example", "null", "http://localhost.example")) {
        for (var method : List.of("POST", "OPTIONS", "GET")) {
          var response = putItem(client, url, method, origin);
          assertEquals(403, response.statusCode());
          assertEquals(List.of(), response.headers().allValues("Access-Control-Allow-Origin"));
        }
      }
      var get = "{'TableName':'Music','Key':{'p':{'S':'a'},'s':{'N':'1'}}}";
      assertEquals("{}", router.call("GetItem", get));

      for (var method : List.of("OPTIONS", "POST")) {
        var headers = putItem(client, url, method, "https://app.example").headers();
        assertEquals(
            List.of("https://app.example"), headers.allValues("Access-Control-Allow-Origin"));
        assertEquals(List.of("Origin"), headers.allValues("Vary"));
      }
      assertNotEquals("{}", router.call("GetItem", get));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          403 | GET /status   | shop.example:1 | Accept-Language:
          403 | HEAD /status  | shop.example   | Accept-Language: en
          403 | GET /         | shop.example   | User-Agent: Mozilla/5.0 (X11; Linux x86_64)
          403 | GET /?Action= | shop.example   | Sec-Fetch-Site: same-origin
          200 | GET /status   | shop.example   | User-Agent: Prometheus/3.5.0
          200 | GET /status   | shop.example   | User-Agent: Mozilla/5.0 (compatible; Monitor/1.0)
          200 | GET /status   | shop.example   | Accept-Language: *,Sec-Fetch-Mode: cors
          200 | GET /status   | shop.example   | Accept-Language: en,Origin: http://localhost:3000
          200 | POST /        | shop.example   | Accept-Language: en,X-Amz-Target: DynamoDB_20120810.ListTables
          200 | GET /status   | localhost:1    | Accept-Language: en
          200 | GET /status   | a.localhost:1  | Accept-Language: en
          200 | GET /status   | 192.0.2.1:1    | Accept-Language: en
          200 | GET /status   | DB.example:1   | Accept-Language: en
          200 | GET /status   | app.example    | Accept-Language: en
          """)
  void onlyBrowsersNeedAKnownHostName(int status, String line, String host, String headers)
      throws IOException {
    var router = new TestRouter();
    var origins = AllowedOrigins.parse(List.of("https://app.example"));
    var access =
        new HttpAccess(new OriginRules(origins, TrustedProxies.NONE), null, null)
            .withHosts(new AllowedHosts(() -> List.of("db.example")));
    String request =
        """
        %s HTTP/1.1
        Host: %s
        %s
        Authorization: %s
        X-Amz-Date: 20260101T000000Z
        Content-Type: application/x-amz-json-1.0
        Content-Length: 2
        Connection: close

        {}\
        """
            .formatted(line, host, headers.replace(',', '\n'), TestRouter.AUTHORIZATION);
    try (var endpoint = start(router, access);
        var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), endpoint.port())) {
      socket.getOutputStream().write(request.replace("\n", "\r\n").getBytes(US_ASCII));
      var response = new String(socket.getInputStream().readAllBytes(), US_ASCII);
      assertTrue(response.startsWith("HTTP/1.1 " + status), response);
      assertEquals(
          status == 403 && line.startsWith("GET"), response.contains("--console-hosts"), response);
    }
  }

  private static HttpEndpoint start(TestRouter router, HttpAccess access) throws IOException {
    return HttpEndpoint.start(
        "127.0.0.1",
        0,
        null,
        router.runner,
        Map.of("/status", new HttpEndpoint.Page.Text("text/plain", () -> "tables")),
        access,
        HttpLimits.forHeap(384 << 20),
        router.memory,
        new CollectorRegistry());
  }

  private static HttpResponse<String> putItem(
      HttpClient client, String url, String method, String origin) throws Exception {
    var body = "{'TableName':'Music','Item':{'p':{'S':'a'},'s':{'N':'1'}}}".replace('\'', '"');
    var request =
        HttpRequest.newBuilder(URI.create(url))
            .header("Origin", origin)
            .header("X-Amz-Target", "DynamoDB_20120810.PutItem")
            .header("Authorization", TestRouter.AUTHORIZATION)
            .header("X-Amz-Date", "20260101T000000Z")
            .header("Content-Type", "application/x-amz-json-1.0")
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
