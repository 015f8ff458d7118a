package dev.stator.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.deploy.sizing.JvmModes;
import dev.stator.testing.Checkout;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the JVM that the launcher starts. */
class LauncherJdkTest {
  @ParameterizedTest
  @CsvSource({"25.0.2, false", "26, true", "29.0.1, true"})
  void finalFieldMutationIsEnabledFromJdk26(String version, boolean enabled, @TempDir Path home)
      throws IOException {
    assertEquals(
        enabled,
        commandLine(version, home).contains(" --enable-final-field-mutation=ALL-UNNAMED "));
  }

  @ParameterizedTest
  @CsvSource({
    "25, true",
    "25.0.3, true",
    "25.0.4.1, true",
    "25.0.5, true",
    "25.0.5.1, false",
    "25.0.6, false",
    "25.0.10, false",
    "26.0.2, true",
    "27.0.1, true",
    "27.0.1.1, false",
    "28, false",
    "unknown, true"
  })
  void base64IntrinsicsAreOffUnlessTheJdkHasTheFix(String version, boolean off, @TempDir Path home)
      throws IOException {
    assertEquals(off, commandLine(version, home).contains(" -XX:-UseBASE64Intrinsics "));
    assertEquals(off, JvmModes.hasBase64Defect(version));
  }

  private static String commandLine(String version, Path home) throws IOException {
    Files.createDirectory(home.resolve("lib"));
    var launcher = Files.createDirectory(home.resolve("bin")).resolve("stator");
    Files.copy(Checkout.LAUNCHER, launcher);
    var java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
    assertTrue(Files.writeString(java, "#!/bin/sh\necho \"$@\"\n").toFile().setExecutable(true));
    Files.writeString(
        home.resolve("runtime/release"),
        "JAVA_VERSION_DATE=\"2026-03-17\"\nJAVA_VERSION=\"" + version + "\"\n");

    var result = TestProcess.run(TestProcess.command(List.of("bash", launcher.toString(), "help")));

    assertTrue(result.output().contains("dev.stator.deploy.Main help"), result.output());
    return result.output();
  }

  /** The JDK is this test's own, with another version in its release file. */
  @Slow
  @ParameterizedTest
  @CsvSource({"25.0.2, Parallel", "25.0.3, G1"})
  void aLargeServerIgnoresUnsafeDefaultsOfItsMachine(
      String version, String collector, @TempDir Path jdk) throws IOException {
    Files.createSymbolicLink(jdk.resolve("bin"), Path.of(System.getProperty("java.home"), "bin"));
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    var launcher =
        TestProcess.stator(
            "router", "--control-plane=127.0.0.1:1", "--memory=16g", "--check-config");
    launcher.environment().put("JAVA_HOME", jdk.toString());
    launcher
        .environment()
        .put(
            "JAVA_TOOL_OPTIONS",
            "-XX:+UseG1GC -XX:+UseCompactObjectHeaders -Duser.language=ar -Duser.country=SA");

    String output = TestProcess.run(launcher).output();

    assertTrue(output.contains("process: memory 16384 MiB"), output);
    assertTrue(output.contains("collector " + collector), output);
    assertTrue(output.contains("compact object headers off"), output);
  }

  @Slow
  @ParameterizedTest
  @CsvSource({"sql, 256m, 128", "sql, 64g, 512", "migrate, 768m, 384", "migrate, 64g, 1024"})
  void theHeapOfACommandFitsItsContainer(String command, String memory, int heapMib) {
    var launcher = TestProcess.stator(command);
    launcher
        .environment()
        .put("STATOR_JAVA_OPTS", "-XX:MaxRAM=" + memory + " -XX:+PrintCommandLineFlags -version");

    String output = TestProcess.run(launcher).output();

    assertTrue(output.contains("-XX:MaxHeapSize=" + ((long) heapMib << 20) + " "), output);
  }
}
