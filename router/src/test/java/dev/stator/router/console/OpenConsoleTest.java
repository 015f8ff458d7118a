package dev.stator.router.console;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminException;
import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleInput;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.request.table.ResourcePolicies;
import dev.stator.router.request.table.Tables;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.origin.AllowedOrigins;
import dev.stator.router.security.origin.OriginRules;
import dev.stator.router.security.origin.TrustedProxies;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import dev.stator.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the console's files, guards and calls on an open router. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenConsoleTest {
  private static final String OWN_ORIGIN = "Origin:http://localhost:8000";
  private static final String OTHER_ORIGIN = "Origin:http://other.example";

  private final TestRouter router = new TestRouter().withMusic();
  private final AtomicInteger changes = new AtomicInteger();
  private ConsoleServer server;

  @BeforeAll
  void start() throws IOException {
    server = serve(new OriginRules(AllowedOrigins.parse(List.of("*")), TrustedProxies.NONE));
  }

  @AfterAll
  void stop() {
    server.close();
  }

  private ConsoleServer serve(OriginRules origins) throws IOException {
    var authorizer =
        new Authorizer(
            new Tables(router.cluster::image),
            new ResourcePolicies(router.cluster::image),
            InstantSource.system());
    var hosts = new AllowedHosts(() -> List.of("DB.example", "*.routers.example", ""));
    return new ConsoleServer(
        router,
        new ConsoleAccess("000000000000", "us-east-1", hosts, authorizer, null),
        origins,
        ConsoleEndpoint.change(
            "change",
            ConsoleAction.MANAGE_CLUSTER,
            _ -> ConsoleJson.of(Map.of("count", changes.incrementAndGet()))),
        ConsoleEndpoint.change(
            "fail-change", ConsoleAction.MANAGE_TRIGGERS, OpenConsoleTest::failAsRequested),
        ConsoleEndpoint.read("fail", OpenConsoleTest::failAsRequested));
  }

  private static JsonOutput failAsRequested(ConsoleCall call) {
    throw switch (call.body().text("with")) {
      case "input" -> AdminException.invalidInput("Wrong.", "Correct it.");
      case "refusal" -> new RefusedException("Busy.");
      case "no leader" -> AdminException.unavailable("No leader.", "Wait.");
      case "timeout" -> new ControlPlaneUnavailableException("internal", new IOException());
      default -> new IllegalStateException("internal");
    };
  }

  @Test
  void browsersGetThePageAndOtherClientsTheHealthLine() {
    var page =
        server.send("GET /", "", "Accept:text/html,*/*").expect(200, "console/assets/app.js");
    assertEquals("text/html; charset=utf-8", page.headers().get("content-type"));
    assertEquals("DENY", page.headers().get("x-frame-options"));
    assertEquals("nosniff", page.headers().get("x-content-type-options"));
    var policy = page.headers().get("content-security-policy");
    for (var rule :
        List.of("default-src 'none'", "frame-ancestors 'none'", "require-trusted-types-for")) {
      assertTrue(policy.contains(rule), policy);
    }
    assertFalse(policy.contains("unsafe"), policy);
    server.send("GET /", "", "Accept:*/*").expect(200, "healthy: localhost:8000");
    assertEquals("./", server.send("GET /console", "").expect(302, "").headers().get("location"));
    assertEquals("../", server.send("GET /console/", "").headers().get("location"));
  }

  @Test
  void filesAreCompressedAndRevalidated() throws IOException {
    var plain = server.send("GET /console/assets/app.js", "").expect(200, "");
    assertEquals("text/javascript; charset=utf-8", plain.headers().get("content-type"));
    assertNull(plain.headers().get("content-encoding"));
    var gzipped = server.send("GET /console/assets/app.js", "", "Accept-Encoding:gzip, br");
    assertEquals("gzip", gzipped.headers().get("content-encoding"));
    try (var in = new GZIPInputStream(new ByteArrayInputStream(gzipped.body().toArray()))) {
      assertArrayEquals(plain.body().toArray(), in.readAllBytes());
    }
    var known = "If-None-Match:" + plain.headers().get("etag");
    assertEquals("", server.send("GET /console/assets/app.js", "", known).expect(304, "").text());
    server.send("GET /console/assets/icon.svg", "", known).expect(200, "<svg");
    assertEquals("", server.send("HEAD /console/assets/icon.svg", "").expect(200, "").text());
  }

  @Test
  void onlyFilesOfTheBundleAreServed() {
    for (var name : List.of("", "none.js", "../assets/app.js", "..%2FConsoleApi.class")) {
      server.send("GET /console/assets/" + name, "").expect(404, "");
    }
  }

  @Test
  void onlyKnownHostNamesAreAccepted() {
    for (var host :
        List.of("192.0.2.1", "[::1]:8000", "LOCALHOST:1", "db.example.:80", "a.routers.example")) {
      server.call("session", "{}", "Host:" + host).expect(200, "'signedIn':true");
    }
    for (var host :
        List.of(
            "other.example:8000",
            "localhost.other.example",
            "127.0.0.1.other.example",
            "a.db.example",
            "routers.example",
            "a.b.routers.example")) {
      server
          .call("session", "{}", "Host:" + host, "Origin:http://" + host)
          .expect(403, "--console-hosts");
    }
    server
        .call("session", "{}", "Host:other.example", "X-Forwarded-Host:localhost")
        .expect(403, "--console-hosts");
  }

  @Test
  void callsOfOtherPagesHaveNoEffect() {
    int before = changes.get();
    var refused =
        List.of(
            server.send("POST /console/api/change", "{}", OWN_ORIGIN),
            server.send("GET /console/api/change", "", "X-Stator-Console:1"),
            server.send(
                "OPTIONS /console/api/change",
                "",
                OTHER_ORIGIN,
                "Access-Control-Request-Method:POST"),
            server.call("change", "{}", OTHER_ORIGIN),
            server.call("change", "{}", "Origin:null"),
            server.call("change", "{}", "Origin:http://localhost:3000"),
            server.call("change", "{}", "Sec-Fetch-Site:same-site"),
            server.call("change", "{}", "Sec-Fetch-Site:cross-site", OWN_ORIGIN),
            server.call("aws/dynamodb/ListTables", "{}", OTHER_ORIGIN, "X-Amz-Target:x"));
    for (var response : refused) {
      assertNoCors(response.expect(403, "OriginNotAllowedException"));
    }
    assertEquals(before, changes.get());
    assertNoCors(server.send("GET /console/assets/app.js", "", OTHER_ORIGIN));
    assertNoCors(server.call("change", "", OWN_ORIGIN, "Sec-Fetch-Site:same-origin"));
    server.call("change", "{}", "Host:db.example:443", "Origin:https://db.example");
    assertEquals(before + 2, changes.get());
  }

  private static void assertNoCors(ConsoleServer.Response response) {
    var names = response.headers().keySet();
    assertFalse(names.stream().anyMatch(name -> name.startsWith("access-control")), "" + names);
  }

  @Test
  void theConsoleWorksWhenCorsIsNone() throws IOException {
    try (var closed = serve(new OriginRules(AllowedOrigins.NONE, TrustedProxies.NONE))) {
      closed.send("GET /console/assets/app.js", "", OWN_ORIGIN).expect(200, "");
      closed.call("aws/dynamodb/ListTables", "{}", OWN_ORIGIN).expect(200, "Music");
      closed.send("POST /", "{}", OWN_ORIGIN).expect(403, "--cors");
    }
  }

  @Test
  void apiClientsCanPostToThePathsOfTheConsole() {
    for (var path : List.of("/console", "/console/assets/app.js", "/console/api/session")) {
      var response =
          server.send(
              "POST " + path,
              "{}",
              "Host:other.example",
              OTHER_ORIGIN,
              "Content-Type:application/x-amz-json-1.0",
              "X-Amz-Target:DynamoDB_20120810.ListTables",
              "X-Amz-Date:20260101T000000Z",
              "Authorization:" + TestRouter.AUTHORIZATION);
      response.expect(200, "{'TableNames':['Music']}");
      assertEquals("*", response.headers().get("access-control-allow-origin"));
    }
  }

  @Test
  void operationsAreValidatedAndCanReturnLargeItems() {
    var key = "'p':{'S':'a'},'s':{'N':'1'}";
    var value = "x".repeat(390_000);
    var put = "{'TableName':'Music','Item':{%s,'v':{'S':'%s'}}}".formatted(key, value);
    server.call("aws/dynamodb/PutItem", put).expect(200, "{}");
    server
        .call("aws/dynamodb/GetItem", "{'TableName':'Music','Key':{" + key + "}}")
        .expect(200, value);
    server.call("aws/dynamodb/GetItem", "{}").expect(400, "ValidationException");
    server.call("aws/streams/ListStreams", "{}").expect(200, "'Streams'");
    server
        .call("aws/autoscaling/DescribeScalableTargets", "{'ServiceNamespace':'dynamodb'}")
        .expect(200, "'ScalableTargets'");
    for (var name : List.of("aws/dynamodb/None", "aws/iam/ListUsers", "aws/dynamodb", "none")) {
      server.call(name, "{}").expect(404, "UnknownOperationException");
    }
    Await.until("the requests have released their memory", () -> router.memory.usedBytes() == 0);
  }

  @Test
  void bodiesOfEndpointsAreBounded() {
    var large = "{'a':'" + "x".repeat(ConsoleInput.BYTES_MAX) + "'}";
    server.call("sign-in", large).expect(413, "64 KiB");
    server.call("sign-in", "{}", "Content-Encoding:gzip").expect(400, "uncompressed");
    server.call("sign-in", "0\r\n\r\n", "Transfer-Encoding:chunked").expect(400, "Content-Length");
    server.call("fail", "[").expect(400, "must be a JSON object");
  }

  @Test
  void failuresHaveAStatusAndAMessage() {
    server.call("fail", "{}").expect(400, "'with' is required");
    server.call("fail", "{'with':'input'}").expect(400, "Wrong. Correct it.");
    server.call("fail", "{'with':'refusal'}").expect(409, "Busy.");
    server.call("fail", "{'with':'no leader'}").expect(503, "No leader. Wait.");
    server.call("fail", "{'with':'timeout'}").expect(503, "control plane cannot be reached");
    server.call("fail-change", "{'with':'timeout'}").expect(503, "may have made the change");
    server.call("fail", "{'with':'bug'}").expect(500, "See the router's log");
  }
}
