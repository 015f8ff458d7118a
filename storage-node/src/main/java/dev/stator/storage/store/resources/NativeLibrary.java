package dev.stator.storage.store.resources;

import dev.stator.archive.file.ZstdLibrary;
import dev.stator.runtime.file.BundledLibrary;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads a storage node's native libraries, RocksDB and zstd. Only backups and imports use zstd, but
 * a node that cannot load it must fail when it starts.
 */
public final class NativeLibrary {
  private static final BundledLibrary ROCKSDB =
      new BundledLibrary(
          "RocksDB", RocksDB.class, "/" + Environment.getJniLibraryFileName("rocksdb"));

  private NativeLibrary() {}

  public static void load() {
    try {
      if (!Boolean.getBoolean("stator.packaged")) { // A package has it on java.library.path.
        loadThroughTemporaryDirectory();
      }
      RocksDB.loadLibrary();
    } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
      throw ROCKSDB.failure(e);
    }
    ZstdLibrary.load();
  }

  /** Copies the libraries from their jars. On java.library.path, they save 0.1 s at each start. */
  public static void extractTo(Path directory) throws IOException {
    ROCKSDB.extractTo(directory);
    ZstdLibrary.extractTo(directory);
  }

  /**
   * Unpacks RocksDB into a directory that is deleted at once. Otherwise every killed process would
   * leave a 17 MB file.
   */
  private static void loadThroughTemporaryDirectory() throws IOException {
    var folder = Files.createTempDirectory("stator-rocksdb-");
    try {
      NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
    } finally {
      DurableFile.delete(folder); // the loaded library stays mapped
    }
  }
}
