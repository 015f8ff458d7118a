package dev.stator.testing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The packages in the directory that the system property {@code stator.test.dist} names. If the
 * directory does not exist, the first test that needs it builds it, and other test JVMs wait.
 */
public final class SharedPackages {
  /** Packaging includes AOT training, which can exceed the usual timeout on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private SharedPackages() {}

  /** Returns the output directory of {@code make-dist}, or empty if the property is not set. */
  public static Optional<Path> directory() throws IOException {
    String name = System.getProperty("stator.test.dist");
    if (name == null) {
      return Optional.empty();
    }
    var directory = Checkout.ROOT.resolve(name);
    buildIfMissing(directory, Checkout.ROOT.resolve("deploy/packaging/make-dist"));
    return Optional.of(directory);
  }

  /**
   * Returns the unpacked distribution. The system property {@code stator.test.tree} overrides it.
   */
  public static Optional<Path> tree() throws IOException {
    String name = System.getProperty("stator.test.tree");
    return name == null
        ? directory().map(directory -> directory.resolve("stator"))
        : Optional.of(Checkout.ROOT.resolve(name));
  }

  /** The directory gets its name last, so an interrupted build is never used. */
  static synchronized void buildIfMissing(Path directory, Path script) throws IOException {
    if (Files.exists(directory)) {
      return;
    }
    Files.createDirectories(directory.resolveSibling(""));
    try (var file = FileChannel.open(Path.of(directory + ".lock"), CREATE, WRITE);
        var _ = file.lock()) {
      if (!Files.exists(directory)) {
        var draft = Path.of(directory + ".draft");
        var command = TestProcess.command(List.of(script.toString(), draft.toString()));
        try (var process = TestProcess.start(command)) {
          var result = process.awaitExit(TIMEOUT);
          assertEquals(0, result.exitCode(), result::output);
        }
        Files.move(draft, directory);
      }
    }
  }
}
