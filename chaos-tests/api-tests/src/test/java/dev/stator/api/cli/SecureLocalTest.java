package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.Notes;
import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Secures an open {@code stator local} that has data, and uses it with the unmodified AWS CLI. */
@Soak
class SecureLocalTest {
  private static final String LOCAL = "exec stator local --port 0 --data \"it's data\"";
  private static final String GET =
      "get-item --table-name Notes --consistent-read --key '{\"id\":{\"S\":\"a\"}}'";

  @TempDir Path home;

  @Test
  void anOpenDirectoryIsSecuredWithoutLossAndStaysSecure() throws IOException {
    Prerequisites.program("aws");
    var shell = new UserShell(home);
    try (var open = LocalStator.start(shell.command(LOCAL))) {
      Notes.write(
          List.of(HostPort.parse(open.endpoint().toString())), ClientSecurity.of(null), "a");
    }

    var classLog = home.resolve("classes");
    var securing = shell.command(LOCAL + " --secure --insecure");
    String logging = " -Xlog:class+load:file=" + classLog + "::filecount=0";
    securing.environment().merge("STATOR_JAVA_OPTS", logging, String::concat);
    try (var secure = LocalStator.start(securing)) {
      String aws = "\naws --endpoint-url " + secure.endpoint() + " dynamodb ";
      shell.expect(setup(secure) + aws + GET, "note a");
      var wrongSecret = secure.asAdministrator(shell.command(aws + GET));
      wrongSecret.environment().put("AWS_SECRET_ACCESS_KEY", "wrong");
      var rejected = TestProcess.run(wrongSecret);
      assertTrue(rejected.output().contains("InvalidSignatureException"), rejected.output());
      shell.expect("stator cluster status", "Notes"); // Finds the server and its keys by itself.
      assertFalse(secure.process().output().contains(secure.secretAccessKey()));
      assertNoCostOfVectorIndexes(secure, Files.readString(classLog));
    }

    try (var restarted = LocalStator.start(shell.command(LOCAL))) {
      assertEquals("https", restarted.endpoint().getScheme());
      var routers = List.of(HostPort.parse(restarted.endpoint().toString()));
      var before = ClientSecurity.administrator(restarted.securityDirectory());
      Notes.assertStored(routers, before, "a");

      shell.expect("stator init --reset-admin --security-dir \"it's data/security\"");
      Await.until("the old key is rejected", () -> !Notes.get(routers, before, "a").ok());
      Notes.assertStored(routers, ClientSecurity.administrator(restarted.securityDirectory()), "a");
    }
  }

  /** A server whose tables have no vector index loads no library and starts no thread for them. */
  private static void assertNoCostOfVectorIndexes(LocalStator server, String classLog)
      throws IOException {
    assertTrue(classLog.contains(".VectorFeature "));
    var library = Pattern.compile(" (org\\.apache\\.lucene|jdk\\.incubator\\.vector)\\.");
    assertEquals(List.of(), classLog.lines().filter(library.asPredicate()).limit(5).toList());

    var names = "cat /proc/" + server.process().pid() + "/task/*/comm";
    String threads = TestProcess.run(TestProcess.command(List.of("sh", "-c", names))).output();
    assertTrue(threads.contains("key-monitor") && !threads.contains("vector-"), threads);
  }

  @Test
  void inMemoryKeysAreDeletedWithTheData() {
    Path keys;
    try (var server = LocalStator.secure()) {
      keys = server.securityDirectory();
      var routers = List.of(HostPort.parse(server.endpoint().toString()));
      Notes.write(routers, ClientSecurity.administrator(keys), "a");
    }
    assertFalse(Files.exists(keys));
  }

  /** Returns the line of the banner that sets up a shell. */
  private static String setup(LocalStator server) {
    return server.process().awaitOutput("(?m)^  (\\. .*)\n").group(1);
  }
}
