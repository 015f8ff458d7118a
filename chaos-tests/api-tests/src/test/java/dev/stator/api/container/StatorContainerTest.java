package dev.stator.api.container;

import dev.stator.testing.DockerEngine;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs each of the {@link StatorContainerScenarios} in a JVM of its own, which is in the engine's
 * network namespace and has the variables from which Testcontainers finds the engine.
 */
@Soak
class StatorContainerTest {
  @AutoClose private static DockerEngine engine;

  @BeforeAll
  static void buildImage(@TempDir Path directory) throws IOException {
    engine = DockerEngine.start();
    Image.provideBases(engine, directory);
    Image.build(engine);
  }

  @AfterEach
  void removeContainers() {
    engine.removeContainers();
  }

  @ParameterizedTest
  @EnumSource
  void passes(StatorContainerScenarios.Scenario scenario, @TempDir Path home) {
    var java =
        engine.command(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-Duser.home=" + home, // Testcontainers reads and writes its settings there.
            "-cp",
            System.getProperty("java.class.path"),
            StatorContainerScenarios.class.getName(),
            scenario.name());
    java.environment().put("TESTCONTAINERS_REUSE_ENABLE", "true");
    System.out.print(DockerEngine.run(java));
  }
}
