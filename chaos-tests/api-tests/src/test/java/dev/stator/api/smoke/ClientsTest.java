package dev.stator.api.smoke;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.RawClient;
import dev.stator.testing.Checkout;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs unmodified AWS clients from {@code deploy/smoke} against the shared endpoint. */
@Slow
@Conformance
class ClientsTest {
  /** Includes the download of a client's libraries on the first run. */
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private final String endpoint;

  ClientsTest(RawClient stator) {
    endpoint = stator.endpoint().toString();
  }

  @Soak
  @Test
  void awsCli() {
    Prerequisites.program("aws");
    run("run", "--endpoint", endpoint, "aws-cli");
  }

  @Test
  void boto3() {
    var python = Prerequisites.program("python3").toString();
    var probe = TestProcess.run(TestProcess.command(List.of(python, "-c", "import boto3")));
    Prerequisites.require(probe.exitCode() == 0, "boto3 is not installed");
    run("run", "--endpoint", endpoint, "boto3");
  }

  @Test
  void javascript() {
    Prerequisites.program("npm");
    run("run", "--endpoint", endpoint, "javascript");
  }

  /** Uses its own server, because the library leaves its lease tables behind. */
  @Soak
  @Test
  void kinesisClientLibrary() {
    Prerequisites.program("mvn");
    try (var stator = LocalStator.inMemory()) {
      run("kcl/run", stator.endpoint().toString(), "5");
    }
  }

  private static void run(String script, String... arguments) {
    var command = new ArrayList<>(List.of(arguments));
    command.addFirst(Checkout.ROOT.resolve("deploy/smoke").resolve(script).toString());
    try (var process = TestProcess.start(TestProcess.command(command))) {
      var result = process.awaitExit(TIMEOUT);
      assertEquals(0, result.exitCode(), result::output);
    }
  }
}
