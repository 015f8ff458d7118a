package dev.stator.deploy.role.check;

import dev.stator.deploy.local.StartupWait;
import dev.stator.runtime.net.Hosts;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Checks the advertised name of a storage node before its first registration. The name cannot
 * change once the node holds replicas, and a new node replaces the node that has the same address.
 * Two nodes that advertise 0.0.0.0 or 127.0.0.1 on different machines would replace each other.
 */
public final class NewNodeAddress {
  private NewNodeAddress() {}

  /** Waits for the names that the check needs. */
  public static void check(String host, List<String> controlPlane, StartupWait wait)
      throws IOException {
    if (!Hosts.isLocalOnly(host)) {
      wait.until(() ->
          AddressChecks.resolve(host) != null
              ? null
              : "--host %s does not resolve yet. If this lasts, check the name and DNS."
                  .formatted(host));
      return;
    }
    wait.until(() ->
        resolve(controlPlane).findAny().isPresent()
            ? null
            : "no name in --control-plane %s resolves yet. If this lasts, check the names and DNS."
                .formatted(String.join(",", controlPlane)));
    if (!resolve(controlPlane).allMatch(AddressChecks::isOfThisMachine)) {
      throw new StartException(
          "The control plane is on another machine, which cannot reach this node at %s."
              .formatted(host),
          "Set --host to this machine's name or address. To listen on all addresses, add --bind 0.0.0.0.");
    }
  }

  private static Stream<InetAddress> resolve(List<String> addresses) {
    return addresses.stream()
        .map(Hosts::hostOf)
        .map(AddressChecks::resolve)
        .filter(Objects::nonNull);
  }
}
