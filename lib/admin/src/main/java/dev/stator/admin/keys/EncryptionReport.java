package dev.stator.admin.keys;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyStatus;
import dev.stator.model.encryption.KeyUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a cluster, from its map and the control plane's leader.
 *
 * @param status null on an open cluster, or if there is no leader
 */
public record EncryptionReport(
    ClusterImage image, EncryptionState state, @Nullable KeyStatus status) {
  private static final String NO_LEADER = "the control plane has no leader";

  public boolean enabled() {
    return EncryptionState.isEnabled(image);
  }

  public List<TableEncryption> tables() {
    return image.tables().values().stream()
        .map(table -> TableEncryption.of(table, state, status))
        .toList();
  }

  /** Whether data may be stored unencrypted. It is also true while a node has not reported. */
  public boolean plaintextRemains() {
    return status == null || status.plaintextRemains();
  }

  public List<String> problems() {
    return status != null
        ? status.problems()
        : enabled() ? List.of("Progress is unknown, because " + NO_LEADER + ".") : List.of();
  }

  /** Returns what remains until all background work is done and all old versions are destroyed. */
  public List<String> pendingWork() {
    var work = new ArrayList<>(pendingOnTables(state.tables().keySet()));
    if (status != null && status.reencrypting().containsKey(KeyUsage.ANY_PLAINTEXT)) {
      work.add("existing data is being encrypted");
    }
    work.addAll(pendingOnClusterKey());
    state.customerKeys().keySet().forEach(name -> work.addAll(pendingOnCustomerKey(name)));
    if (status != null && !status.masterKey().older().isEmpty()) {
      work.addAll(pendingOnMasterKey());
    }
    int retired = state.retiredKeyIds().size();
    if (retired > 0) {
      work.add("old data keys that replicas may still need: " + retired);
    }
    return work;
  }

  /** Returns what remains until all data of the tables uses their newest data keys. */
  public List<String> pendingOnTables(Set<String> tableUuids) {
    if (status == null) {
      return List.of(NO_LEADER);
    }
    var work = new ArrayList<String>();
    var total = new KeyUsage.Progress(0, 0);
    int unloaded = 0;
    int running = 0;
    for (var keys : state.tables().values()) {
      var progress = status.reencrypting().get(keys.tableId());
      if (tableUuids.contains(keys.tableUuid()) && !keys.dropped()) {
        unloaded += keys.ring().pending() == null ? 0 : 1;
        running += progress == null ? 0 : 1;
        total = progress == null ? total : total.plus(progress);
      }
    }
    if (unloaded > 0) {
      work.add("storage nodes are loading new data keys");
    }
    if (running > 0) {
      work.add(
          "encrypting %d %s, %d%% done"
              .formatted(
                  running, running == 1 ? "table" : "tables", TableEncryption.percent(total)));
    }
    if (!status.allNodesReported() || status.mapVersion() < image.version()) {
      work.add("waiting for the reports of all storage nodes");
    }
    return List.copyOf(work);
  }

  public List<String> pendingOnClusterKey() {
    return state.clusterKey().pending() == null
        ? List.of()
        : List.of("storage nodes are loading the new cluster key");
  }

  /**
   * Returns what remains until a customer key has one version, and is accessible or fully revoked.
   */
  public List<String> pendingOnCustomerKey(String name) {
    var key = state.customerKeys().get(name);
    if (key == null) {
      return List.of();
    }
    return switch (key.access()) {
      case REVOKING -> List.of("blocking the tables of the key " + name);
      case RESTORING -> List.of("restoring the tables of the key " + name);
      case REVOKED ->
          key.ring().versions().size() > 1
              ? List.of("the key " + name + " was revoked during a rotation")
              : List.of();
      case ACCESSIBLE ->
          key.ring().pending() != null
              ? List.of("storage nodes are loading the key " + name)
              : key.ring().retired().isEmpty()
                  ? List.of()
                  : List.of("rewrapping the data keys of the key " + name);
    };
  }

  /** Returns what remains until the older versions of the master key can be removed. */
  public List<String> pendingOnMasterKey() {
    if (status == null) {
      return List.of(NO_LEADER);
    }
    var waitsFor = status.masterKey().waitsFor();
    return waitsFor.isEmpty()
        ? List.of()
        : List.of(
            "an older master key version is still needed by "
                + String.join(", ", waitsFor.subList(0, Math.min(3, waitsFor.size())))
                + (waitsFor.size() > 3 ? " and others" : ""));
  }
}
