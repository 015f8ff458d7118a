package dev.stator.rpc.approval;

import dev.stator.model.trigger.TriggerRecord;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.PrivateDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * A directory with one empty file for each approved trigger.
 *
 * <p>Anyone who reaches an open control plane can read and replace its metadata, so an approval
 * cannot be stored there. The proof of ownership is the ability to create a file in a directory
 * that only the router's user can write. The file's name is a hash of the trigger's identity,
 * command and paths, so it approves nothing else.
 */
public record Approvals(Path directory) {
  private static final String NAME = "approved-triggers";
  private static final int ROOT = 0;
  private static final int GROUP_WRITE = 0020;
  private static final int OTHERS_WRITE = 0002;
  private static final int STICKY = 01000;

  /** Returns the approvals that all routers of this process's user read. */
  public static Approvals ofUser(Map<String, String> variables) {
    // An undefined home directory is "" or "?", which must not resolve in the working directory.
    Path home =
        Path.of("/").resolve(variables.getOrDefault("HOME", System.getProperty("user.home")));
    String configured = variables.getOrDefault("STATOR_RUN_DIR", "");
    return in(home.resolve(configured.isBlank() ? ".stator" : configured.replaceFirst("^~/", "")));
  }

  /** Returns the approvals in a router's data directory. */
  public static Approvals in(Path data) {
    return new Approvals(data.toAbsolutePath().resolve(NAME));
  }

  /** Whether this is an existing directory of approvals. A router can report any path. */
  public boolean exists() {
    return directory.endsWith(NAME) && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS);
  }

  /** Returns the name of a trigger's approval. */
  public static String nameOf(String clusterId, TriggerRecord trigger) {
    var spec = trigger.spec();
    try {
      var hash = MessageDigest.getInstance("SHA-256");
      for (String part :
          List.of(
              clusterId,
              trigger.name(),
              spec.tableKey(),
              spec.target().text(),
              spec.options().deadLetters())) {
        hash.update((part.length() + ":" + part).getBytes(StandardCharsets.UTF_8));
      }
      return HexFormat.of().formatHex(hash.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  public void create() throws IOException {
    PrivateDirectory.create(directory, /* fsync= */ true);
  }

  /** Returns when the approval is durable. */
  public void add(String name) throws IOException {
    create();
    if (!contains(name)) {
      DurableFile.fsyncNewEntry(Files.write(directory.resolve(name), new byte[0]));
    }
  }

  public void remove(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  public boolean contains(String name) {
    return Files.isRegularFile(directory.resolve(name), LinkOption.NOFOLLOW_LINKS);
  }

  public List<String> names() throws IOException {
    try (var files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }

  /**
   * Whether it has an approval that only root or the owner of {@code own} can have added. A home
   * directory can be shared, such as /tmp in a container, so all parents are checked too.
   */
  public boolean containsFromOwnerOf(Approvals own, String name) throws IOException {
    if (!contains(name)) {
      return false;
    }
    int owner = attribute(own.directory, "uid");
    Path real = directory.toRealPath();
    if (!real.endsWith(NAME) || (attribute(real, "mode") & (GROUP_WRITE | OTHERS_WRITE)) != 0) {
      return false;
    }
    for (Path path = real; path != null; path = path.getParent()) {
      int uid = attribute(path, "uid");
      if ((uid != owner && uid != ROOT)
          || (attribute(path, "mode") & (OTHERS_WRITE | STICKY)) == OTHERS_WRITE) {
        return false;
      }
    }
    return new Approvals(real).contains(name);
  }

  private static int attribute(Path path, String name) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
  }
}
