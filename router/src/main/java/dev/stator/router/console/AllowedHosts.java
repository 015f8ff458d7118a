package dev.stator.router.console;

import dev.stator.runtime.net.Hosts;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The host names under which the router answers browsers. With DNS rebinding, a web site points its
 * own name at the router and so shares the router's origin. The browser still sends that name in
 * the Host header. IP addresses and localhost cannot be rebound, so they are always allowed.
 */
public final class AllowedHosts {
  private final Supplier<List<String>> names;

  /**
   * @param names host names, of which {@code *.example.com} stands for any one label. It is called
   *     for each check, because certificates are reloaded.
   */
  public AllowedHosts(Supplier<List<String>> names) {
    this.names = names;
  }

  /** Whether the value of a Host header is allowed. */
  public boolean allows(String authority) {
    var host = canonical(Hosts.withoutPort(authority));
    return Hosts.literal(host) != null
        || host.equals("localhost")
        || names.get().stream().anyMatch(name -> matches(canonical(name), host));
  }

  private static boolean matches(String name, String host) {
    int dot = host.indexOf('.');
    return !host.isEmpty()
        && (name.equals(host) || (dot > 0 && name.equals("*" + host.substring(dot))));
  }

  private static String canonical(String host) {
    var name = host.toLowerCase(Locale.ROOT);
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }
}
