package dev.stator.rpc.keys;

import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyUsage;
import java.util.List;

/** The replicas of a storage node, as users of its keys. Called on a background thread. */
public interface KeyUsers {
  /**
   * Returns which of {@link EncryptionState#retiredKeyIds} are still needed, and the progress of
   * background encryption. Called about once a second, so it must not scan data.
   *
   * @param state what {@link DataKeys#state} has already returned
   */
  KeyUsage usage(EncryptionState state);

  /**
   * Whether every replica on this node that holds the table has durably applied its revocation
   * barrier, or has dropped the table. The node then drops the table's plaintext keys.
   */
  boolean barrierPassed(int tableId);

  /** Returns sentences that say what delays background encryption. */
  default List<String> waits() {
    return List.of();
  }
}
