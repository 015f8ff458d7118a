package dev.stator.archive.file;

import dev.stator.archive.file.ArchiveKey.Wrapper;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.encryption.CustomerKey;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyNames;
import dev.stator.model.settings.BackupSettings;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.rpc.keys.MasterKeyWatch;
import dev.stator.rpc.keys.provider.KeyProvider;
import dev.stator.rpc.keys.provider.ProviderException;
import dev.stator.runtime.security.AesGcm;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;
import javax.crypto.SecretKey;

/**
 * Creates and unwraps the data keys of backups and archives. Thread-safe.
 *
 * <p>A data key is wrapped directly by the master key or a customer key's provider, and never by a
 * key in the cluster map, so another cluster can unwrap it. Nothing is cached, so a revocation
 * affects the next task. A missing, wrong or revoked key is an {@link ObjectStoreException}; a
 * provider that does not answer is a plain IOException.
 */
public final class ArchiveKeys {
  private static final String CONTEXT = "archive-key";
  private static final String IMPORT_HINT =
      " Add the master.key that has it with 'stator keys import-backup-keys'.";

  private final Security security;
  private final Supplier<ClusterImage> map;

  public ArchiveKeys(Security security, Supplier<ClusterImage> map) {
    this.security = security;
    this.map = map;
  }

  /** Whether the cluster is secure, so that items must not be stored without encryption. */
  public boolean encrypts() {
    return security.enabled();
  }

  /** Creates a data key for a table. Returns {@link ArchiveKey#NONE} on an open cluster. */
  public ArchiveKey create(TableRecord table) throws IOException {
    return create(customerKeyOf(table));
  }

  /**
   * Creates a data key.
   *
   * @param customerKey a name, or {@link KeyNames#MASTER}
   */
  public ArchiveKey create(String customerKey) throws IOException {
    if (!security.enabled()) {
      return ArchiveKey.NONE;
    }
    if (customerKey.equals(KeyNames.MASTER)) {
      var key = new ArchiveKey(Wrapper.MASTER, masterVersion(), "");
      String ciphertext = AesGcm.encrypt(backupKey(key), CONTEXT, AesGcm.newKey().getEncoded());
      return new ArchiveKey(Wrapper.MASTER, key.name(), ciphertext);
    }
    var key = new ArchiveKey(Wrapper.CUSTOMER, customerKey, "");
    int rotation = rotationOf(customerKey);
    try {
      return new ArchiveKey(Wrapper.CUSTOMER, customerKey, provider(key).generate(), "", rotation);
    } catch (ProviderException e) {
      throw failure(key, e);
    }
  }

  /**
   * Whether {@link #create} would wrap a key in the same way. If not, the cluster was secured, or
   * the table's key was changed or rotated.
   */
  public boolean isCurrent(ArchiveKey key, TableRecord table) {
    return isCurrent(key, customerKeyOf(table));
  }

  boolean isCurrent(ArchiveKey key, String customerKey) {
    if (!security.enabled()) {
      return !key.encrypted();
    }
    return customerKey.equals(KeyNames.MASTER)
        ? key.wrapper() == Wrapper.MASTER && key.name().equals(masterVersion())
        : key.wrapper() == Wrapper.CUSTOMER
            && key.name().equals(customerKey)
            && key.rotation() == rotationOf(customerKey);
  }

  private int rotationOf(String customerKey) {
    var configured = EncryptionState.customerKeys(map.get().propertySet()).get(customerKey);
    return configured == null ? 0 : configured.ring().currentId();
  }

  /** Whether the cluster is secure. An open one has no keys. */
  public boolean hasKeys() {
    return security.enabled();
  }

  /** Unwraps a key. It may call a provider, so call it once for each task. */
  public FileKey open(ArchiveKey key) throws IOException {
    var opened = unwrap(key);
    if (key.rewrapped().isEmpty()) {
      return opened;
    }
    return FileKey.of(
        AesGcm.key(
            AesGcm.decrypt(Objects.requireNonNull(opened.secret()), CONTEXT, key.rewrapped())
                .orElseThrow(() -> unavailable(key, "It cannot decrypt the data key."))));
  }

