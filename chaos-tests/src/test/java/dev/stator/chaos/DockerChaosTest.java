package dev.stator.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.chaos.fault.DockerTrial;
import dev.stator.testing.DockerEngine;
import dev.stator.testing.SharedPackages;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The container driver. The system property chaos.seconds sets the duration of its chaos run. */
@Soak
@Isolated("its servers must answer clients with short timeouts")
class DockerChaosTest {
  private static final Duration BUILD_AND_START_TIMEOUT = Duration.ofMinutes(15);

  @AutoClose private static DockerEngine engine;
  private static Optional<Path> tree = Optional.empty();

  @BeforeAll
  static void startEngine() throws IOException {
    engine = DockerEngine.start();
    tree = SharedPackages.tree();
    engine.importDebian("local/stator-base", "iptables", "iproute2", "libfaketime", "curl");
  }

  @Test
  void everyFaultOfTheContainerDriverViolatesNothing() {
    int seconds = Integer.getInteger("chaos.seconds", 120);
    var arguments =
        "--driver docker --faults kill,kill-all,pause,isolate,partition,one-way,slow-link,skew "
            + "--load low --seconds "
            + seconds;
    var result =
        ToolProcess.run(
            ChaosRun.class,
            BUILD_AND_START_TIMEOUT.plusSeconds(seconds),
            List.of(arguments.split(" ")),
            java -> engine.enter(withPrebuiltTree(java)));
    assertEquals(ChaosRun.FINE, result.exitCode(), result.output());
    assertFalse(result.output().contains("SKIPPED fault"), result.output());
  }

  @Test
  void anIsolatedMemberStartsButNeitherSendsNorReceives(@TempDir Path folder) {
    assertPasses(DockerTrial.Case.ISOLATION, folder);
  }

  @Test
  void anUnexplainedExitIsStillReportedAfterLaterFaults(@TempDir Path folder) {
    assertPasses(DockerTrial.Case.UNEXPLAINED_EXIT, folder);
  }

  private static void assertPasses(DockerTrial.Case trial, Path folder) {
    var result =
        ToolProcess.run(
            DockerTrial.class,
            BUILD_AND_START_TIMEOUT,
            List.of(folder.toString(), trial.name()),
            java -> engine.enter(withPrebuiltTree(java)));
    assertEquals(0, result.exitCode(), result.output());
  }

  private static ProcessBuilder withPrebuiltTree(ProcessBuilder java) {
    tree.ifPresent(path -> java.command().add(1, "-Dchaos.tree=" + path));
    return java;
  }
}
