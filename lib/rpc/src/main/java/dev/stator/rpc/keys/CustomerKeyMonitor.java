package dev.stator.rpc.keys;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.encryption.CustomerKey;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyAccess;
import dev.stator.model.encryption.KeyReport.Check;
import dev.stator.model.encryption.KeyReport.Result;
import dev.stator.model.encryption.KeySource;
import dev.stator.model.settings.EncryptionSettings;
import dev.stator.rpc.keys.provider.KeyProvider;
import dev.stator.rpc.keys.provider.ProviderException;
import dev.stator.rpc.keys.provider.VaultToken;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.text.Shareable;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks each customer key with its provider at regular intervals, keeps the wrapping keys that the
 * provider returns, and renews Vault tokens. Thread-safe.
 *
 * <p>A failed check drops nothing. Wrapping keys are dropped only when the cluster map says that
 * the key is revoked, or no longer has them.
 */
public final class CustomerKeyMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CustomerKeyMonitor.class);

  /** A single refusal can be a file that is being replaced. */
  private static final int REFUSALS_MIN = 2;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Runnable onChange;
  private final Map<String, Entry> entries = new HashMap<>();
  private final Map<Integer, SecretKey> wrappingKeys = new ConcurrentHashMap<>();
  private final BackgroundLoop loop = new BackgroundLoop("customer-keys", this::startDueChecks);
  private Duration interval = EncryptionSettings.KEY_CHECK_INTERVAL.defaultValue();

  private static final class Entry {
    CustomerKey key;
    @Nullable Check check;
    @Nullable VaultToken token;
    int refusals;
    boolean running;
    boolean outdated = true;
    long checkedNanos;

    Entry(CustomerKey key) {
      this.key = key;
      this.token = tokenOf(key);
    }

    void update(CustomerKey next) {
      outdated |= !key.equals(next);
      if (!key.source().equals(next.source())) {
        token = tokenOf(next);
      }
      key = next;
    }

    private static @Nullable VaultToken tokenOf(CustomerKey key) {
      return key.source() instanceof KeySource.Vault vault ? new VaultToken(vault) : null;
    }
  }

  /**
   * @param onChange runs on a background thread after a check has changed something
   */
  public CustomerKeyMonitor(Runnable onChange) {
    this.onChange = onChange;
    loop.start();
  }

  /** Follows a new map. Never blocks. */
  public synchronized void accept(ClusterImage image) {
    interval = EncryptionSettings.KEY_CHECK_INTERVAL.get(image);
    var keys = EncryptionState.customerKeys(image.propertySet());
    entries.keySet().retainAll(keys.keySet());
    keys.forEach((name, key) -> entries.computeIfAbsent(name, _ -> new Entry(key)).update(key));
    wrappingKeys.keySet().removeIf(id -> !mayKeep(id));
    loop.wake();
  }

  private boolean mayKeep(int keyId) {
    return entries.values().stream()
        .anyMatch(
            entry -> entry.key.access() != KeyAccess.REVOKED && entry.key.ring().contains(keyId));
  }

  public @Nullable SecretKey wrappingKey(int keyId) {
    return wrappingKeys.get(keyId);
  }

  /** Returns the latest result for each key that has been checked. */
  public synchronized Map<String, Check> checks() {
    var checks = new HashMap<String, Check>();
    entries.forEach((name, entry) -> {
      if (entry.check != null) {
        checks.put(name, entry.check);
      }
    });
    return checks;
  }

  /** Returns the state of each key's Vault token, by name. A key file has no warning. */
  public synchronized Map<String, VaultToken.Status> tokens() {
    var tokens = new HashMap<String, VaultToken.Status>();
    entries.forEach((name, entry) ->
        tokens.put(name, entry.token == null ? VaultToken.Status.UNKNOWN : entry.token.status()));
    return tokens;
  }

  /** Whether the first check of some key has not ended yet. */
  synchronized boolean loading() {
    return entries.values().stream().anyMatch(entry -> entry.check == null);
  }

  private synchronized Duration startDueChecks() {
    long delayNanos = interval.toNanos();
    for (var entry : entries.values()) {
      if (entry.running) {
        continue;
      }
      long dueInNanos = entry.checkedNanos + delayAfter(entry).toNanos() - System.nanoTime();
      var token = entry.token;
      if (token != null) {
        dueInNanos = Math.min(dueInNanos, token.dueIn().toNanos());
      }
      if (entry.outdated || dueInNanos <= 0) {
        entry.running = true;
        entry.outdated = false;
        var key = entry.key;
        Thread.ofVirtual().name("customer-key-check").start(() -> check(entry, key, token));
      } else {
        delayNanos = Math.min(delayNanos, dueInNanos);
      }
    }
    return Duration.ofNanos(delayNanos);
  }

  /** Retries early to confirm a refusal, or while replicas may be waiting for the key. */
  private Duration delayAfter(Entry entry) {
    boolean unconfirmed = entry.refusals > 0 && entry.refusals < REFUSALS_MIN;
    boolean awaited =
        entry.key.access() != KeyAccess.REVOKED
            && entry.key.ring().versions().stream()
                .anyMatch(key -> !wrappingKeys.containsKey(key.id()));
    return unconfirmed || awaited ? Collections.min(List.of(interval, RETRY_DELAY)) : interval;
  }

  private void check(Entry entry, CustomerKey key, @Nullable VaultToken token) {
    var unwrapped = new HashMap<Integer, SecretKey>();
    var check = unwrapAll(key, unwrapped);
    if (token != null) {
      token.refresh();
      if (check.result() == Result.ACCEPTED) {
        check = check.withWarning(token.status().warning());
      }
    }
    if (finish(entry, check, unwrapped)) {
      onChange.run();
    }
    loop.wake();
  }

  private static Check unwrapAll(CustomerKey key, Map<Integer, SecretKey> unwrapped) {
    for (var version : key.ring().versions()) {
      // A pending version protects nothing yet, so it neither revokes nor delays a restoration.
      boolean pending = version.id() > key.ring().currentId();
      if (pending && !key.accessible()) {
        continue;
      }
      try {
        var provider = KeyProvider.of(key.source());
        String ciphertext = version.ciphertext();
        unwrapped.put(
            version.id(),
            pending ? provider.unwrapPending(ciphertext) : provider.unwrap(ciphertext));
      } catch (ProviderException e) {
        boolean refused = e.isRefusal() && !pending;
        return new Check(
            refused ? Result.REFUSED : Result.UNAVAILABLE, String.valueOf(e.getMessage()));
      } catch (RuntimeException e) {
        return new Check(
            Result.UNAVAILABLE, "The check failed with " + e.getClass().getName() + ".");
      }
    }
    return Check.ACCEPTED;
  }

  /** Returns whether anything changed. */
  private synchronized boolean finish(
      Entry entry, Check result, Map<Integer, SecretKey> unwrapped) {
    entry.running = false;
    entry.checkedNanos = System.nanoTime();
    entry.refusals =
        result.result() == Result.REFUSED ? Math.min(REFUSALS_MIN, entry.refusals + 1) : 0;
    var check = entry.refusals == 1 ? new Check(Result.UNAVAILABLE, result.problem()) : result;
    var before = entry.check;
    entry.check = check;
    if (check.result() != Result.ACCEPTED
        && (before == null || !before.problem().equals(check.problem()))) {
      LOG.warn(
          "Cannot use the customer key {}: {}", new Shareable(entry.key.name()), check.problem());
    } else if (check.result() == Result.ACCEPTED
        && before != null
        && before.result() != Result.ACCEPTED) {
      LOG.info("The provider accepts the customer key {} again", new Shareable(entry.key.name()));
    }
    if (!check.warning().isEmpty() && (before == null || before.warning().isEmpty())) {
      LOG.warn("Customer key {}: {}", new Shareable(entry.key.name()), check.warning());
    }
    unwrapped.keySet().removeIf(id -> !mayKeep(id) || wrappingKeys.containsKey(id));
    wrappingKeys.putAll(unwrapped);
    return !unwrapped.isEmpty() || !check.equals(before);
  }

  @Override
  public void close() {
    loop.close();
  }
}
