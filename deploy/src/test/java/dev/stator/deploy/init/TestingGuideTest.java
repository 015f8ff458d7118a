package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.fault.StrictMode;
import dev.stator.testing.Checkout;
import dev.stator.testing.NodeProject;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * Runs the fixtures of docs/develop/testing.md in strict mode. {@code ImageTest} runs its Compose
 * file.
 */
@Slow
class TestingGuideTest {
  static final Path EXAMPLES = Checkout.ROOT.resolve("deploy/examples/testing");

  @AutoClose private static LabServer server;

  @RegisterExtension final StatorNamespace stator = new StatorNamespace(server.url());

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    server =
        LabServer.start(data, EXAMPLES.resolve("tables"), /* namespaces= */ true, StrictMode.NAME);
  }

  @ParameterizedTest
  @CsvSource({
    "compose.yaml, services",
    "conftest.py, import json",
    "test_orders.py, def test_retries",
    "stator.js, import",
    "../../src/test/java/dev/stator/deploy/init/StatorNamespace.java, final class"
  })
  void theGuideShowsTheTestedCode(String file, String start) throws Exception {
    String code = Files.readString(EXAMPLES.resolve(file));
    String guide = Files.readString(Checkout.ROOT.resolve("docs/develop/testing.md"));
    assertTrue(guide.contains(code.substring(code.indexOf(start)) + "```"), file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"second", "third"})
  void junit(String order) throws Exception {
    stator.dynamodb.putItem(
        put -> put.tableName("Orders").item(Map.of("id", AttributeValue.fromS(order))));
    stator.endDelays();
    assertEquals(2, stator.dynamodb.scan(scan -> scan.tableName("Orders")).count());
  }

  @Test
  void pytest() {
    var python =
        Stream.of("/usr/bin/python3", Prerequisites.program("python3").toString())
            .filter(path -> Files.isExecutable(Path.of(path)))
            .filter(path ->
                TestProcess.run(TestProcess.command(List.of(path, "-c", "import pytest, boto3")))
                        .exitCode()
                    == 0)
            .findFirst();
    Prerequisites.require(python.isPresent(), "pytest or boto3 is not installed");
    assertThreeTestsPass(
        EXAMPLES, python.orElseThrow(), "-B", "-m", "pytest", "-p", "no:cacheprovider");
  }

  @Test
  void vitest() throws Exception {
    String node = Prerequisites.program("node").toString();
    var home = Files.createDirectories(Checkout.ROOT.resolve("deploy/target/vitest"));
    for (String file :
        List.of("package.json", "package-lock.json", "stator.js", "orders.test.js")) {
      Files.copy(EXAMPLES.resolve(file), home.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }
    NodeProject.install(home);
    assertThreeTestsPass(
        home, node, "node_modules/vitest/vitest.mjs", "run", "--testTimeout=0", "--hookTimeout=0");
  }

  private static void assertThreeTestsPass(Path directory, String... command) {
    var builder = TestProcess.command(List.of(command)).directory(directory.toFile());
    builder
        .environment()
        .putAll(Map.of("DYNAMODB_ENDPOINT", server.url(), "AWS_EC2_METADATA_DISABLED", "true"));
    try (var process = TestProcess.start(builder)) {
      var result = process.awaitExit(Duration.ofMinutes(5));
      assertEquals(0, result.exitCode(), result.output());
      assertTrue(result.output().contains("3 passed"), result.output());
    }
  }
}
