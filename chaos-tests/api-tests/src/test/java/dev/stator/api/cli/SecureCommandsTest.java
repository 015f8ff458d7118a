package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.stator.api.harness.RawClient;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The client commands against a secure server, with the standard AWS variables. */
@Soak
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecureCommandsTest {
  private static final String TOKEN = "s3cret-t0ken";

  private final LocalStator stator = LocalStator.secure();

  @AfterAll
  void stop() {
    stator.close();
  }

  private ProcessBuilder command(String... arguments) {
    var builder = stator.asAdministrator(TestProcess.stator(arguments));
    // Without the registry, the commands depend on the variables, as on another machine.
    builder
        .environment()
        .put("STATOR_RUN_DIR", stator.securityDirectory().resolve("none").toString());
    return builder;
  }

  private static String expect(int exitCode, ProcessBuilder command, String text) {
    var result = TestProcess.run(command);
    assertEquals(exitCode, result.exitCode(), result.output());
    assertTrue(result.output().contains(text), result.output());
    return result.output();
  }

  private static ProcessBuilder without(ProcessBuilder builder, String... variables) {
    builder.environment().keySet().removeAll(List.of(variables));
    return builder;
  }

  @Test
  void dataCommandsUseTheCredentialChainAndTheCaBundle() {
    String url = stator.endpoint().toString();
    expect(
        0,
        without(
            command("load", "--endpoint", url, "--items", "50", "--verify"), "STATOR_SECURITY_DIR"),
        "loaded 50");
    expect(
        0,
        without(
            command(
                "bench",
                "put",
                "--endpoint",
                url,
                "--check",
                "--size",
                "300000",
                "--conns",
                "2",
                "--warmup",
                "0",
                "--seconds",
                "1"),
            "STATOR_SECURITY_DIR"),
        "lost");
    var wrong = command("sql", "-e", "SELECT * FROM Shop");
    wrong.environment().put("AWS_SECRET_ACCESS_KEY", "wrong");
    expect(1, wrong, "InvalidSignatureException");
  }

  @Test
  void filesAreImportedAndExported(@TempDir Path folder) throws IOException {
    var file = Files.writeString(folder.resolve("in.csv"), "id,name\n1,Ann\n");

    expect(0, command("import", "Files", file.toString(), "--create", "id:N"), "Imported 1 row");
    expect(0, command("export", "Files", "--format", "csv"), "1,Ann");
  }

  @Test
  void missingTrustOrCertificateIsExplained() {
    expect(
        1,
        without(command("sql", "-e", "SELECT * FROM Shop"), "STATOR_SECURITY_DIR", "AWS_CA_BUNDLE"),
        "Set AWS_CA_BUNDLE");
    expect(
        2,
        without(command("cluster", "status"), "STATOR_SECURITY_DIR"),
        "needs the admin certificate");
  }

  @Test
  void aTriggerSendsItsHeaderAndNeverShowsIt(@TempDir Path folder) throws IOException {
    var received = ConcurrentHashMap.<String>newKeySet();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          received.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
          exchange.sendResponseHeaders(500, -1);
          exchange.close();
        });
    server.start();
    try {
      var client =
          new RawClient(
              stator.endpoint(),
              "us-east-1",
              ClientSecurity.administrator(stator.securityDirectory()));
      var created =
          client.call(
              "CreateTable",
              """
              {"TableName":"Songs","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
               "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"}],
               "StreamSpecification":{"StreamEnabled":true,"StreamViewType":"KEYS_ONLY"}}\
              """);
      assertEquals(200, created.status());
      Await.until(
          "the item is written",
          () ->
              client
                      .call("PutItem", "{\"TableName\":\"Songs\",\"Item\":{\"k\":{\"S\":\"a\"}}}")
                      .status()
                  == 200);
      String address = "127.0.0.1:" + server.getAddress().getPort();
      var file = Files.writeString(folder.resolve("header"), "Bearer " + TOKEN + "\r\n");
      var dead = folder.resolve("dead");
      var shown = new StringBuilder();
      for (var target :
          List.of(
              List.of("--http=http://" + address, "--authorization-file=" + file),
              List.of("--http=http://user:" + TOKEN + "@" + address))) {
        var add =
            command(
                "trigger",
                "add",
                "Songs",
                "--start=TRIM_HORIZON",
                "--retries=0",
                "--no-wait",
                "--dead-letter=" + dead);
        add.command().addAll(target);
        shown.append(expect(0, add, address));
      }
      Await.until(
          "both batches are discarded", () -> contents(dead).split("givenUpAt", -1).length == 3);
      String basic =
          Base64.getEncoder().encodeToString(("user:" + TOKEN).getBytes(StandardCharsets.UTF_8));
      assertEquals(Set.of("Bearer " + TOKEN, "Basic " + basic), received);
      shown.append(
          expect(0, command("trigger", "list", "--json"), "\"sendsAuthorization\" : true"));
      shown.append(stator.process().output()).append(contents(dead));
      shown.append(contents(stator.securityDirectory().getParent().resolve("control-plane")));
      assertFalse(shown.indexOf(TOKEN) >= 0 || shown.indexOf(basic) >= 0);
    } finally {
      server.stop(0);
    }
  }

  /** Returns the text of all complete files below a directory. */
  private static String contents(Path directory) {
    var text = new StringBuilder();
    try (var files = Files.exists(directory) ? Files.walk(directory) : Stream.<Path>empty()) {
      for (var file :
          files
              .filter(each -> Files.isRegularFile(each) && !each.toString().endsWith(".new"))
              .toList()) {
        text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }
}
