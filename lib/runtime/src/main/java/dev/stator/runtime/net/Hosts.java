package dev.stator.runtime.net;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** Reads and writes hosts and addresses as text. No method looks up a name. */
public final class Hosts {
  private Hosts() {}

  /** Returns the IP address that the text spells out, or null if it is a name. */
  public static @Nullable InetAddress literal(String host) {
    try {
      return InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException name) {
      return null;
    }
  }

  /** Whether the host is {@code 0.0.0.0} or {@code ::}, in any spelling. */
  public static boolean isWildcard(String host) {
    var address = literal(host);
    return address != null && address.isAnyLocalAddress();
  }

  /** Whether the host is a loopback address or {@code localhost}. */
  public static boolean isLoopback(String host) {
    var address = literal(host);
    return address == null ? host.equalsIgnoreCase("localhost") : address.isLoopbackAddress();
  }

  /** Whether the host stands for the local machine wherever it is used. */
  public static boolean isLocalOnly(String host) {
    return isLoopback(host) || isWildcard(host);
  }

  /** Returns host:port as in a URL, with an IPv6 address in brackets. */
  public static String authority(String host, int port) {
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  /** Returns the host of host:port. An IPv6 address needs no brackets. */
  public static String hostOf(String address) {
    return address.substring(0, address.lastIndexOf(':'));
  }

  /** Returns the host of {@code HOST[:PORT]}. An IPv6 address keeps its brackets. */
  public static String withoutPort(String authority) {
    int colon = authority.lastIndexOf(':');
    return colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
  }

  /** Returns the port of host:port. */
  public static int portOf(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }
}
