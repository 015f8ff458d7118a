package dev.stator.deploy.role.options;

import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.router.security.webidentity.IssuerConfig;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The setting that lists the issuers whose tokens AssumeRoleWithWebIdentity accepts. */
public final class WebIdentitySettings {
  /** Not sts.amazonaws.com, so that a token for Stator cannot also be used at AWS. */
  private static final String DEFAULT_AUDIENCE = "stator";

  private static final List<String> NAMES =
      List.of("issuer", "audience", "keys", "ca-file", "token-file");

  private final Environment environment;
  private final Setting<List<IssuerConfig>> setting;

  public WebIdentitySettings(Environment environment) {
    this.environment = environment;
    this.setting =
        Setting.of(
                "web-identity",
                "issuer=URL[,..]",
                this::parse,
                "OpenID Connect issuers whose tokens can assume roles on a secure cluster. Each can be followed by"
                    + " audience=NAME (default: stator), keys=URL|FILE, ca-file=FILE and token-file=FILE.")
            .inheritedByChildren();
  }

  public Setting<List<IssuerConfig>> setting() {
    return setting;
  }

  public List<IssuerConfig> read(Settings settings) {
    return settings.find(setting).orElse(List.of());
  }

  List<IssuerConfig> parse(String text) {
    var issuers = new ArrayList<IssuerConfig>();
    var providers = new HashSet<String>();
    for (String entry : text.split(",(?=\\s*issuer\\s*=)", -1)) {
      var issuer = issuer(options(entry));
      if (!providers.add(issuer.provider())) {
        throw new IllegalArgumentException("lists the issuer " + issuer.issuer() + " twice");
      }
      issuers.add(issuer);
    }
    return List.copyOf(issuers);
  }

  private static Map<String, List<String>> options(String entry) {
    var options = new HashMap<String, List<String>>();
    for (String option : entry.split(",", -1)) {
      var parts = option.strip().split("\\s*=\\s*", 2);
      if (parts.length < 2 || parts[1].isEmpty() || !NAMES.contains(parts[0])) {
        throw Values.expected("NAME=VALUE with the names " + String.join(", ", NAMES), parts[0]);
      }
      options.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(parts[1]);
    }
    return options;
  }

  private IssuerConfig issuer(Map<String, List<String>> options) {
    var issuer =
        single(options, "issuer")
            .orElseThrow(() -> new IllegalArgumentException("must start with issuer=URL"));
    var keys =
        single(options, "keys")
            .map(text -> text.contains("://") ? url("keys", text) : environment.path(text).toUri());
    // Only discovery needs a URL. Kubernetes allows any text as its issuer.
    if (keys.isEmpty()) {
      var _ = url("issuer", issuer);
    }
    return new IssuerConfig(
        issuer,
        options.getOrDefault("audience", List.of(DEFAULT_AUDIENCE)),
        keys.orElse(null),
        single(options, "ca-file").map(environment::path).orElse(null),
        single(options, "token-file").map(environment::path).orElse(null));
  }

  private static Optional<String> single(Map<String, List<String>> options, String name) {
    var values = options.getOrDefault(name, List.of());
    if (values.size() > 1) {
      throw new IllegalArgumentException("has " + name + "= twice for one issuer");
    }
    return values.stream().findAny();
  }

  private static URI url(String name, String text) {
    try {
      var url = new URI(text);
      if (IssuerConfig.isSecureUrl(url)) {
        return url;
      }
    } catch (URISyntaxException e) {
      // reported below
    }
    throw new IllegalArgumentException(
        "needs an https:// URL without a user name in " + name + "=, or a file in keys=");
  }
}
