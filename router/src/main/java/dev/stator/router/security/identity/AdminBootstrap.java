package dev.stator.router.security.identity;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.clusterbackup.ClusterRestore;
import dev.stator.model.error.RequestException;
import dev.stator.router.security.identity.entity.BuiltInPolicies;
import dev.stator.router.security.identity.entity.Details;
import dev.stator.router.security.identity.entity.Entity;
import dev.stator.router.security.identity.entity.EntityKind;
import dev.stator.router.security.identity.entity.IamException;
import dev.stator.router.security.identity.entity.Identifiers;
import dev.stator.router.security.identity.store.IdentityDraft;
import dev.stator.router.security.identity.store.IdentityImage;
import dev.stator.router.security.identity.store.IdentityStore;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.security.KeyException;
import dev.stator.runtime.security.MasterKey;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.SecurityFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the router's {@code admin.bootstrap} file, once for each access key ID. The user {@code
 * admin} is created or reset, so that it has only this key and AdministratorAccess. The file is
 * read every second, so a file with a new key restores access without a restart. Thread-safe.
 */
public final class AdminBootstrap implements AutoCloseable {
  public static final String USER_NAME = "admin";

  private static final Logger LOG = LoggerFactory.getLogger(AdminBootstrap.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration STARTUP_INTERVAL = Duration.ofMillis(50);
  private static final Pattern ACCESS_KEY_ID = Pattern.compile("[A-Z0-9]{16,128}");

  private final Path file;
  private final MasterKey masterKey;
  private final IdentityStore store;
  private final Supplier<ClusterImage> map;
  private final InstantSource clock;
  private final BackgroundLoop loop;
  private volatile String problem = "";
  private volatile boolean checked;
  private volatile boolean fileUnusable;

  AdminBootstrap(
      Path file,
      MasterKey masterKey,
      IdentityStore store,
      Supplier<ClusterImage> map,
      InstantSource clock) {
    this.file = file;
    this.masterKey = masterKey;
    this.store = store;
    this.map = map;
    this.clock = clock;
    this.loop =
        new BackgroundLoop(
            "admin-bootstrap",
            () -> {
              check();
              return store.image().isEmpty() ? STARTUP_INTERVAL : INTERVAL;
            });
  }

  /** Starts applying the file of a secure router. */
  public static AdminBootstrap start(
      Security security, IdentityStore store, Supplier<ClusterImage> map) {
    var file = security.directory().resolve(SecurityFiles.ADMIN_BOOTSTRAP);
    var bootstrap =
        new AdminBootstrap(file, security.masterKey(), store, map, InstantSource.system());
    bootstrap.loop.start();
    return bootstrap;
  }

  /** Returns why the router cannot authenticate requests, or null if it can. */
  public @Nullable String notReadyBecause() {
    var image = store.image();
    if (image.isEmpty() || !checked) {
      return problem.isEmpty() ? "the administrator's key has not been applied yet" : problem;
    }
    try {
      requireClusterKey(image);
      return null;
    } catch (KeyException e) {
      return e.getMessage();
    }
  }

  /** Like {@link #notReadyBecause}, but only for a file or key that the operator must correct. */
  public @Nullable String misconfiguredBecause() {
    return checked && (fileUnusable || !store.image().isEmpty()) ? notReadyBecause() : null;
  }

  /** Applies the file if its key is new. Each problem is logged once. */
  void check() {
    if (map.get().clusterId().isEmpty()) {
      return;
    }
    var found = "";
    boolean unusable = false;
    try {
      applyIfNew();
    } catch (NoSuchFileException e) {
      if (store.image().isEmpty()) {
        found = "The cluster has no users and " + file + " is missing. 'stator init' creates it.";
        unusable = true;
      }
    } catch (IOException
        | KeyException
        | IamException
        | RequestException
        | ControlPlaneUnavailableException e) {
      found = "Cannot apply " + file + ": " + e.getMessage();
      unusable = e instanceof IOException || e instanceof KeyException;
    }
    if (!found.isEmpty() && !found.equals(problem)) {
      LOG.warn("{}", found);
    }
    problem = found;
    fileUnusable = unusable;
    checked = true;
  }

  private void applyIfNew() throws IOException {
    if (map.get().clusterVersion() < ClusterProperties.SINCE_VERSION) {
      throw RequestException.validation(
          "security needs cluster version %d. Upgrade every process, then run 'stator upgrade finalize'."
              .formatted(ClusterProperties.SINCE_VERSION));
    }
    var lines = Files.readString(file, StandardCharsets.ISO_8859_1).strip().lines().toList();
    if (lines.size() != 2 || !ACCESS_KEY_ID.matcher(lines.getFirst().strip()).matches()) {
      throw new IOException("it must have two lines, an access key ID and a sealed secret.");
    }
    var accessKeyId = lines.getFirst().strip();
    if (store.update(draft -> apply(draft, accessKeyId, lines.getLast().strip()))) {
      LOG.info(
          "Applied {}: the user {} now has AdministratorAccess and only the access key {}",
          file,
          USER_NAME,
          accessKeyId);
    }
  }

  /** Returns whether the user was reset, which happens once for each key. */
  private boolean apply(IdentityDraft draft, String accessKeyId, String sealedSecret) {
    var image = draft.image();
    var marker = image.keys().bootstrap(accessKeyId);
    if (ClusterRestore.ADD_ADMIN_KEY.equals(image.property(marker))) {
      addAfterRestore(draft, accessKeyId, sealedSecret);
      return false;
    }
    if (image.property(marker) != null || image.findOwner(accessKeyId) != null) {
      return false;
    }
    if (!image.isEmpty()) {
      requireClusterKey(image);
    }
    // A new session key ends all role sessions, and makes a leaked session key useless.
    draft.putSealed(image.keys().sessionKey(), Identifiers.randomBytes(SessionTokens.KEY_BYTES));
    byte[] secret = masterKey.open("admin-bootstrap/" + accessKeyId, sealedSecret);
    draft.ignoreAccountQuotas();
    draft.putProperty(marker, clock.instant().toString());
    draft.putSecret(accessKeyId, new String(secret, StandardCharsets.UTF_8));
    resetUser(draft, new Details.AccessKey(accessKeyId, true, clock.instant()));
    return true;
  }

  /**
   * Keeps the restored administrator's keys and the restored role sessions, which applications use.
   */
  private void addAfterRestore(IdentityDraft draft, String accessKeyId, String sealedSecret) {
    byte[] secret = masterKey.open("admin-bootstrap/" + accessKeyId, sealedSecret);
    draft.ignoreAccountQuotas();
    draft.putProperty(draft.image().keys().bootstrap(accessKeyId), clock.instant().toString());
    draft.putSecret(accessKeyId, new String(secret, StandardCharsets.UTF_8));
    var key = new Details.AccessKey(accessKeyId, true, clock.instant());
    var user = draft.image().find(EntityKind.USER, USER_NAME);
    if (user == null) {
      resetUser(draft, key);
    } else {
      var keys = Stream.concat(user.user().accessKeys().stream(), Stream.of(key)).toList();
      draft.putBeyondQuotas(user.with(new Details.User(user.user().groupIds(), keys)));
    }
  }

  /** Removes policies and groups, which may deny access, and keys, which would gain it. */
  private static void resetUser(IdentityDraft draft, Details.AccessKey key) {
    var details = new Details.User(List.of(), List.of(key));
    var user = draft.image().find(EntityKind.USER, USER_NAME);
    if (user == null) {
      var account = draft.image().account();
      user = Entity.of(EntityKind.USER.newId(), account, "/", USER_NAME, key.created(), details);
    } else {
      user.user().accessKeys().forEach(old -> draft.deleteSecret(old.id()));
    }
    draft.put(
        user.with(details)
            .withInlinePolicies(new TreeMap<>())
            .withAttachedPolicies(List.of(BuiltInPolicies.ADMINISTRATOR.arn())));
  }

  /** Fails if this router's master key is not the one that sealed the cluster's secrets. */
  private void requireClusterKey(IdentityImage image) {
    var _ = store.unseal(image, image.keys().sessionKey());
  }

  @Override
  public void close() {
    loop.close();
  }
}
