package dev.stator.archive.file;

import com.github.luben.zstd.util.Native;
import com.github.luben.zstd.util.ZstdVersion;
import dev.stator.runtime.file.BundledLibrary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** Loads zstd's native library: from java.library.path if it is there, or else from its jar. */
public final class ZstdLibrary {
  private static final BundledLibrary ZSTD = new BundledLibrary("zstd", Native.class, resource());

  private ZstdLibrary() {}

  /**
   * Does nothing if the library is already loaded.
   *
   * @throws java.io.UncheckedIOException with the remedy, if it cannot be loaded
   */
  public static void load() {
    try {
      Native.load();
    } catch (LinkageError e) {
      throw ZSTD.failure(e);
    }
  }

  public static void extractTo(Path directory) throws IOException {
    ZSTD.extractTo(directory);
  }

  private static String resource() {
    String system = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    return "/%s/%s/%s"
        .formatted(
            system.startsWith("mac") ? "darwin" : system,
            System.getProperty("os.arch"),
            System.mapLibraryName("zstd-jni-" + ZstdVersion.VERSION));
  }
}
