package dev.stator.control.cluster.keys;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.encryption.CustomerKey;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyAccess;
import dev.stator.model.encryption.KeyReport;
import dev.stator.model.encryption.KeyRing;
import dev.stator.model.encryption.KeySource;
import dev.stator.model.encryption.WrappedKey;
import dev.stator.rpc.keys.KeyWrapper;
import dev.stator.rpc.keys.provider.KeyProvider;
import dev.stator.rpc.keys.provider.KeySourceRules;
import dev.stator.rpc.keys.provider.ProviderException;
import dev.stator.runtime.security.MasterKey;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The changes that an administrator can request. Each blocks, and returns a map version that
 * contains the change, or throws IllegalArgumentException with a sentence for the operator.
 */
public final class KeyAdministration {
  private static final int CUSTOMER_KEYS_MAX = 500;

  /** Keeps a ring far below the size limit of a property. */
  private static final int VERSIONS_MAX = 20;

  private final KeyCoordinator coordinator;
  private final long term;
  private final Bytes requestId;
  private final MasterKey masterKey;
  private final KeyWrapper wrapper;
  private final InstantSource clock;

  KeyAdministration(
      KeyCoordinator coordinator,
      long term,
      Bytes requestId,
      MasterKey masterKey,
      KeyWrapper wrapper,
      InstantSource clock) {
    this.coordinator = coordinator;
    this.term = term;
    this.requestId = requestId;
    this.masterKey = masterKey;
    this.wrapper = wrapper;
    this.clock = clock;
  }

  /** Adds a key, or changes the source of an existing one if the new source has the same key. */
  public long putCustomerKey(String name, KeySource source) throws InterruptedException {
    KeySourceRules.check(name, source);
    var known = coordinator.state().customerKeys().get(name);
    if (known == null) {
      String ciphertext = generate(source);
      return change((state, edit) -> {
        require(
            !state.customerKeys().containsKey(name),
            "Another request has just added the key " + name + ".");
        require(
            state.customerKeys().size() < CUSTOMER_KEYS_MAX,
            "There is a limit of " + CUSTOMER_KEYS_MAX + " customer keys.");
        edit.put(
            new CustomerKey(
                name,
                source,
                KeyAccess.ACCESSIBLE,
                0,
                "",
                withVersion(KeyRing.EMPTY, ciphertext, edit)));
      });
    }
    for (var version : known.ring().versions()) {
      try {
        var _ = KeyProvider.of(source).unwrap(version.ciphertext());
      } catch (ProviderException e) {
        throw new IllegalArgumentException(
            "The key %s exists already, and the new source cannot decrypt it: %s"
                .formatted(name, e.getMessage()),
            e);
      }
    }
    return change((state, edit) -> {
      var key = customerKey(state, name);
      require(key.ring().equals(known.ring()), "The key " + name + " is being rotated. Try again.");
      edit.put(
          new CustomerKey(
              name, source, key.access(), key.inaccessibleMillis(), key.reason(), key.ring()));
    });
  }

  public long removeCustomerKey(String name) throws InterruptedException {
    return change((state, edit) -> {
      var key = customerKey(state, name);
      require(
          state.tablesOf(key).isEmpty(),
          "Tables or their streams still use the key "
              + name
              + ". 'stator keys status' lists them.");
      edit.add(PropertyChange.remove(key.property()));
    });
  }

  /** Revokes a key that its provider neither accepts nor refuses. */
  public long revokeCustomerKey(String name) throws InterruptedException {
    return change((state, edit) -> {
      var key = customerKey(state, name);
      if (key.access() == KeyAccess.REVOKING || key.access() == KeyAccess.REVOKED) {
        return;
      }
      require(
          coordinator.census().majority(name, KeyReport.Result.ACCEPTED) == null,
          "The provider accepts the key %s, so it would be restored at once. To revoke it, remove its file from the servers or deny it in Vault."
              .formatted(name));
      edit.put(key.revoking(clock.millis(), "An administrator revoked the key."));
      edit.warn("An administrator revoked the customer key " + name + ".");
    });
  }

