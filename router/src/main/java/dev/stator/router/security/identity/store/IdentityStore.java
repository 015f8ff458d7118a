package dev.stator.router.security.identity.store;

import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.security.MasterKey;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/** Reads one account's identities from the cluster map, and changes them. Thread-safe. */
public final class IdentityStore {
  private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(10);

  private record Current(ClusterProperties source, IdentityImage image) {}

  private final PropertyStore properties;
  private final MasterKey masterKey;
  private final ReentrantLock rebuildLock = new ReentrantLock();

  /** Any two concurrent changes conflict, so each router sends one at a time. */
  private final ReentrantLock writeLock = new ReentrantLock(true);

  private volatile Current current;

  public IdentityStore(String account, PropertyStore properties, MasterKey masterKey) {
    this.properties = properties;
    this.masterKey = masterKey;
    this.current = new Current(ClusterProperties.EMPTY, IdentityImage.empty(account));
  }

  /** Returns the cluster's properties, which include the identities. */
  public PropertyStore properties() {
    return properties;
  }

  /**
   * Returns the image of the latest cluster map. It is rebuilt on the first call after a change.
   */
  public IdentityImage image() {
    var known = current;
    return known.source() == properties.image().propertySet() ? known.image() : rebuild();
  }

  private IdentityImage rebuild() {
    rebuildLock.lock();
    try {
      var source = properties.image().propertySet();
      if (current.source() != source) {
        current = new Current(source, current.image().next(source));
      }
      return current.image();
    } finally {
      rebuildLock.unlock();
    }
  }

  /**
   * Runs an edit, and applies its changes atomically if it makes any. An edit without changes needs
   * no control plane. An edit with changes runs more than once, so it must have no other effects.
   *
   * @throws IamException if the edit is rejected or waits too long for other changes
   */
  public <R> R update(Function<IdentityDraft, R> edit) {
    var first = new IdentityDraft(image(), masterKey);
    R result = edit.apply(first);
    if (first.isEmpty()) {
      return result;
    }
    lockForWriting();
    try {
      return properties.update(_ -> {
        var draft = new IdentityDraft(image(), masterKey);
        R applied = edit.apply(draft);
        return new PropertyStore.Edit<>(draft.changes(), applied);
      });
    } finally {
      writeLock.unlock();
    }
  }

  /** Refuses a client's change if a restore has replaced this cluster. */
  public void requireWritable() {
    ReplacedProperty.requireUnset(properties.image());
  }

  private void lockForWriting() {
    try {
      if (writeLock.tryLock(QUEUE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw IamError.SERVICE_UNAVAILABLE.because(
        "Earlier changes are still waiting for the control plane. Try again later.");
  }

  /**
   * Decrypts a property of an image.
   *
   * @throws KeyException if it is missing or the master key cannot decrypt it
   */
  public byte[] unseal(IdentityImage image, String key) {
    return masterKey.open(key, Objects.requireNonNullElse(image.property(key), ""));
  }
}
