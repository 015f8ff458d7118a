package dev.stator.deploy.role;

import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsSchema;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The fixed default ports of an installed distribution. A checkout picks free ports instead, so
 * that several servers can share a machine.
 */
final class PackagedPorts {
  private static final Map<String, Map<String, Integer>> BY_COMMAND =
      Map.of(
          "control-plane", Map.of("service-port", 7100, "raft-port", 7101, "metrics-port", 7102),
          "storage-node", Map.of("service-port", 7200, "raft-port", 7201, "metrics-port", 7202),
          "router", Map.of("metrics-port", 7302));

  private PackagedPorts() {}

  /** Returns the schema with the defaults of this installation. */
  static SettingsSchema apply(SettingsSchema schema, Environment environment) {
    var ports = BY_COMMAND.get(schema.command());
    if (!environment.packaged() || ports == null) {
      return schema;
    }
    var settings =
        schema.settings().stream()
            .<Setting<?>>map(setting -> {
              Integer port = ports.get(setting.name());
              return port == null
                  ? setting
                  : setting
                      .withDefault(port)
                      .withStoredDefault(earlier -> recorded(schema, setting.name(), earlier));
            })
            .toList();
    return new SettingsSchema(schema.command(), schema.description(), settings, schema.footer());
  }

  /** Peers know a process by its ports, so a data directory keeps those that it has recorded. */
  private static Optional<String> recorded(SettingsSchema schema, String port, Settings settings) {
    return schema.settings().stream()
        .filter(setting -> setting.name().equals("data"))
        .flatMap(data -> settings.find(data).stream())
        .findFirst()
        .flatMap(directory -> DataDirectory.recorded((Path) directory, port));
  }
}
