package dev.stator.client.support.cluster;

import dev.stator.client.CommandFailure;
import dev.stator.runtime.lab.FaultFile;
import dev.stator.runtime.net.LabAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Locates the {@code stator} launcher: from a system property in a process that it started, and
 * from the checkout or STATOR_LAUNCHER in tests.
 */
final class Launcher {
  private Launcher() {}

  static Path find() {
    for (Path candidate : new Path[] {fromProperty(), fromEnvironment(), fromCheckout()}) {
      if (candidate != null && Files.isExecutable(candidate)) {
        return candidate.toAbsolutePath().normalize();
      }
    }
    throw new CommandFailure(
        "The stator launcher was not found, so no server can be started.",
        "Run from a checkout or a distribution, or set STATOR_LAUNCHER to .../bin/stator.");
  }

  /** Children run on the JVM of this process and never start a build. */
  static void environment(Map<String, String> environment) {
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("STATOR_NO_BUILD", "1");
    environment.remove(LabAccess.VARIABLE);
    environment.remove(FaultFile.VARIABLE);
  }

  private static @Nullable Path fromProperty() {
    String launcher = System.getProperty("stator.launcher");
    return launcher == null ? null : Path.of(launcher);
  }

  private static @Nullable Path fromEnvironment() {
    String launcher = System.getenv("STATOR_LAUNCHER");
    return launcher == null ? null : Path.of(launcher);
  }

  private static @Nullable Path fromCheckout() {
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      Path launcher = folder.resolve("deploy/bin/stator");
      if (Files.isExecutable(launcher)) {
        return launcher;
      }
    }
    return null;
  }
}
