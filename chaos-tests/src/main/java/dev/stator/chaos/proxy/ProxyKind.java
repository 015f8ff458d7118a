package dev.stator.chaos.proxy;

import dev.stator.chaos.shell.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The load balancers for which Stator ships a configuration. */
public enum ProxyKind {
  HAPROXY("haproxy.cfg"),
  NGINX("nginx.conf");

  final String fileName;

  ProxyKind(String fileName) {
    this.fileName = fileName;
  }

  public String program() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns why it cannot be started, or empty if it can. */
  public String unable() {
    return Shell.installed(program())
        ? ""
        : "%s is not installed (Debian: apt-get install %<s)".formatted(program());
  }

  /** Returns a command that runs one process in the foreground. */
  List<String> command(Path config) {
    return switch (this) {
      case HAPROXY -> List.of(program(), "-db", "-f", config.toString());
      case NGINX ->
          List.of(
              program(),
              "-e",
              "stderr",
              "-g",
              "daemon off; master_process off;",
              "-c",
              config.toString());
    };
  }
}
