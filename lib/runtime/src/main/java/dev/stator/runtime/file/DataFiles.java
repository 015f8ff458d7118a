package dev.stator.runtime.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lists and repairs the {@link MirroredFile}s of a role's data directory. */
public final class DataFiles {
  /** The file with the directory's version. Once it has a copy, every new file gets one. */
  public static final String VERSION = "stator-version";

  private static final List<String> OF_PROCESS =
      List.of(
          "identity",
          "catalog",
          "member",
          "metadata",
          "map",
          "secured",
          "counters",
          "inherited-settings");
  private static final List<String> OF_REPLICA = List.of("CURRENT", "log-key");

  private DataFiles() {}

  static boolean hasCopies(Path directory) {
    return Files.exists(MirroredFile.copyOf(directory.resolve(VERSION)));
  }

  /** Returns the files that a replica's directory may have. */
  public static List<MirroredFile> ofReplica(Path replica) {
    return OF_REPLICA.stream().map(replica::resolve).map(MirroredFile::ofReplica).toList();
  }

  /**
   * Repairs damaged files and creates missing copies. Only the directory's owner may call it, and
   * only if no release without copies can open the directory.
   *
   * @return the number of files that were written
   * @throws IOException if a file cannot be repaired
   */
  public static int repair(Path directory, boolean fsync) throws IOException {
    // The version comes first, so that a file that the listing misses is created with its copy.
    int written = MirroredFile.of(directory.resolve(VERSION)).repair(fsync) ? 1 : 0;
    IOException failure = null;
    for (var file : list(directory)) {
      try {
        written += file.repair(fsync) ? 1 : 0;
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return written;
  }

  private static List<MirroredFile> list(Path directory) throws IOException {
    var files = new ArrayList<MirroredFile>();
    OF_PROCESS.forEach(name -> files.add(MirroredFile.of(directory.resolve(name))));
    var partitions = directory.resolve("partitions");
    if (Files.isDirectory(partitions)) {
      try (var replicas = Files.list(partitions)) {
        replicas.forEach(replica -> files.addAll(ofReplica(replica)));
      }
    }
    return files;
  }
}
