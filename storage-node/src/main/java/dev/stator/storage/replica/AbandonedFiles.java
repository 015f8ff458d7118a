package dev.stator.storage.replica;

import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of a replica that must leave the node although no majority is known to have all
 * its writes (INV-13). Only an operator deletes them. They are hard links, so they need no more
 * space, and the replica stays complete until it is removed in the usual way.
 */
final class AbandonedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(AbandonedFiles.class);

  private final Path partitionsFolder;
  private final LongFunction<Path> logFolders;

  /**
   * @param logFolders finds the directory of a partition's Raft log
   */
  AbandonedFiles(Path partitionsFolder, LongFunction<Path> logFolders) {
    this.partitionsFolder = partitionsFolder;
    this.logFolders = logFolders;
  }

  /** Keeps the files of a closed replica. A repeated call replaces the same directory. */
  void keep(CatalogEntry entry) throws IOException {
    long partitionId = entry.partitionId();
    keep(partitionId, target(partitionId, entry.tokenTerm() + "-" + entry.tokenStep()));
  }

  /** Keeps the files of each replica that has had a log, and of which the catalog knows nothing. */
  void keepUnlisted(Catalog catalog) throws IOException {
    if (!Files.isDirectory(partitionsFolder)) {
      return;
    }
    try (var folders = Files.newDirectoryStream(partitionsFolder)) {
      for (Path each : folders) {
        String name = String.valueOf(each.getFileName());
        if (name.matches("\\d{1,18}")
            && catalog.get(Long.parseLong(name)) == null
            && Files.exists(each.resolve("has-log"))) {
          long partitionId = Long.parseLong(name);
          int number = 1;
          while (Files.exists(target(partitionId, "unlisted-" + number))) {
            number++;
          }
          keep(partitionId, target(partitionId, "unlisted-" + number));
        }
      }
    }
  }

  private Path target(long partitionId, String suffix) {
    return partitionsFolder.resolveSibling("abandoned").resolve(partitionId + "-" + suffix);
  }

  /** Replaces {@code target} with a replica's files, and returns once it is durable. */
  private void keep(long partitionId, Path target) throws IOException {
    var store = partitionsFolder.resolve(String.valueOf(partitionId));
    DurableFile.delete(target); // left by an interrupted attempt
    link(store, target.resolve("replica"));
    link(logFolders.apply(partitionId), target.resolve("raft"));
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