  /**
   * Unwraps the key of data that will be restored or exported. Only encryption authenticates data,
   * so a secure cluster refuses {@link ArchiveKey#NONE} unless an operator has allowed it.
   */
  public FileKey openAuthenticated(ArchiveKey key) throws IOException {
    if (!accepts(key)) {
      throw new ObjectStoreException(
          ObjectStoreException.NOT_AUTHENTICATED,
          "The backup is not encrypted, so this secure cluster cannot tell whether it was forged. If it is from an open cluster and you trust the object store, run 'stator cluster settings set %s true'."
              .formatted(BackupSettings.RESTORE_UNENCRYPTED.name()));
    }
    return open(key);
  }

  /** Whether {@link #openAuthenticated} trusts data with this key. */
  public boolean accepts(ArchiveKey key) {
    return key.encrypted() || !encrypts() || BackupSettings.RESTORE_UNENCRYPTED.get(map.get());
  }

  /** Returns a key that opens the same encrypted files, but needs only the table's current key. */
  public ArchiveKey rewrap(ArchiveKey key, TableRecord table) throws IOException {
    return rewrap(key, customerKeyOf(table));
  }

  ArchiveKey rewrap(ArchiveKey key, String customerKey) throws IOException {
    byte[] data = Objects.requireNonNull(open(key).secret()).getEncoded();
    var outer = create(customerKey);
    String rewrapped =
        AesGcm.encrypt(Objects.requireNonNull(unwrap(outer).secret()), CONTEXT, data);
    return new ArchiveKey(
        outer.wrapper(), outer.name(), outer.ciphertext(), rewrapped, outer.rotation());
  }

  private FileKey unwrap(ArchiveKey key) throws IOException {
    if (key.encrypted() && !security.enabled()) {
      throw unavailable(
          key,
          "This cluster is not secure, so it has no keys. Use a secure cluster with that key.");
    }
    return switch (key.wrapper()) {
      case NONE -> FileKey.NONE;
      case MASTER ->
          FileKey.of(
              AesGcm.key(
                  AesGcm.decrypt(backupKey(key), CONTEXT, key.ciphertext())
                      .orElseThrow(() -> unavailable(key, "It cannot decrypt the data key."))));
      case CUSTOMER -> {
        try {
          yield FileKey.of(provider(key).unwrap(key.ciphertext()));
        } catch (ProviderException e) {
          throw failure(key, e);
        }
      }
    };
  }

  /** A table that names a key that was never added uses the master key. */
  private String customerKeyOf(TableRecord table) {
    if (!security.enabled()) {
      return KeyNames.MASTER;
    }
    var definition = TableDefinitionCodec.current(table);
    String name = KeyNames.of(definition.keyArn(), table.account(), table.region());
    return EncryptionState.customerKeys(map.get().propertySet()).containsKey(name)
        ? name
        : KeyNames.MASTER;
  }

  private String masterVersion() {
    return Objects.requireNonNullElse(
        MasterKeyWatch.activeVersion(map.get()), security.masterKey().versionsInFile().getFirst());
  }

  private SecretKey backupKey(ArchiveKey key) throws IOException {
    var masterKey = security.masterKey();
    if (masterKey.backupKey(key.name()) == null) {
      masterKey.reload();
    }
    var secret = masterKey.backupKey(key.name());
    if (secret == null) {
      throw unavailable(key, masterKey.file() + " lacks that version." + IMPORT_HINT);
    }
    return secret;
  }

  private KeyProvider provider(ArchiveKey key) throws ObjectStoreException {
    CustomerKey configured = EncryptionState.customerKeys(map.get().propertySet()).get(key.name());
    if (configured == null) {
      throw unavailable(
          key, "This cluster lacks it. Add it with 'stator keys add " + key.name() + "'.");
    }
    if (!configured.accessible()) {
      throw unavailable(key, "It is revoked: " + configured.reason());
    }
    return KeyProvider.of(configured.source());
  }

  private static IOException failure(ArchiveKey key, ProviderException e) {
    return e.isRefusal()
        ? unavailable(key, String.valueOf(e.getMessage()))
        : new IOException("Cannot use " + key.describe() + ": " + e.getMessage(), e);
  }

  private static ObjectStoreException unavailable(ArchiveKey key, String reason) {
    return new ObjectStoreException(
        ObjectStoreException.KEY_UNAVAILABLE, "The backup needs " + key.describe() + ". " + reason);
  }
}
