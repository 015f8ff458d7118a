package dev.stator.router.security.auth;

import dev.stator.model.error.RequestException;
import dev.stator.model.fault.NamespaceAccounts;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The namespaces of {@code stator local --namespaces}. They separate tests, but are no security
 * boundary, because an open router lets a caller name any key. Thread-safe.
 *
 * <p>Test runs often choose new keys. Once the server is half full, each new namespace therefore
 * evicts the idle ones that were used least recently.
 */
public final class Namespaces {
  /** Each takes about 500 bytes, apart from its tables, which the control plane limits. */
  private static final int NAMESPACES_MAX = 10_000;

  /** Half of the limits of namespaces and of tables. */
  private static final int EVICTION_THRESHOLD = 5_000;

  /** More than one, so that the server shrinks although namespaces differ in size. */
  private static final int EVICTIONS_PER_NAMESPACE = 2;

  /** Longer than a transaction's token lasts, because a new namespace repeats the tokens' scope. */
  private static final Duration IDLE_MIN = Duration.ofMinutes(15);

  private static final Logger LOG = LoggerFactory.getLogger(Namespaces.class);

  private final String defaultAccount;
  private final Function<String, Namespace.Contents> contentsOf;
  private final IntSupplier tableCount;
  private final LongSupplier nanoTime;
  private final Map<String, Namespace> byAccount = new ConcurrentHashMap<>();

  /**
   * @param defaultAccount the server's own account, which already has the initial tables
   * @param contentsOf is given an account, and must not block
   * @param tableCount returns the number of tables in all namespaces
   */
  public Namespaces(
      String defaultAccount,
      Function<String, Namespace.Contents> contentsOf,
      IntSupplier tableCount,
      LongSupplier nanoTime) {
    this.defaultAccount = defaultAccount;
    this.contentsOf = contentsOf;
    this.tableCount = tableCount;
    this.nanoTime = nanoTime;
  }

  public String accountOf(String accessKeyId) {
    return accessKeyId.equals(NamespaceAccounts.DEFAULT_KEY)
        ? defaultAccount
        : NamespaceAccounts.of(accessKeyId);
  }

  /** Returns the caller with this key, after its namespace has the initial tables. */
  public Principal caller(String accessKeyId, String region, String signingRegion) {
    var namespace = use(accountOf(accessKeyId));
    return new Principal(
        namespace.account(),
        accessKeyId,
        region,
        signingRegion,
        null,
        RequestOrigin.UNKNOWN,
        RequestAudit.NONE,
        namespace);
  }

  private Namespace use(String account) {
    if (!byAccount.containsKey(account)
        && Math.max(byAccount.size(), tableCount.getAsInt()) >= EVICTION_THRESHOLD) {
      evictIdle();
    }
    while (true) {
      var namespace = byAccount.computeIfAbsent(account, this::create);
      if (namespace.use(nanoTime.getAsLong())) {
        return namespace;
      }
      byAccount.remove(account, namespace);
    }
  }

  private void evictIdle() {
    long idleSinceNanos = nanoTime.getAsLong() - IDLE_MIN.toNanos();
    var idle =
        byAccount.values().stream()
            .filter(namespace -> !namespace.account().equals(defaultAccount))
            .map(namespace -> Map.entry(namespace.usedNanos() - idleSinceNanos, namespace))
            .filter(entry -> entry.getKey() <= 0)
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .iterator();
    for (int evictions = 0; evictions < EVICTIONS_PER_NAMESPACE && idle.hasNext(); ) {
      var namespace = idle.next();
      try {
        if (namespace.evict(idleSinceNanos)) {
          evictions++;
          byAccount.remove(namespace.account(), namespace);
          LOG.info("Deleted the idle namespace of account {} to make room", namespace.account());
        }
      } catch (RequestException e) {
        evictions++;
        LOG.warn(
            "Cannot delete the idle namespace of account {}: {}", namespace.account(), e.text());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private Namespace create(String account) {
    if (byAccount.size() >= NAMESPACES_MAX) {
      throw RequestException.validation(
          "A server has at most "
              + NAMESPACES_MAX
              + " namespaces. Reuse access keys and reset their namespaces, or restart the server.");
    }
    return new Namespace(
        this,
        account,
        contentsOf.apply(account),
        account.equals(defaultAccount),
        nanoTime.getAsLong());
  }
}
