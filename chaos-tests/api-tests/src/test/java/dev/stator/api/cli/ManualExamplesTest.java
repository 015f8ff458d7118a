package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.api.kinesis.Kinesalite;
import dev.stator.api.packaging.Guide;
import dev.stator.api.packaging.Guide.Example;
import dev.stator.api.region.LocalRegions;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples in docs/start and docs/develop, and compares their output with the page. */
@Soak
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ManualExamplesTest {
  private static final Path DOCS = Checkout.ROOT.resolve("docs");
  private static final Pattern SHELL_SETUP =
      Pattern.compile("(?s)## Set up the shell.*?```bash\n(.*?)```");
  private static final String EAST = "us-east-1";
  private static final String WEST = "eu-west-1";

  /** Later pages use the tables of earlier ones. */
  private static final List<String> PAGES =
      List.of(
          "start/getting-started.md",
          "start/bench.md",
          "develop/tables.md",
          "develop/indexes.md",
          "develop/ttl.md",
          "develop/transactions.md",
          "develop/partiql.md",
          "develop/sql-shell.md",
          "develop/streams.md",
          "develop/triggers.md",
          "develop/kinesis.md",
          "develop/capacity.md",
          "develop/auto-scaling.md",
          "develop/cache.md",
          "develop/api-faults.md",
          "develop/global-tables/regions.md",
          "develop/global-tables/README.md",
          "develop/global-tables/verify.md");

  @TempDir Path directory;

  @Test
  void examplesPrintWhatThePagesShow() throws IOException {
    Prerequisites.program("aws");
    requireBoto3();
    var differences = new ArrayList<String>();
    try (var kinesis = new Kinesalite();
        var regions = start(kinesis)) {
      kinesis.createStream("songs");
      for (String page : PAGES) {
        for (var example : Guide.examples(DOCS.resolve(page))) {
          var result = run(example, regions);
          String report = page + " exits with " + result.exitCode() + ":\n" + result.output();
          System.out.println(report);
          if (result.exitCode() != 0 || !example.matches(result.output())) {
            differences.add(report);
          }
        }
      }
    }
    assertEquals(List.of(), differences);
  }

  private static void requireBoto3() {
    var python = Prerequisites.program("python3").toString();
    var probe = TestProcess.run(TestProcess.command(List.of(python, "-c", "import boto3")));
    Prerequisites.require(probe.exitCode() == 0, "boto3 is not installed");
  }

  private LocalRegions start(Kinesalite kinesis) throws IOException {
    var flags = new ArrayList<>(kinesis.flags(directory));
    flags.addAll(List.of("--single-node", "--lab"));
    return LocalRegions.inMemory(List.of(EAST, WEST), flags.toArray(String[]::new));
  }

  private TestProcess.Result run(Example example, LocalRegions regions) throws IOException {
    boolean shell = example.language().equals("bash");
    String code =
        (shell ? shellSetup() + example.code() : example.code())
            .replace("127.0.0.1:8001", regions.endpoint(WEST).getAuthority());
    var command = command(example.language(), code, regions.endpoint(EAST));
    return TestProcess.run(command.directory(directory.toFile()));
  }

  private static ProcessBuilder command(String language, String code, URI endpoint) {
    String interpreter = language.equals("bash") ? "bash" : "python3";
    String script = code.replace("127.0.0.1:8000", endpoint.getAuthority());
    var command = TestProcess.command(List.of(interpreter, "-c", script));
    command.environment().put("AWS_ENDPOINT_URL", endpoint.toString());
    command.environment().put("PATH", Checkout.LAUNCHER.getParent() + ":" + System.getenv("PATH"));
    return command;
  }

  private static String shellSetup() throws IOException {
    String page = Files.readString(DOCS.resolve("develop/tables.md"));
    return SHELL_SETUP.matcher(page).results().findFirst().orElseThrow().group(1);
  }
}
