package dev.stator.archive.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.PrivateDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Resolves validated names below a root directory without following symbolic links. Only the root
 * itself, which the operator chose, may be a link.
 */
final class DirectoryTree {
  private final Path root;
  private final MountCheck mount;

  DirectoryTree(Path root, MountCheck mount) {
    this.root = root.toAbsolutePath().normalize();
    this.mount = mount;
  }

  void requireMounted() throws IOException {
    mount.requireMounted();
  }

  Path resolve(String name) throws ObjectStoreException {
    try {
      return root.resolve(name);
    } catch (InvalidPathException e) {
      throw NameChecks.invalid(
          name, "The server's locale cannot encode it. Start the server with LC_ALL=C.UTF-8.");
    }
  }

  /** Returns the attributes of a regular file or directory, or null if there is none. */
  @Nullable BasicFileAttributes find(String name) throws IOException {
    requireMounted();
    var path = root;
    BasicFileAttributes found = null;
    for (var segment : root.relativize(resolve(name))) {
      if (found != null && !found.isDirectory()) {
        return null;
      }
      path = path.resolve(segment);
      found = attributes(path);
      if (found == null) {
        requireMounted(); // It may have been unmounted since the first check.
        return null;
      }
    }
    return found;
  }

  /** Returns null if the path does not exist, and rejects links, pipes and devices. */
  static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
    BasicFileAttributes attributes;
    try {
      attributes = Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
    } catch (NoSuchFileException e) {
      return null;
    } catch (AccessDeniedException e) {
      throw denied(e);
    }
    if (!attributes.isRegularFile() && !attributes.isDirectory()) {
      throw new ObjectStoreException(
          ObjectStoreException.ACCESS_DENIED,
          path
              + " is a symbolic link or a special file, which the object store does not use. Replace it with a copy or a mount.");
    }
    return attributes;
  }

  /** Creates a directory and its parents. The caller fsyncs them with {@link #fsyncParents}. */
  void createDirectories(Path directory) throws IOException {
    requireMounted();
    createRoot();
    var path = root;
    for (var segment : root.relativize(directory)) {
      path = path.resolve(segment);
      var found = attributes(path);
      if (found == null) {
        try {
          Files.createDirectory(path);
          continue;
        } catch (FileAlreadyExistsException e) {
          found = attributes(path);
        }
      }
      if (found != null && !found.isDirectory()) {
        throw NameChecks.invalid(
            path.toString(), "In a directory store, an object cannot also be a directory.");
      }
    }
  }

  /** Other users get no access, because the root holds the items of all backups and exports. */
  private void createRoot() throws IOException {
    PrivateDirectory.create(root, /* fsync= */ true);
  }

  /** Fsyncs every level, because a concurrent writer may have created one and not fsynced it. */
  void fsyncParents(List<Path> files) throws IOException {
    var directories = new LinkedHashSet<Path>();
    for (var file : files) {
      var directory = file;
      while (!directory.equals(root)) {
        directory = parentOf(directory);
        directories.add(directory);
      }
    }
    for (var directory : directories) {
      try {
        DurableFile.fsync(directory);
      } catch (NoSuchFileException e) {
        // A delete removed it. The fsync of its parent covers that.
      }
    }
  }

  @Override
  public String toString() {
    return root.toString();
  }

  static Path parentOf(Path path) {
    return Objects.requireNonNull(path.getParent());
  }

  static ObjectStoreException denied(AccessDeniedException e) {
    return new ObjectStoreException(
        ObjectStoreException.ACCESS_DENIED,
        "The server has no permission for " + e.getFile() + ". Check its owner and mode.");
  }
}
