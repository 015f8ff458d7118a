package dev.stator.router.security.origin;

/** The settings {@code --cors} and {@code --trusted-proxies}. */
public record OriginRules(AllowedOrigins cors, TrustedProxies proxies) {
  public static final OriginRules DEFAULT =
      new OriginRules(AllowedOrigins.DEFAULT, TrustedProxies.NONE);
}
