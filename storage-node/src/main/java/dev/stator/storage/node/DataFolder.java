package dev.stator.storage.node;

import dev.stator.proto.node.NodeIdentity;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.file.MirroredFile;
import dev.stator.runtime.file.PrivateDirectory;
import dev.stator.runtime.lifecycle.ListenPorts;
import dev.stator.storage.replica.Catalog;
import dev.stator.storage.replica.CatalogEntry;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node's data directory. It is locked while the node runs. A text file named {@code identity}
 * records its owner, and is written before the node does anything else.
 */
public final class DataFolder implements AutoCloseable {
  private static final String ROLE = "storage-node";
  private static final String PREVIOUS_ZONE = "previous-az";

  private final Path root;
  private final FileChannel lockFile;
  private final Map<String, String> identity;
  private final VersionFile versionFile;

  private DataFolder(
      Path root, FileChannel lockFile, Map<String, String> identity, VersionFile versionFile) {
    this.versionFile = versionFile;
    this.root = root;
    this.lockFile = lockFile;
    this.identity = identity;
  }

  /** Opens or creates the directory. Exception messages are written for the operator. */
  public static DataFolder open(StorageNodeConfig config) throws IOException {
    var root = config.data();
    var versionFile = VersionFile.open(root, config.durable());
    PrivateDirectory.createOrRestrict(root, config.durable());
    var lockFile =
        FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    var folder = new DataFolder(root, lockFile, new LinkedHashMap<>(), versionFile);
    try {
      folder.requireLock();
      versionFile.tryRepairFiles();
      folder.identity.putAll(read(folder.identityFile()));
      folder.requireOwn();
      folder.requireRole();
      requireZone(root, folder.identity, config.az());
      folder.keepLocation(config.az(), config.region());
      folder.keepPort("raft-port", config.raftPort());
      folder.keepPort("service-port", config.servicePort());
      folder.write();
      return folder;
    } catch (IOException e) {
      lockFile.close();
      throw e;
    }
  }

  private void requireLock() throws IOException {
    try {
      if (lockFile.tryLock() != null) {
        return;
      }
    } catch (OverlappingFileLockException e) {
      // This process already holds the lock.
    }
    throw new IOException(
        "The data folder "
            + root
            + " is in use by another process. Stop it, or give another folder with --data.");
  }

  /** A directory that contains other files is most likely a mistyped path. */
  private void requireOwn() throws IOException {
    if (!identity.isEmpty()) {
      return;
    }
    try (var entries = Files.newDirectoryStream(root)) {
      for (Path entry : entries) {
        String name = String.valueOf(entry.getFileName());
        if (!name.equals("lock") && !name.equals("lost+found") && !name.startsWith("identity")) {
          throw new IOException(
              "The folder %s belongs to something else: it holds %s. Give an empty or a new folder with --data."
                  .formatted(root, name));
        }
      }
    }
  }

  private void requireRole() throws IOException {
    String role = identity.putIfAbsent("role", ROLE);
    if (role != null && !role.equals(ROLE)) {
      throw new IOException(
          "The data folder %s belongs to a %s, not to a storage node. Mount the right disk, or correct --data."
              .formatted(root, role));
    }
  }

  /**
   * Checks the zone without locking or changing the directory, so that a server can refuse to start
   * before its other roles do.
   */
  public static void requireZone(StorageNodeConfig config) throws IOException {
    var root = config.data();
    requireZone(root, read(MirroredFile.of(root.resolve("identity"))), config.az());
  }

  /**
   * The control plane refuses a change of zone if it has just assigned replicas to the node. The
   * previous zone therefore stays acceptable here.
   */
  private static void requireZone(Path root, Map<String, String> identity, String az)
      throws IOException {
    String kept = identity.getOrDefault("az", az);
    if (!kept.equals(az) && !az.equals(identity.get(PREVIOUS_ZONE)) && holdsReplicas(root)) {
      throw new IOException(
          "The node in %s holds replicas in zone %s. Start it with --az %s. To move it to another zone, drain it first."
              .formatted(root, kept, kept));
    }
  }

  /** The zone and region in the file are those in which the node got its replicas. */
  private void keepLocation(String az, String region) throws IOException {
    String keptZone = identity.putIfAbsent("az", az);
    String keptRegion = identity.putIfAbsent("region", region);
    boolean zoneChanges = keptZone != null && !keptZone.equals(az);
    boolean regionChanges = keptRegion != null && !keptRegion.equals(region);
    if ((zoneChanges || regionChanges) && !holdsReplicas(root)) {
      if (zoneChanges) {
        identity.put(PREVIOUS_ZONE, keptZone);
      }
      identity.put("az", az);
      identity.put("region", region);
    }
  }

  private static boolean holdsReplicas(Path root) throws IOException {
    return !Catalog.open(root.resolve("catalog")).entries().stream()
        .allMatch(CatalogEntry::isTombstone);
  }

  private void keepPort(String name, int port) throws IOException {
    if (port != 0) {
      identity.put(name, String.valueOf(port));
    } else if (!identity.containsKey(name)) {
      identity.put(name, String.valueOf(ListenPorts.choose(InetAddress.getLoopbackAddress())));
    }
  }

  int raftPort() {
    return port("raft-port");
  }

  public int servicePort() {
    return port("service-port");
  }

  private int port(String name) {
    return Integer.parseInt(identity.getOrDefault(name, "0"));
  }

  /** Returns the node's identity, or null before the control plane has assigned one. */
  public @Nullable NodeIdentity node() {
    String clusterId = identity.get("cluster-id");
    String nodeId = identity.get("node-id");
    return clusterId == null || nodeId == null ? null : new NodeIdentity(clusterId, nodeId);
  }

  /** Durably records the node as the directory's owner. */
  public void own(NodeIdentity node) throws IOException {
    identity.put("cluster-id", node.clusterId());
    identity.put("node-id", node.nodeId());
    write();
  }

  VersionFile versionFile() {
    return versionFile;
  }

  Path raft() {
    return root.resolve("raft");
  }

  /** Returns the directory for the temporary files of restores, exports and imports. */
  Path taskScratch() {
    return root.resolve("tasks");
  }

  Path partitions() {
    return root.resolve("partitions");
  }

  Path catalog() {
    return root.resolve("catalog");
  }

  Path map() {
    return root.resolve("map");
  }

  Path root() {
    return root;
  }

  private MirroredFile identityFile() {
    return MirroredFile.of(root.resolve("identity"));
  }

  private static Map<String, String> read(MirroredFile file) throws IOException {
    var values = new LinkedHashMap<String, String>();
    if (file.exists()) {
      for (String line : file.readString().lines().toList()) {
        int equals = line.indexOf('=');
        if (equals < 1) {
          throw new IOException(
              "The file "
                  + file
                  + " is damaged. Restore it, or see docs/operate/recovery/damage.md.");
        }
        values.put(line.substring(0, equals).strip(), line.substring(equals + 1).strip());
      }
    }
    return values;
  }

  private void write() throws IOException {
    var text = new StringBuilder();
    identity.forEach((name, value) -> text.append(name).append(" = ").append(value).append('\n'));
    identityFile().write(text.toString(), /* fsync= */ true);
  }

  /** Releases the lock. */
  @Override
  public void close() {
    try {
      lockFile.close();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
