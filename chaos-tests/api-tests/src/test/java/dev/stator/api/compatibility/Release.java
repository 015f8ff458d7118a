package dev.stator.api.compatibility;

import dev.stator.model.version.ClusterVersion;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The releases of a mixed cluster. */
enum Release {
  /**
   * The last release, as built by {@code .ci/build-last-release}, or the launcher that the system
   * property {@code stator.test.earlierBuild} names.
   */
  OLD,

  /** This build, limited to the previous version. It shows how this build treats a newer one. */
  SIMULATED_OLD,

  NEW;

  static final int OLD_VERSION = ClusterVersion.LATEST - 1;
  static final int NEW_VERSION = ClusterVersion.LATEST;

  /** The end of the message with which the old release rejects anything of the new one. */
  static final String TOO_OLD =
      " needs a newer release of Stator: it is at version %d, and this release supports up to version %d."
          .formatted(NEW_VERSION, OLD_VERSION);

  /** Prepares a {@code stator} command of this release. */
  ProcessBuilder command(List<String> arguments) {
    var builder = TestProcess.stator(arguments.toArray(String[]::new));
    if (this == OLD) {
      builder.command().set(0, lastReleaseLauncher());
    } else if (this == SIMULATED_OLD) {
      builder
          .environment()
          .merge("STATOR_JAVA_OPTS", " -Dstator.test.newestVersion=" + OLD_VERSION, String::concat);
    }
    return builder;
  }

  private static String lastReleaseLauncher() {
    String given = System.getProperty("stator.test.earlierBuild");
    if (given != null) {
      return given;
    }
    String script = Checkout.ROOT.resolve(".ci/build-last-release").toString();
    String output = TestClient.expect(TestProcess.command(List.of(script, "--print-directory")), 0);
    var launcher = Path.of(output.lines().toList().getLast(), "bin/stator");
    Prerequisites.require(
        Files.isExecutable(launcher), "the last release is not built (run .ci/build-last-release)");
    return launcher.toString();
  }
}
