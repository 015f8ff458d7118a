package dev.stator.control.data.clusterrestore;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.clusterbackup.SavedMetadata;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeySource;
import dev.stator.rpc.keys.provider.KeyProvider;
import dev.stator.rpc.keys.provider.ProviderException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Finds out, without changing anything, whether a restore will be able to unwrap data keys. */
final class KeyCheck {
  private final DataServices services;
  private final Map<String, KeySource> missing;
  private final Map<String, String> problems = new HashMap<>();

  KeyCheck(DataServices services, SavedMetadata metadata) {
    this.services = services;
    // Anyone can give an open cluster a backup, so it must not open the files that one names.
    this.missing =
        services.keys().hasKeys() ? missingCustomerKeys(services.image(), metadata) : Map.of();
  }

  /**
   * Returns the saved customer keys that the cluster lacks. One that it has may be at another path.
   */
  static Map<String, KeySource> missingCustomerKeys(ClusterImage image, SavedMetadata metadata) {
    var sources = new TreeMap<String, KeySource>();
    metadata
        .properties(EncryptionState.CUSTOMER_PREFIX)
        .forEach((key, value) -> {
          if (!image.properties().containsKey(key)) {
            EncryptionState.customerKeys(ClusterProperties.EMPTY.with(key, value.text()))
                .forEach((name, saved) -> sources.put(name, saved.source()));
          }
        });
    return sources;
  }

  /** Returns why a key cannot be unwrapped, or an empty string. Each wrapping key is tried once. */
  String problem(ArchiveKey key) {
    return problems.computeIfAbsent(
        key.describe(),
        _ -> {
          var source =
              key.wrapper() == ArchiveKey.Wrapper.CUSTOMER ? missing.get(key.name()) : null;
          try {
            if (source == null) {
              var _ = services.keys().open(key);
            } else {
              var _ = KeyProvider.of(source).unwrap(key.ciphertext());
            }
            return "";
          } catch (IOException e) {
            if (TaskFailures.isTransient(e)) {
              throw new UncheckedIOException(e);
            }
            return TaskFailures.describe(e);
          } catch (ProviderException e) {
            if (!e.isRefusal()) {
              throw new UncheckedIOException(
                  new IOException("Cannot use " + key.describe() + ": " + e.getMessage(), e));
            }
            return "It needs %s. Put the key back, or give its new place with 'stator keys add'. %s"
                .formatted(key.describe(), e.getMessage());
          }
        });
  }
}
