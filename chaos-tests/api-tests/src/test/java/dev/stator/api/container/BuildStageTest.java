package dev.stator.api.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Checkout;
import dev.stator.testing.DockerEngine;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the command of the Dockerfile's build stage on only the files that .dockerignore admits. It
 * runs outside the engine, which does not reach Maven Central.
 */
@Soak
@Isolated("the build needs all cores")
class BuildStageTest {
  @AutoClose private DockerEngine engine;

  @Test
  void theContextIsEnoughToBuildAnImageThatUsesItsAotCache(@TempDir Path directory)
      throws IOException {
    engine = DockerEngine.start();
    Prerequisites.program("mvn");
    var context = Files.createDirectory(directory.resolve("src"));
    run(Checkout.ROOT, "cp -R --parents " + admittedPatterns() + " '" + context + "'");
    var dockerfile = Files.readAllLines(Checkout.ROOT.resolve("deploy/docker/Dockerfile"));
    var step =
        dockerfile.stream().filter(line -> line.startsWith("RUN ")).findFirst().orElseThrow();
    run(context, step.substring("RUN ".length()));

    Image.provideBasesWith(engine, context.resolve("deploy/target/dist/stator"));
    Image.build(engine);
    // With this mode, the JVM fails if it cannot use the cache.
    var version =
        engine.docker(
            "run", "--rm", "-e", "STATOR_JAVA_OPTS=-XX:AOTMode=on", "stator", "--version");
    assertTrue(version.contains(Image.argument("VERSION")), version);
  }

  /** The file excludes everything and then lists exceptions. */
  private static String admittedPatterns() throws IOException {
    var rules =
        Files.readAllLines(Checkout.ROOT.resolve(".dockerignore")).stream()
            .filter(line -> !line.startsWith("#"))
            .toList();
    assertEquals(List.of("*"), rules.stream().filter(rule -> !rule.startsWith("!")).toList());
    return String.join(" ", rules.subList(1, rules.size())).replace("!", "");
  }

  private static void run(Path directory, String script) {
    var builder = TestProcess.command(List.of("sh", "-c", script)).directory(directory.toFile());
    try (var process = TestProcess.start(builder)) {
      var result = process.awaitExit(Duration.ofMinutes(15));
      System.out.print(result.output());
      assertEquals(0, result.exitCode(), result.output());
    }
  }
}
