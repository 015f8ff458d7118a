package dev.stator.control;

import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.version.Format;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.MirroredFile;
import dev.stator.runtime.file.PrivateDirectory;
import dev.stator.runtime.lifecycle.ListenPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's data folder. It is locked while the member runs, and its {@code member} file binds it
 * permanently to one member of one cluster.
 */
final class MemberFolder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberFolder.class);
  private static final Format FORMAT = new Format(1, 2);

  /** Written only after a restore, because earlier releases would open the wrong Raft group. */
  private static final int RESTORED_FORMAT = 2;

  private static final String STATE_FILE = "metadata";
  private static final String CLUSTER_FILES =
      "{member,metadata,stator-version,secured,*.copy,raft,has-log}";

  private final Path folder;
  private final boolean durable;
  private final FileChannel lock;
  private final Map<String, String> lines;
  private final String rejoinFolderId = UUID.randomUUID().toString();

  private MemberFolder(Path folder, boolean durable, FileChannel lock, Map<String, String> lines) {
    this.folder = folder;
    this.durable = durable;
    this.lock = lock;
    this.lines = lines;
  }

  /**
   * @throws IOException if another process has locked the folder, or it belongs to another member.
   *     The message says what to do
   */
  static MemberFolder open(ControlPlaneConfig config) throws IOException {
    var folder = config.data();
    PrivateDirectory.createOrRestrict(folder, config.durable());
    var lock = MemberFolderLock.acquire(folder);
    try {
      VersionFile.open(folder, config.durable()).tryRepairFiles();
      var lines = new LinkedHashMap<String, String>();
      if (MemberFile.of(folder).exists()) {
        lines.putAll(MemberFile.read(folder));
      } else {
        MemberFolderLock.requireEmpty(folder);
      }
      var opened = new MemberFolder(folder, config.durable(), lock, lines);
      opened.check(config);
      return opened;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Returns the Raft group of a member's directory, without locking or changing it. */
  static UUID groupOf(Path folder) throws IOException {
    return group(Long.parseLong(MemberFile.read(folder).getOrDefault("generation", "0")));
  }

  /** Each restore starts a new group, so members from before it cannot vote or append. */
  private static UUID group(long generation) {
    String name = "stator/control-plane" + (generation == 0 ? "" : "/" + generation);
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }

  private void check(ControlPlaneConfig config) throws IOException {
    if (lines.isEmpty()) {
      lines.put("format", String.valueOf(FORMAT.oldest()));
      lines.put("member", config.memberId());
      lines.put("folder", UUID.randomUUID().toString());
      lines.put("cluster", "");
      lines.put("started", "false");
    }
    String format = lines.getOrDefault("format", "");
    if (!format.matches("[0-9]{1,9}") || !FORMAT.accepts(Integer.parseInt(format))) {
      throw new IOException(
          "The data folder "
              + folder
              + " was written by another version. Start the version that wrote it.");
    }
    if (unused()) {
      lines.remove("generation"); // left by a restore that was interrupted before its rename
    }
    if (unused() && clusterId().isEmpty()) {
      lines.put("member", config.memberId()); // A wrong ID can be corrected until it has been used.
    }
    if (!config.memberId().equals(lines.get("member"))) {
      throw new IOException(
          "The data folder "
              + folder
              + " belongs to member "
              + lines.get("member")
              + ", not "
              + config.memberId()
              + ". Mount this member's own disk, or correct --id or --data.");
    }
    lines.put("raft-port", String.valueOf(port("raft-port", config.raftPort(), config.bind())));
    lines.put(
        "service-port", String.valueOf(port("service-port", config.servicePort(), config.bind())));
    write();
  }

  /** Returns the given port, or else the port of earlier starts, or else a free port. */
  private int port(String name, int given, String host) throws IOException {
    if (given != 0) {
      return given;
    }
    var kept = lines.get(name);
    if (kept != null) {
      return Integer.parseInt(kept);
    }
    return ListenPorts.choose(InetAddress.getByName(host));
  }

  Path path() {
    return folder;
  }

  int raftPort() {
    return Integer.parseInt(lines.getOrDefault("raft-port", "0"));
  }

  int servicePort() {
    return Integer.parseInt(lines.getOrDefault("service-port", "0"));
  }

  /**
   * Generated when the folder was created. A member that returns with another ID has lost its disk.
   */
  synchronized String folderId() {
    return rejoining() ? rejoinFolderId : lines.getOrDefault("folder", "");
  }

  synchronized String clusterId() {
    return lines.getOrDefault("cluster", "");
  }

  /** Binds the folder to a cluster, once. */
  synchronized void noteCluster(String clusterId) throws IOException {
    if (!clusterId.equals(lines.get("cluster"))) {
      lines.put("cluster", clusterId);
      write();
    }
  }

  /**
   * Whether a Raft server ever ran in this folder: only then may it hold votes and acknowledged
   * entries.
   */
  synchronized boolean started() {
    return Boolean.parseBoolean(lines.get("started"));
  }

  /** Call this before the log is opened. A member that rejoins deletes its old state here. */
  synchronized void noteStarted() throws IOException {
    if (rejoining()) {
      requireLocked();
      MirroredFile.of(folder.resolve(STATE_FILE)).delete(); // excludes a concurrent repair
      delete("{raft,has-log," + STATE_FILE + "*}");
    } else if (!started()) {
      lines.put("started", "true");
      write();
    }
  }

  /** Whether a {@link Rejoin} has begun, and this member has not got its vote back yet. */
  synchronized boolean rejoining() {
    return lines.containsKey("rejoining") && !started();
  }

  /** Begins a rejoin. The member must not be running. */
  synchronized void noteRejoining(Rejoin rejoin) throws IOException {
    if (!rejoin.clusterId().equals(clusterId())) {
      keepAbandonedCluster();
      delete("{stator-version,*.copy}"); // the other cluster may be at an older version
    }
    if (rejoin.generation() != generation()) {
      putGeneration(rejoin.generation());
    }
    lines.put("rejoining", "true");
    lines.put("joins", "true");
    lines.put("started", "false");
    lines.put("folder", UUID.randomUUID().toString()); // an earlier release sees a lost directory
    lines.put("cluster", rejoin.clusterId());
    lines.put("members", rejoin.members().format());
    write();
  }

  /**
   * Copies this member's own cluster to a directory that it can be started from. The cluster has no
   * items, but its tables, users and settings may still be needed.
   */
  private void keepAbandonedCluster() throws IOException {
    if (clusterId().isEmpty()) {
      return;
    }
    var kept = folder.resolve("abandoned").resolve(clusterId());
    DurableFile.delete(kept); // left by an interrupted attempt
    try (var entries = Files.newDirectoryStream(folder, CLUSTER_FILES)) {
      for (Path entry : entries) {
        copy(entry, DurableFile.createDirectories(kept, durable));
      }
    }
    LOG.warn(
        "Another cluster lists this member, so it leaves cluster {}. That cluster's data is kept in {}",
        clusterId(),
        kept);
  }

  private void copy(Path source, Path directory) throws IOException {
    var target = directory.resolve(source.getFileName());
    if (Files.isDirectory(source)) {
      DurableFile.createDirectories(target, durable);
      try (var entries = Files.newDirectoryStream(source)) {
        for (Path entry : entries) {
          copy(entry, target);
        }
      }
    } else {
      DurableFile.replace(target, out -> Files.copy(source, out), durable);
    }
  }

  /** Ends a rejoin, if there is one. Call this once the member votes. */
  synchronized void noteRejoined() throws IOException {
    if (rejoining()) {
      lines.remove("rejoining");
      lines.put("started", "true");
      lines.put("folder", rejoinFolderId);
      write();
    }
  }

  private void delete(String glob) throws IOException {
    requireLocked();
    try (var entries = Files.newDirectoryStream(folder, glob)) {
      for (Path entry : entries) {
        DurableFile.delete(entry);
      }
    }
    if (durable) {
      DurableFile.fsync(folder);
    }
  }

  /** A thread of a closed member must not change the files of its successor. */
  private void requireLocked() throws IOException {
    if (!lock.isOpen()) {
      throw new IOException("The member in " + folder + " is closed.");
    }
  }

  /** Whether this member joined a running group, as a new member or after losing its data. */
  synchronized boolean joins() {
    return Boolean.parseBoolean(lines.get("joins"));
  }

  /** Whether every other directory that was ever recorded for this member is a later one. */
  synchronized boolean isFirstOfMember() {
    return !joins() && !lines.containsKey("returned");
  }

  /** Records that this directory has replaced one that the member used in the meantime. */
  synchronized void noteReturned() throws IOException {
    lines.put("returned", "true");
    write();
  }

  synchronized void noteJoins() throws IOException {
    lines.put("joins", "true");
    write();
  }

  /** Returns the generation of this member's control plane, or 0 if it was never restored. */
  synchronized long generation() {
    return Long.parseLong(lines.getOrDefault("generation", "0"));
  }

  UUID group() {
    return group(generation());
  }

  /** Whether this directory has not started, joined or restored a control plane. */
  synchronized boolean unused() {
    return !started() && !joins() && !restored();
  }

  /** Whether this member received the restored metadata, and so is the first voter of its group. */
  synchronized boolean restored() {
    return generation() > 0 && !joins() && MirroredFile.of(folder.resolve(STATE_FILE)).exists();
  }

  /** Makes an fsynced file the initial state. The rename commits the restore. */
  synchronized void installRestored(Path state, long generation) throws IOException {
    if (!unused()) {
      throw new IOException("The member has joined a control plane in the meantime.");
    }
    putGeneration(generation);
    write();
    DurableFile.rename(state, folder.resolve(STATE_FILE));
  }

  /**
   * Records the generation of the control plane that admitted this member. A restored one is joined
   * as a learner.
   */
  synchronized void noteAdmitted(long generation) throws IOException {
    if (restored() || generation == generation()) {
      return;
    }
    putGeneration(generation);
    if (generation > 0) {
      lines.put("joins", "true");
    }
    write();
  }

  private void putGeneration(long generation) {
    lines.put("format", String.valueOf(RESTORED_FORMAT));
    lines.put("generation", String.valueOf(generation));
  }

  /** Returns the newest recorded membership that this member has seen. */
  synchronized ControlPlaneMembers members() throws IOException {
    try {
      return ControlPlaneMembers.parse(lines.getOrDefault("members", ""));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "The file %s is damaged. Delete its line 'members' and the file member.copy, and start again."
              .formatted(MemberFile.of(folder)),
          e);
    }
  }

  /** Stores the membership, once the directory belongs to a cluster. */
  synchronized void noteMembers(ControlPlaneMembers members) throws IOException {
    String text = members.format();
    if (clusterId().isEmpty() || text.equals(lines.get("members"))) {
      return;
    }
    lines.put("members", text);
    try {
      write();
    } catch (IOException e) {
      lines.put("members", ""); // The next call tries again.
      throw e;
    }
  }

  private void write() throws IOException {
    requireLocked();
    MemberFile.write(folder, lines, durable);
  }

  @Override
  public synchronized void close() throws IOException {
    lock.close();
  }
}
