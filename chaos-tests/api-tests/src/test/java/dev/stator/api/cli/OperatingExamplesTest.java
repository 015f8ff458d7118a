package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.api.packaging.Guide;
import dev.stator.testing.Checkout;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the first example of the pages in docs/operate that need only a healthy, secure server. */
@Soak
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class OperatingExamplesTest {
  private static final Path DOCS = Checkout.ROOT.resolve("docs/operate");

  /** Older versions of the AWS CLI ignore the variable. */
  private static final String SHELL_SETUP =
      "aws() { command aws --endpoint-url \"$AWS_ENDPOINT_URL\" \"$@\"; }\n";

  private static final String CREATE_TABLE =
      "printf 'Artist\\nNico\\nCan\\n' >songs.csv; stator import Songs songs.csv --create Artist";

  /** Later pages use the users and backups of earlier ones. */
  private static final List<String> PAGES =
      List.of(
          "security/authentication.md",
          "security/encryption.md",
          "security/identities.md",
          "security/policies.md",
          "backup/backups.md",
          "backup/verification.md",
          "backup/restore.md",
          "backup/pitr.md",
          "backup/files.md",
          "backup/export.md",
          "backup/object-store.md",
          "backup/cluster.md",
          "console/advisor.md",
          "operations.md",
          "partitions.md",
          "routing.md",
          "recovery/damage.md",
          "recovery/metadata.md",
          "support-bundle.md");

  @TempDir Path directory;

  @Test
  void firstExamplesPrintWhatThePagesShow() throws IOException {
    Prerequisites.program("aws");
    var differences = new ArrayList<String>();
    try (var server = LocalStator.secure()) {
      var created = run(CREATE_TABLE, server);
      assertEquals(0, created.exitCode(), created.output());
      for (String page : PAGES) {
        var example = Guide.examples(DOCS.resolve(page)).getFirst();
        var result = run(example.code(), server);
        String report = page + " exits with " + result.exitCode() + ":\n" + result.output();
        System.out.println(report);
        if (result.exitCode() != 0 || !example.matches(result.output())) {
          differences.add(report);
        }
      }
    }
    assertEquals(List.of(), differences);
  }

  private TestProcess.Result run(String code, LocalStator server) {
    String script = code.replaceAll("--control-plane \\S+", "--endpoint " + server.endpoint());
    var command = TestProcess.command(List.of("bash", "-ec", SHELL_SETUP + script));
    command.environment().put("PATH", Checkout.LAUNCHER.getParent() + ":" + System.getenv("PATH"));
    return TestProcess.run(server.asAdministrator(command).directory(directory.toFile()));
  }
}
