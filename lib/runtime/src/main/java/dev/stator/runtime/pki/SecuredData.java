package dev.stator.runtime.pki;

import dev.stator.runtime.file.MirroredFile;
import dev.stator.runtime.security.MasterKey;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The file {@code secured}, which binds a role's data directory to the master key of its cluster.
 * Without it, a forgotten flag would start the process without authentication, on data that it
 * cannot decrypt.
 */
public final class SecuredData {
  private static final String MARKER = "secured";

  /** The files by which members, storage nodes and routers recognize their directories. */
  private static final List<String> ROLE_FILES = List.of("member", "identity", "map");

  /** Starts the owner of a data directory. */
  public interface Start<T> {
    T run() throws IOException;
  }

  private SecuredData() {}

  /** Fails if the directory is secured and the process lacks its master key. Writes nothing. */
  public static void require(Path directory, Security security) throws IOException {
    if (security.enabled()) {
      require(directory, security.masterKey());
    } else if (isSecured(directory)) {
      throw new IOException(
          directory + " belongs to a secure cluster. Name the cluster's keys with --security-dir.");
    }
  }

  static void require(Path directory, MasterKey masterKey) throws IOException {
    if (!isSecured(directory)) {
      return;
    }
    Path marker = directory.resolve(MARKER);
    if (!MirroredFile.of(marker).readString().strip().equals(masterKey.lineage())) {
      throw new IOException(
          "%s was secured with another master key than %s. Give this cluster's --security-dir. If only the first secure start used the wrong keys, and it never joined a cluster, delete %s and its copy, if it has one."
              .formatted(directory, masterKey.file(), marker));
    }
  }

  /**
   * Starts a role and, if it is secure, marks its directory. Existing data is marked first. Any
   * other directory is marked afterwards, because the role may reject it as a mistyped path.
   */
  public static <T> T start(Path directory, Security security, Start<T> start) throws IOException {
    if (ROLE_FILES.stream()
        .map(directory::resolve)
        .map(MirroredFile::of)
        .anyMatch(MirroredFile::exists)) {
      mark(directory, security);
    }
    T started = start.run();
    mark(directory, security);
    return started;
  }

  /** Returns the secured directories among those of a cluster on one machine. */
  static List<Path> securedChildren(Path parent) throws IOException {
    if (!Files.isDirectory(parent)) {
      return List.of();
    }
    try (var children = Files.list(parent)) {
      return children
          .flatMap(child -> Stream.of(child, child.resolve(ProcessRole.STORAGE_NODE.id())))
          .filter(Files::isDirectory)
          .filter(SecuredData::isSecured)
          .sorted()
          .toList();
    }
  }

  private static boolean isSecured(Path directory) {
    return MirroredFile.of(directory.resolve(MARKER)).exists();
  }

  /** A router's directory is only a cache, and may be read-only. */
  private static void mark(Path directory, Security security) throws IOException {
    if (security.enabled() && !isSecured(directory) && Files.isWritable(directory)) {
      MirroredFile.of(directory.resolve(MARKER))
          .write(security.masterKey().lineage() + "\n", /* fsync= */ true);
    }
  }
}
