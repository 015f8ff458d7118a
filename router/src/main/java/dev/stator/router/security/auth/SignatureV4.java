package dev.stator.router.security.auth;

import org.jspecify.annotations.Nullable;

/**
 * Identifies callers on an open router. A request needs a well-formed Signature Version 4, but its
 * value and time are not checked.
 */
public final class SignatureV4 implements Authenticator {
  private final String account;
  private final String region;
  private volatile @Nullable Namespaces namespaces;

  public SignatureV4(String account, String region) {
    this.account = account;
    this.region = region;
  }

  @Override
  public Principal authenticate(SignedRequest request, String service) {
    var fields = SignatureFields.parse(request, service);
    var separate = namespaces;
    return separate == null
        ? new Principal(account, fields.accessKeyId(), region, fields.region())
        : separate.caller(fields.accessKeyId(), region, fields.region());
  }

  /** Gives each access key its own namespace. Call it before clients are admitted. */
  public void use(Namespaces namespaces) {
    this.namespaces = namespaces;
  }

  @Override
  public @Nullable Namespaces namespaces() {
    return namespaces;
  }

  @Override
  public boolean verifies() {
    return false;
  }
}
