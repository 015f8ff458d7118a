package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.api.kinesis.Kinesalite;
import dev.stator.api.packaging.Guide;
import dev.stator.api.packaging.Guide.Example;
import dev.stator.api.region.LocalRegions;
import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
  private static final Pattern SERVER_FLAGS = Pattern.compile("(?m)^stator local (.*)");
  private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?%?");
  private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(2);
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

  /** Each start of the application is followed by the examples that run beside it. */
  @Test
  void hotPartitionTutorialEndsWithoutThrottling() throws IOException {
    requireBoto3();
    var page = DOCS.resolve("start/hot-partition.md");
    var flags = SERVER_FLAGS.matcher(Files.readString(page)).results().findFirst().orElseThrow();
    var launcher = TestProcess.stator(("local --port 0 " + flags.group(1)).split(" ", -1));
    var remaining = new ArrayList<>(Guide.examples(page));
    try (var server = LocalStator.start(launcher)) {
      while (!remaining.isEmpty()) {
        var load = remaining.removeFirst();
        try (var application = TestProcess.start(inCheckout(load, server.endpoint()))) {
          Await.until(load.output(), () -> matchesApartFromNumbers(load, application.output()));
          while (!remaining.isEmpty() && !remaining.getFirst().code().contains("votes.py")) {
            repeatUntilMatch(remaining.removeFirst(), server.endpoint());
          }
          System.out.println(application.output());
        }
      }
    }
  }

  private static void repeatUntilMatch(Example example, URI endpoint) {
    Await.until(
        example.output(),
        Await.TIMEOUT,
        REPEAT_INTERVAL,
        () -> {
          var result = TestProcess.run(inCheckout(example, endpoint));
          System.out.println(result.output());
          assertEquals(0, result.exitCode(), result.output());
          return matchesApartFromNumbers(example, result.output());
        });
  }

  /** Measurements vary, so any number matches any other. Only a rate of 0 must be exact. */
  private static boolean matchesApartFromNumbers(Example example, String printed) {
    return new Example(example.language(), example.code(), maskNumbers(example.output()))
        .matches(maskNumbers(printed));
  }

  private static String maskNumbers(String text) {
    return NUMBER.matcher(text).replaceAll(number -> number.group().equals("0") ? "0" : "N");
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

  private static ProcessBuilder inCheckout(Example example, URI endpoint) {
    return command(example.language(), example.code(), endpoint).directory(Checkout.ROOT.toFile());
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
