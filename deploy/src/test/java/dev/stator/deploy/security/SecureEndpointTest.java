package dev.stator.deploy.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests authentication, status pages, CORS and the audit log of a secure server from outside. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecureEndpointTest {
  private static final String MARKER = "VALUE-THAT-IS-NEVER-AUDITED";
  private static final String TABLE = "arn:aws:dynamodb:us-east-1:000000000000:table/";

  private Path directory;
  private LocalStator server;
  private SignedHttp admin;

  /** May use the table Notes and see the metrics. */
  private SignedHttp alice;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    server =
        LocalStator.secure(
            "--audit-log=" + directory.resolve("audit.log"),
            "--cors=https://app.example",
            "--console-hosts=DB.example",
            "--trusted-proxies=127.0.0.2");
    admin = SignedHttp.asAdministrator(server);
    createTable("Notes", "");
    createTable("Audited", ",'Tags':[{'Key':'stator:audit-data','Value':'true'}]");
    var policy =
        "{'Version':'2012-10-17','Statement':[{'Effect':'Allow','Action':'stator:ViewMetrics','Resource':'*'},"
            + "{'Effect':'Allow','Action':'dynamodb:*','Resource':'"
            + TABLE
            + "Notes'}]}";
    ok(admin.iam("CreateUser", "UserName=alice").send());
    var document = URLEncoder.encode(policy.replace('\'', '"'), StandardCharsets.UTF_8);
    ok(admin.iam("PutUserPolicy", "UserName=alice&PolicyName=p&PolicyDocument=" + document).send());
    var key = ok(admin.iam("CreateAccessKey", "UserName=alice").send()).body();
    alice = admin.as(element(key, "AccessKeyId"), element(key, "SecretAccessKey"));
  }

  private void createTable(String name, String more) throws Exception {
    var table = "{'TableName':'" + name + "'";
    var definition =
        ",'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],"
            + "'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}]";
    ok(admin.dynamoDb("CreateTable", table + definition + more + "}").send());
    Await.until(
        name + " is active",
        () ->
            admin
                .dynamoDb("DescribeTable", table + "}")
                .send()
                .body()
                .contains("\"TableStatus\":\"ACTIVE"));
  }

  @AfterAll
  void stop() {
    server.close();
  }

  private static String element(String xml, String name) {
    return xml.substring(
        xml.indexOf("<" + name + ">") + name.length() + 2, xml.indexOf("</" + name));
  }

  private static HttpResponse<String> ok(HttpResponse<String> response) {
    assertEquals(200, response.statusCode(), response.body());
    return response;
  }

  private static void assertError(int status, String text, HttpResponse<String> response) {
    assertEquals(status, response.statusCode(), response.body());
    assertTrue(response.body().contains(text), response.body());
  }

  private String auditLog() throws IOException {
    return Files.readString(directory.resolve("audit.log"));
  }

  private static String requestId(HttpResponse<String> response) {
    return response.headers().firstValue("x-amzn-RequestId").orElseThrow();
  }

  /** Waits for the audit record of a request. */
  private JsonNode record(HttpResponse<String> response) throws IOException {
    var id = requestId(response);
    var line = Pattern.compile("(?m)^.*" + id + ".*\n");
    Await.until("request " + id + " is audited", () -> line.matcher(auditLog()).find());
    return new ObjectMapper()
        .readTree(line.matcher(auditLog()).results().findFirst().orElseThrow().group());
  }

  private static String fields(JsonNode record, String... pointers) {
    return Stream.of(pointers)
        .map(pointer -> record.at("/" + pointer).asText())
        .collect(Collectors.joining(" "));
  }

  @Test
  void theSignatureCoversTheCompressedBody() throws Exception {
    var compressed = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(compressed)) {
      gzip.write("{}".getBytes(StandardCharsets.UTF_8));
    }
    var request = admin.dynamoDb("ListTables", "").header("Content-Encoding", "gzip");
    assertTrue(ok(request.body(compressed.toByteArray()).send()).body().contains("Notes"));
    // Decompressing this body would fail with status 500.
    assertError(400, "MissingAuthenticationToken", request.body(new byte[50]).sendUnsigned());
  }

  @Test
  void presignedRequestsWorkForEveryProtocol() throws Exception {
    ok(admin.dynamoDb("ListTables", "{}").presigned().send());
    ok(alice.get("/metrics?a=b%20c&a=%2B", "dynamodb").presigned().send());
    var caller = alice.get("/?Action=GetCallerIdentity&Version=2011-06-15", "sts").presigned();
    assertTrue(ok(caller.send()).body().contains("user/alice"));
  }

  @Test
  void aSkewedClockGetsTheErrorAndTheDateThatSdksNeed() throws Exception {
    var response = admin.dynamoDb("ListTables", "{}").clockOffset(Duration.ofHours(-1)).send();
    assertError(400, "InvalidSignatureException\",\"message\":\"Signature expired: ", response);
    assertTrue(response.headers().firstValue("Date").isPresent());
    assertEquals(
        "unauthenticated ListTables clock_skew " + admin.accessKeyId(),
        fields(record(response), "category", "operation", "details/reason", "accessKeyId"));
    var metrics = ok(alice.get("/metrics", "dynamodb").send()).body();
    assertTrue(metrics.matches("(?s).*failures_total\\{reason=\"clock_skew\",} [1-9].*"));
    assertTrue(metrics.contains("stator_audit_records_total"));
  }

  @Test
  void pagesNeedTheirPermission() throws Exception {
    for (var path : List.of("/console/status.json", "/metrics")) {
      var anonymous = admin.get(path, "dynamodb").sendUnsigned();
      assertEquals(401, anonymous.statusCode(), path);
      assertTrue(anonymous.headers().firstValue("WWW-Authenticate").isPresent());
      assertEquals(401, alice.as(alice.accessKeyId(), "x").get(path, "").sendBasic().statusCode());
      ok(admin.get(path, "dynamodb").send());
      ok(admin.get(path, "").sendBasic());
    }
    ok(alice.get("/metrics", "").sendBasic());
    var denied = alice.get("/console/status.json", "").sendBasic();
    assertError(403, "stator:ViewStatus", denied);
    assertEquals("denied stator:ViewStatus", fields(record(denied), "category", "denied/0/action"));
    ok(admin.get("/health", "").sendUnsigned());
    assertError(400, "MissingAuthenticationToken", admin.dynamoDb("ListTables", "{}").sendBasic());
  }

  @Test
  void aConsoleSessionIsAuditedAndWorksOnlyInTheConsole() throws Exception {
    ok(admin.get("/", "").sendUnsigned());
    var key =
        "{'accessKeyId':'%s','secretAccessKey':'%s'}"
            .formatted(alice.accessKeyId(), alice.secret());
    var signedIn = ok(alice.console("sign-in", key).sendUnsigned());
    var cookie = signedIn.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    var describe = alice.console("aws/dynamodb/DescribeTable", "{'TableName':'Notes'}");
    assertEquals(
        "DescribeTable console " + alice.accessKeyId(),
        fields(
            record(ok(describe.header("Cookie", cookie).sendUnsigned())),
            "operation",
            "details/via",
            "accessKeyId"));
    assertError(
        403, "accepts no calls", describe.header("Origin", "https://app.example").sendUnsigned());
    var api = alice.dynamoDb("DescribeTable", "{'TableName':'Notes'}").header("Cookie", cookie);
    assertError(400, "MissingAuthenticationToken", api.sendUnsigned());
    assertEquals(
        401, alice.get("/metrics", "").header("Cookie", cookie).sendUnsigned().statusCode());
  }

  @Test
  void theConsoleAcceptsConfiguredAndCertifiedHostNames() throws Exception {
    Prerequisites.loopbackAddresses("127.0.0.2");
    try (var client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(admin.client().sslContext())
            .localAddress(InetAddress.ofLiteral("127.0.0.2"))
            .build()) {
      var session = new SignedHttp(client, server.endpoint(), "", "").console("session", "{}");
      ok(session.header("X-Forwarded-Host", "db.example:8443").sendUnsigned());
      ok(session.header("X-Forwarded-Host", "stator").sendUnsigned());
      var other = session.header("X-Forwarded-Host", "other.example").sendUnsigned();
      assertError(403, "--console-hosts", other);
    }
  }

  @Test
  void onlyListedOriginsMayCall() throws Exception {
    var listed =
        ok(admin.dynamoDb("ListTables", "{}").header("Origin", "https://app.example").send());
    assertEquals(
        List.of("https://app.example"), listed.headers().allValues("Access-Control-Allow-Origin"));
    ok(admin.dynamoDb("ListTables", "{}").header("Origin", server.endpoint().toString()).send());
    var other = admin.dynamoDb("ListTables", "{}").header("Origin", "https://other.example").send();
    assertError(403, "--cors", other);
    assertEquals("origin_not_allowed", fields(record(other), "details/reason"));
  }

  @Test
  void forwardedHeadersOfOtherClientsAreIgnored() throws Exception {
    var response =
        admin
            .dynamoDb("ListTables", "{}")
            .header("X-Forwarded-For", "198.51.100.7")
            .header("X-Forwarded-Proto", "http")
            .header("X-Forwarded-Host", "other.example")
            .send();
    assertEquals("127.0.0.1 true", fields(record(ok(response)), "sourceIp", "tls"));
  }

  @Test
  void signaturesAndClientAddressesSurviveNginx() throws Exception {
    var nginx = Prerequisites.program("nginx").toString();
    Prerequisites.loopbackAddresses("127.0.0.2");
    int plainPort = TestPorts.reserve();
    int tlsPort = TestPorts.reserve();
    var config = directory.resolve("nginx.conf");
    Files.writeString(config, nginxConfig(plainPort, tlsPort));
    var command = List.of(nginx, "-e", "stderr", "-p", directory + "/", "-c", config.toString());
    try (var _ = TestProcess.start(TestProcess.command(command))) {
      Await.until("nginx listens", () -> Files.exists(directory.resolve("nginx.pid")));
      var plain = admin.at("http://127.0.0.1:" + plainPort);
      var tls = admin.at("https://127.0.0.1:" + tlsPort);
      var forged = plain.dynamoDb("ListTables", "{}").header("X-Forwarded-For", "198.51.100.7");
      assertEquals("127.0.0.1 false", fields(record(ok(forged.send())), "sourceIp", "tls"));
      var presigned = tls.dynamoDb("ListTables", "{}").presigned();
      assertEquals("127.0.0.1 true", fields(record(ok(presigned.send())), "sourceIp", "tls"));
      assertError(403, "requires HTTPS", plain.get("/metrics", "").sendBasic());
      ok(tls.get("/metrics", "").sendBasic());
    }
  }

  private String nginxConfig(int plainPort, int tlsPort) {
    var keys = server.securityDirectory().resolve("router");
    return """
    daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
    http {
      access_log off; client_body_temp_path t1; proxy_temp_path t2; fastcgi_temp_path t3;
      uwsgi_temp_path t4; scgi_temp_path t5;
      server {
        listen 127.0.0.1:%d; listen 127.0.0.1:%d ssl;
        ssl_certificate %s/tls.crt; ssl_certificate_key %s/tls.key;
        location / {
          proxy_pass %s; proxy_bind 127.0.0.2; proxy_ssl_protocols TLSv1.2 TLSv1.3;
          proxy_set_header X-Forwarded-Host $http_host;
          proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
          proxy_set_header X-Forwarded-Proto $scheme;
        }
      }
    }
    """
        .formatted(plainPort, tlsPort, keys, keys, server.endpoint());
  }

  @Test
  void callersDoNotShareTokensOrInvocationIds() throws Exception {
    var update =
        "'TableName':'Notes','Key':{'p':{'S':'counter'}},'UpdateExpression':'ADD n :one',"
            + "'ExpressionAttributeValues':{':one':{'N':'1'}}";
    var transaction = "{'ClientRequestToken':'same','TransactItems':[{'Update':{" + update + "}}]}";
    var invocationId = UUID.randomUUID().toString();
    for (var caller : List.of(admin, admin, alice, alice)) {
      ok(caller.dynamoDb("TransactWriteItems", transaction).send());
      ok(
          caller
              .dynamoDb("UpdateItem", "{" + update + "}")
              .header("amz-sdk-invocation-id", invocationId)
              .header("amz-sdk-request", "attempt=2; max=3")
              .send());
    }
    var get = "{'TableName':'Notes','Key':{'p':{'S':'counter'}},'ConsistentRead':true}";
    var item = ok(admin.dynamoDb("GetItem", get).send()).body();
    assertTrue(item.contains("{\"N\":\"4\"}"), item);
  }

  @Test
  void theAuditLogHasWhoDidWhatButNoValues() throws Exception {
    var item = ",'Item':{'p':{'S':'" + MARKER + "'}}}";
    var unaudited = ok(alice.dynamoDb("PutItem", "{'TableName':'Notes'" + item).send());
    var audited = ok(admin.dynamoDb("PutItem", "{'TableName':'Audited'" + item).send());
    var select =
        "{'Statement':'SELECT * FROM %s WHERE p = ?','Parameters':[{'S':'" + MARKER + "'}]}";
    var statements = select.replace("%s", "Notes") + "," + select.replace("%s", "Audited");
    var batch =
        ok(alice.dynamoDb("BatchExecuteStatement", "{'Statements':[" + statements + "]}").send());
    var quoting =
        admin.dynamoDb("ListTables", "{'ExclusiveStartTableName':'" + MARKER + "!'}").send();
    var denied = alice.iam("CreateUser", "UserName=bob").send();
    var wrong = alice.as(alice.accessKeyId(), "x").iam("CreateUser", "UserName=bob").send();
    var change = ok(admin.iam("CreateUser", "UserName=bob").send());

    assertEquals(
        "data PutItem success " + TABLE + "Audited",
        fields(record(audited), "category", "operation", "outcome", "resources/0"));
    assertEquals(
        "partly-denied arn:aws:iam::000000000000:user/alice " + TABLE + "Audited",
        fields(record(batch), "outcome", "principal", "denied/0/resource"));
    assertError(400, MARKER, quoting);
    assertEquals("control ValidationException", fields(record(quoting), "category", "error"));
    assertEquals("denied iam:CreateUser", fields(record(denied), "category", "denied/0/action"));
    assertError(403, "SignatureDoesNotMatch", wrong);
    assertEquals(
        "CreateUser wrong_signature", fields(record(wrong), "operation", "details/reason"));
    assertEquals(
        "change iam arn:aws:iam::000000000000:user/bob",
        fields(record(change), "category", "service", "resources/0"));
    for (var absent :
        List.of(requestId(unaudited), MARKER, "SELECT", alice.secret(), admin.secret())) {
      assertFalse(auditLog().contains(absent), absent);
    }
  }

  /** The request line and the headers are decoded too, so this needs a real socket. */
  @Test
  void mutatedRequestHeadsNeverCauseAServerError() throws Exception {
    var random = new Random(Seeds.get());
    var fragments = List.of("", "%", "%2", "%ff", "&", "=", ";", ",", "/", "[", "?", "#", "+", "ÿ");
    var stranger = alice.as(alice.accessKeyId(), "wrong");
    for (int left = Tier.choose(30, 1_000); left > 0; left--) {
      var request = stranger.get("/metrics", "dynamodb");
      var signed = (random.nextBoolean() ? request.presigned() : request).sign();
      var head = new StringBuilder("GET /metrics?" + signed.encodedQueryParameters().orElse("a"));
      head.append(" HTTP/1.1\r\n");
      signed.forEachHeader((name, values) -> head.append(name + ": " + values.getFirst() + "\r\n"));
      for (int mutations = random.nextInt(1, 4); mutations > 0; mutations--) {
        int at = random.nextInt("GET /metrics?".length(), head.length() - 2);
        head.replace(at, at + 1, fragments.get(random.nextInt(fragments.size())));
      }
      var factory = admin.client().sslContext().getSocketFactory();
      try (var socket = factory.createSocket("127.0.0.1", server.endpoint().getPort())) {
        socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
        socket.getOutputStream().write((head + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        var status = new String(socket.getInputStream().readNBytes(10), StandardCharsets.US_ASCII);
        assertEquals("HTTP/1.1 4", status, head::toString);
      }
    }
  }
}
