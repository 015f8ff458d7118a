package dev.stator.router;

import dev.stator.router.console.AllowedHosts;
import dev.stator.router.console.ConsoleAccess;
import dev.stator.router.console.ConsoleApi;
import dev.stator.router.console.endpoint.ConsoleServices;
import dev.stator.router.console.session.ConsoleSessions;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.pki.HostNames;
import java.util.ArrayList;
import java.util.List;

/** Connects the web console to a router's front end. */
final class ConsoleWiring {
  private ConsoleWiring() {}

  /** Returns the front end with the console, unless that is turned off. */
  static FrontEnd addTo(FrontEnd frontEnd, RouterConfig config, ConsoleServices services) {
    if (!config.console().enabled()) {
      return frontEnd;
    }
    var operations = services.operations();
    var identities = operations.identities();
    var secureHttp = frontEnd.access().secure();
    ConsoleAccess.Secure secure = null;
    if (identities != null && secureHttp != null) {
      var sessions =
          new ConsoleSessions(identities, config.security().masterKey(), operations.clock());
      secure = new ConsoleAccess.Secure(sessions, secureHttp.auditor());
    }
    var authenticator = frontEnd.operations().authenticator();
    var access =
        new ConsoleAccess(
            config.account(),
            config.region(),
            new AllowedHosts(() -> hostNames(config, authenticator.namespaces() != null)),
            operations.authorizer(),
            secure,
            authenticator::namespaces);
    var api = ConsoleApi.of(access, frontEnd.operations(), frontEnd.access().queries(), services);
    return new FrontEnd(frontEnd.operations(), frontEnd.access().withConsole(api));
  }

  /** Returns the configured names, and those that the router advertises or has certificates for. */
  static List<String> hostNames(RouterConfig config, boolean hasNamespaces) {
    var names = new ArrayList<>(config.console().hosts());
    if (hasNamespaces) {
      names.add("*" + ConsoleAccess.NAMESPACE_DOMAIN);
    }
    names.add(config.host());
    names.add(config.bind());
    names.add(Hosts.withoutPort(config.advertisedEndpoint()));
    if (config.security().enabled()) {
      config
          .security()
          .tls()
          .certificates()
          .forEach((kind, certificate) -> {
            if (!kind.equals("ca")) {
              names.addAll(HostNames.of(certificate));
            }
          });
    }
    return names;
  }
}
