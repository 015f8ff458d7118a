package dev.stator.router.security.auth;

import org.jspecify.annotations.Nullable;

/** Identifies the caller of a request. Implementations are thread-safe. */
public interface Authenticator {
  /**
   * Returns the caller.
   *
   * @param service the service that the request must be signed for
   * @throws AuthenticationException if a secure router cannot identify the caller
   * @throws RequestException if the body cannot be read, or an open router finds no well-formed
   *     signature
   */
  Principal authenticate(SignedRequest request, String service);

  /** Whether callers are verified. If so, nothing may be decompressed or parsed before that. */
  default boolean verifies() {
    return true;
  }

  /** Returns null unless each access key has its own namespace. */
  default @Nullable Namespaces namespaces() {
    return null;
  }
}