  /**
   * Creates a wrapping key with the provider's newest version. The data keys are then rewrapped.
   */
  public long rotateCustomerKey(String name) throws InterruptedException {
    var known = customerKey(coordinator.state(), name);
    String ciphertext = generate(known.source());
    return change((state, edit) -> {
      var key = customerKey(state, name);
      require(key.accessible(), "The key " + name + " is revoked. Restore it first.");
      require(
          key.source().equals(known.source()),
          "The key " + name + " has just been changed. Try again.");
      // A pending version wraps nothing, so it can be replaced.
      var pending = key.ring().pending();
      var ring = pending == null ? key.ring() : key.ring().without(Set.of(pending.id()));
      edit.put(key.with(withVersion(ring, ciphertext, edit)));
    });
  }

  /** Does nothing while an earlier new version is pending. */
  public long rotateTableKey(String tableUuid) throws InterruptedException {
    return change((state, edit) -> {
      var table = state.tables().get(tableUuid);
      if (table == null || table.dropped()) {
        throw new IllegalArgumentException("The table is being created or deleted.");
      }
      var customer = state.wrapperOf(table);
      require(
          customer == null || customer.accessible(),
          "The table's customer key is revoked. Restore it first.");
      edit.put(table.with(rotated(table.ring(), table.wrapperId(), edit)));
    });
  }

  public long rotateClusterKey() throws InterruptedException {
    return change((state, edit) ->
        edit.putClusterKey(rotated(state.clusterKey(), WrappedKey.EXTERNAL, edit)));
  }

  /** Activates the newest version in this member's file, provided that every server has it. */
  public long rotateMasterKey() throws InterruptedException {
    String newest = masterKey.versionsInFile().getLast();
    return change((state, edit) -> {
      require(
          !newest.equals(
              MasterKey.versionOf(
                  Objects.toString(state.property(EncryptionState.MASTER_KEY), ""))),
          "The newest version in the leader's master key file is already active. Run 'stator keys add-master-version' and copy the file to every server.");
      var census = coordinator.census();
      var lacking = census.failing(report -> report.masterKeyVersions().contains(newest));
      require(
          census.routersKnown(), "The control plane has a new leader. Try again in a few seconds.");
      require(
          lacking.isEmpty(),
          "These servers are down or lack master key version %s: %s. Copy the file to them and start them."
              .formatted(newest, String.join(", ", lacking)));
      edit.activateMasterKey(masterKey, newest);
    });
  }

  private long change(BiConsumer<EncryptionState, KeyEdit> editor) throws InterruptedException {
    return coordinator.change(term, requestId, editor);
  }

  private KeyRing rotated(KeyRing ring, int wrapperId, KeyEdit edit) {
    if (ring.pending() != null) {
      return ring;
    }
    requireRoom(ring);
    var key = wrapper.generate(edit.newKeyId(), wrapperId, clock.millis());
    if (key == null) {
      throw new IllegalArgumentException(
          "The control plane's leader has not loaded the table's customer key. See 'stator keys status'.");
    }
    return ring.with(key);
  }

  private KeyRing withVersion(KeyRing ring, String ciphertext, KeyEdit edit) {
    requireRoom(ring);
    return ring.with(
        new WrappedKey(edit.newKeyId(), WrappedKey.EXTERNAL, clock.millis(), ciphertext));
  }

  private static void requireRoom(KeyRing ring) {
    require(
        ring.versions().size() < VERSIONS_MAX,
        "The key has "
            + VERSIONS_MAX
            + " versions. Wait until older ones are destroyed; see 'stator keys status'.");
  }

  /** Also checks that the provider decrypts what it has encrypted. */
  private static String generate(KeySource source) {
    try {
      var provider = KeyProvider.of(source);
      String ciphertext = provider.generate();
      var _ = provider.unwrap(ciphertext);
      return ciphertext;
    } catch (ProviderException e) {
      throw new IllegalArgumentException(
          "The control plane's leader cannot use the key: " + e.getMessage(), e);
    }
  }

  private static CustomerKey customerKey(EncryptionState state, String name) {
    var key = state.customerKeys().get(name);
    if (key == null) {
      throw new IllegalArgumentException(
          "There is no such customer key. 'stator keys status' lists the keys.");
    }
    return key;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
