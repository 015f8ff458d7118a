package dev.stator.router.console.session;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.router.security.identity.entity.Entity;
import dev.stator.router.security.identity.entity.EntityKind;
import dev.stator.router.security.identity.store.IdentityStore;
import dev.stator.router.support.property.PropertyStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keeps the sessions that were signed out in the cluster map, where every router sees them.
 * Sign-ins are not stored, so the console stays usable while the control plane is down.
 * Thread-safe.
 *
 * <p>Each user and role has one property of bounded size, and the family's quota holds all of them.
 * A session's ID is its start in nanoseconds, so a full property can replace its oldest ID by a
 * bound. That can end other old sessions of the same user or role, but it never forgets a sign-out.
 */
final class SignOutStore {
  private static final int SINCE_VERSION = 6;
  private static final String PREFIX = "console-sign-outs/";
  private static final int SESSIONS_PER_USER = 4;

  /** Many people can share a role. */
  private static final int SESSIONS_PER_ROLE = 50;

  private static final int REMOVALS_MAX = 100;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The extra hour is for routers whose clocks are behind. */
  private static final Duration RETENTION = ConsoleSessions.LIFETIME.plusHours(1);

  private final IdentityStore identities;
  private final PropertyStore properties;
  private final InstantSource clock;

  SignOutStore(IdentityStore identities, InstantSource clock) {
    this.identities = identities;
    this.properties = identities.properties();
    this.clock = clock;
  }

  /** Returns the lowest ID of a session that starts at this time. */
  static long idAt(Instant start) {
    return start.toEpochMilli() * NANOS_PER_MILLI;
  }

  /** Returns an ID that has not ended, even if another router's clock is ahead. */
  long newId(Entity owner) {
    long lowest = Math.max(idAt(clock.instant()), read(properties.image(), owner).highest() + 1);
    return lowest + ThreadLocalRandom.current().nextLong(NANOS_PER_MILLI);
  }

  boolean contains(Entity owner, long id) {
    return read(properties.image(), owner).contains(id);
  }

  /** Whether the cluster's version allows {@link #add}. */
  boolean isSupported() {
    return properties.image().clusterVersion() >= SINCE_VERSION;
  }

  /** Ends a session of a user or role, and waits until this router's map shows that. */
  void add(Entity owner, long id) {
    int countMax = owner.kind() == EntityKind.ROLE ? SESSIONS_PER_ROLE : SESSIONS_PER_USER;
    var key = PREFIX + owner.id();
    var _ =
        properties.updateContended(image -> {
          var before = image.properties().get(key);
          var known = SignOuts.decode(before);
          var changes = new ArrayList<PropertyChange>();
          if (!known.contains(id)) {
            changes.addAll(removals(image, key));
            changes.add(PropertyChange.replace(key, before, known.with(id, countMax).encode()));
          }
          return new PropertyStore.Edit<>(changes, true);
        });
  }

  /** Removes the properties of deleted users and roles, and those with only expired sessions. */
  private List<PropertyChange> removals(ClusterImage image, String keptKey) {
    var owners = identities.image();
    long expired = idAt(clock.instant().minus(RETENTION));
    return ClusterProperties.withPrefix(image, PREFIX).entrySet().stream()
        .filter(each -> !each.getKey().equals(keptKey))
        .filter(each ->
            owners.findById(each.getKey().substring(PREFIX.length())) == null
                || SignOuts.decode(each.getValue()).highest() < expired)
        .limit(REMOVALS_MAX)
        .map(each -> PropertyChange.replace(each.getKey(), each.getValue(), null))
        .toList();
  }

  private static SignOuts read(ClusterImage image, Entity owner) {
    return SignOuts.decode(image.properties().get(PREFIX + owner.id()));
  }
}
