package dev.stator.router.security.identity.store;

import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.router.security.identity.entity.Entity;
import dev.stator.router.security.identity.entity.EntityCodec;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.IamException;
import dev.stator.router.security.identity.entity.Identifiers;
import dev.stator.router.security.identity.entity.Quotas;
import dev.stator.runtime.security.MasterKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The changes of one request, based on one image. They are applied together, and only if no other
 * change was made after that image. So a rule that held in the image still holds when they apply.
 */
public final class IdentityDraft {
  /** Half of the cluster's limit for properties. */
  public static final long STORED_BYTES_MAX = 8 << 20;

  private final IdentityImage image;
  private final MasterKey masterKey;
  private final Map<String, PropertyChange> changes = new LinkedHashMap<>();
  private long changedBytes;
  private boolean enforcesAccountQuotas = true;

  IdentityDraft(IdentityImage image, MasterKey masterKey) {
    this.image = image;
    this.masterKey = masterKey;
  }

  /** Returns the state before the changes. */
  public IdentityImage image() {
    return image;
  }

  /** Lets this change exceed the account's quotas, so that a lockout can always be repaired. */
  public void ignoreAccountQuotas() {
    enforcesAccountQuotas = false;
  }

  /** Adds an entity with a name that is not in use. */
  public void create(Entity entity) {
    var kind = entity.kind();
    requireUnusedName(entity);
    if (enforcesAccountQuotas && image.all(kind).size() >= kind.countMax()) {
      throw IamException.quota(kind.plural() + "PerAccount", kind.countMax());
    }
    put(entity);
  }

  /** Stores a new state of an entity. */
  public void put(Entity entity) {
    Quotas.check(entity);
    putBeyondQuotas(entity);
  }

  /** Like {@link #put}, also for an entity that exceeds its own quotas. */
  public void putBeyondQuotas(Entity entity) {
    putProperty(keyOf(entity), EntityCodec.encode(entity));
  }

  public void rename(Entity before, Entity after) {
    requireUnusedName(after);
    delete(before);
    put(after);
  }

  public void delete(Entity entity) {
    removeProperty(keyOf(entity));
  }

  public void putSecret(String accessKeyId, String secret) {
    putSealed(image.keys().secret(accessKeyId), secret.getBytes(StandardCharsets.UTF_8));
  }

  public void deleteSecret(String accessKeyId) {
    removeProperty(image.keys().secret(accessKeyId));
  }

  public void putSealed(String key, byte[] secret) {
    putProperty(key, masterKey.seal(key, secret));
  }

  public void putProperty(String key, String value) {
    add(PropertyChange.put(key, value));
  }

  public void removeProperty(String key) {
    add(PropertyChange.remove(key));
  }

  private void add(PropertyChange change) {
    changes.put(change.key(), change);
    changedBytes += ClusterProperties.heapBytes(change.key(), Objects.toString(change.value(), ""));
  }

  /** Returns about the size of the changes so far. */
  public long changedBytes() {
    return changedBytes;
  }

  private String keyOf(Entity entity) {
    return image.keys().entity(entity.kind(), entity.name());
  }

  private void requireUnusedName(Entity entity) {
    var existing = image.find(entity.kind(), entity.name());
    if (existing != null && !existing.id().equals(entity.id())) {
      throw IamError.ENTITY_ALREADY_EXISTS.because(
          "%s with name %s already exists.".formatted(entity.kind().title(), entity.name()));
    }
  }

  public boolean isEmpty() {
    return changes.isEmpty();
  }

  /** Returns the changes, with the compare-and-set of the revision that guards them. */
  List<PropertyChange> changes() {
    if (changes.isEmpty()) {
      return List.of();
    }
    checkStoredBytes();
    var key = image.keys().revision();
    var all = new ArrayList<>(changes.values());
    all.addFirst(PropertyChange.replace(key, image.property(key), Identifiers.revision()));
    return List.copyOf(all);
  }

  private void checkStoredBytes() {
    long growth = 0;
    for (var change : changes.values()) {
      growth += ClusterProperties.heapBytes(change.key(), change.value());
      growth -= ClusterProperties.heapBytes(change.key(), image.property(change.key()));
    }
    if (enforcesAccountQuotas && growth > 0 && image.storedBytes() + growth > STORED_BYTES_MAX) {
      throw IamError.LIMIT_EXCEEDED.because(
          "There is a limit of %d MB for IAM requests in the metadata family 'identities'. %s"
              .formatted(STORED_BYTES_MAX >> 20, PropertyFamily.IDENTITIES.remedy()));
    }
  }
}
