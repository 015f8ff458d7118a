package dev.stator.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The server that {@code ./build} packages. Neither {@code mvn test} nor an IDE updates it. */
public final class ServerJars {
  /** Set by {@code ./build}. */
  static final String TIER_PROPERTY = "stator.test.tier";

  private static final String DIRECTORY = "deploy/target/stator";
  private static final Pattern MODULES = Pattern.compile("server_modules=\\((.*)\\)");

  private ServerJars() {}

  /**
   * Returns the server's directory, and fails the test if its jars are older than the sources. A
   * run of {@code ./build} that has just packaged them is not checked, so files can be edited
   * meanwhile.
   */
  public static Path require() {
    if (System.getProperty(TIER_PROPERTY) == null || Boolean.getBoolean("stator.test.checkJars")) {
      requireCurrent(Checkout.ROOT);
    }
    return Checkout.ROOT.resolve(DIRECTORY);
  }

  static void requireCurrent(Path root) {
    var stamp = root.resolve(DIRECTORY).resolve("built");
    try {
      var problem =
          Files.exists(stamp)
              ? newerSource(root, stamp).map(file -> "are older than " + root.relativize(file))
              : Optional.of("are not built");
      if (problem.isPresent()) {
        throw new AssertionError(
            "This test needs the server's jars, which %s. Run ./build compile first."
                .formatted(problem.get()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Also compares directories, because the deletion of a file changes only its directory. */
  private static Optional<Path> newerSource(Path root, Path stamp) throws IOException {
    var built = Files.getLastModifiedTime(stamp);
    var sources = new ArrayList<>(List.of(root.resolve("pom.xml")));
    var modules = MODULES.matcher(Files.readString(root.resolve("build"))).results().findFirst();
    for (String module : modules.orElseThrow().group(1).split(" ")) {
      sources.addAll(List.of(root.resolve(module, "pom.xml"), root.resolve(module, "src/main")));
    }
    for (var source : sources) {
      try (var newer =
          Files.find(
              source,
              Integer.MAX_VALUE,
              (_, file) -> file.lastModifiedTime().compareTo(built) > 0)) {
        var first = newer.findFirst();
        if (first.isPresent()) {
          return first;
        }
      }
    }
    return Optional.empty();
  }
}
