package dev.stator.router.security.policy;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The names of OpenID Connect providers in principals and condition keys. */
public final class ProviderNames {
  private static final Pattern PREFIX = Pattern.compile("^(arn:[^/]*/?)?(https?://)?");
  private static final List<String> CLAIMS = List.of("sub", "aud", "oaud");

  private ProviderNames() {}

  /** Returns the key under which a request has a claim of a provider's token. */
  public static String claimKey(String provider, String claim) {
    return normalize(provider) + ":" + claim;
  }

  /** Returns the name in an ARN or URL, in lower case and without a final slash. */
  static String normalize(String provider) {
    String name = PREFIX.matcher(provider.strip().toLowerCase(Locale.ROOT)).replaceFirst("");
    return name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
  }

  /** Returns the exact name in a provider's ARN. */
  static String ofArn(String arn) {
    return arn.substring(arn.indexOf('/') + 1);
  }

  /** Returns the provider in a key such as {@code example.com:sub}, or null for other keys. */
  static @Nullable String ofClaimKey(String key) {
    int colon = key.lastIndexOf(':');
    return colon > 0 && CLAIMS.contains(key.substring(colon + 1).toLowerCase(Locale.ROOT))
        ? key.substring(0, colon)
        : null;
  }
}
