package dev.stator.control;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.archive.store.ObjectStores;
import dev.stator.control.cluster.membership.MemberDirectory;
import dev.stator.control.cluster.metadatabackup.MasterKeyVersions;
import dev.stator.control.core.metadata.MetadataStateCodec;
import dev.stator.control.data.clusterbackup.SavedStates;
import dev.stator.control.service.MetadataBackupEndpoint;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs restored metadata in the empty directory of the first member. That member starts a new
 * Raft group as its only voter, and the others join it. The restore therefore takes effect with one
 * rename.
 */
final class RestoreTarget implements MetadataBackupEndpoint.Target {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreTarget.class);

  private final MemberFolder folder;
  private final MemberDirectory directory;
  private final Security security;
  private final ObjectStoreConfig objectStore;
  private final boolean enabled;

  /**
   * @param enabled whether this member waits for a restore if its directory is empty
   */
  RestoreTarget(
      MemberFolder folder, MemberDirectory directory, ControlPlaneConfig config, boolean enabled) {
    this.folder = folder;
    this.directory = directory;
    this.security = config.security();
    this.objectStore = config.objectStore();
    this.enabled = enabled;
  }

  @Override
  public boolean waiting() {
    return enabled && folder.unused();
  }

  @Override
  public String clusterId() {
    return folder.clusterId();
  }

  @Override
  public long generation() {
    return folder.restored() || folder.joins() ? folder.generation() : 0;
  }

  @Override
  public void writeSavedState(String clusterId, OutputStream out) throws IOException {
    if (objectStore.configured()) {
      try (var stores = new ObjectStores(objectStore)) {
        var keys = new ArchiveKeys(security, () -> ClusterImage.EMPTY);
        new SavedStates(stores.archive(), keys).writeNewest(clusterId, out);
      }
    }
  }

  @Override
  public Path uploadFile() {
    return folder.path().resolve("metadata.upload");
  }

  @Override
  public void install(boolean checkOnly) throws IOException {
    String first = directory.peers().getFirst().id();
    if (!first.equals(directory.selfId())) {
      throw new IOException("Only the first member, " + first + ", accepts a restore.");
    }
    ClusterImage image;
    try (var in = Files.newInputStream(uploadFile())) {
      image = MetadataStateCodec.read(in).metadata().image();
    }
    long generation = RestorePoint.of(image).generation();
    if (generation == 0) {
      throw new IOException("The metadata was not prepared by 'stator metadata restore'.");
    }
    requireMasterKey(image);
    if (!checkOnly) {
      DurableFile.fsync(uploadFile());
      folder.installRestored(uploadFile(), generation);
      LOG.info(
          "Restored the metadata of cluster {} as generation {}", image.clusterId(), generation);
    }
  }

  private void requireMasterKey(ClusterImage image) throws IOException {
    var needed = MasterKeyVersions.neededBy(image);
    if (needed.isEmpty()) {
      return;
    }
    if (!security.enabled()) {
      throw new IOException(
          "The metadata belongs to a secure cluster. Start the members with that cluster's --security-dir.");
    }
    var masterKey = security.masterKey();
    masterKey.reload();
    masterKey.versionsInFile().forEach(needed::remove);
    if (!needed.isEmpty()) {
      throw new IOException(
          "The master key %s of member %s lacks version %s. Copy the file from a storage node to all members."
              .formatted(masterKey.file(), directory.selfId(), String.join(", ", needed)));
    }
  }
}
