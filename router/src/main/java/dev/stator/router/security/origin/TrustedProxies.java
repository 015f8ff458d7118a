package dev.stator.router.security.origin;

import dev.stator.runtime.net.AddressRange;
import dev.stator.runtime.net.AddressRange.Syntax;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The reverse proxies whose X-Forwarded headers are trusted. Each proxy appends to these headers,
 * so a client can forge their start but not their end.
 */
public final class TrustedProxies {
  public static final TrustedProxies NONE = new TrustedProxies(List.of());

  private final List<AddressRange> ranges;

  private TrustedProxies(List<AddressRange> ranges) {
    this.ranges = List.copyOf(ranges);
  }

  /**
   * Parses addresses and CIDR ranges.
   *
   * @throws IllegalArgumentException with a message that completes "trusted-proxies ..."
   */
  public static TrustedProxies parse(List<String> texts) {
    var ranges = new ArrayList<AddressRange>();
    for (var text : texts) {
      var range = AddressRange.parse(text, Syntax.LENIENT);
      if (range == null) {
        throw new IllegalArgumentException(
            "must be IP addresses or ranges such as 10.0.0.0/24, not '" + text + "'");
      }
      ranges.add(range);
    }
    return new TrustedProxies(ranges);
  }

  public boolean contains(InetAddress address) {
    for (var range : ranges) {
      if (range.contains(address)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the nearest address that is not a trusted proxy, or null if a proxy reported something
   * other than an address.
   *
   * @param forwardedFor the values of X-Forwarded-For
   */
  public @Nullable InetAddress client(InetAddress peer, List<String> forwardedFor) {
    var client = peer;
    for (var hop : elements(forwardedFor).reversed()) {
      if (!contains(client)) {
        break;
      }
      var reported = AddressRange.address(withoutPort(hop), Syntax.LENIENT);
      if (reported == null) {
        return null;
      }
      client = reported;
    }
    return client;
  }

  /** Whether the client used TLS: every value of X-Forwarded-Proto must say so. */
  public static boolean usesTls(boolean connectionTls, List<String> forwardedProto) {
    return forwardedProto.isEmpty()
        ? connectionTls
        : elements(forwardedProto).stream().allMatch("https"::equalsIgnoreCase);
  }

  /** Returns the last value of X-Forwarded-Host, or null if there is none. */
  public static @Nullable String host(List<String> forwardedHost) {
    return forwardedHost.isEmpty() ? null : elements(forwardedHost).getLast();
  }

  private static List<String> elements(List<String> values) {
    var elements = new ArrayList<String>();
    for (var value : values) {
      for (var element : value.split(",", -1)) {
        elements.add(element.trim());
      }
    }
    return elements;
  }

  private static String withoutPort(String hop) {
    int bracket = hop.indexOf(']');
    if (hop.startsWith("[") && bracket > 0) {
      return hop.substring(1, bracket);
    }
    int colon = hop.indexOf(':');
    return colon >= 0 && colon == hop.lastIndexOf(':') ? hop.substring(0, colon) : hop;
  }

  @Override
  public String toString() {
    return ranges.stream().map(AddressRange::toString).collect(Collectors.joining(","));
  }
}
