package dev.stator.runtime.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Directories that only their owner can enter, which protects all files in them. */
public final class PrivateDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectory.class);
  private static final String MODE = "unix:mode";
  private static final int GROUP_AND_OTHERS = 0077;
  private static final int STICKY = 01000;

  private PrivateDirectory() {}

  /** Creates a directory with mode 0700, and its parents. An existing directory keeps its mode. */
  public static Path create(Path directory, boolean fsync) throws IOException {
    if (!Files.isDirectory(directory)) {
      DurableFile.createDirectories(directory.toAbsolutePath().resolveSibling(""), fsync);
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      if (fsync) {
        DurableFile.fsyncNewEntry(directory);
      }
    }
    return directory;
  }

  /**
   * Like {@link #create}, but also removes the access of other users from an existing directory. It
   * does not change a shared directory such as /tmp, or one that belongs to another user.
   */
  public static void createOrRestrict(Path directory, boolean fsync) throws IOException {
    int mode = (Integer) Files.getAttribute(create(directory, fsync), MODE);
    if ((mode & GROUP_AND_OTHERS) != 0 && (mode & STICKY) == 0) {
      try {
        Files.setAttribute(directory, MODE, mode & 07700);
      } catch (IOException e) {
        LOG.info("Cannot restrict {} to its owner: {}", directory, e.toString());
      }
    }
  }
}
