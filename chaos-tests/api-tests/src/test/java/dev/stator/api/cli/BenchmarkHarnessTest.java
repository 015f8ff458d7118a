package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that deploy/bench/compare works. It asserts nothing about speed. */
@Slow
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class BenchmarkHarnessTest {
  @Test
  void theManualShowsThePublishedResults() {
    python("compare publish --check");
  }

  @Test
  void theUnitTestsOfTheHarnessPass() {
    requireCompiler();
    python("-m unittest harness_test");
  }

  @Test
  void measuresRequestsOnASecureServer(@TempDir Path directory) throws IOException {
    requireCompiler();
    var results = directory.resolve("results.json");
    String output =
        python(
            "compare requests --one-server --no-training --items=1000 --warmup=0.1 --rounds=1"
                + " --workloads=get,put,query --seconds=0.05 --idle-seconds=1",
            "--results=" + results);
    for (String row : List.of("GetItem: median CPU", "Query of 100 items: p50", "Idle CPU")) {
      assertTrue(output.contains("| " + row), output);
      assertTrue(Files.readString(results).contains(row), row);
    }
  }

  private static void requireCompiler() {
    Prerequisites.program("cc");
    Prerequisites.program("setpriv");
    Prerequisites.require(
        Files.exists(Path.of("/usr/include/openssl/ssl.h")), "libssl-dev is not installed");
  }

  /** Runs Python in deploy/bench, and returns its output once it has succeeded. */
  private static String python(String words, String... more) {
    var command = new ArrayList<>(List.of(Prerequisites.program("python3").toString(), "-B"));
    command.addAll(List.of(words.split(" ")));
    command.addAll(List.of(more));
    var builder =
        TestProcess.command(command).directory(Checkout.ROOT.resolve("deploy/bench").toFile());
    try (var process = TestProcess.start(builder)) {
      var result = process.awaitExit(Duration.ofMinutes(9));
      assertEquals(0, result.exitCode(), result.output());
      return result.output();
    }
  }
}
