package dev.stator.router.security.origin;

import dev.stator.runtime.net.Browsers;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The origins whose scripts may call the router.
 *
 * @param origins in the form of a browser's Origin header, or {@code *} for all
 * @param loopback whether an open router also allows pages on the browser's own machine
 */
public record AllowedOrigins(Set<String> origins, boolean loopback) {
  public static final AllowedOrigins DEFAULT = new AllowedOrigins(Set.of(), true);
  public static final AllowedOrigins NONE = new AllowedOrigins(Set.of(), false);

  private static final Pattern ORIGIN =
      Pattern.compile("(?:([a-z][a-z0-9+.-]*)://)?([a-z0-9_.-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?/?");

  public AllowedOrigins {
    origins = Set.copyOf(origins);
  }

  /**
   * Parses origins, {@code *}, or {@code none}, which excludes loopback. An origin without a scheme
   * means HTTP and HTTPS.
   *
   * @throws IllegalArgumentException with a message that completes "cors ..."
   */
  public static AllowedOrigins parse(List<String> texts) {
    var origins = new HashSet<String>();
    for (var text : texts) {
      var origin = ORIGIN.matcher(text.toLowerCase(Locale.ROOT));
      if (text.equals("*")) {
        origins.add(text);
      } else if (!origin.matches()) {
        throw new IllegalArgumentException(
            "must be *, none, or origins such as https://app.example.com:8443, not '" + text + "'");
      } else if (!text.equalsIgnoreCase("none")) {
        var schemes = origin.group(1) == null ? List.of("http", "https") : List.of(origin.group(1));
        schemes.forEach(scheme -> origins.add(serialize(scheme, origin.group(2), origin.group(3))));
      }
    }
    return new AllowedOrigins(origins, texts.stream().noneMatch("none"::equalsIgnoreCase));
  }

  /** Browsers omit the scheme's default port. */
  private static String serialize(String scheme, String host, @Nullable String port) {
    boolean omitted = port == null || List.of("http:80", "https:443").contains(scheme + port);
    return scheme + "://" + host + (omitted ? "" : port);
  }

  public boolean allowsAny() {
    return origins.contains("*");
  }

  /** Whether the value of an Origin header is allowed. */
  public boolean allows(String origin, boolean secure) {
    return allowsAny()
        || origins.contains(origin)
        || (loopback && !secure && Browsers.isLoopbackOrigin(origin));
  }

  @Override
  public String toString() {
    var texts = new TreeSet<>(origins);
    if (!loopback) {
      texts.add("none");
    }
    return String.join(",", texts);
  }
}
