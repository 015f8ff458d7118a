package dev.stator.runtime.file;

import java.io.IOException;
import java.nio.file.Path;

/** The size of a file system, and the free part that this process may use. */
public record DiskSpace(long usableBytes, long totalBytes) {
  /**
   * Measures the file system of an existing path. {@code Files.getFileStore} would also need the
   * mount table, which can be missing or incomplete, as in a chroot.
   */
  public static DiskSpace measure(Path path) throws IOException {
    var file = path.toFile();
    var space = new DiskSpace(file.getUsableSpace(), file.getTotalSpace());
    if (space.totalBytes == 0) { // File reports every failure as a size of 0.
      throw new IOException("cannot read the size of the file system at " + path);
    }
    return space;
  }
}
