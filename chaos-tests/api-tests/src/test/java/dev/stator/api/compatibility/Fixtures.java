package dev.stator.api.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The recorded releases. The checks that start servers are in {@code compat.py}, because their
 * clients must run in the servers' private network namespace.
 */
public final class Fixtures {
  private static final Path SOURCES = Checkout.ROOT.resolve("chaos-tests/api-tests/src/test");
  public static final Path DIRECTORY = SOURCES.resolve("resources/compatibility");

  private static final int EXIT_PREREQUISITE_MISSING = 77;
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private Fixtures() {}

  /** Omits the builds between releases, which have only data directories. */
  static List<String> releases() throws IOException {
    return with("interface.txt");
  }

  /** Returns the names of the directories that have a file. */
  public static List<String> with(String file) throws IOException {
    try (var entries = Files.list(DIRECTORY)) {
      return entries
          .filter(entry -> Files.exists(entry.resolve(file)))
          .map(entry -> entry.getFileName().toString())
          .sorted()
          .toList();
    }
  }

  static void check(String part, String release, String... flags) {
    var command =
        new ArrayList<>(
            List.of(
                Prerequisites.program("python3").toString(),
                "-B",
                SOURCES.resolve("python/compat.py").toString(),
                "check",
                part,
                Checkout.LAUNCHER.toString(),
                DIRECTORY.resolve(release).toString()));
    command.addAll(List.of(flags));
    try (var _ = UpgradeTestLock.shared();
        var process = TestProcess.start(TestProcess.command(command))) {
      var result = process.awaitExit(TIMEOUT);
      Prerequisites.require(result.exitCode() != EXIT_PREREQUISITE_MISSING, result.output());
      assertEquals(0, result.exitCode(), result.output());
    }
  }
}
