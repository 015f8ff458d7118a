package dev.stator.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Page;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which pages can use an open cluster with default settings. */
@InBrowser
class OtherSitesTest {
  /** Returns the status, or 0 if the browser hides the response. */
  private static final String FETCH =
      """
      ([url, kind]) => fetch(url, {
        get: {},
        disguised: {headers: {'User-Agent': 'Prometheus/3', 'Accept-Language': ''}, referrerPolicy: 'no-referrer'},
        call: {method: 'POST', body: '{}', headers: {
          'Content-Type': 'application/x-amz-json-1.0',
          'X-Amz-Target': 'DynamoDB_20120810.ListTables',
          'X-Amz-Date': '20260101T000000Z',
          Authorization: 'AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=' + '0'.repeat(64),
        }},
      }[kind]).then((response) => response.status, () => 0)
      """;

  @Test
  void onlyPagesOnLoopbackGetAnswers(ConsolePage console, ConsoleCluster cluster) {
    int port = cluster.endpoint().getPort();
    String api = "http://127.0.0.1:" + port;
    try (var context = console.page().context().browser().newContext()) {
      var page = context.newPage();
      page.navigate("http://localhost:" + port + "/health");
      assertEquals(200, fetch(page, api, "call"));
      assertEquals(200, fetch(page, "/console/status.json", "get"));

      page.navigate("http://" + ConsoleCluster.LISTED_HOST + ":" + port + "/health");
      assertEquals(200, fetch(page, "/console/status.json", "get"));

      // The browser resolves this name to the router, as it does after DNS rebinding.
      page.navigate("http://rebound.test:" + port + "/health");
      assertEquals(0, fetch(page, api, "call"));
      assertEquals(0, fetch(page, api + "/console/status.json", "get"));
      assertEquals(403, fetch(page, "/", "call"));
      for (String path : List.of("/console/status.json", "/metrics", "/ready")) {
        assertEquals(403, fetch(page, path, "get"), path);
        assertEquals(403, fetch(page, path, "disguised"), path);
      }
    }
  }

  private static Object fetch(Page page, String url, String kind) {
    return page.evaluate(FETCH, List.of(url, kind));
  }
}
