package dev.stator.api.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawClient;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.runtime.pki.IssueOptions;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running cluster whose certificates near and pass their expiry. Its roles use TLS. */
@Slow
class CertificateExpiryTest {
  @TempDir Path directory;
  private SkippingClock clock;
  private LocalStator server;

  @Test
  void healthWarnsInTimeAndALateRenewalNeedsNoRestart() throws IOException {
    clock = new SkippingClock(directory);
    var keys = directory.resolve("keys");
    SecurityDirectory.create(keys, new IssueOptions(List.of(), Duration.ofDays(20), null), null);
    var command = TestProcess.stator("local", "--port=0", "--in-memory", "--security-dir=" + keys);
    try (var started = LocalStator.start(clock.preload(command))) {
      server = started;
      var client =
          new RawClient(server.endpoint(), "us-east-1", ClientSecurity.administrator(keys));
      client
          .call("CreateTable", ("{`TableName`:`Items`," + ScriptedDay.KEY + "}").replace('`', '"'))
          .ok();

      clock.skip(Duration.ofDays(7));
      awaitOutput("WARN +certificates.*expires", "cluster", "status");

      clock.skip(Duration.ofDays(12));
      awaitOutput("FAIL +certificates.*expires", "doctor");
      awaitWrite("before");

      clock.skip(Duration.ofDays(2));
      server.process().awaitOutput("Closed \\d+ connections with .*certificate has expired");
      var refused = run("sql", "-e", "SELECT k FROM Items");
      assertNotEquals(0, refused.exitCode(), refused.output());
      assertTrue(refused.output().contains("expired"), refused.output());
      var diagnosis = run("doctor");
      assertNotEquals(0, diagnosis.exitCode(), diagnosis.output());
      assertTrue(diagnosis.output().contains("expired"), diagnosis.output());

      var renewed = run("init", "--renew", "--security-dir=" + keys);
      assertEquals(0, renewed.exitCode(), renewed.output());
      awaitWrite("after");
      awaitOutput(
          "(?s)(?=.*before)(?=.*after)", "sql", "--consistent", "-e", "SELECT k FROM Items");
      Await.until(
          "the cluster is healthy",
          () -> {
            var status = run("cluster", "status");
            return status.exitCode() == 0 && !status.output().contains("certificate");
          });
    }
  }

  /** An attempt that timed out may have been applied. */
  private void awaitWrite(String key) {
    awaitOutput(
        "^exit 0|Duplicate", "sql", "-e", "INSERT INTO Items VALUE {'k': '%s'}".formatted(key));
  }

  private void awaitOutput(String regex, String... arguments) {
    var pattern = Pattern.compile(regex);
    Await.until(
        List.of(arguments) + " prints " + regex,
        () -> {
          var result = run(arguments);
          return pattern.matcher("exit " + result.exitCode() + "\n" + result.output()).find();
        });
  }

  /** Runs a command with the servers' time, which certificates and signatures need. */
  private TestProcess.Result run(String... arguments) {
    var result =
        TestProcess.run(clock.preload(server.asAdministrator(TestProcess.stator(arguments))));
    System.out.println(List.of(arguments) + "\n" + result.output());
    return result;
  }
}
