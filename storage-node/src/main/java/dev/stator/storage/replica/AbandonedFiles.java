package dev.stator.storage.replica;

import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of a replica that must leave the node although no majority is known to have all
 * its writes (INV-13). Only an operator deletes them. They are hard links, so they need no more
 * space, and the replica stays complete until it is removed in the usual way.
 */
final class AbandonedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(AbandonedFiles.class);

  private AbandonedFiles() {}

  /** Replaces {@code target} with the files of a closed replica, and returns once it is durable. */
  static void keep(Path store, Path log, Path target) throws IOException {
    DurableFile.delete(target); // left by an interrupted attempt
    link(store, target.resolve("replica"));
    link(log, target.resolve("raft"));
    LOG.warn(
        "{} may have writes that no other replica has, so its files are kept in {}. Delete that directory when you no longer need them",
        store,
        target);
  }

  private static void link(Path source, Path target) throws IOException {
    if (Files.isDirectory(source)) {
      DurableFile.createDirectories(target, /* fsync= */ true);
      try (var entries = Files.newDirectoryStream(source)) {
        for (Path entry : entries) {
          link(entry, target.resolve(entry.getFileName()));
        }
      }
      DurableFile.fsync(target);
    } else if (Files.exists(source)) {
      try {
        Files.createLink(target, source);
      } catch (UnsupportedOperationException | FileSystemException noHardLinks) {
        DurableFile.replace(target, out -> Files.copy(source, out), /* fsync= */ true);
      }
    }
  }
}
