package dev.stator.deploy.role;

import dev.stator.deploy.local.StartupWait;
import dev.stator.deploy.role.check.AddressChecks;
import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.observe.Health;
import dev.stator.runtime.observe.ObservabilityServer;
import dev.stator.runtime.security.Security;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the listen address and ports of a role before the role creates its data directory. */
final class Listeners {
  private final Settings settings;
  private final String bind;
  private final String bindFlag;
  private final List<Setting<Integer>> ports;
  private final boolean waitsForName;

  /** Null until the name resolves to an address of this machine. */
  private @Nullable InetAddress address;

  private boolean exposureChecked;

  Listeners(Settings settings, Role role) {
    this.settings = settings;
    this.waitsForName = role.waitsForName();
    this.bind = AddressSettings.bind(settings);
    this.bindFlag = AddressSettings.bindFlag(settings);
    this.ports =
        Stream.concat(role.ports().stream(), Stream.of(SharedSettings.METRICS_PORT))
            .filter(port -> settings.find(port).orElse(0) != 0)
            .toList();
  }

  /** Runs the checks that also pass while a server with these settings is running. */
  void validate(boolean secure, Consumer<String> warnings) {
    var flagByPort = new HashMap<Integer, String>();
    for (var port : ports) {
      String other = flagByPort.put(settings.get(port), port.flag());
      if (other != null) {
        throw new StartException(
            "%s and %s are both %d.".formatted(other, port.flag(), settings.get(port)),
            "Give them different ports.");
      }
    }
    if (secure
        && settings.isSet(SharedSettings.INSECURE)
        && settings.get(SharedSettings.INSECURE)) {
      warnings.accept("insecure is ignored: this process uses TLS and authenticates every caller.");
    }
    var resolved = AddressChecks.resolve(bind);
    if (resolved != null) {
      checkExposure(resolved, secure, warnings);
      warnIfOnlyLocallyReachable(resolved, warnings);
    } else if (!waitsForName) {
      throw new StartException(
          "The host '" + bind + "' cannot be resolved.",
          "Set " + bindFlag + " to a name or address of this machine.");
    } else if (settings.checkOnly()) {
      warnings.accept(
          "%s %s does not resolve. The server will wait for it.".formatted(bindFlag, bind));
    }
  }

  /** Debian, for example, maps the machine's own name to 127.0.1.1 in /etc/hosts. */
  private void warnIfOnlyLocallyReachable(InetAddress resolved, Consumer<String> warnings) {
    if (resolved.isLoopbackAddress() && !Hosts.isLocalOnly(bind)) {
      warnings.accept(
          "%s resolves to the loopback address %s, so other machines cannot connect. If they must, use --bind 0.0.0.0."
              .formatted(bind, resolved.getHostAddress()));
    }
  }

  /**
   * All ports of a process listen on one address, so this check covers every port of every role.
   */
  private void checkExposure(InetAddress resolved, boolean secure, Consumer<String> warnings) {
    if (secure || resolved.isLoopbackAddress() || exposureChecked) {
      return;
    }
    exposureChecked = true;
    String risk =
        "Callers are not authenticated, so any client that reaches %s can read and write all data."
            .formatted(bind);
    if (!settings.get(SharedSettings.INSECURE)) {
      throw new StartException(
          risk,
          "Use %s 127.0.0.1, give --security-dir (see 'stator init'), or add --insecure to allow this."
              .formatted(bindFlag));
    }
    warnings.accept(
        "THIS PROCESS IS NOT SECURED. "
            + risk
            + " Metrics are public, and no connection is encrypted. See 'stator init --help'.");
  }

  /**
   * Waits until the name to listen on resolves to an address of this machine, and requires that the
   * ports are free. An IP address of another machine is an error, because waiting cannot help.
   */
  void awaitAvailable(Security security, boolean secure, Consumer<String> warnings)
      throws IOException {
    if (waitsForName && Hosts.literal(bind) == null && resolveOwnAddress() != null) {
      var wait = new StartupWait(Duration.ZERO);
      try (var _ = serveHealthOnLoopback(wait, security)) {
        wait.until(this::resolveOwnAddress);
      }
    }
    var own = address == null ? InetAddress.getByName(bind) : address;
    checkExposure(own, secure, warnings);
    requireFree(own, 0, "Set " + bindFlag + " to an address of this machine.");
    for (var port : ports) {
      requireFree(own, settings.get(port), StartException.portRemedy(port.flag()));
    }
  }

  /** Returns why the name cannot be used yet, or null once {@link #address} is set. */
  private @Nullable String resolveOwnAddress() {
    var resolved = AddressChecks.resolve(bind);
    if (resolved != null && AddressChecks.isOfThisMachine(resolved)) {
      address = resolved;
      return null;
    }
    return "%s %s %s. If this lasts, check the name and DNS, or listen on all addresses with --bind 0.0.0.0."
        .formatted(
            bindFlag,
            bind,
            resolved == null
                ? "does not resolve yet"
                : "resolves to " + resolved.getHostAddress() + ", which is not on this machine");
  }

  /** Returns null if the process has no fixed metrics port, or the port is in use on loopback. */
  private @Nullable ObservabilityServer serveHealthOnLoopback(StartupWait wait, Security security) {
    int port = settings.get(SharedSettings.METRICS_PORT);
    var health = new Health();
    health.requireToBeReady("address", () -> wait.reason() == null ? "starting" : wait.reason());
    try {
      return port == 0
          ? null
          : ObservabilityServer.start(
              "127.0.0.1", bind, port, new CollectorRegistry(), health, security);
    } catch (IOException inUse) {
      return null;
    }
  }

  private void requireFree(InetAddress own, int port, String remedy) {
    try {
      AddressChecks.tryBind(own, port);
    } catch (IOException e) {
      throw new StartException(
          "cannot listen on %s: %s."
              .formatted(port == 0 ? bind : Hosts.authority(bind, port), e.getMessage()),
          remedy);
    }
  }
}
