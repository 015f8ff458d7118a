package dev.stator.runtime.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A native library that comes in a jar. Packages and trained checkouts have a copy on
 * java.library.path. Otherwise it is unpacked into the temporary directory at each start.
 *
 * @param owner a class of the jar
 * @param resource the absolute name of this platform's library in the jar
 */
public record BundledLibrary(String name, Class<?> owner, String resource) {
  /** Copies the library from its jar, if the jar has one for this platform. */
  public void extractTo(Path directory) throws IOException {
    try (var library = owner.getResourceAsStream(resource)) {
      if (library != null) {
        DurableFile.replace(
            Files.createDirectories(directory).resolve(Path.of(resource).getFileName()),
            library::transferTo,
            /* fsync= */ true);
      }
    }
  }

  /** Returns an exception that explains a failure to load the library, and its remedy. */
  public UncheckedIOException failure(Throwable cause) {
    String detail =
        Boolean.getBoolean("stator.packaged")
            // The cause only says that the jar has no library to fall back on.
            ? ("%s. Check that the directory is not mounted noexec and that ldd finds the library's"
                    + " dependencies, or install the package again.")
                .formatted(System.getProperty("java.library.path"))
            : ("the temporary directory %s (%s). That directory must be writable and not mounted"
                    + " noexec. To use another one, set STATOR_JAVA_OPTS=-Djava.io.tmpdir=DIR.")
                .formatted(
                    System.getProperty("java.io.tmpdir"),
                    cause.toString().lines().findFirst().orElseThrow());
    return new UncheckedIOException(
        "The native library of " + name + " cannot be loaded from " + detail,
        new IOException(cause));
  }
}
