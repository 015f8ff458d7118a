package dev.stator.deploy.role.options;

import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.router.security.origin.AllowedOrigins;
import dev.stator.router.security.origin.OriginRules;
import dev.stator.router.security.origin.TrustedProxies;

/** The settings that say where requests to the API may come from. */
public final class OriginSettings {
  public static final Setting<AllowedOrigins> CORS =
      Setting.of(
              "cors",
              "ORIGIN[,..]",
              text -> AllowedOrigins.parse(Values.list(Values.text(text))),
              "Browser origins that may call the API, or * for all. An open server also allows pages"
                  + " on localhost, unless the list includes none.")
          .whenBare("*")
          .inheritedByChildren();

  public static final Setting<TrustedProxies> TRUSTED_PROXIES =
      Setting.of(
              "trusted-proxies",
              "CIDR[,..]",
              text -> TrustedProxies.parse(Values.list(text)),
              "Reverse proxies whose X-Forwarded-For, -Proto and -Host headers are trusted.")
          .inheritedByChildren();

  private OriginSettings() {}

  public static OriginRules read(Settings settings) {
    return new OriginRules(
        settings.find(CORS).orElse(AllowedOrigins.DEFAULT),
        settings.find(TRUSTED_PROXIES).orElse(TrustedProxies.NONE));
  }
}
