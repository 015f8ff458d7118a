package dev.stator.archive.store;

import static dev.stator.archive.store.ObjectStoreContract.assertCode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.SecurityFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks requests and failures that a healthy S3 server does not show, with a scripted one. */
class S3RequestsTest {
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);

  @TempDir Path temporary;
  private final List<Headers> requests = new CopyOnWriteArrayList<>();
  private volatile String requestBody;
  private HttpServer server;
  private ObjectStores stores;

  private void serve(HttpHandler handler) throws IOException {
    serve(HttpServer.create(ADDRESS, 0), handler);
    connect("http", "");
  }

  private void serve(HttpServer bound, HttpHandler handler) {
    server = bound;
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestHeaders());
            requestBody = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            handler.handle(exchange);
          }
        });
    server.start();
  }

  private void connect(String scheme, String caFile) throws IOException {
    var credentials =
        Files.writeString(
            temporary.resolve("credentials"),
            "[default]\naws_access_key_id=test\naws_secret_access_key=test\n[other]\naws_access_key_id=other\n");
    connect(scheme, caFile, credentials.toString());
  }

  private void connect(String scheme, String caFile, String credentials) {
    stores =
        new ObjectStores(
            new ObjectStoreConfig(
                "s3://backups",
                scheme + "://127.0.0.1:" + server.getAddress().getPort(),
                "eu-west-1",
                credentials,
                caFile,
                true,
                List.of("*")));
  }

  @AfterEach
  void stop() {
    stores.close();
    server.stop(0);
    System.clearProperty("aws.roleArn");
    System.clearProperty("aws.webIdentityTokenFile");
  }

  @Test
  void exportSendsItsOptions() throws IOException {
    serve(exchange -> {
      exchange.getResponseHeaders().add("ETag", "\"tag\"");
      exchange.sendResponseHeaders(200, -1);
    });
    var stored =
        stores.bucket("exports", "111122223333").put("a", new byte[9], new PutOptions("KMS", "k"));
    var headers = requests.getFirst();
    assertEquals("tag", stored.etag());
    assertEquals(stored.md5(), headers.getFirst("Content-MD5"));
    assertEquals("aws:kms", headers.getFirst("x-amz-server-side-encryption"));
    assertEquals("k", headers.getFirst("x-amz-server-side-encryption-aws-kms-key-id"));
    assertEquals("111122223333", headers.getFirst("x-amz-expected-bucket-owner"));
    assertTrue(headers.getFirst("Authorization").matches(".*=test/\\d+/eu-west-1/s3/.*"));
  }

  @ParameterizedTest
  @CsvSource({
    "301, us-west-2, true",
    "400, us-west-2, true",
    "403, eu-west-1, false",
    "301, 'a b', false"
  })
  void aBucketInAnotherRegionIsExplained(int status, String region, boolean explained)
      throws IOException {
    serve(exchange -> {
      exchange.getResponseHeaders().add("x-amz-bucket-region", region);
      reply(exchange, status, error("PermanentRedirect"));
    });
    String message =
        assertThrows(ObjectStoreException.class, () -> stores.archive().delete("a")).getMessage();
    assertEquals(explained, message.contains("--object-store-region " + region), message);
  }

  /** Returns the file of the server's CA. */
  private String serveTls(HttpHandler handler) throws IOException {
    var security = SecurityDirectory.create(temporary.resolve("security"));
    var tls = Security.open(security.path(), ProcessRole.ROUTER, InstantSource.system()).tls();
    var https = HttpsServer.create(ADDRESS, 0);
    https.setHttpsConfigurator(new HttpsConfigurator(tls.context()));
    serve(https, handler);
    return security.of(ProcessRole.ROUTER).resolve(SecurityFiles.CA_CERTIFICATE).toString();
  }

  @Test
  void privateAuthorityIsTrustedOnlyWithItsFile() throws IOException {
    String caFile = serveTls(exchange -> exchange.sendResponseHeaders(204, -1));
    connect("https", "");
    assertThrows(IOException.class, () -> stores.archive().delete("a"));
    stores.close();
    assertEquals(List.of(), requests);
    connect("https", caFile);
    stores.archive().delete("a");
    assertEquals(1, requests.size());
  }

  @Test
  void downloadResumesAfterABrokenConnection() throws IOException {
    serve(exchange -> {
      String range = exchange.getRequestHeaders().getFirst("Range");
      int from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
      exchange.getResponseHeaders().add("ETag", "\"tag\"");
      exchange.getResponseHeaders().add("Content-Range", "bytes " + from + "-9/10");
      exchange.sendResponseHeaders(range == null ? 200 : 206, 10 - from);
      exchange.getResponseBody().write("0123456789".getBytes(UTF_8), from, Math.min(4, 10 - from));
      exchange.getResponseBody().flush();
    });
    assertEquals("0123456789", new String(stores.archive().read("a", 10), UTF_8));
    assertEquals("\"tag\"", requests.getLast().getFirst("If-Match"));
  }

  @Test
  void serverErrorsAreTransientAndRefusalsArePermanent() throws IOException {
    var status = new AtomicInteger(500);
    serve(exchange -> exchange.sendResponseHeaders(status.get(), -1));
    var failure = assertThrows(IOException.class, () -> stores.archive().get("a"));
    assertFalse(failure instanceof ObjectStoreException, failure.toString());
    status.set(403);
    assertCode(ObjectStoreException.ACCESS_DENIED, () -> stores.archive().get("a"));
    // A proxy's 404 must not look like a missing object.
    status.set(404);
    assertCode(ObjectStoreException.INVALID_REQUEST, () -> stores.archive().get("a"));
  }

  @ParameterizedTest
  @CsvSource({
    "InternalError, transient",
    "SlowDown, transient",
    "ServiceUnavailable, transient",
    "no result, transient",
    "AccessDenied, S3AccessDenied",
    "InvalidPart, S3InvalidRequest"
  })
  void anErrorAfterTheStatus200IsJudgedByItsCode(String code, String expected) throws IOException {
    serve(exchange -> {
      if (!exchange.getRequestMethod().equals("POST")) {
        exchange.sendResponseHeaders(200, -1);
      } else if (exchange.getRequestURI().getQuery().startsWith("uploads")) {
        reply(exchange, 200, "<Result><UploadId>u</UploadId></Result>");
      } else {
        reply(exchange, 200, code.equals("no result") ? "" : "  " + error(code));
      }
    });
    assertEquals(
        expected, failure(() -> stores.archive().put("a", new byte[S3Upload.PART_BYTES + 1])));
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 403, 409})
  void aFailureQuotesOnlyKnownPartsOfTheResponse(int status) throws IOException {
    serve(exchange -> {
      exchange.getResponseHeaders().add("x-amz-request-id", "R1");
      String message = "hunter2 is not authorized to perform: kms:Decrypt on hunter2";
      reply(exchange, status, error("Denied").replace("scripted", message));
    });
    var failure = assertThrows(IOException.class, () -> stores.archive().get("a"));
    String expected = status + " Denied, not authorized to perform: kms:Decrypt, request ID R1";
    assertTrue(failure.getMessage().contains(expected), failure.getMessage());
    assertFalse(failure.getMessage().contains("hunter2"), failure.getMessage());
    assertNull(failure.getCause());
  }

  @ParameterizedTest
  @CsvSource({"200, a b c, ''", "200, a c, b", "200, '', a b c", "501, '', a b c"})
  void objectsThatABatchDoesNotReportAsDeletedAreDeletedSingly(
      int status, String reported, String expected) throws IOException {
    var single = new ConcurrentSkipListSet<String>();
    serve(exchange -> {
      if (exchange.getRequestMethod().equals("DELETE")) {
        single.add(exchange.getRequestURI().getPath().replace("/backups/", ""));
        reply(exchange, 204, "");
      } else {
        String keys = reported.replaceAll("\\w", "<Deleted><Key>$0</Key></Deleted>");
        reply(
            exchange,
            status,
            status == 200 ? "<DeleteResult>" + keys + "</DeleteResult>" : error("NotImplemented"));
      }
    });
    stores.archive().deleteBatch(List.of("a", "b", "c"));
    assertEquals(expected, String.join(" ", single));
    assertEquals(1 + single.size(), requests.size());
    assertTrue(requests.getFirst().containsKey("Content-MD5"));
  }

  @Test
  void aRefusedBatchFails() throws IOException {
    serve(exchange -> reply(exchange, 403, error("AccessDenied")));
    assertEquals("S3AccessDenied", failure(() -> stores.archive().deleteBatch(List.of("a", "b"))));
  }

  @Test
  void listingOmitsARepeatedStartKey() throws IOException {
    serve(
        exchange -> reply(exchange, 200, requests.size() == 1 ? page("a", "more") : page("b", "")));
    assertEquals(List.of("b"), ObjectStoreContract.names(stores.archive().list("", "a", 1)));
  }

  @Test
  void uploadsHaveTheChecksumThatObjectLockRequires() throws IOException {
    var checksums = new CopyOnWriteArrayList<Boolean>();
    serve(exchange -> {
      if (exchange.getRequestMethod().equals("PUT")) {
        checksums.add(exchange.getRequestHeaders().containsKey("Content-MD5"));
        reply(exchange, 200, "");
      } else {
        reply(exchange, 200, "<Result><UploadId>1</UploadId><Key>a</Key></Result>");
      }
    });
    stores.archive().put("a", new byte[1]);
    stores.archive().put("a", new byte[S3Upload.PART_BYTES + 1]);
    assertEquals(List.of(true, true, true), checksums);
  }

  @Test
  void listingContinuesAfterEmptyAndShortPages() throws IOException {
    var pages =
        new ConcurrentLinkedQueue<>(
            List.of(page("", "1"), page("a", "2"), page("", "3"), page("b", ""), page("c", null)));
    serve(exchange -> reply(exchange, 200, pages.remove()));
    assertEquals(List.of("a", "b"), ObjectStoreContract.names(stores.archive().list("")));
    assertEquals("transient", failure(() -> stores.archive().list("")));
    assertEquals(5, requests.size(), "A truncated page without a token is not requested again");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void putIfAbsentKeepsTheFirstObjectEvenIfTheConditionIsIgnored(boolean enforced)
      throws IOException {
    var objects = new ConcurrentHashMap<String, String>();
    var calls = new CopyOnWriteArrayList<String>();
    serve(exchange -> {
      String name = exchange.getRequestURI().getPath().replaceFirst("/backups/?", "");
      calls.add(name.isEmpty() ? "list" : name);
      if (name.isEmpty()) {
        reply(exchange, 200, page(objects.containsKey("a") ? "a" : "", ""));
      } else if (enforced && objects.containsKey(name)) {
        reply(exchange, 412, error("PreconditionFailed"));
      } else {
        objects.put(name, requestBody);
        reply(exchange, 200, "");
      }
    });
    assertTrue(stores.archive().putIfAbsent("a", "first".getBytes(UTF_8)));
    assertFalse(stores.archive().putIfAbsent("a", "second".getBytes(UTF_8)));
    assertEquals("first", objects.get("a"));
    String probe = ConditionProbe.NAME;
    assertEquals(
        enforced ? List.of(probe, probe, "a", "a") : List.of(probe, probe, "list", "a", "list"),
        calls);
  }

  @Test
  void webIdentityUsesTheEndpointAndAuthorityOfTheStore() throws IOException {
    String caFile =
        serveTls(exchange ->
            reply(
                exchange,
                200,
                requestBody.contains("WebIdentityToken=token")
                    ? """
                    <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                    <AccessKeyId>assumed</AccessKeyId><SecretAccessKey>test</SecretAccessKey>
                    <SessionToken>test</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
                    </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                    """
                    : ""));
    connectWithWebIdentity("https", caFile);
    stores.archive().delete("a");
    stores.archive().delete("b");
    assertEquals(3, requests.size());
    assertTrue(requests.getLast().getFirst("Authorization").contains("=assumed/"));
  }

  @ParameterizedTest
  @CsvSource({
    "403, AccessDenied, S3AccessDenied",
    "400, InvalidIdentityToken, S3AccessDenied",
    "400, ExpiredTokenException, transient",
    "400, IDPCommunicationError, transient"
  })
  void aRefusalByStsIsPermanent(int status, String code, String expected) throws IOException {
    serve(
        HttpServer.create(ADDRESS, 0),
        exchange -> reply(exchange, status, "<ErrorResponse>" + error(code) + "</ErrorResponse>"));
    connectWithWebIdentity("http", "");
    assertEquals(expected, failure(() -> stores.archive().delete("a")));
  }

  private void connectWithWebIdentity(String scheme, String caFile) throws IOException {
    assumeTrue(
        System.getenv("AWS_ENDPOINT_URL") == null && System.getenv("AWS_ENDPOINT_URL_STS") == null,
        "The environment names another STS endpoint");
    var token = Files.writeString(temporary.resolve("token"), "token\n");
    System.setProperty("aws.roleArn", "arn:aws:iam::000000000000:role/test");
    System.setProperty("aws.webIdentityTokenFile", token.toString());
    connect(scheme, caFile, "web-identity");
  }

  /** Returns the code of a permanent failure, or "transient". */
  private static String failure(Executable action) {
    var failure = assertThrows(IOException.class, action);
    assertFalse(failure.getMessage().contains("scripted"), failure.getMessage());
    return failure instanceof ObjectStoreException permanent ? permanent.code() : "transient";
  }

  /**
   * @param key empty for a page without objects
   * @param token empty for the last page; null for a truncated page that lacks its token
   */
  private static String page(String key, String token) {
    return "<ListBucketResult><IsTruncated>%b</IsTruncated>%s%s</ListBucketResult>"
        .formatted(
            !"".equals(token),
            token == null ? "" : "<NextContinuationToken>" + token + "</NextContinuationToken>",
            key.isEmpty()
                ? ""
                : "<Contents><Key>%s</Key><Size>1</Size><LastModified>2020-01-01T00:00:00Z</LastModified></Contents>"
                    .formatted(key));
  }

  private static String error(String code) {
    return "<Error><Code>" + code + "</Code><Message>scripted</Message></Error>";
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
    if (!body.isEmpty()) {
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }
}
