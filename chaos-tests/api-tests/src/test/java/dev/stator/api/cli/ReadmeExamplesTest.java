package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.packaging.Guide;
import dev.stator.api.packaging.Guide.Example;
import dev.stator.testing.Checkout;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the README's examples, and compares their output with it, except for the numbers. */
@Soak
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ReadmeExamplesTest {
  private static final Duration EXAMPLE_TIMEOUT = Duration.ofMinutes(3);
  private static final String NUMBER = "\\d+([,.]\\d+)*( (ms|s)\\b)?";

  /** A load prints this line each second, between any two others. */
  private static final String PROGRESS = "(?m)^ *\\d+ s .* p50 .*\n";

  @Test
  void examplesPrintWhatTheReadmeShows() throws IOException {
    Prerequisites.program("aws");
    var examples = Guide.examples(Checkout.ROOT.resolve("README.md"));
    assertEquals("deploy/bin/stator local\n", examples.getFirst().code());
    try (var server = LocalStator.inMemory()) {
      assertPrints(examples.getFirst(), server.process().output());
      for (var example : examples.subList(1, examples.size())) {
        var result = run(example, server.endpoint());
        assertEquals(0, result.exitCode(), result.output());
        assertPrints(example, result.output());
      }
    }
  }

  private static TestProcess.Result run(Example example, URI endpoint) {
    String script = example.code().replace("127.0.0.1:8000", endpoint.getAuthority());
    var command = TestProcess.command(List.of("bash", "-ec", script));
    command.environment().put("AWS_ENDPOINT_URL", endpoint.toString());
    try (var process = TestProcess.start(command.directory(Checkout.ROOT.toFile()))) {
      return process.awaitExit(EXAMPLE_TIMEOUT);
    }
  }

  private static void assertPrints(Example example, String output) {
    var expected =
        new Example(example.language(), example.code(), example.output().replaceAll(NUMBER, "N"));
    assertTrue(expected.matches(output.replaceAll(PROGRESS, "").replaceAll(NUMBER, "N")), output);
  }
}
