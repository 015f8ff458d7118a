package dev.stator.api.packaging;

import static dev.stator.api.packaging.Commands.assertContains;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tarball far from where it was built. Every process must accept the AOT cache. */
@Slow
class TarballTest {
  private static final String REQUIRE_AOT = "export STATOR_JAVA_OPTS=-XX:AOTMode=on; ";

  /** MaxRAM gives the JVM the same figure as the memory limit of a container. */
  private static final String SMALL_CONTAINER =
      "export STATOR_JAVA_OPTS='-XX:AOTMode=on -XX:MaxRAM=256m'; ";

  private static UnprivilegedUser user;

  @BeforeAll
  static void unpack(@TempDir Path directory) throws IOException {
    Path parent = Files.createDirectory(directory.resolve("my programs"));
    Commands.run("tar", "-xzf", Packages.get().tarball(), "-C", parent);
    Path installation = parent.resolve("stator-" + Packages.projectVersion());
    // Without find-jdk, the launcher cannot use a JDK of this machine.
    Files.delete(installation.resolve("bin/find-jdk"));
    user = UnprivilegedUser.create(directory, installation);
  }

  @Test
  void runsLocalMode() {
    try (var local = LocalStator.start(user.command(REQUIRE_AOT + "exec stator local --port 0"))) {
      for (String command :
          List.of("load --items 20 --verify", "sql -e 'SHOW TABLES'", "cluster status")) {
        user.run(SMALL_CONTAINER + "stator " + command + " --endpoint " + local.endpoint());
      }
    }
  }

  /** One command for each choice of JVM options in the launcher. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--version",
        "migrate --help",
        "router --control-plane 127.0.0.1:1 --check-config"
      })
  void commandsStartInASmallContainer(String command) {
    user.run(SMALL_CONTAINER + "stator " + command);
  }

  @Soak
  @Test
  void runsASecureCluster() {
    String start = "exec stator cluster start --secure --dir cluster --routers 1 --port 0";
    try (var cluster = TestProcess.start(user.command(REQUIRE_AOT + start))) {
      cluster.awaitOutput("is ready");
      String options = " --dir cluster --security-dir cluster/security";
      user.runWithGeneratedKey("stator load --items 20 --verify" + options);
      user.run("stator cluster verify" + options);
    }
  }

  @Soak
  @Test
  void runsAnExampleExperiment() {
    String examples = "$(dirname \"$(readlink stator)\")/../share/examples/experiments";
    assertContains(
        user.run("stator experiment run \"" + examples + "/zone-outage.yaml\""),
        "Zone outage: passed");
  }

  /** That code can use instructions that the build machine has and this one lacks. */
  @Test
  void loadsNoMachineCodeFromTheCache() {
    String options = "-XX:AOTMode=on -Xlog:aot+codecache+init=info";
    String script = "STATOR_JAVA_OPTS='" + options + " %s' stator --version";
    assertContains(user.run(script.formatted("-XX:+AOTAdapterCaching")), "AOT code entries");
    String output = user.run(script.formatted(""));
    assertFalse(output.contains("AOT code entries"), output);
  }

  @Test
  void theCacheAlsoSuitsTheCollectorOfLargeMachines() {
    assertContains(
        user.run(
            REQUIRE_AOT + "stator router --control-plane 127.0.0.1:1 --memory 16g --check-config"),
        Runtime.version().compareTo(Runtime.Version.parse("25.0.3")) < 0
            ? "collector Parallel"
            : "collector G1");
  }
}
