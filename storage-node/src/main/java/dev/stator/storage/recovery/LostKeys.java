package dev.stator.storage.recovery;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.TableKeys;
import dev.stator.model.recovery.FaultCause;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.row.ValueCodec;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Decides which data keys a recovery may do without: those that this node lacks, and whose tables
 * are deleted or being deleted. Deleting a table is the operator's consent to lose its writes.
 */
public record LostKeys(String nodeId, ValueCodec codec) {
  /** Returns how this node must replay a partition's log. */
  public KeylessReplay replayOf(long partitionId, ClusterImage map) {
    var recovery = PartitionRecovery.of(map.propertySet(), partitionId);
    if (recovery == null
        || recovery.phase() != PartitionRecovery.Phase.PROMOTING
        || !recovery.survivor().equals(nodeId)) {
      return KeylessReplay.NONE;
    }
    var tableIds = tables(map).stream().map(TableKeys::tableId).distinct().sorted().toList();
    return tableIds.isEmpty() ? KeylessReplay.NONE : new KeylessReplay(tableIds, recovery.term());
  }

  /** Whether a replica has stopped for lack of such a key. */
  boolean isCauseOf(FaultCause cause, ClusterImage map) {
    return cause.needsKey()
        && tables(map).stream().anyMatch(table -> table.ring().contains(cause.keyId()));
  }

  private List<TableKeys> tables(ClusterImage map) {
    if (!codec.encrypts() || map.clusterVersion() < KeylessReplay.SINCE_VERSION) {
      return List.of();
    }
    var live =
        map.tables().values().stream()
            .filter(table -> table.status() != TableRecord.Status.DELETING)
            .map(table -> table.schema().tableId())
            .collect(Collectors.toSet());
    return EncryptionState.of(map).tables().values().stream()
        .filter(table -> !live.contains(table.tableId()) && !codec.hasKeyOf(table.tableId()))
        .toList();
  }
}
