package dev.stator.deploy.role;

import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.control.ControlPlaneConfig;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.deploy.sizing.ProcessSizing;
import dev.stator.router.RouterConfig;
import dev.stator.runtime.log.LogSetup;
import dev.stator.storage.node.StorageNodeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.stream.Stream;

/** The settings that more than one role has. */
final class SharedSettings {
  static final Setting<Integer> PORT =
      Setting.of("port", "PORT", Values::port, "Port of the DynamoDB API; 0 picks a free port.")
          .withDefault(8000);
  static final Setting<Boolean> INSECURE =
      Setting.ofSwitch(
          "insecure",
          "Allow listening beyond loopback without --security-dir. Any client can then read and write all data.");
  static final Setting<Path> SECURITY_DIR =
      Setting.of(
          "security-dir",
          "DIR",
          Path::of,
          "Certificates and keys from 'stator init'. Turns on TLS, authentication and encryption.");
  static final Setting<Integer> RAFT_PORT =
      Setting.of(
              "raft-port",
              "PORT",
              Values::port,
              "Replication port; 0 picks a free port and reuses it on restart.")
          .withDefault(0);
  static final Setting<Integer> SERVICE_PORT =
      Setting.of(
              "service-port",
              "PORT",
              Values::port,
              "gRPC port; 0 picks a free port and reuses it on restart.")
          .withDefault(0);
  static final Setting<List<String>> CONTROL_PLANE =
      Setting.of(
          "control-plane",
          "HOST:PORT[,..]",
          SharedSettings::addresses,
          "Service addresses of the control plane members. Required.");
  static final Setting<String> REGION =
      Setting.of(
              "region",
              "REGION",
              Values::text,
              "Region in ARNs. A server without it inherits the cluster's.")
          .withDefault(RouterConfig.DEFAULT_REGION)
          .inheritedByChildren();
  static final Setting<String> ACCOUNT =
      Setting.of(
              "account",
              "DIGITS",
              SharedSettings::account,
              "12-digit account ID in ARNs. A server without it inherits the cluster's.")
          .withDefault(RouterConfig.DEFAULT_ACCOUNT)
          .inheritedByChildren();
  static final Setting<Integer> SPLIT_NEW_TABLES =
      Setting.of(
              "split-new-tables",
              "N",
              Values::count,
              "Partitions of each new table, a power of two up to 64.")
          .withDefault(1);
  static final Setting<Duration> STREAM_RETENTION =
      Setting.of(
              "stream-retention-ms",
              "MS",
              Values::duration,
              "How long stream records stay readable.")
          .withDefault(ControlPlaneConfig.STREAM_RETENTION.toHours() + "h")
          .inheritedByChildren();
  static final Setting<Duration> EXPIRY_INTERVAL =
      Setting.of(
              "expiry-interval-ms",
              "MS",
              Values::duration,
              "Interval between scans for items whose time to live has passed.")
          .withDefault(StorageNodeConfig.EXPIRY_INTERVAL.toMillis())
          .inheritedByChildren();
  static final Setting<Duration> ELECTION_TIMEOUT =
      Setting.of(
              "election-timeout-ms",
              "MS",
              Values::duration,
              "Raft election timeout. Use the same value in all processes.")
          .withDefault(1000)
          .inheritedByChildren();
  static final Setting<Integer> METRICS_PORT =
      Setting.of(
              "metrics-port",
              "PORT",
              Values::port,
              "Port of /metrics, /health and /ready; 0 picks a free port.")
          .withDefault(0);
  static final Setting<String> LOG =
      Setting.of(
              "log",
              "plain|json",
              text -> text.toLowerCase(Locale.ROOT),
              "Format of the log on standard error.")
          .withDefault("plain")
          .whenBare("plain")
          .inheritedByChildren();
  static final Setting<Level> LOG_LEVEL =
      Setting.of(
              "log-level",
              "LEVEL",
              Values::logLevel,
              "One of off, error, warn, info, debug and trace.")
          .withDefault("info")
          .inheritedByChildren();

  private SharedSettings() {}

  /** Returns a role's own settings, followed by those that every role has. */
  static List<Setting<?>> plus(Environment environment, Setting<?>... own) {
    return Stream.concat(
            Stream.of(own),
            Stream.of(
                AddressSettings.BIND,
                SECURITY_DIR.withParser(environment::path),
                ProcessSizing.MEMORY,
                ProcessSizing.CPU,
                METRICS_PORT,
                Lifecycle.SHUTDOWN_DELAY,
                Lifecycle.SHUTDOWN_TIMEOUT,
                ProcessAudit.FILE,
                ProcessAudit.SIZE,
                LOG,
                LOG_LEVEL))
        .toList();
  }

  /** An unknown format is not an error, because existing configurations may contain one. */
  static LogSetup.Form logForm(Settings settings, Consumer<String> warnings) {
    String format = settings.get(LOG);
    if (!List.of("json", "plain", "text").contains(format)) {
      warnings.accept("log must be plain or json, not '" + format + "'. Using plain.");
    }
    return format.equals("json") ? LogSetup.Form.JSON : LogSetup.Form.PLAIN;
  }

  private static String account(String text) {
    if (!text.matches("\\d{4}-?\\d{4}-?\\d{4}")) {
      throw Values.expected("12 digits", text);
    }
    return text.replace("-", "");
  }

  static List<String> addresses(String text) {
    try {
      return Values.list(Values.text(text)).stream()
          .map(address -> HostPort.parse(address).toString())
          .toList();
    } catch (CommandFailure e) {
      throw Values.expected("a list of host:port, such as 127.0.0.1:7100", text);
    }
  }
}
