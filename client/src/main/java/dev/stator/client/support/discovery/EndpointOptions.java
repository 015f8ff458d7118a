package dev.stator.client.support.discovery;

import dev.stator.client.support.http.ConnectTimeout;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select the routers of a command. */
public final class EndpointOptions {
  @Option(
      names = "--endpoint",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Routers or their URLs, tried in order. " + ClusterLocator.DEFAULT_HELP)
  private List<String> endpoints = List.of();

  @Mixin private final SecurityOption security = new SecurityOption();
  @Mixin final ConnectTimeout connectTimeout = new ConnectTimeout();

  /** Whether the command line has {@code --endpoint}. */
  public boolean isGiven() {
    return !endpoints.isEmpty();
  }

  public Routers routers() {
    var locator = security.locator();
    return locator.withSecurity(
        endpoints.isEmpty() ? locator.routers() : locator.parse(String.join(",", endpoints)));
  }
}
