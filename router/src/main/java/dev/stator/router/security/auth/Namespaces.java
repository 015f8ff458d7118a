package dev.stator.router.security.auth;

import dev.stator.model.error.RequestException;
import dev.stator.model.fault.NamespaceAccounts;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The namespaces of {@code stator local --namespaces}. They separate tests, but are no security
 * boundary, because an open router lets a caller name any key. Thread-safe.
 */
public final class Namespaces {
  /** Each takes about 500 bytes, apart from its tables, which the control plane limits. */
  private static final int NAMESPACES_MAX = 10_000;

  private final String defaultAccount;
  private final Function<String, Namespace.Contents> contentsOf;
  private final Map<String, Namespace> byAccount = new ConcurrentHashMap<>();

  /**
   * @param defaultAccount the server's own account, which already has the initial tables
   * @param contentsOf is given an account, and must not block
   */
  public Namespaces(String defaultAccount, Function<String, Namespace.Contents> contentsOf) {
    this.defaultAccount = defaultAccount;
    this.contentsOf = contentsOf;
  }

  public String accountOf(String accessKeyId) {
    return accessKeyId.equals(NamespaceAccounts.DEFAULT_KEY)
        ? defaultAccount
        : NamespaceAccounts.of(accessKeyId);
  }

  /** Returns the caller with this key, after its namespace has the initial tables. */
  public Principal caller(String accessKeyId, String region, String signingRegion) {
    var namespace = byAccount.computeIfAbsent(accountOf(accessKeyId), this::create);
    namespace.awaitReady();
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

  private Namespace create(String account) {
    if (byAccount.size() >= NAMESPACES_MAX) {
      throw RequestException.validation(
          "A server has at most "
              + NAMESPACES_MAX
              + " namespaces. Reuse access keys and reset their namespaces, or restart the server.");
    }
    return new Namespace(this, account, contentsOf.apply(account), account.equals(defaultAccount));
  }
}
