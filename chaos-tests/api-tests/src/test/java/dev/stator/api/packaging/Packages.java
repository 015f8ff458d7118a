package dev.stator.api.packaging;

import dev.stator.testing.Checkout;
import dev.stator.testing.SharedPackages;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The output directory of {@code make-dist}. */
record Packages(Path directory) {
  static final Path SCRIPTS = Checkout.ROOT.resolve("deploy/packaging");

  private static @Nullable Packages built;

  /** Packages the compiled server once, unless there are {@link SharedPackages}. */
  static synchronized Packages get() throws IOException {
    var shared = SharedPackages.directory();
    if (shared.isPresent()) {
      return new Packages(shared.get());
    }
    if (built == null) {
      Path directory = Files.createTempDirectory("stator-dist-");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory.toFile())));
      Commands.run(SCRIPTS.resolve("make-dist"), directory);
      built = new Packages(directory);
    }
    return built;
  }

  private static void delete(File file) {
    File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
    for (File child : children == null ? new File[0] : children) {
      delete(child);
    }
    file.delete();
  }

  static String projectVersion() throws IOException {
    return Pattern.compile("<version>(.*?)</version>")
        .matcher(Files.readString(Checkout.ROOT.resolve("pom.xml")))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  Path tree() {
    return directory.resolve("stator");
  }

  Path tarball() throws IOException {
    return find("stator-*.tar.gz");
  }

  Path deb() throws IOException {
    return find("stator_*.deb");
  }

  private Path find(String glob) throws IOException {
    try (var files = Files.newDirectoryStream(directory, glob)) {
      return files.iterator().next();
    }
  }
}
