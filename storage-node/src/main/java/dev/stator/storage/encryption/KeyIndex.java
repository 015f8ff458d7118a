package dev.stator.storage.encryption;

import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.WrappedKey;
import dev.stator.storage.row.ValueCodec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Lookups in one version of the cluster's wrapped keys. Immutable. */
final class KeyIndex {
  private final EncryptionState state;
  private final Map<Integer, Integer> tablesByKeyId = new HashMap<>();
  private final Set<Integer> tableIds = new HashSet<>();
  private final Set<Integer> underCustomerKeys = new HashSet<>();
  private final Set<Integer> retired;

  KeyIndex(EncryptionState state) {
    this.state = state;
    this.retired = state.retiredKeyIds();
    for (var table : state.tables().values()) {
      table.ring().versions().forEach(key -> tablesByKeyId.put(key.id(), table.tableId()));
      tableIds.add(table.tableId());
      table.ring().versions().stream()
          .filter(key -> key.wrapperId() != WrappedKey.EXTERNAL)
          .forEach(key -> underCustomerKeys.add(key.id()));
    }
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged state keeps its identity
  boolean isOf(EncryptionState other) {
    return state == other;
  }

  /** Returns the table that a key belongs to, or {@link ValueCodec#NO_TABLE}. */
  int tableOf(int keyId) {
    return tablesByKeyId.getOrDefault(keyId, ValueCodec.NO_TABLE);
  }

  boolean hasKeys(int tableId) {
    return tableIds.contains(tableId);
  }

  boolean isClusterKey(int keyId) {
    return state.clusterKey().contains(keyId);
  }

  /** Whether a customer key wraps a data key. */
  boolean needsCustomerKey(int keyId) {
    return underCustomerKeys.contains(keyId);
  }

  boolean isRetired(int keyId) {
    return retired.contains(keyId);
  }
}
