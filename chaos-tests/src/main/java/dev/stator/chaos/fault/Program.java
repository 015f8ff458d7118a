package dev.stator.chaos.fault;

import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * How a process is started: the command up to the arguments of its role.
 *
 * @param prefix the command without the arguments
 * @param rolePrefixes replaces the prefix for some roles
 * @param diskBytes size of each member's disk
 */
public record Program(List<String> prefix, Map<String, List<String>> rolePrefixes, long diskBytes) {
  private static final long DISK_BYTES = 256L << 20;

  public Program {
    prefix = List.copyOf(prefix);
    rolePrefixes = Map.copyOf(rolePrefixes);
  }

  public Program(List<String> prefix, long diskBytes) {
    this(prefix, Map.of(), diskBytes);
  }

  /**
   * The JVM itself with the built distribution, so that a process id is that of the JVM. Small and
   * quick to start: a run has six of them on few cores.
   */
  public static Program stator() {
    return new Program(
        quickStart("-Xmx256m"), Map.of("server", quickStart("-Xmx512m")), DISK_BYTES);
  }

  /** The launcher of the last release. See {@link #lastReleaseUnable}. */
  public static Program lastRelease() throws IOException {
    return new Program(
        List.of(
            "env",
            "JAVA_HOME=" + System.getProperty("java.home"),
            "STATOR_MEMORY=small",
            lastReleaseLauncher().toString()),
        DISK_BYTES);
  }

  /** Why the last release cannot be started, or empty if it can. */
  public static String lastReleaseUnable() throws IOException {
    return Files.isExecutable(lastReleaseLauncher())
        ? ""
        : "the last release is not built (run .ci/build-last-release)";
  }

  private static Path lastReleaseLauncher() throws IOException {
    var script = distribution().resolve("../../../.ci/build-last-release");
    var lines = Shell.run(script.toString(), "--print-directory").lines().toList();
    return Path.of(lines.getLast(), "bin/stator");
  }

  /** Compiling the trained methods in advance would slow a restart. */
  private static List<String> quickStart(String heap) {
    return prefixWith(
        List.of(heap, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-AOTReplayTraining"));
  }

  /** Returns the command of the built distribution, with these heap and compiler options. */
  static List<String> prefixWith(List<String> options) {
    var command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:-UseCompactObjectHeaders", // as the launcher does
                "-XX:AOTCache=" + distribution().resolve("stator.aot"),
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTAdapterCaching", // as the launcher does
                "-XX:ArchiveRelocationMode=0", // as ./build does for the tests
                "-Xlog:aot*=off",
                "-Xlog:cds*=off",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                // The JVM ignores the AOT cache unless the exports equal those of the launcher.
                "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED",
                "--add-exports=java.base/jdk.internal.vm=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:-UsePerfData",
                "-Djava.library.path=" + distribution().resolve("native"),
                "-Dstator.home=" + distribution()));
    if (Runtime.version().feature() >= 26) {
      command.add("--enable-final-field-mutation=ALL-UNNAMED"); // as the launcher does
    }
    command.addAll(options);
    command.addAll(List.of("-cp", distribution().resolve("lib") + "/*", "dev.stator.deploy.Main"));
    return command;
  }

  /** The folder of the built distribution: of system property stator.home, or of this checkout. */
  public static Path distribution() {
    var home = System.getProperty("stator.home");
    if (home != null) {
      return Path.of(home).toAbsolutePath();
    }
    for (var folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      if (Files.isDirectory(folder.resolve("deploy"))) {
        return folder.resolve("deploy/target/stator");
      }
    }
    return Path.of("deploy/target/stator").toAbsolutePath();
  }

  /** Why there is nothing to start, or empty when there is. */
  public static String unable() {
    return Files.isDirectory(distribution().resolve("lib"))
        ? ""
        : distribution() + " is not there: ./build makes it";
  }

  List<String> command(List<String> arguments) {
    var whole =
        new ArrayList<>(
            arguments.isEmpty() ? prefix : rolePrefixes.getOrDefault(arguments.getFirst(), prefix));
    whole.addAll(arguments);
    return whole;
  }
}
