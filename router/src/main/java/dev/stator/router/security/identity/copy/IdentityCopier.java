package dev.stator.router.security.identity.copy;

import static dev.stator.router.security.identity.copy.IdentitySnapshot.label;

import dev.stator.router.security.identity.AdminBootstrap;
import dev.stator.router.security.identity.entity.Entity;
import dev.stator.router.security.identity.entity.EntityKind;
import dev.stator.router.security.identity.entity.Fields;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.store.IdentityDraft;
import dev.stator.router.security.identity.store.IdentityStore;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;

/** Takes a snapshot of this region's identities, or applies that of another region. Blocks. */
public final class IdentityCopier {
  /** Well below the largest command that the control plane's log accepts. */
  private static final int BATCH_BYTES = 200 << 10;

  /** Several times what the largest account needs. */
  private static final int BATCHES_MAX = 500;

  private final IdentityStore store;
  private final String localRegion;

  public IdentityCopier(IdentityStore store, String localRegion) {
    this.store = store;
    this.localRegion = localRegion;
  }

  /**
   * Returns all identities but the user {@code admin}, with which each region recovers its access.
   *
   * @param excluded further users and roles to leave out, as {@code user/NAME} or {@code role/NAME}
   */
  public IdentitySnapshot snapshot(Collection<String> excluded, Instant now) {
    var image = store.image();
    var labels = new HashSet<>(Set.of("user/" + AdminBootstrap.USER_NAME));
    excluded.forEach(each -> labels.add(Entity.normalize(each)));
    var entities = new ArrayList<Entity>();
    for (var kind : EntityKind.values()) {
      image.all(kind).stream().filter(each -> !labels.contains(label(each))).forEach(entities::add);
    }
    var secrets = new HashMap<String, String>();
    for (var entity : entities) {
      for (String keyId : CopyStep.keyIds(entity)) {
        byte[] secret = store.unseal(image, image.keys().secret(keyId));
        secrets.put(keyId, new String(secret, StandardCharsets.UTF_8));
      }
    }
    var origins = new HashMap<String, String>();
    CopyRecord.all(image).values().forEach(copy -> origins.put(copy.localId(), copy.region()));
    return new IdentitySnapshot(now, entities, secrets, origins, labels);
  }

  /** Returns what {@link #apply} would change. */
  public CopyPlan plan(IdentitySnapshot source, String sourceRegion) {
    return new CopyPlanner(source, sourceRegion, localRegion, store.image()).plan();
  }

  /**
   * Applies a snapshot whose plan is allowed. A large one takes several atomic changes, each
   * planned anew, so an interrupted copy can be repeated.
   *
   * @throws dev.stator.router.security.identity.entity.IamException if a quota is exceeded, or a
   *     concurrent change causes a conflict
   */
  public void apply(IdentitySnapshot source, String sourceRegion, boolean overwrite) {
    store.requireWritable();
    for (int batch = 0; batch < BATCHES_MAX; batch++) {
      if (store.update(draft -> applyBatch(draft, source, sourceRegion, overwrite))) {
        return;
      }
    }
    throw concurrentChange();
  }

  /** Returns true if nothing is left. */
  private boolean applyBatch(
      IdentityDraft draft, IdentitySnapshot source, String sourceRegion, boolean overwrite) {
    var planner = new CopyPlanner(source, sourceRegion, localRegion, draft.image());
    var plan = planner.plan();
    if (!plan.isAllowed(overwrite)) {
      throw concurrentChange();
    }
    var keys = draft.image().keys();
    String time = new Fields().put("created", source.created()).encode();
    if (!time.equals(draft.image().property(keys.lastCopy(sourceRegion)))) {
      draft.putProperty(keys.lastCopy(sourceRegion), time);
    }
    for (var step : plan.steps()) {
      if (draft.changedBytes() > BATCH_BYTES) {
        return false;
      }
      applyStep(draft, step, source, plan);
      var after = step.after();
      if (after == null) {
        draft.removeProperty(keys.copy(step.sourceId()));
      } else if (!planner.isFromHere(step.sourceId())) {
        draft.putProperty(keys.copy(step.sourceId()), CopyRecord.of(sourceRegion, after).encode());
      }
    }
    for (var change : plan.records().entrySet()) {
      if (draft.changedBytes() > BATCH_BYTES) {
        return false;
      }
      if (change.getValue().isEmpty()) {
        draft.removeProperty(keys.copy(change.getKey()));
      } else {
        draft.putProperty(keys.copy(change.getKey()), change.getValue());
      }
    }
    return true;
  }

  private static void applyStep(
      IdentityDraft draft, CopyStep step, IdentitySnapshot source, CopyPlan plan) {
    var before = step.before();
    var after = step.after();
    // Entities are stored by name. One that takes over the name may have been written already.
    if (before != null && (step.rank() == 0 || !plan.labels().contains(label(before)))) {
      draft.delete(before);
    }
    CopyStep.keyIds(before).stream()
        .filter(keyId -> !source.secrets().containsKey(keyId))
        .forEach(draft::deleteSecret);
    if (after != null) {
      draft.put(after);
      for (String keyId : CopyStep.keyIds(after)) {
        String secret = source.secrets().get(keyId);
        if (secret == null) {
          throw IamError.INVALID_INPUT.because("The access key " + keyId + " has no secret.");
        }
        draft.putSecret(keyId, secret);
      }
    }
  }

  private static RuntimeException concurrentChange() {
    return IamError.CONCURRENT_MODIFICATION.because("Identities were changed during the copy.");
  }
}
