package dev.stator.router.security.webidentity;

import dev.stator.runtime.net.Hosts;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An OpenID Connect issuer that a router trusts.
 *
 * @param issuer the exact value of the claim {@code iss}
 * @param audiences one of them must be in the claim {@code azp}, or without that in {@code aud}
 * @param keys the URL or {@code file:} URI of the JSON Web Key Set; null to use discovery
 * @param caFile null for the system's certificate authorities
 * @param tokenFile has the bearer token that the issuer requires for reading its keys
 */
public record IssuerConfig(
    String issuer,
    List<String> audiences,
    @Nullable URI keys,
    @Nullable Path caFile,
    @Nullable Path tokenFile) {

  public IssuerConfig {
    audiences = List.copyOf(audiences);
  }

  /** Returns the issuer's name in policies: as in IAM, its URL without the scheme. */
  public String provider() {
    return issuer.replaceFirst("^https?://", "");
  }

  /** Whether keys may be read from a URL. It must use HTTPS, or HTTP on loopback. */
  public static boolean isSecureUrl(URI url) {
    var host = url.getHost();
    if (host == null || url.getUserInfo() != null || url.getPort() > 65_535) {
      return false;
    }
    return "https".equals(url.getScheme())
        || ("http".equals(url.getScheme()) && Hosts.isLoopback(host));
  }
}
