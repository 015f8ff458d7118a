package dev.stator.deploy.metadata;

import dev.stator.client.CommandFailure;
import dev.stator.client.PathArgument;
import dev.stator.client.Terminals;
import dev.stator.control.cluster.metadatabackup.MetadataBackup;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Reads and writes the FILE argument of the metadata commands, where {@code -} is standard input or
 * output.
 */
final class BackupFiles {
  static final String STANDARD_STREAM = "-";

  private BackupFiles() {}

  static MetadataBackup read(String file) {
    try {
      if (file.equals(STANDARD_STREAM)) {
        return MetadataBackup.read(System.in, "Standard input");
      }
      Path path = PathArgument.parse(file);
      if (Files.isDirectory(path) || !Files.isReadable(path)) {
        throw new IOException(file + " is not a readable file.");
      }
      try (var in = Files.newInputStream(path)) {
        return MetadataBackup.read(in, file);
      }
    } catch (IOException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()), "Nothing was changed.");
    }
  }

  /** Fails early for a destination that cannot receive a backup. */
  static void requireWritable(String file) {
    if (file.equals(STANDARD_STREAM)) {
      if (Terminals.isInteractive()) {
        throw CommandFailure.usage(
            "A terminal would alter the backup.",
            "Redirect the output to a file, and run 'kubectl exec' without -t.");
      }
      return;
    }
    Path path = PathArgument.parse(file).toAbsolutePath();
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      throw CommandFailure.usage(
          file + " is not a regular file.", "Name a file, or - for standard output.");
    }
    Path directory = path.resolveSibling("");
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw CommandFailure.usage(
          directory + " is not a writable directory.", "Create it, or name another file.");
    }
  }

  /** Replaces a file atomically and durably. Only its owner can read it. */
  static void write(String file, byte[] content) throws IOException {
    if (file.equals(STANDARD_STREAM)) {
      System.out.write(content);
      if (System.out.checkError()) {
        throw new IOException("Cannot write the backup to standard output.");
      }
      return;
    }
    Path path = PathArgument.parse(file).toAbsolutePath();
    Path draft =
        Files.createTempFile(
            path.resolveSibling(""),
            ".stator-backup",
            ".tmp",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try {
      Files.write(draft, content);
      DurableFile.fsync(draft);
      DurableFile.rename(draft, path);
    } finally {
      Files.deleteIfExists(draft);
    }
  }
}
