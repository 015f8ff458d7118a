package dev.stator.storage.node;

import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyUsage;
import dev.stator.rpc.keys.KeyUsers;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers for a node's replicas, and keeps every key while the node is still starting. */
record StartingKeyUsers(Supplier<@Nullable KeyUsers> started) implements KeyUsers {
  @Override
  public KeyUsage usage(EncryptionState state) {
    var users = started.get();
    return users != null
        ? users.usage(state)
        : new KeyUsage(
            state.retiredKeyIds(), Map.of(KeyUsage.ANY_PLAINTEXT, new KeyUsage.Progress(0, 1)));
  }

  @Override
  public boolean barrierPassed(int tableId) {
    var users = started.get();
    return users != null && users.barrierPassed(tableId);
  }

  @Override
  public List<String> waits() {
    var users = started.get();
    return users == null ? List.of() : users.waits();
  }
}
