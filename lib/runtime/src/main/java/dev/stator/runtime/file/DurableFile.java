package dev.stator.runtime.file;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;

/**
 * Crash-safe file operations. After a crash, a replaced file has its old content or its new
 * content, never a mixture.
 *
 * <p>With {@code fsync} false, an operation is still atomic for readers, but may not be on disk
 * when it returns. The same holds for every operation in a {@link TemporaryDirectory}.
 */
public final class DurableFile {
  private DurableFile() {}

  /** Writes a file's content, which need not fit in memory. */
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Atomically replaces a file's content, and fsyncs the file and its directory. */
  public static void replace(Path file, byte[] content) throws IOException {
    replace(file, content, /* fsync= */ true);
  }

  /** Atomically replaces a file's content. */
  public static void replace(Path file, byte[] content, boolean fsync) throws IOException {
    replace(file, out -> out.write(content), fsync);
  }

  /** Atomically replaces a file with streamed content, which is first written to FILE.new. */
  public static void replace(Path file, Content content, boolean fsync) throws IOException {
    rename(stage(file, content, fsync), file, fsync);
  }

  /** Deletes a file and what an interrupted {@link #replace} left of it. This is not fsynced. */
  public static void deleteWithStaged(Path file) throws IOException {
    Files.deleteIfExists(file);
    Files.deleteIfExists(staged(file));
  }

  private static Path staged(Path file) {
    return file.resolveSibling(file.getFileName() + ".new");
  }

  /** Writes FILE.new from the start, and returns its path. */
  static Path stage(Path file, Content content, boolean fsync) throws IOException {
    var temporary = staged(file);
    try (var channel =
        FileChannel.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      var out = new BufferedOutputStream(Channels.newOutputStream(channel));
      content.writeTo(out);
      out.flush();
      if (fsync) {
        fsync(channel, temporary);
      }
    }
    return temporary;
  }

  /** Atomically renames a file or directory, and fsyncs the directory that contains {@code to}. */
  public static void rename(Path from, Path to) throws IOException {
    rename(from, to, /* fsync= */ true);
  }

  /** Atomically renames a file or directory, replacing {@code to} if it exists. */
  public static void rename(Path from, Path to, boolean fsync) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    var directory = to.toAbsolutePath().getParent();
    if (fsync && directory != null) {
      fsync(directory);
    }
  }

  /**
   * Creates a directory and its missing parents, and fsyncs the directory that contains each new
   * one. Returns {@code directory}.
   */
  public static Path createDirectories(Path directory, boolean fsync) throws IOException {
    var parent = directory.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDirectories(parent, fsync);
      Files.createDirectories(directory);
      if (fsync) {
        fsyncNewEntry(directory);
      }
    }
    return directory;
  }

  /**
   * Fsyncs the parent of a new, empty file or directory. After a failure the entry is deleted, so
   * that the next attempt creates it again and does not assume that it is durable.
   */
  public static void fsyncNewEntry(Path created) throws IOException {
    try {
      fsync(created.toAbsolutePath().resolveSibling(""));
    } catch (IOException e) {
      try {
        Files.deleteIfExists(created);
      } catch (IOException notDeleted) {
        e.addSuppressed(notDeleted);
      }
      throw e;
    }
  }

  /** Fsyncs a file's content or a directory's entries. */
  public static void fsync(Path path) throws IOException {
    try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
      fsync(channel, path);
    }
  }

  /** Fsyncs the file at {@code path} through its open channel. */
  public static void fsync(FileChannel channel, Path path) throws IOException {
    if (!TemporaryDirectory.contains(path)) {
      SimulatedDisk.PROCESS.beforeFsync();
      channel.force(true);
    }
  }

  /** Deletes a file or a directory tree, if it exists. This is neither atomic nor fsynced. */
  public static void delete(Path path) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    List<Path> childrenFirst;
    try (var walk = Files.walk(path)) {
      childrenFirst = walk.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path each : childrenFirst) {
      Files.deleteIfExists(each);
    }
  }
}
