package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.api.packaging.Guide;
import dev.stator.client.HostPort;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.testing.Checkout;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestAdmin;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the first example of the pages in docs/operate that need only a healthy, secure server. */
@Soak
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class OperatingExamplesTest {
  private static final Path DOCS = Checkout.ROOT.resolve("docs/operate");

  /** Older versions of the AWS CLI ignore the variable, and would send the request to AWS. */
  private static final String SHELL_SETUP =
      """
      aws() {
        [[ " $* " == *" --endpoint-url $AWS_ENDPOINT_URL "* ]] || { echo "Add --endpoint-url" >&2; exit 1; }
        command aws "$@"
      }
      """;

  /** A command prints the progress of a data job only if the job is slow. */
  private static final String PROGRESS = "(?m)^Job \\d+-\\p{XDigit}+: .*\n";

  /** The partition that partitions.md splits. */
  private static final String EXAMPLE_PARTITION = "(?<=split |partition )3\\b";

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
        if (page.equals("partitions.md")) {
          example = withPartition(example, partitionOfSongs(server));
        }
        var result = run(example.code(), server);
        String report = page + " exits with " + result.exitCode() + ":\n" + result.output();
        System.out.println(report);
        if (result.exitCode() != 0 || !example.matches(result.output().replaceAll(PROGRESS, ""))) {
          differences.add(report);
        }
      }
    }
    assertEquals(List.of(), differences);
  }

  /** Table IDs are random, so any other partition can be empty and impossible to split. */
  private static String partitionOfSongs(LocalStator server) throws IOException {
    var member = new Properties();
    Path file = server.securityDirectory().resolveSibling("control-plane/member");
    try (var in = Files.newInputStream(file)) {
      member.load(in);
    }
    String controlPlane = "127.0.0.1:" + member.getProperty("service-port");
    var keys = new SecurityDirectory(server.securityDirectory());
    try (var admin = TestAdmin.connect(List.of(controlPlane), keys.open(ProcessRole.ADMIN))) {
      var router = HostPort.parse(server.endpoint().toString());
      var client = TestClient.ofLocal(router, admin, controlPlane, keys);
      return Long.toString(client.partitionOf(client.segmentStart("Songs", 0, 1)).partitionId());
    }
  }

  private static Guide.Example withPartition(Guide.Example example, String partition) {
    return new Guide.Example(
        example.language(),
        example.code().replaceAll(EXAMPLE_PARTITION, partition),
        example.output().replaceAll(EXAMPLE_PARTITION, partition));
  }

  private TestProcess.Result run(String code, LocalStator server) {
    String script = code.replaceAll("--control-plane \\S+", "--endpoint " + server.endpoint());
    var command = TestProcess.command(List.of("bash", "-ec", SHELL_SETUP + script));
    command.environment().put("PATH", Checkout.LAUNCHER.getParent() + ":" + System.getenv("PATH"));
    return TestProcess.run(server.asAdministrator(command).directory(directory.toFile()));
  }
}
