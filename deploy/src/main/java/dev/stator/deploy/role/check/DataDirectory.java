package dev.stator.deploy.role.check;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.deploy.local.LocalLayout;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.rpc.map.MapFile;
import dev.stator.runtime.file.MirroredFile;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.runtime.pki.SecurityDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Declares a role's {@code data} setting, and inspects the directory without changing it. */
public final class DataDirectory {
  /** Entries that file systems and tools put into an otherwise empty volume. */
  private static final Set<String> HARMLESS =
      Set.of(
          "lost+found",
          ".snapshot",
          ".DS_Store",
          ".gitkeep",
          ".gitignore",
          ".keep",
          "dynamodb-local-metadata.json");

  private static final Pattern DYNAMODB_LOCAL_DATABASE =
      Pattern.compile("(shared-local-instance|\\w+_[a-z0-9-]+)\\.db(-journal)?");

  private DataDirectory() {}

  /**
   * Declares the setting.
   *
   * @param marker a file, relative to the directory, that exists once the role has stored data
   */
  public static Setting<Path> setting(Environment environment, String defaultPath, String marker) {
    return Setting.of("data", "DIR", environment::path, "Data directory.")
        .withDefault(ContainerVolume.relocateDefault(environment, defaultPath))
        .keepingLiteral((literal, _) -> {
          try {
            return Optional.of(environment.workingDirectory().resolve(literal))
                .filter(directory -> MirroredFile.of(directory.resolve(marker)).exists());
          } catch (InvalidPathException e) {
            return Optional.empty();
          }
        });
  }

  /** Requires that the directory is writable or can be created. */
  public static void requireWritable(Path directory) {
    Path existing = directory;
    while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
      throw new StartException(
          "Cannot store data in %s: %s is not a writable directory.".formatted(directory, existing),
          ContainerVolume.ownerRemedy(Environment.ofProcess(), existing)
              .orElse("Mount its disk read-write, correct its permissions, or check --data."));
    }
  }

  /**
   * Returns the form of the path that RocksDB can open. Its JNI layer encodes paths in modified
   * UTF-8, which garbles characters above U+FFFF. A relative path avoids those of parent
   * directories.
   */
  public static Path forRocksDb(Path directory, Environment environment) {
    Path base = environment.workingDirectory();
    return Stream.of(directory, base.relativize(directory))
        .filter(path -> path.toString().codePoints().allMatch(Character::isBmpCodePoint))
        .findFirst()
        .orElseThrow(() ->
            new StartException(
                "The storage engine cannot open "
                    + directory
                    + ": the path has a character above U+FFFF, such as an emoji.",
                "Choose another directory with --data."));
  }

  /**
   * Rejects a directory with unrelated files for local mode, since its name is probably mistyped.
   */
  public static void requireLocalOrEmpty(Path directory, Consumer<String> warnings)
      throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    if (Files.isDirectory(directory.resolve("control-plane"))) {
      requireWritable(directory.resolve("control-plane")); // Another user may have created it.
      return;
    }
    try (var entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        String name = String.valueOf(entry.getFileName());
        if (DYNAMODB_LOCAL_DATABASE.matcher(name).matches()) {
          warnings.accept(
              entry + " looks like a DynamoDB Local database. Stator does not read or change it.");
        } else if (!HARMLESS.contains(name)
            && !(name.equals(LocalLayout.MARKER) && Files.isRegularFile(entry))
            && !name.equals(ObjectStoreConfig.DEFAULT_DIRECTORY)
            && !isSecurityDirectory(entry, name)) {
          throw new StartException(
              "%s is not a data directory of 'stator local': it contains %s."
                  .formatted(directory, name),
              "Choose an empty or new directory with --data.");
        }
      }
    }
  }

  /** {@code --secure} writes its directory before the first data. */
  private static boolean isSecurityDirectory(Path entry, String name) {
    return SecurityDirectory.isDraft(name)
        || (name.equals(SecurityChoice.GENERATED_NAME) && new SecurityDirectory(entry).exists());
  }

  /** Returns the tables in the cluster map that a router has cached in its directory. */
  public static Collection<TableRecord> cachedTables(Path routerDirectory) {
    return cachedMap(routerDirectory).tables().values();
  }

  /** Returns the cluster map in the directory of a router or node, or the empty one. */
  public static ClusterImage cachedMap(Path directory) {
    try {
      return new MapFile(directory.resolve("map")).load();
    } catch (IOException | RuntimeException e) {
      return ClusterImage.EMPTY; // The role handles a damaged cache when it starts.
    }
  }

  /** Returns an entry of a storage node's identity file or a control plane member's file. */
  public static Optional<String> recorded(Path directory, String name) {
    for (String file : List.of("identity", "member")) {
      try {
        for (String line : MirroredFile.of(directory.resolve(file)).readString().lines().toList()) {
          String[] entry = line.split("=", 2);
          if (entry.length == 2 && entry[0].strip().equals(name)) {
            return Optional.of(entry[1].strip());
          }
        }
      } catch (IOException e) {
        // The directory is new or of the other role, or the role reports the failure at its start.
      }
    }
    return Optional.empty();
  }

  /** Returns whether a storage node's identity file has the given entry. */
  public static boolean identityHas(Path nodeDirectory, String name, String value) {
    try {
      return MirroredFile.of(nodeDirectory.resolve("identity"))
          .readString()
          .lines()
          .toList()
          .contains(name + "=" + value);
    } catch (IOException e) {
      return false; // The directory is new, or the node reports the failure when it starts.
    }
  }
}
