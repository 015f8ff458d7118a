package dev.stator.client.support.discovery;

import dev.stator.admin.AdminClient;
import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.ConnectTimeout;
import dev.stator.client.support.http.DynamoClient;
import java.time.Duration;
import java.util.List;

/** The routers of one cluster, and the credentials for them. */
public record Routers(List<HostPort> endpoints, ClientSecurity security) {
  public Routers {
    endpoints = List.copyOf(endpoints);
  }

  /** Returns routers for which no security directory is known. */
  public static Routers of(List<HostPort> endpoints) {
    return new Routers(endpoints, ClientSecurity.of(null));
  }

  public HostPort first() {
    return endpoints.getFirst();
  }

  public DynamoClient client(Duration attemptTimeout, Duration timeout) {
    return new DynamoClient(endpoints, security, attemptTimeout, timeout);
  }

  /** Asks the routers for their control plane with these credentials, and connects to it. */
  public AdminClient connectAdmin() {
    var locator =
        new ClusterLocator(
            System.getenv(),
            security.directory(),
            (router, _) -> RouterStatus.controlPlane(router, security));
    String controlPlane = locator.controlPlaneOf(endpoints, "--endpoint");
    return new AdminClient(
        List.of(controlPlane.split(",")),
        locator.adminSecurity(controlPlane, first().tls()),
        ConnectTimeout.get());
  }
}
